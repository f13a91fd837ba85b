# shellcheck shell=sh
# Restart an smbd that runs without the guard of the recycle bins. The argument is the guard's lock file.
# With "check" as the second argument, only fail if that is needed.
lacks_guard() { systemctl is-active --quiet smbd && { [ ! -e "$1" ] || flock --nonblock "$1" true; }; }
is_healthy() { timeout 10 ctdb nodestatus >/dev/null 2>&1; }

if [ "${2-}" = check ]; then
  ! lacks_guard "$1"
  exit
fi
systemctl daemon-reload || exit
lacks_guard "$1" || exit 0
is_healthy || exec systemctl try-restart smbd
systemctl try-restart smbd || exit
# CTDB may have noticed the gap. The next node must wait until this one serves again.
for _ in $(seq 45); do
  sleep 2
  ! is_healthy || exit 0
done
echo "CTDB has not become healthy again." >&2
exit 1
