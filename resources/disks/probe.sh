# shellcheck shell=sh
# Read-only functions that examine a disk. The survey and the commands that write to a disk use the same ones.
export LC_ALL=C PATH="$PATH:/usr/sbin:/sbin"
# One file per prepared disk, named after the UUID that the disk was given. It contains the mount point.
# shellcheck disable=SC2034
records=/var/lib/nascluster/disks
tag() { sed -n "s/^ *//; s/ *\$//; s/^./$1 &/p"; }
sysfs_of() { echo "/sys/class/block/$(basename "$(readlink -m "$1")")"; }

# A multipath device has no serial number; the UUID of its map takes that place.
serial_of() {
  sysfs=$(sysfs_of "$1")
  {
    cat "$sysfs/dm/uuid"
    lsblk -dn -o SERIAL "$1"
    cat "$sysfs/serial"
  } 2>/dev/null | sed -n 's/^ *//; s/ *$//; /./{p;q;}'
}

# Changes whenever a disk is attached under this name (since Linux 5.15), and with every boot.
attachment_of() {
  echo "$(cat /proc/sys/kernel/random/boot_id)/$(cat "$(sysfs_of "$1")/diskseq" 2>/dev/null)"
}

size_of() { lsblk -dnbr -o SIZE "$1"; }
wwn_of() { lsblk -dnr -o WWN "$1"; }

partitions_of() {
  for entry in "$(sysfs_of "$1")"/*/partition; do
    [ ! -e "$entry" ] || echo "/dev/$(basename "${entry%/*}")"
  done
}

# Print the offset and length, in KiB, of what must be zero on a blank disk: both ends, and 15 places in between.
sampled_regions() {
  kib=$(($(size_of "$1") / 1024))
  if [ "$kib" -le 8192 ]; then
    echo "0 $kib"
    return
  fi
  echo "0 4096"
  echo "$((kib - 4096)) 4096"
  for part in $(seq 15); do echo "$((kib * part / 16)) 64"; done
}

# Print one line for each thing that uses the disk now.
users_of() {
  mounts=$(lsblk -nr -o MOUNTPOINT "$1") || echo "unreadable $1"
  echo "$mounts" | sort -u | tag mounted | sed 's/^mounted \[SWAP\]$/swap/'
  for member in "$1" $(partitions_of "$1"); do
    for holder in "$(sysfs_of "$member")"/holders/*; do
      [ ! -e "$holder" ] || echo "holder $(cat "$holder/dm/name" 2>/dev/null || basename "$holder")"
    done
  done
  [ "$(lsblk -dnr -o RO "$1")" != 1 ] || echo read-only
}

signatures_of() {
  for member in "$1" $(partitions_of "$1"); do
    [ "$member" = "$1" ] || echo "partition $member"
    signatures=$(wipefs --no-act --noheadings --output TYPE,UUID "$member") || echo "unreadable $member"
    echo "$signatures" | tr -s ' ' | sort -u | tag signature
    [ -z "$signatures" ] || findmnt --fstab -nr -o TARGET --source "$member" | tag fstab
  done
}

# Print what speaks against formatting the disk, or "zeros" if every check ran and found nothing.
evidence_of() {
  for tool in lsblk wipefs findmnt cmp seq; do
    command -v "$tool" >/dev/null || { echo "missing-tool $tool"; return; }
  done
  if ! [ -b "$1" ] || ! [ -d "$(sysfs_of "$1")/holders" ] || ! [ "$(size_of "$1")" -ge 1024 ]; then
    echo "unreadable $1"
    return
  fi
  found=$(users_of "$1"; signatures_of "$1")
  [ -z "$found" ] || { echo "$found"; return; }
  sampled_regions "$1" | {
    result="unreadable $1"
    while read -r offset length; do
      cmp -s -i "$((offset * 1024)):0" -n "$((length * 1024))" "$1" /dev/zero
      case $? in
        0) result=zeros ;;
        1) result=data; break ;;
        *) result="unreadable $1"; break ;;
      esac
    done
    echo "$result"
  }
}
