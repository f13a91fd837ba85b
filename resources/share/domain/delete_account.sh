# shellcheck shell=sh
# Delete the computer account as user $1. The other arguments are its DNS name and the addresses of that name.
# Only the account can remove the records that it has registered, and it cannot remove those that were entered by hand.
user=$1
shift
was_registered=
[ $# -lt 2 ] || ! net_ads dns unregister "$1" --machine-pass || was_registered=yes
net_ads leave --user="$user" >&2 && exit
[ -z "$was_registered" ] || net_ads dns register "$@" --machine-pass 2>&1
exit 1
