# shellcheck shell=sh
# Give an export's directory an owner and a mode. The action "create" does so only for a new one or an unused volume.
# Arguments: create, set or create-and-set; the mount point; the relative path; UID:GID; the mode;
# then patterns of the names that do not count as use.
set -e
action=$1 directory=./$3 owner=$4 mode=$5
mountpoint "$2" >&2
cd -P "$2"
[ "$(realpath -m "$directory")" = "$PWD${3:+/$3}" ] || { echo "The path contains a symbolic link." >&2; exit 1; }
if [ "$action" != set ] && [ ! -d "$directory" ]; then
    # As for a share, so that it can have snapshots and a size limit of its own.
    [ -z "${has_subvolumes-}" ] || [ -e "./${3%%/*}" ] || (umask 022 && btrfs subvolume create "./${3%%/*}")
    install -d -m "00$mode" -o "${owner%:*}" -g "${owner#*:}" "$directory"
    exit
fi
cd -P "$directory"
stat -c 'Found owner %u:%g, mode %a' .
if [ "$action" = create ]; then
    [ -z "$3" ] && [ "$(stat -c '%u:%g %a' .)" = '0:0 755' ] || exit 0
    shift 5
    for name do
        shift
        set -- "$@" ! -name "$name"
    done
    content=$(find . -mindepth 1 -maxdepth 1 "$@" -print -quit)
    [ -z "$content" ] || exit 0
fi
chown "$owner" .
chmod "00$mode" . # Without the zeros, a directory keeps its setgid bit.
