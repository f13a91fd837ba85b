#!/bin/sh
# Run systemd's fstab generator. It skips all devices if /sys is read-only, so it gets an empty one.
unshare --mount sh -c 'mount -t tmpfs tmpfs /sys && exec "$@"' sh \
    /lib/systemd/system-generators/systemd-fstab-generator "$@"
# There are no device units to wait for, so mounts by UUID wait until the links are up to date.
grep -ls '^What=/dev/disk/by-uuid/' "$1"/*.mount | while read -r unit; do
    printf '[Unit]\nWants=lab-disk-links.service\nAfter=lab-disk-links.service\n' >> "$unit"
done
