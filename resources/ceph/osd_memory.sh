# shellcheck shell=sh
# "set BYTES" gives the OSDs of this node that memory target, unless the one for all OSDs is lower.
# "check BYTES" fails while a running OSD has a higher one.
set -e
if [ "$1" = set ]; then
  general=$(ceph config get osd osd_memory_target)
  ceph config set "osd/host:$(uname -n | cut -d. -f1)" osd_memory_target $((general < $2 ? general : $2))
  exit
fi
for socket in /run/ceph/ceph-osd.*.asok; do
  target=$(timeout 20 ceph daemon "$socket" config get osd_memory_target 2>/dev/null | tr -dc 0-9)
  [ "${target:-0}" -le "$2" ] || { echo "${socket##*/}: $target"; exit 1; }
done
