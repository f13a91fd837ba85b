# shellcheck shell=sh
# Record in each directory of volume $1 that its only set of bricks has the valid owner and mode.
set -e
point=$(mktemp -d)
trap 'cd /; umount "$point" 2>/dev/null || umount -l "$point" 2>/dev/null || :; rmdir "$point"' EXIT
trap 'exit 1' HUP PIPE TERM
# As an internal client, it may also write to a full or read-only volume.
glusterfs --volfile-server=/run/glusterd.socket --volfile-server-transport=unix --client-pid=-4 --volfile-id="/$1" "$point"
mountpoint -q "$point"
cd "$point"
# Clients may delete directories meanwhile. A GlusterFS that does not permit the attribute sets it itself.
export LC_ALL=C
! {
  # The top directory takes its owner and mode from the sets that have a layout for it. This one covers all names.
  setfattr -n trusted.glusterfs.dht -v 0x000000000000000000000000ffffffff ./
  find . -mindepth 1 -type d -exec setfattr -h -n trusted.glusterfs.dht.mds -v 0x00000000 {} +
} 2>&1 |
  grep -vE '^(find: .\.|setfattr: \.)/.*: (No such file or directory|Stale file handle|Operation not permitted)$' >&2
