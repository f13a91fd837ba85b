# shellcheck shell=sh
# Make Samba a standalone server again. $1 is "keep-winbind" or "stop-winbind".
set -e
set_section
if testparm -s 2>&1 | grep -q ROLE_DOMAIN_MEMBER; then
  set_section "security = user" "server role = standalone server"
fi
if [ "$1" = keep-winbind ]; then
  systemctl restart winbind
elif systemctl cat winbind >/dev/null 2>&1; then
  ctdb event script disable legacy 49.winbind
  systemctl disable --now winbind
  replace_file /etc/nsswitch.conf sed -E "/^(passwd|group):/ s/[[:space:]]+winbind//" /etc/nsswitch.conf
fi
net cache flush
systemctl restart smbd
systemctl try-restart nmbd
