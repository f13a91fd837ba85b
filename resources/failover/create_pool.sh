# shellcheck shell=sh
# Create the pool $1 with three copies in $2 placement groups, unless it exists.
set -e
pools=$(ceph osd pool ls)
if ! echo "$pools" | grep -qxF -- "$1"; then
  ceph osd pool create "$1" "$2" "$2" replicated --autoscale-mode=off
  ceph osd pool set "$1" size 3
  ceph osd pool set "$1" min_size 2
fi
rbd pool init "$1"
