# shellcheck shell=sh
# Print the records of a shutdown, the node's MAC addresses, and those stored for all nodes in the file $1.
# $2 is the configuration of the Alertmanager that the application sets up.
# Follows machine/missing_mounts.sh.
PATH=$PATH:/usr/sbin:/sbin
echo "@system $(systemctl is-system-running 2>/dev/null)"
! systemctl -q is-active nascluster-poweroff.timer nascluster-ups-shutdown.service 2>/dev/null || echo @system stopping
for record in /var/lib/nascluster/shutdown/*; do
  [ ! -e "$record" ] || echo "@record ${record##*/}"
done
for interface in /sys/class/net/*; do
  case ${interface##*/} in en* | eth* | bond*) ;; *) [ -e "$interface/device" ] || continue ;; esac
  echo "@mac $(cat "$interface/bonding_slave/perm_hwaddr" 2>/dev/null || cat "$interface/address" 2>/dev/null)"
done
sed 's/^/@wake /' "$1" 2>/dev/null
[ ! -e "$2" ] || echo @alertmanager
missing_mounts
echo @end
