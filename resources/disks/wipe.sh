# shellcheck shell=sh disable=SC2154
# Erase a disk's signatures and zero the regions that the survey samples. Follows guard.sh.
# The further arguments are the evidence that the user has confirmed, one line each.
evidence=$(evidence_of "$device")
[ "$evidence" != zeros ] || exit 0
[ "$evidence" = "$(printf '%s\n' "$@")" ] ||
  refuse "$device has changed since the plan was made ($(echo "$evidence" | paste -sd,)). Nothing was written."
# This opens the disk exclusively, which also fails for an imported ZFS pool or a mount in another namespace.
wipefs --no-act --all --quiet "$device" || refuse "$device is in use. Nothing was written."
partitions=$(partitions_of "$device")
for member in $partitions "$device"; do
  wipefs --all "$member" || exit
done
sampled_regions "$device" | while read -r offset length; do
  dd if=/dev/zero of="$device" bs="${length}K" count=1 seek="${offset}K" oflag=seek_bytes conv=notrunc,fsync status=none || exit
done || exit
settle
[ -z "$(partitions_of "$device")" ] || blockdev --rereadpt "$device"
