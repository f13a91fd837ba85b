#!/bin/sh
# Stands in for the kernel's RBD client, for the two commands that failover volumes use. All others go to the real rbd.
# An image is a loop device on a file that stand_in_rbd_file.c serves. /dev/rbdN and /sys/bus/rbd/devices/N are as in Linux.
set -eu
devices=/sys/bus/rbd/devices
states=/run/stand-in-rbd

boot() {
    mount --make-rshared / # As on a machine. Otherwise sandboxed services would keep copies of the mounts.
    mount -t tmpfs -o mode=755,size=1m tmpfs /sys/bus
    mkdir -p $devices $states
    for device in /dev/rbd[0-9]*; do # The node's /dev outlasts a power cut.
        [ ! -b "$device" ] || rm -f "/run/lab-block/by-number/7:$(stat -c %Lr "$device")" "$device"
    done
    # Of the kernel's settings, only those of btrfs and its write-back become writable.
    mount -o remount,rw /sys
    mount --bind /sys/fs/btrfs /sys/fs/btrfs
    mount --bind /sys/devices/virtual/bdi /sys/devices/virtual/bdi
    mount -o remount,bind,ro /sys
}

# Like a kernel's mapping, the units outlast everything that systemd stops in order.
start_unit() { systemd-run --quiet --collect --property=DefaultDependencies=no "$@"; }

map() {
    id=0
    until mkdir $states/$id 2>/dev/null; do id=$((id + 1)); done
    state=$states/$id
    : >$state/image
    start_unit --unit=stand-in-rbd$id --property=StandardOutput=file:$state/address \
        --property=StandardError=file:$state/errors stand-in-rbd-file "$1" "${2%/*}" "${2#*/}" $state/image
    until grep -q " $state/image " /proc/mounts; do
        if ! systemctl is-active --quiet stand-in-rbd$id; then
            echo "rbd: map failed: $(tail -n 1 $state/errors)" >&2
            rm -r $state
            exit 1
        fi
        sleep 0.05
    done
    until attach; do sleep 0.1; done # Another node may take the same loop device.
    start_unit --unit=stand-in-rbd$id-open --property=StandardInput=file:/dev/rbd$id --service-type=exec sleep infinity
    losetup --detach /dev/rbd$id # It takes effect at the last close, so a power cut leaves no device behind.
    ln -sfn "/sys/devices/virtual/block/loop$minor" "/run/lab-block/by-number/7:$minor"
    mkdir $devices/.new$id
    echo "${2%/*}" >$devices/.new$id/pool
    echo "${2#*/}" >$devices/.new$id/name
    echo >$devices/.new$id/pool_ns
    echo - >$devices/.new$id/current_snap
    sed -n 's/^[[:space:]]*fsid *= *//p' /etc/ceph/ceph.conf >$devices/.new$id/cluster_fsid
    grep -o '[0-9.]*:0/[0-9]*' $state/address >$devices/.new$id/client_addr
    mv $devices/.new$id $devices/$id
    echo /dev/rbd$id
}

attach() {
    minor=$(losetup --find | sed 's,/dev/loop\([0-9]*\).*,\1,')
    rm -f /dev/rbd$id
    mknod /dev/rbd$id b 7 "$minor"
    losetup --direct-io=on /dev/rbd$id "$state/image"
}

unmap() {
    id=${1#/dev/rbd}
    state=$states/$id
    if ! perl -MFcntl -e 'sysopen my $device, $ARGV[0], O_RDONLY | O_EXCL or exit 1' "$1"; then
        echo "rbd: unmap failed: (16) Device or resource busy" >&2
        exit 16
    fi
    rm -f "/run/lab-block/by-number/7:$(stat -c %Lr "$1")"
    systemctl stop "stand-in-rbd$id-open"
    until umount --no-canonicalize "$state/image" 2>/dev/null; do sleep 0.05; done
    while systemctl is-active --quiet "stand-in-rbd$id"; do sleep 0.05; done
    rm -r "$1" "${devices:?}/$id" "$state"
}

case "$*" in
    boot) boot ;;
    "device map --id="*" --options=exclusive,noshare "*) map "${3#--id=}" "$5" ;;
    "device unmap --id="*" /dev/rbd"*) unmap "$4" ;;
    *) exec /usr/bin/rbd "$@" ;;
esac
