# shellcheck shell=sh
# Prints some of the names below a directory of a volume, from this node's bricks or its mount. Each ends with a NUL.
# Arguments: the volume, the directory, and the greatest number of names.
list() { timeout 3 find . -mindepth 1 "$@" \( -path './.glusterfs*' -o -path ./.snaps \) -prune -o -printf '%P\0'; }
enter() {
  if grep -q " /srv/failover/$1 btrfs " /proc/mounts; then
    cd "/srv/failover/$1/$2" || return
    return
  fi
  uuid=$(sed -n 's/^UUID=//p' /var/lib/glusterd/glusterd.info) || return
  for file in "/var/lib/glusterd/vols/$1/bricks"/*; do
    grep -qsx "uuid=$uuid" "$file" && cd "$(sed -n 's/^path=//p' "$file")/$2" && return
  done
  return 1
}
# The upper levels come first, so that one large folder does not hide the others.
{ enter "$1" "$2" && { list -maxdepth 2; list; }; } | head -z -n "$3"
