# shellcheck shell=sh
# Stops serving shares on a node that leaves. The argument is the backup from before the setup, which may be missing.
set -e
systemctl disable --now ctdb smbd
# Without CTDB, each agent unmounts its failover volume before it ends.
for file in /etc/nascluster-volumes/*.json; do
  [ ! -e "$file" ] || { systemctl disable --now "nascluster-volume@$(basename "$file" .json)" && rm "$file"; }
done
rm -f /etc/ceph/ceph.client.nascluster-volumes.keyring /var/lib/prometheus/node-exporter/nascluster-volume-*.prom
for file in /etc/ctdb/nodes /etc/ctdb/public_addresses; do
  [ ! -e $file ] || mv $file $file.removed
done
if [ -f "$1/smb.conf" ]; then
  cp --backup=numbered /etc/samba/smb.conf /etc/samba/smb.conf.removed
  replace_file --backup none /etc/samba/smb.conf cat "$1/smb.conf"
fi
rm -f /etc/systemd/system/ctdb.service.d/nascluster.conf
systemctl daemon-reload
