# shellcheck shell=sh
# Archive the new crash reports of the daemon $1. The further arguments are the ceph command.
daemon=$1
shift
timeout 30 "$@" crash ls-new | while read -r report entity _; do
  [ "$entity" != "$daemon" ] || "$@" crash archive "$report" </dev/null
done
