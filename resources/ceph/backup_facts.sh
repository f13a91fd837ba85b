# shellcheck shell=sh
# Print the node's managers, its safeguards, and what a restore leaves out.
# Precedes find_daemons.sh, whose argument it sets.
for keyring in /var/lib/ceph/mgr/ceph-*/keyring; do
  [ ! -e "$keyring" ] || dirname "$keyring" | sed 's,^/var/lib/ceph/mgr/ceph-,@manager ,'
done
! grep -qs '^[[:space:]]*[^#[:space:]]' /etc/ceph/rbdmap || echo @other rbdmap
[ ! -e /etc/ceph/nascluster-filter.nft ] || echo @port-filter
[ ! -e /usr/local/lib/nascluster-ceph-crash ] || echo @crash-reports
! grep -qs /etc/pve/ /etc/ceph/ceph.conf || echo @proxmox
set -- "$(ceph-conf --lookup fsid 2>/dev/null)"
