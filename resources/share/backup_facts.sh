# shellcheck shell=sh
# Print the accounts, and what Samba's configuration refers to.
sed 's/^/@user /' /etc/passwd && sed 's/^/@group /' /etc/group || exit
if accounts=$(timeout 60 pdbedit -L 2>/dev/null); then
  echo "$accounts" | sed -n 's/^\([^:]*\):.*/@account \1/p'
else
  echo @accounts-unknown
fi
grep -rhiE '^\s*(include|username map)\s*=\s*/' /etc/samba | sed 's/^[^=]*=\s*/@path /; s/\s*$//'
settings=$(timeout 60 testparm -s 2>&1 </dev/null) || true
if printf '%s\n' "$settings" | grep -q ROLE_DOMAIN_MEMBER; then
  echo @domain
  printf '%s\n' "$settings" | sed -nE 's/^\s+(realm|workgroup|netbios name|security|kerberos method|idmap config[^=]*) = /@domain-setting \1 = /p'
fi
! printf '%s\n' "$settings" | grep -qi 'nascluster:announce = yes' || echo @announced
awk '/^[ \t]*[^# \t]/ { print "@address", $1 }' /etc/ctdb/public_addresses 2>/dev/null
if [ -e /etc/ganesha/nascluster.conf ]; then
  printf '%s\n' @nfs '@path /etc/ganesha/nascluster.conf'
  ! grep -qF '"has_volume_servers": true' /etc/ganesha/nascluster.conf || echo @nfs-volume-servers
  if grep -qF '"has_node_servers": false' /etc/ganesha/nascluster.conf; then
    echo @nfs-without-node-servers
  else
    echo '@unit nfs-ganesha.service'
  fi
fi
