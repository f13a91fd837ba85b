# shellcheck shell=sh
# Extends power/mounts.sh. Failover volumes are unmounted and mounted by their agents.
mount_points() {
  findmnt -ln -o FSTYPE,SOURCE,TARGET |
    sed -nE -e '\,^btrfs +/dev/rbd[^ ]+ +/srv/failover/,d' -e 's,^((ceph|fuse\.ceph-fuse) +[^ ]+|[^ ]+ +/dev/rbd[^ ]+) +,,p'
}
