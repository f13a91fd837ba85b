# shellcheck shell=sh
# Create the database of the monitor $1, which has only its keyring. The arguments after $2 are options of monmaptool.
# For the first monitor, $2 is a keyring with all other keys, and standard input is the result of collect_maps.sh.
# For the others, $2 is empty. They copy the data when they start.
set -e
name=$1 keyring=$2 directory=/var/lib/ceph/mon/ceph-$1
shift 2
work=$(mktemp -d /var/lib/ceph/mon/.new-XXXXXX)
unit=nascluster-ceph-recovery
trap 'systemctl stop $unit 2>/dev/null || true; rm -rf "$work"' EXIT
systemctl stop $unit 2>/dev/null || true
# The backup of an earlier release names no ciphers. Its keys have the type aes, which a new map would refuse.
case "$*" in
  *--auth-allowed-ciphers*) ;;
  *)
    if monmaptool --help 2>&1 | grep -q auth-allowed-ciphers; then
      set -- "$@" --auth-allowed-ciphers aes,aes256k --auth-service-cipher aes --auth-preferred-cipher aes
    fi ;;
esac
monmaptool --create --enable-all-features "$@" "$work/monmap"
if [ -z "$keyring" ]; then
  ceph-mon --mkfs --id "$name" --mon-data "$work/store" --log-file /dev/null --monmap "$work/monmap" --keyring "$directory/keyring"
else
  tar -xz -C "$work"
  # It prints the keys.
  ceph-monstore-tool "$work/store" rebuild -- --keyring "$keyring" --monmap "$work/monmap" >/dev/null
  cp "$directory/keyring" "$work/store"
  # Let it form a quorum alone. It skips the client IDs of the lost cluster, by which OSDs recognise repeated writes.
  systemd-run --quiet --collect --unit=$unit ceph-mon -f --id "$name" --mon-data "$work/store" --log-file /dev/null \
    --mon-cluster-log-file /dev/null --admin-socket "$work/socket" --mon-initial-members "$name" --mon-globalid-prealloc 1000000000
  # The first start treats the keys as those of an old release, and widens their capabilities.
  timeout 180 ceph --name=mon. --keyring="$directory/keyring" auth import -i "$keyring"
  systemctl stop $unit
fi
echo rocksdb >"$directory/kv_backend"
mv -T --backup=numbered "$work/store/store.db" "$directory/store.db"
chmod 700 "$directory"
chown -R ceph:ceph "$directory"
