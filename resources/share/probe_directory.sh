# shellcheck shell=sh
# Creates or removes the directory for round trips. Arguments: create|remove, the volume's mount point,
# the directory's parent in the volume, the directory's name, and for "create" its owner's ID.
set -e
mountpoint "$2" >&2
cd "$2"
# Users may be able to write to the volume's root, so follow no link that they could have put there.
[ ! -L "$3" ] || { echo "$2/$3 is a symbolic link." >&2; exit 1; }
if [ "$1" = create ]; then
  [ -d "$3" ] || mkdir -m 711 "$3" || [ -d "$3" ]
elif [ ! -d "$3" ]; then
  exit 0
fi
cd -P "$3"
[ "$PWD" = "$(realpath "$2")/$3" ] && [ "$(stat -c %u .)" = 0 ] || { echo "$2/$3 does not belong to root." >&2; exit 1; }
if [ "$1" = create ]; then
  chmod go+x,go-w .
  install -d -m 700 -o "$5" -g "$5" "$4"
else
  rm -rf "$4"
  cd ..
  rmdir --ignore-fail-on-non-empty "$3"
fi
