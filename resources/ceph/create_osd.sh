# shellcheck shell=sh disable=SC2154
# Create and start an OSD on a blank disk. Follows disks/guard.sh and raw_osd.sh.
# Further arguments: the cluster's fsid, "lvm" or "raw", and a path of the disk that survives a reboot.
# For the successor of a destroyed OSD, its ID, CRUSH weight and host bucket follow.
command -v ceph-volume >/dev/null || refuse "ceph-volume is not installed. Nothing was written."
[ "$(ceph-conf --lookup fsid)" = "$1" ] || refuse "/etc/ceph/ceph.conf is missing or belongs to another cluster. Nothing was written."
bootstrap=/var/lib/ceph/bootstrap-osd/ceph.keyring
[ -s $bootstrap ] || (umask 077 && timeout 100 ceph auth get client.bootstrap-osd -o $bootstrap) ||
  refuse "$bootstrap is missing and could not be fetched. Nothing was written."
evidence=$(evidence_of "$device")
[ "$evidence" = zeros ] || refuse "$device is not blank ($(echo "$evidence" | paste -sd,)). Nothing was written."

former_id=${4-} weight=${5-} host=${6-}

# When ceph-volume fails, it purges the ID, and Ceph would send that OSD's data to the other disks of the host.
keep_place() {
  [ -n "$former_id" ] && ! timeout 60 ceph osd ls | grep -qx "$former_id" || return 0
  printf '%s\n' "osd new $(cat /proc/sys/kernel/random/uuid) $former_id" "osd in $former_id" \
    "osd crush add osd.$former_id $weight host=$host" "osd destroy $former_id --yes-i-really-mean-it" | timeout 100 ceph
}

# The output is collected first, so that a broken connection does not interrupt ceph-volume.
ceph_volume() {
  output=$(ceph-volume "$@" ${former_id:+--osd-id "$former_id"} 2>&1 9>&-) || {
    keep_place >/dev/null 2>&1
    refuse "$output"
  }
  echo "$output" | tail -n 1 || true
}
systemctl --quiet enable --no-reload ceph.target ceph-osd.target || exit
if [ "$2" = lvm ]; then
  ceph_volume lvm create --bluestore --data "$device"
  id=$(echo "$output" | sed -n 's/.*activate successful for osd ID: \([0-9]*\).*/\1/p')
  [ -z "$id" ] || remember_disk "osd.$id"
  exit
fi
ceph_volume raw prepare --bluestore --no-tmpfs --data "$device"
set -e
id=$(ceph-bluestore-tool show-label --dev "$device" | sed -n 's/.*"whoami": "\([0-9]*\)".*/\1/p')
remember_disk "osd.${id:?}"
start_raw_osd "$id" "$3"
