#!/bin/sh
# Builds the system disk of the lab's whole machine, and a repository with a newer kernel on that disk.
# Usage: build_server.sh TARGET MIRROR KEYRING PACKAGE,PACKAGE… KERNEL_OPTIONS
set -eu
target=$1 mirror=$2 keyring=$3 packages=$4 kernel_options=$5
root=$target/root
image=$target/system.img
metapackage=linux-image-cloud-amd64
size_mb=4096
uuid=$(cat /proc/sys/kernel/random/uuid)
mkdir -p "$target"

in_root() {
    chroot "$root" env -i PATH=/usr/sbin:/usr/bin DEBIAN_FRONTEND=noninteractive "$@"
}

mmdebstrap --mode=root --variant=important --include="$packages" --keyring="$keyring" --skip=cleanup/apt/lists \
    --dpkgopt=force-unsafe-io --dpkgopt='path-exclude=/usr/share/locale/*' --dpkgopt='path-exclude=/usr/share/man/*' \
    --dpkgopt='path-exclude=*/glusterfs/gsyncd' trixie "$root" "$mirror"
mount -t proc proc "$root/proc"

# A small initramfs is quick to build and to unpack under emulation.
printf 'MODULES=list\nCOMPRESSLEVEL=1\nRESUME=none\nFSTYPE=ext4\n' >"$root/etc/initramfs-tools/conf.d/lab"
printf '%s\n' virtio_pci virtio_scsi sd_mod ext4 >>"$root/etc/initramfs-tools/modules"
printf 'GRUB_TIMEOUT=0\nGRUB_TERMINAL=console\nGRUB_CMDLINE_LINUX="%s"\n' "$kernel_options" >"$root/etc/default/grub.d/lab.cfg"
echo "UUID=$uuid / ext4 errors=remount-ro 0 1" >"$root/etc/fstab"

# Install the mirror's oldest kernel. The metapackage that belonged to it is no longer there, so it is recreated.
kernel=$(in_root apt-cache pkgnames linux-image-6 | grep -E 'deb13-cloud-amd64$' | sort -V | head -n 1)
version=${kernel#linux-image-}
mkdir -p "$root/tmp/metapackage/DEBIAN"
cat >"$root/tmp/metapackage/DEBIAN/control" <<CONTROL
Package: $metapackage
Version: ${version%%+*}-1
Architecture: amd64
Maintainer: lab
Depends: $kernel
Description: Linux for x86-64 cloud (meta-package)
CONTROL
in_root dpkg-deb --build /tmp/metapackage
in_root apt-get -qy install --no-install-recommends /tmp/metapackage.deb
sh "$(dirname "$0")/build_repository.sh" "$root/srv/kernel-update" "$root" \
    "deb [signed-by=$keyring] $mirror trixie main" "$metapackage"

# update-grub needs the real disk, so this menu serves until the first kernel update.
mkdir -p "$root/boot/grub"
cp -r "$root/usr/lib/grub/i386-pc" "$root/boot/grub/"
cat >"$root/boot/grub/grub.cfg" <<MENU
set timeout=0
menuentry Debian {
    linux /boot/vmlinuz-$version root=UUID=$uuid ro $kernel_options
    initrd /boot/initrd.img-$version
}
MENU
in_root grub-mkimage -O i386-pc -o /boot/grub/i386-pc/core.img -p '(,msdos1)/boot/grub' biosdisk part_msdos ext2

# Housekeeping would take minutes of the emulated processor.
in_root systemctl mask apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer e2scrub_all.timer \
    e2scrub_reap.service getty.target ldconfig.service logrotate.timer systemd-journal-catalog-update.service
in_root install -d -m 700 /root/.ssh
umount "$root/proc"
find "$root/var/lib/apt/lists" "$root/var/cache/apt" -type f -delete
rm -rf "$root"/tmp/* "$root"/etc/ssh/ssh_host_* "$root/var/lib/glusterd/glusterd.info"
: >"$root/etc/resolv.conf"

truncate -s "${size_mb}M" "$root/disk"
echo '2048,,83,*' | in_root sfdisk -q /disk
mv "$root/disk" "$image"
mke2fs -q -F -t ext4 -b 4096 -U "$uuid" -E offset=1048576,lazy_itable_init=0,nodiscard -d "$root" "$image" "$((size_mb - 1))M"
dd if="$root/boot/grub/i386-pc/boot.img" of="$image" bs=440 count=1 conv=notrunc status=none
dd if="$root/boot/grub/i386-pc/core.img" of="$image" seek=1 conv=notrunc status=none
rm -rf "$root"
