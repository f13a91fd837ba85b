# shellcheck shell=sh
# Prints what identifies a node, the RBD images that it maps and its enabled object gateways.
# Needs neither Ceph's programs nor its monitors.
# The caller replaces OWN_INTERFACES by a command like `ip -o addr`.
echo "@hostname $(uname -n)"
OWN_INTERFACES | while read -r _ _ _ address _; do
  echo "@address ${address%/*}"
done
for device in /sys/bus/rbd/devices/*; do
  [ -d "$device" ] || continue
  printf '@mapping %s' "${device##*/}"
  for attribute in cluster_fsid pool pool_ns name current_snap; do
    printf '\t%s' "$(cat "$device/$attribute" 2>/dev/null)"
  done
  echo
done
if [ -r /etc/ceph/rbdmap ]; then
  awk '$1 ~ /^[^#]/ { print "@boot", $1 }' /etc/ceph/rbdmap
fi
for unit in /etc/systemd/system/*.wants/ceph-radosgw@*.service /etc/systemd/system/*.wants/ceph-*@rgw.*.service; do
  [ -L "$unit" ] && echo "@gateway ${unit##*/}"
done
echo @end
