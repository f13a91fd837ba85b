# shellcheck shell=sh
# Create a share's directory. Arguments: the mount point, the directory, and the group for an unused one, or "".
# A fourth argument replaces the mode 2775.
set -e
mount=$1 directory=$2 group=$3
mountpoint "$mount" >&2
[ "$(realpath -m "$directory")" = "$directory" ] || { echo "$directory leads through a symbolic link." >&2; exit 1; }
umask 022
mkdir -p "$directory"
content=$(find "$directory" -mindepth 1 -maxdepth 1 ! -name .ctdb ! -name .trashcan -print -quit)
if [ -n "$group" ] && [ -z "$content" ] && [ "$(stat -c %u "$directory")" = 0 ]; then
  chgrp "$group" "$directory"
  chmod "${4:-2775}" "$directory"
fi
ls -ld "$directory"
