# shellcheck shell=sh
# Remove what would activate a purged or destroyed OSD and keep its disk busy. Arguments: its ID and UUID.
# The disk is not written, and may be dead or gone.
set -e
directory=/var/lib/ceph/osd/ceph-${1:?}
if [ -e "$directory/fsid" ] && [ "$(cat "$directory/fsid")" != "$2" ]; then
  echo "$directory belongs to another OSD." >&2
  exit 1
fi
rm -f "/etc/systemd/system/ceph-osd@$1.service.d/raw-activate.conf"
systemctl disable --no-reload --runtime "ceph-osd@$1"
# After a boot without the disk, this unit keeps looking for it for minutes, and then fails.
activation=ceph-volume@lvm-$1-$2
systemctl disable "$activation"
systemctl stop "$activation" 2>/dev/null || true
systemctl reset-failed "ceph-osd@$1" "$activation" 2>/dev/null || true
if mountpoint -q "$directory"; then
  umount "$directory"
elif [ -L "$directory/block" ]; then
  rm -r --one-file-system "$directory"
fi
rmdir "$directory" 2>/dev/null || true
rm -f "/var/lib/nascluster/data-disks/osd.$1.disk"

# LVM has the metadata only on the disk itself. Without it, LVM leaves the mapping behind, and that keeps the disk's name.
for mapping in $(dmsetup ls 2>/dev/null | grep -o "^[^[:space:]]*-osd--block--$(echo "${2:-none}" | sed 's/-/--/g')"); do
  dmsetup remove --retry "$mapping" || dmsetup remove --deferred "$mapping"
done
# An OSD that was made by hand may have other names and further volumes.
if [ -n "$2" ] && [ -n "$(timeout 30 lvs --noheadings "@ceph.osd_fsid=$2" 2>/dev/null)" ]; then
  lvchange --activate n "@ceph.osd_fsid=$2"
fi

# The reports of its crashes that Ceph does not have yet would raise a warning about an OSD that is gone.
for report in /var/lib/ceph/crash/*/meta /var/lib/ceph/crash/outbox/*/meta; do
  if [ -d /var/lib/ceph/crash/posted ] && grep -qs "\"entity_name\": *\"osd[.]$1\"" "$report"; then
    mv -- "${report%/meta}" /var/lib/ceph/crash/posted/ || true
  fi
done
