# Creates or removes the directory for round trips, through a temporary mount of the volume.
# Arguments: "create" or "remove", the volume, and the directory relative to the volume's root.
set -e
point=$(mktemp -d)
trap 'umount "$point" 2>/dev/null || umount -l "$point" 2>/dev/null || :; rmdir "$point"' EXIT
mount -t glusterfs "localhost:/$2" "$point"
mountpoint -q "$point"
directory=$point/$3
parent=${directory%/*}
if [ -L "$parent" ] || [ -L "$directory" ]; then
  echo "$3 is a symbolic link" >&2
  exit 1
fi
if [ "$1" = create ]; then
  [ -d "$parent" ] || mkdir -m 711 "$parent"
  [ -d "$directory" ] || mkdir -m 700 "$directory"
else
  # A round trip that is still running may put its file back once.
  rm -rf -- "$directory" || { sleep 2; rm -rf -- "$directory"; }
  # Shares keep their own directory there.
  rmdir "$parent" 2>/dev/null || :
fi
