# Start keepalived after pause_keepalived.sh. Argument: the name of its timer.
# shellcheck shell=sh
systemctl start keepalived || exit
systemctl stop "$1.timer" 2>/dev/null
exit 0
