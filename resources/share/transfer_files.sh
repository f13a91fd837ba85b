# shellcheck shell=sh
# Give a user's files in a share to another user. No symbolic link is followed.
# Arguments: the mount point; the share's directory; the old and the new owner; the prefix of the users' private
# folders, which is empty for home directories. The old private folder moves into the new owner's.
set -e
mount=$1 directory=$2 old=$3 new=$4 source=$5$3 target=$5$4
mountpoint "$mount" >&2
cd -P "$directory"
top=$PWD
if [ -d "$source" ] && [ ! -L "$source" ]; then
  if [ ! -e "$target" ]; then
    mkdir -m 700 -- "$target"
    chown -h -- "$new" "$target"
  fi
  cd -P "./$target"
  [ "$PWD" = "$top/$target" ] || { echo "$target is a symbolic link." >&2; exit 1; }
  [ ! -e "$old" ] || { echo "$PWD/$old already exists. Rename it first." >&2; exit 1; }
  mv --no-target-directory -- "$top/$source" "$old"
fi
if [ "$(id -gn -- "$old")" = "$old" ]; then
  chown -RPh --from=":$(id -g -- "$old")" ":$(id -g -- "$new")" "$top"
fi
chown -RPh --from="$(id -u -- "$old")" "$(id -u -- "$new")" "$top"
