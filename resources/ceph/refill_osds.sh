# shellcheck shell=sh
# Undo empty_osds.sh. Each OSD gets the weight of a new one, which is its size in TiB.
set -e
for id do
  size=$(ceph osd metadata "$id" --format json-pretty | sed -n 's/.*"bluestore_bdev_size": "\([0-9]*\)".*/\1/p')
  ceph osd crush reweight "osd.$id" "$(LC_ALL=C awk -v size="${size:?}" 'BEGIN { printf "%.5f", size / 2^40 }')"
done
ceph osd in "$@"
