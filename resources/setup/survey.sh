# Print what the setup checks need to know about this machine. Changes nothing.
# $1 is the file that names the machine's cluster, and $2 the one that lists the completed parts of the setup.
export LC_ALL=C
(. /etc/os-release 2>/dev/null; echo "@distribution $ID")
[ -d /run/systemd/system ] && echo "@tool systemd"
for tool in apt-get ip ss; do
  command -v $tool >/dev/null && echo "@tool $tool"
done
echo "@cores $(nproc)"
awk '$1 == "MemTotal:" { print "@memory-kib", $2 }' /proc/meminfo
df -Pk / /usr /var/lib /var/cache 2>/dev/null | awk 'NR > 1 { print "@free-kib", $4, $6 }'
print_owner "$1" /etc/hosts "$(uname -n)"
grep -qsx base "$2" && echo "@set-up yes"
grep -qsx failover-volume "$2" && echo "@failover-volume yes"
[ -e /etc/ceph/ceph.conf ] && echo "@ceph-configuration yes"
[ -e /etc/ceph/nascluster-filter.nft ] && echo "@ceph-filter yes"
for directory in /var/lib/ceph/osd/ceph-*; do
  [ -e "$directory/block" ] || continue
  unit=ceph-osd@${directory##*-}
  systemctl --quiet is-active "$unit" && state=active || state=inactive
  lsblk --inverse --raw --noheadings --paths --output NAME "$directory/block" 2>/dev/null | sed "s/^/@osd $unit $state /"
done
# cloud-init's templates put a comment with this setting at the top of the file.
grep -qs '^#.*manage_etc_hosts' /etc/hosts && [ ! -e /etc/cloud/cloud-init.disabled ] && echo "@generated-hosts yes"
find /etc/systemd/system /run/systemd/system -maxdepth 1 -name '*.service' -lname /dev/null -printf '@masked %f\n' 2>/dev/null
awk '$1 == "option" && $2 ~ /^(base|max)-port$/ { print "@" $2, $3 + 0 }' /etc/glusterfs/glusterd.vol 2>/dev/null
for unit in chrony chronyd ntpsec ntp openntpd; do
  [ -e /lib/systemd/system/$unit.service ] && echo "@tool ntp"
done
ip -o address show scope global 2>/dev/null | while read -r _index interface _family address flags; do
  case " $flags" in
    *" dynamic "*) kind=dynamic ;;
    *) kind=static ;;
  esac
  echo "@address $address $interface $(ip -o link show dev "$interface" | sed 's/.* mtu \([0-9]*\).*/\1/') $kind"
done
ss -Hltnp 2>/dev/null | awk '{ sub(/.*:/, "", $4); split($0, quoted, "\""); print "@listener", $4, quoted[2] }'
echo "@end"
