# shellcheck shell=sh
# Let CTDB run the event script $1. Only one node has a failover share's directory, so CTDB must not check for it.
set -e
chmod 755 "$1"
options=/etc/ctdb/events/legacy/50.samba.options
grep -qsx CTDB_SAMBA_SKIP_SHARE_CHECK=yes $options || printf '\nCTDB_SAMBA_SKIP_SHARE_CHECK=yes\n' >>$options
systemctl daemon-reload
sync -f /etc
