# shellcheck shell=sh
# Register the DNS name $2 with the addresses that follow, during a join by user $1. Records of others are never changed.
user=$1 name=$2
shift 2
net_ads dns register "$name" "$@" --machine-pass >&2 && exit
present=$(getent ahostsv4 "$name." | cut -d" " -f1 | sort -u)
[ "$present" != "$(printf "%s\n" "$@" | sort -u)" ] || exit 0
# A deleted name still belongs to the earlier computer account.
[ -z "$present" ] && net_ads dns register "$name" "$@" --user="$user" >&2 && exit
exit 83
