# shellcheck shell=sh
# Make Ceph move all data off the OSDs with these IDs. Marking them out is not enough: their host would keep its weight,
# so that CRUSH could fail to find another one in a small cluster, and the data would move again when they are purged.
set -e
for id do
  ceph osd crush reweight "osd.$id" 0
done
ceph osd out "$@"
