# shellcheck shell=sh
# Create the data directory of the monitor $2 unless it exists. Follows new_keyring.sh, which explains $3.
set -e
directory=/var/lib/ceph/mon/ceph-$2
if [ ! -d "$directory" ]; then
  work=$(mktemp -d /var/lib/ceph/mon/.new-XXXXXX)
  trap 'rm -rf "$work"' EXIT
  new_keyring "$work/keyring" "$3" mon. --cap mon 'allow *'
  cat /etc/ceph/ceph.client.admin.keyring >>"$work/keyring"
  monmaptool --create --enable-all-features --fsid "$(ceph-conf --lookup fsid)" "$work/monmap"
  addresses=$(ceph-conf --lookup mon_host)
  for name in $(ceph-conf --lookup mon_initial_members); do
    monmaptool --addv "$name" "${addresses%% *}" "$work/monmap"
    addresses=${addresses#* }
  done
  chown -R ceph:ceph "$work"
  ceph-mon --mkfs --id "$2" --mon-data "$work/data" --monmap "$work/monmap" --keyring "$work/keyring" --setuser ceph --setgroup ceph
  mv -T "$work/data" "$directory"
fi
