# shellcheck shell=sh
# Create a share's directory. Arguments: the mount point; the directory; the group for an unused one, or ""; its mode;
# then patterns of the names that do not count as use.
set -e
mount=$1 directory=$2 group=$3 mode=$4
shift 4
for name do
  shift
  set -- "$@" ! -name "$name"
done
mountpoint "$mount" >&2
[ "$(realpath -m "$directory")" = "$directory" ] || { echo "$directory leads through a symbolic link." >&2; exit 1; }
umask 022
mkdir -p "$directory"
content=$(find "$directory" -mindepth 1 -maxdepth 1 "$@" -print -quit)
if [ -n "$group" ] && [ -z "$content" ] && [ "$(stat -c %u "$directory")" = 0 ]; then
  chgrp "$group" "$directory"
  chmod "$mode" "$directory"
fi
ls -ld "$directory"
