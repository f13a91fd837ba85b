# shellcheck shell=sh disable=SC2154
# Format a blank disk, or finish what an interrupted run began. Follows guard.sh.
# Further arguments: the UUID, the mount point and, for thin LVM, the name of the volume group.
uuid=$1
mount_point=$2
group=$3

# Whether the device's only signature is of this type and has the recorded UUID. LVM puts its hyphens elsewhere.
is_ours() {
  [ -f "$records/$uuid" ] &&
    [ "$(signatures_of "$1" | grep -v '^fstab ' | tr -d -)" = "signature $2 $(echo "$uuid" | tr -d -)" ]
}

# The record is durable before the first write, so that a later run can tell this disk from any other.
claim_blank_disk() {
  ! mountpoint -q "$mount_point" || refuse "Something is mounted at $mount_point. Nothing was written."
  [ "$(readlink -m "$mount_point")" = "$mount_point" ] ||
    refuse "$mount_point leads through a symbolic link. Nothing was written."
  [ ! -e "$mount_point" ] || [ -z "$(ls -A "$mount_point" 2>&1)" ] ||
    refuse "$mount_point is not an empty directory. Nothing was written."
  evidence=$(evidence_of "$device")
  [ "$evidence" = zeros ] || refuse "$device is not blank ($(echo "$evidence" | paste -sd,)). Nothing was written."
  mkdir -p "$records" && env echo "$mount_point" >"$records/$uuid" && sync -f "$records/$uuid" || exit
}

make_xfs() {
  if is_ours "$1" xfs; then
    # Byte 126 is sb_inprogress, which mkfs.xfs clears last. Until then, the file system cannot be mounted.
    [ "$(od -An -tu1 -j126 -N1 "$1" | tr -d ' ')" = 1 ] || return 0
    set -- -f "$1"
  fi
  mkfs.xfs -q -i size=512 -n size=8192 -m "uuid=$uuid" "$@" || exit
  settle
}

# On a large disk, LVM would choose chunks of many MiB, and the first write after a snapshot copies a whole chunk.
make_pool() {
  mib=$(($(size_of "$device") / 1048576))
  metadata_mib=$((mib / 400 > 8192 ? 8192 : mib / 400 + 1))
  chunk_kib=$((256 * (1 + mib / (16 * 1048576))))
  lvm lvcreate --type thin-pool -l 95%VG --chunksize "${chunk_kib}k" --poolmetadatasize "${metadata_mib}m" -n pool "$group"
}

make_thin_volume() {
  export LVM_SUPPRESS_FD_WARNINGS=1
  if ! is_ours "$device" LVM2_member; then
    claim_blank_disk
    lvm pvcreate --dataalignment 256k --norestorefile --uuid "$uuid" "$device" || exit
  fi
  case $(lvm pvs --noheadings -o vg_name "$device" | tr -d ' ') in
    "$group") ;;
    '') lvm vgcreate "$group" "$device" || exit ;;
    *) refuse "$device belongs to another volume group. Nothing was written." ;;
  esac
  # The rest of the group lets the pool or its metadata grow, and the rest of the pool is for snapshots.
  lvm lvs "$group/pool" >/dev/null 2>&1 || make_pool || exit
  pool_bytes=$(lvm lvs --noheadings --nosuffix --units b -o lv_size "$group/pool") || exit
  lvm lvs "$group/brick" >/dev/null 2>&1 ||
    lvm lvcreate --thinpool pool -V "$((pool_bytes * 85 / 100 / 1048576))m" -n brick "$group" || exit
  lvm lvchange -ay "$group/brick" || exit
}

command -v mkfs.xfs >/dev/null || refuse "mkfs.xfs is not installed. Nothing was written."
if [ -n "$group" ]; then
  make_thin_volume </dev/null
  make_xfs "/dev/$group/brick"
else
  is_ours "$device" xfs || claim_blank_disk
  make_xfs "$device"
fi
remember_disk "$mount_point"
