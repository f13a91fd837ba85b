# Print each thin pool's status and the devices on it, the mounts, and the bricks that glusterd has stored.
# Only the kernel is asked: LVM's commands take locks and read all disks, and a flush hangs on a full pool.
# shellcheck shell=sh
export LC_ALL=C PATH="$PATH:/usr/sbin:/sbin"
stored_bricks() {
  bricks=$(grep -rhsE --include='*:*' '^(path|device_path)=' /var/lib/glusterd) || echo "@stored-incomplete yes"
  echo "$bricks" | sed 's/^/@stored /'
}
# Before and after the devices, because a snapshot may be deleted or taken in between.
stored_bricks
for device in /sys/block/dm-*; do
  read -r uuid 2>/dev/null <"$device/dm/uuid" || continue
  case $uuid in LVM-*-tpool) ;; *) continue ;; esac
  read -r name <"$device/dm/name"
  status=$(dmsetup status --noflush "$name") || exit
  users=$(lsblk -nrp -o NAME "/dev/${device##*/}") || exit
  echo "@pool $name $status"
  echo "$users" | sed "s/^/@on-$name /"
done
stored_bricks
sed 's/^/@mount /' /proc/self/mounts
echo @end
