# shellcheck shell=sh
# Prints what identifies a node, and the RBD images that it maps. Needs neither Ceph's programs nor its monitors.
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
echo @end
