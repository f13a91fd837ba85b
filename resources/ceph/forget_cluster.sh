# shellcheck shell=sh
# Delete the keys, the configuration and the stopped monitor and manager of a node that has left. Its disks are kept.
# The arguments are the unit and the file of the port filter.
set -e
systemctl stop ceph.target ceph-crash
[ ! -e "/etc/systemd/system/$1" ] || systemctl disable --now "$1"
rm -f "$2" /etc/systemd/system/nftables.service.d/nascluster-ceph-filter.conf
rm -rf --one-file-system /var/lib/ceph/mon/ceph-* /var/lib/ceph/mgr/ceph-*
rm -f /etc/ceph/ceph.client.*.keyring /var/lib/ceph/bootstrap-osd/ceph.keyring /etc/ceph/ceph.conf
systemctl daemon-reload
