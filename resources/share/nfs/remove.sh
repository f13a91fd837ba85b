# shellcheck shell=sh
# Stop Ganesha and delete its files. Arguments: the unit, CTDB's event script, then all files.
set -e
unit=$1 script=$2
shift 2
# CTDB lists an event's scripts when the event begins, and fails it if one of them is gone when its turn comes.
for _ in $(seq 20); do
    pgrep -f "^/bin/sh ${script%/*}/0" >/dev/null || break
    sleep 0.5
done
# From here on, CTDB does not take the stopped server for a failure.
[ ! -e "$script" ] || chmod a-x "$script"
systemctl disable --now "$unit"
rm -f -- "$@"
rm -rf /run/nascluster-nfs
systemctl daemon-reload
