# shellcheck shell=sh
# Prints whether a node could hold failover volumes. It precedes share/setup_facts.sh.
echo "@kernel $(uname -r)"
awk '$1 == "MemTotal:" { print "@memory-kib", $2 }' /proc/meminfo
[ -d /sys/bus/rbd ] || modprobe --dry-run rbd 2>/dev/null || echo "@missing-driver rbd"
grep -qw btrfs /proc/filesystems || modprobe --dry-run btrfs 2>/dev/null || echo "@missing-driver btrfs"
[ ! -s /etc/ceph/ceph.conf ] || [ ! -s /etc/ceph/ceph.client.admin.keyring ] || echo @ceph-admin
link=$(ip -o route show default | sed -n 's/.* dev \([^ ]*\).*/\1/p; q')
grep -shx '[1-9][0-9]*' "/sys/class/net/$link/speed" | sed 's/^/@link-mbit /'
