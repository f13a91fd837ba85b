# shellcheck shell=sh
# The start of every command that writes to a disk: make sure that it is the disk from the plan. Follows probe.sh.
# Takes five arguments: the device, its serial number, WWN and size, and its attachment or "" to accept any.
refuse() { echo "$*" >&2; exit 1; }
settle() { udevadm settle --timeout=30 2>/dev/null || true; }
# Note that the disk holds $1, an OSD or a mount point. See nascluster_node/data_disks.py.
remember_disk() (
  set +e
  mkdir -p /var/lib/nascluster/data-disks
  { echo "serial $serial"; lsblk -dn -o MODEL "$device" | tag model; size_of "$device" | tag size; } \
    >"/var/lib/nascluster/data-disks/$(echo "$1" | tr / %).disk"
  [ -z "$serial" ] || rm -f "/var/lib/nascluster-smartd/retired/$(printf %s "$serial" | tr -c 'A-Za-z0-9_-' _)"
)
device=$1
# The command finishes if the connection breaks, and a repeated one waits for it.
trap '' HUP PIPE
exec 9>/run/nasclustergui-disks.lock
flock -w 300 9 || refuse "Another command is still formatting or wiping a disk. Nothing was written."
[ -b "$device" ] || refuse "$device no longer exists. Nothing was written."
serial=$(serial_of "$device")
[ "$serial" = "$2" ] ||
  refuse "$device is not the disk from the plan: its serial number is ${serial:-missing}, not ${2:-missing}. Nothing was written."
[ "$(wwn_of "$device") $(size_of "$device")" = "$3 $4" ] ||
  refuse "$device is not the disk from the plan: its WWN or size differs. Nothing was written."
[ -z "$5" ] || [ "$(attachment_of "$device")" = "$5" ] ||
  refuse "$device may not be the disk from the plan: it was attached again, or the node has rebooted. Nothing was written."
shift 5
