#!/bin/sh
# Builds the kernel, the files of the initrd and the root disk of the lab's guests.
# Usage: build_guest.sh TARGET MIRROR KEYRING PACKAGE,PACKAGE… SUITE
set -eu
target=$1 mirror=$2 keyring=$3 packages=$4 suite=$5
root=$target/root
mkdir -p "$target/initrd"

# The kernel is only unpacked: installing it would build an initramfs that takes a minute to boot under emulation.
# shellcheck disable=SC2016 # expanded by the hook's shell
fetch_kernel='export APT_CONFIG=$MMDEBSTRAP_APT_CONFIG; cd "$1/.." &&
    apt-get download $(apt-cache depends linux-image-cloud-amd64 | sed -n "s/.*Depends: //p") busybox-static'
mmdebstrap --mode=root --variant=apt --include="$packages" --keyring="$keyring" --dpkgopt=force-unsafe-io \
    --dpkgopt='path-exclude=/usr/share/locale/*' --dpkgopt='path-exclude=/usr/share/man/*' \
    --customize-hook="$fetch_kernel" "$suite" "$root" "$mirror"
mkdir "$target/unpacked"
for package in "$target"/*.deb; do dpkg-deb --extract "$package" "$target/unpacked"; done
[ -d "$target/unpacked/lib" ] || ln -s usr/lib usr/bin "$target/unpacked/" # since Debian 13
version=$(ls "$target/unpacked/lib/modules")
mv "$target/unpacked/boot/vmlinuz-$version" "$target/vmlinuz"
mv "$target/unpacked/lib/modules" "$root/usr/lib/"
chroot "$root" depmod "$version"

mv "$target/unpacked/bin/busybox" "$target/initrd/"
chroot "$root" modprobe --set-version "$version" --all --show-depends virtio_mmio virtio_blk virtio_net |
    awk '$1 == "insmod" && !seen[$2]++ { print $2 }' | while read -r module; do
    name=$(basename "$module" .xz)
    xzcat --force "$root$module" >"$target/initrd/$name"
    echo "$name" >>"$target/initrd/modules"
done

# Each guest gets its own identity, and starts only what the lab enables.
rm -rf "$root"/etc/systemd/system/*.wants "$root"/etc/rc?.d/* "$root"/etc/ssh/ssh_host_* "$root/var/lib/glusterd/glusterd.info"
mke2fs -q -t ext4 -b 4096 -E lazy_itable_init=0 -d "$root" "$target/root.img" 2G
rm -rf "$target/unpacked" "$target"/*.deb
