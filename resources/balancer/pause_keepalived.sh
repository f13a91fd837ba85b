# Stop keepalived, which hands its virtual IPs to the standby nodes at once. Follows hold_connections.sh.
# A timer starts it again, in case the rest of the plan never runs. Arguments: TIMER ADDRESS…
# shellcheck shell=sh
timer=$1
shift
trap '' HUP PIPE # finish even if the SSH connection is lost
systemctl stop "$timer.timer" 2>/dev/null
systemd-run --quiet --collect --unit="$timer" --on-active=60 --timer-property=AccuracySec=1s systemctl start keepalived || exit
start_hold 10 "$@"
systemctl stop keepalived
status=$?
end_hold
exit "$status"
