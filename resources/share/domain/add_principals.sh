# shellcheck shell=sh
# As user $1, give computer account $2 the service principal names that follow, unless it has them.
user=$1 account=$2
shift 2
present=$(net_ads setspn list "$account" --user="$user") || exit
for principal; do
  printf "%s\n" "$present" | tr -d " \t" | grep -qixF "$principal" ||
    net_ads setspn add "$account" "$principal" --user="$user" >&2 || exit
done
