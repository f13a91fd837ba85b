# shellcheck shell=sh
# Print the size of a backing disk and what the volume holds. The arguments are the DRBD device and its backing disk.
export LC_ALL=C PATH="$PATH:/usr/sbin:/sbin"
set -e
size=$(blockdev --getsize64 "$2")
# A secondary's DRBD device cannot be opened. DRBD writes past the backing disk's cache, so that is dropped first.
blockdev --flushbufs "$2"
signatures=$(wipefs --no-act --noheadings --output TYPE "$2")
layers=$(lsblk -nr -o FSTYPE "$1" | sed 1d)
echo "@size $size"
for signature in $signatures $layers; do echo "@signature $signature"; done
echo "@file_system_size $(findmnt -fnb -o SIZE --source "$1")"
# Unlike that size, these include the file system's own structures.
target=$(findmnt -fn -o TARGET --source "$1") || true
case $(findmnt -fn -o FSTYPE --source "$1") in
    ext[34]) dumpe2fs -h "$1" 2>/dev/null | sed -nE 's/^Block (count|size): */@block_\1 /p' ;;
    xfs) xfs_info "$target" | sed -nE 's/^data .*bsize=([0-9]+) +blocks=([0-9]+).*/@block_size \1\n@block_count \2/p' ;;
esac
echo @end
