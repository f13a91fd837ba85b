# shellcheck shell=sh
# Restart an smbd that runs without the guard of the recycle bins, or the library or the referrals for failover volumes,
# although they are installed. With the argument "check", only fail if that is needed.
drop_ins=/etc/systemd/system/smbd.service.d
lock=/run/nascluster-bin-guard.lock # See start_smbd.py

lacks_guard() { [ -e $drop_ins/nascluster-bin-guard.conf ] && { [ ! -e $lock ] || flock --nonblock $lock true; }; }
lacks_library() {
  [ -e $drop_ins/nascluster-volumes.conf ] &&
    ! grep -q ' /var/cache/nascluster-volume/samba.so$' "/proc/$(systemctl show --property=MainPID --value smbd)/maps"
}
lacks_referrals() { grep -qs prepare-referrals $drop_ins/nascluster-volumes.conf && [ ! -e /run/nascluster-referrals/smbd.env ]; }
is_outdated() { systemctl is-active --quiet smbd && { lacks_guard || lacks_library || lacks_referrals; }; }
is_healthy() { timeout 10 ctdb nodestatus >/dev/null 2>&1; }

if [ "${1-}" = check ]; then
  ! is_outdated
  exit
fi
systemctl daemon-reload || exit
is_outdated || exit 0
is_healthy || exec systemctl try-restart smbd
systemctl try-restart smbd || exit
# CTDB may have noticed the gap. The next node must wait until this one serves again.
for _ in $(seq 45); do
  sleep 2
  ! is_healthy || exit 0
done
echo "CTDB has not become healthy again." >&2
exit 1
