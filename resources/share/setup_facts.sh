# shellcheck shell=sh
# Prints what the setup of clustered SMB needs to know about a node. The argument is the backup of an unfinished setup.
tag() { awk -v tag="$1" 'NF { print "@" tag, $0 }'; }
uncommented() { sed 's/#.*//' "$1" 2>/dev/null; }
ip -o addr show scope global | tag interface
# shellcheck source=/dev/null
(. /etc/os-release && echo "@system $ID-$VERSION_ID")
systemd-detect-virt -qc || ! chrt -f 1 true 2>/dev/null || echo @realtime
[ ! -d "$1" ] || echo @unfinished
find /usr/lib*/samba/vfs /usr/lib/*/samba/vfs -name glusterfs_fuse.so 2>/dev/null | tag module
ss -Hltnp 'sport = :445' | awk -F '"' '{ print "@listener", ($2 ? $2 : "ksmbd") }'
for unit in smbd nmbd winbind ctdb; do
  ! systemctl -q is-active $unit || echo "@active $unit"
  ! systemctl -q is-enabled $unit 2>/dev/null || echo "@enabled $unit"
done
find /etc/systemd/system/multi-user.target.wants -name 'nascluster-mount@*' | sed 's/.*@//; s/.service$//' | tag mount

for info in /var/lib/glusterd/vols/*/info; do
  [ ! -f "$info" ] || grep -vE '^(username|password|brick-)' "$info" | tag "volume $(basename "${info%/*}")"
done
uncommented /var/lib/glusterd/groups/samba | cut -d= -f1 | tag group-option

[ ! -f /etc/ctdb/nodes ] || tag ctdb-node </etc/ctdb/nodes
uncommented /etc/ctdb/public_addresses | tag public-address
sed -n 's/^[[:space:]]*cluster lock *=//p' /etc/ctdb/ctdb.conf 2>/dev/null | tag lock
[ ! -f /etc/systemd/system/ctdb.service.d/nascluster.conf ] || echo @managed

if [ -f /etc/samba/smb.conf ]; then
  echo @configured
  if command -v testparm >/dev/null; then
    config=$(timeout 20 testparm -s 2>/dev/null) || echo @invalid
    printf '%s\n' "$config" | sed -n 's/^\[\(.*\)\]$/\1/p' | tag section
    printf '%s\n' "$config" | sed '/^$/q' | grep ' = ' | tag setting
    timeout 20 pdbedit -L 2>/dev/null | cut -d: -f1 | tag samba-user
    timeout 20 sharesec --view-all 2>/dev/null | grep '^ACL:' | grep -vx 'ACL:S-1-1-0:ALLOWED/0x0/FULL' | tag share-acl
  fi
fi
cut -d: -f1,3,4 /etc/passwd | grep -E ':[0-9]+:[0-9]+$' | tag user
cut -d: -f1,3,4 /etc/group | grep -E ':[0-9]+:' | tag group
echo @end
