# shellcheck shell=sh
# Write the keyring $1 for ceph-crash, which runs as the user ceph, and let it send the reports that are waiting.
# It is stopped first, so that it never has the key without the unit's new settings.
set -e
systemctl daemon-reload
systemctl stop ceph-crash
replace_file --mode 600 --owner ceph:ceph --backup none "$1" \
  ceph --connect-timeout 120 auth get-or-create client.crash mon 'profile crash' mgr 'profile crash'
install -d -o ceph -g ceph /var/lib/ceph/crash /var/lib/ceph/crash/posted
systemctl reset-failed ceph-crash 2>/dev/null || true
systemctl enable -q --now ceph-crash
