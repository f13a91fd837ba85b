# shellcheck shell=sh
# Print the node's port filter, and whether ceph-crash has its key. $1 is the file with the rules, $2 their unit,
# and $3 their table. It is part of polls, so it starts few processes.
PATH=$PATH:/usr/sbin:/sbin
! command -v nft >/dev/null || echo @has-nft
! grep -qs '^# Created by nasclustergui' /etc/ceph/ceph.conf || echo @own-cluster
if [ -r "$1" ]; then
  sed -n '/ comment "/s/^/@saved-rule /p' "$1"
  [ ! -L "/etc/systemd/system/sysinit.target.wants/$2" ] ||
    nft "list table $3" 2>/dev/null | sed -n '/ comment "/s/^/@loaded-rule /p'
fi
if [ -s /etc/ceph/ceph.client.crash.keyring ]; then
  echo @has-crash-key
elif [ -x /usr/bin/ceph-crash ] && [ -s /etc/ceph/ceph.client.admin.keyring ]; then
  echo @needs-crash-key
fi
