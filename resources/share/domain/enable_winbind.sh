# shellcheck shell=sh
# Look up users and groups through winbind, and let CTDB run it. With "restart", also restart winbind and Samba.
set -e
replace_file /etc/nsswitch.conf sed -E "/^[^#]*winbind/! s/^(passwd|group):[^#]*[^#[:space:]]/& winbind/" /etc/nsswitch.conf
systemctl disable winbind
if [ "$1" = restart ]; then
  net cache flush
  systemctl restart winbind
  systemctl try-restart smbd nmbd
fi
ctdb event script enable legacy 49.winbind
