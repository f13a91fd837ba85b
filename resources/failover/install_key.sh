# shellcheck shell=sh
# Give the node the key of the Ceph user $1, which reaches only the pool $2. Besides fencing, it may lift a fence.
set -e
lift="allow command \"osd blocklist\" with blocklistop=rm addr regex '^[^/]+/[0-9]+\$'"
replace_file --mode 600 --backup none "/etc/ceph/ceph.client.$1.keyring" \
  ceph auth get-or-create "client.$1" mon "profile rbd, $lift" osd "profile rbd pool=$2" mgr "profile rbd pool=$2"
