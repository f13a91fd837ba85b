# shellcheck shell=sh
# Report what the node already has of Ceph. The argument is the path of ceph.conf.
host=$(uname -n | cut -d. -f1)
echo "@hostname $host"
echo "@boot $(cat /proc/sys/kernel/random/boot_id)"
[ ! -e "$1" ] || awk '{ print "@configuration " $0 }' "$1" || exit
for path in /var/lib/ceph/mon/* /var/lib/ceph/osd/* /var/lib/ceph/*-*-*-*-* /var/snap/microceph; do
  [ ! -d "$path" ] || echo @data
done
[ ! -s /etc/ceph/ceph.client.admin.keyring ] || echo @admin-keyring
[ ! -s "/var/lib/ceph/mon/ceph-$host/keyring" ] || echo @monitor-keyring
for daemon in mon mgr; do
  systemctl -q is-active "ceph-$daemon@$host" && systemctl -q is-enabled "ceph-$daemon@$host" && echo "@running $daemon"
done
[ "$(timedatectl show --value -p NTPSynchronized)" != yes ] || echo @synchronized
echo @end
