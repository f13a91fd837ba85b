# shellcheck shell=sh disable=SC2154
# Print facts about the node as "@TAG VALUE" and about each disk as "@DEVICE TAG VALUE". Follows probe.sh.
describe() {
  serial_of "$1" | tag serial
  wwn_of "$1" | tag wwn
  attachment_of "$1" | tag attachment
  lsblk -dn -o MODEL "$1" | tag model
  find -L /dev/disk/by-id /dev/disk/by-path -maxdepth 1 -samefile "$1" ! -name 'lvm-pv-*' | tag link
  evidence_of "$1" | tag evidence
  echo complete
}

listing=$(lsblk -nrbp -o NAME,TYPE,SIZE,ROTA) || exit
echo "$listing" | sort -u | {
  while read -r device type size rotational; do
    case $type in disk | mpath) ;; *) continue ;; esac
    case $device:$size in /dev/zram* | /dev/ram* | /dev/fd* | *:0) continue ;; esac
    echo "@device $device $size $rotational"
    # A process that reads a dying disk cannot be killed, so the timeout is on the reader of its output.
    # It leaves time for a sleeping disk to spin up.
    { exec </dev/null 2>/dev/null; describe "$device" & } | timeout 40 sed -u "s|^|@$device |" &
  done
  wait
}
findmnt -nr -o TARGET | tag @mount
findmnt --fstab -nr -o TARGET,SOURCE 2>/dev/null | tag @fstab
for record in "$records"/*; do
  [ ! -f "$record" ] || echo "@record ${record##*/} $(cat "$record")"
done
for tool in mkfs.xfs chattr lvm thin_check; do
  ! command -v "$tool" >/dev/null || echo "@tool $tool"
done
if [ -d /sys/module/dm_thin_pool ] || modprobe -n dm-thin-pool 2>/dev/null; then echo @thin; fi
awk '$1 == "MemTotal:" { print "@memory-kib", $2 }' /proc/meminfo
echo "@osds $(grep -lxs ceph-osd /proc/[0-9]*/comm | wc -l)"
! grep -Eqs '^[[:space:]]*osd[ _]memory[ _]target[[:space:]]*=' /etc/ceph/ceph.conf || echo @own-memory-target
echo @end
