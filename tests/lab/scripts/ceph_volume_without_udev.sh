#!/bin/sh
# Ceph 20's ceph-volume needs an entry in udev's database for each disk. Only it gets empty ones, since lsblk would
# believe them.
mkdir -p /run/udev
# shellcheck disable=SC2016 # expanded by the inner shell
exec unshare --mount sh -ec '
    mount -t tmpfs tmpfs /run/udev
    mkdir /run/udev/data
    for device in /sys/dev/block/*; do : >"/run/udev/data/b${device##*/}"; done
    exec /usr/sbin/ceph-volume "$@"' sh "$@"
