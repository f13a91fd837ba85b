# Prints what the setup has to know about a machine, as "@TAG VALUE" lines. Changes nothing.
# $1 is the file that lists the completed parts of the setup.
# shellcheck shell=sh
sed 's/^/@completed /' "$1" 2>/dev/null
echo "@hostname $(uname -n)"
echo "@hostname $(cat /etc/hostname 2>/dev/null)"
awk '{ sub(/#.*/, "") } NF > 1 { print "@hosts " $0 }' /etc/hosts
for unit in chrony chronyd ntpsec ntp openntpd systemd-timesyncd glusterd docker; do
    [ "$(systemctl show -p LoadState --value $unit)" = loaded ] || continue
    echo "@installed $unit"
    ! systemctl is-enabled --quiet $unit 2>/dev/null || echo "@enabled $unit"
    ! systemctl is-active --quiet $unit || echo "@active $unit"
done
# glusterd's files can be read even while it is stopped. State 3 is "Peer in Cluster".
sed -n 's/^UUID=/@uuid /p' /var/lib/glusterd/glusterd.info 2>/dev/null
for peer in /var/lib/glusterd/peers/*; do
    ! grep -qsx state=3 "$peer" || echo "@peer ${peer##*/}"
done
for volume in /var/lib/glusterd/vols/*; do
    [ -f "$volume/info" ] || continue
    echo "@volume ${volume##*/}"
    ! grep -qx status=0 "$volume/info" || echo "@never-started ${volume##*/}"
done
[ ! -e /var/lib/glusterd/secure-access ] || echo "@gluster-tls"
[ ! -e /etc/needrestart/needrestart.conf ] || [ -e /etc/needrestart/conf.d/nascluster.conf ] || echo "@needrestart"
echo "@end"
