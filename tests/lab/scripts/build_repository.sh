#!/bin/sh
# Build a flat apt repository. Arguments: target directory, root file system that the packages are for, line for
# sources.list, and groups of packages that can be installed together.
set -eu
target=$1 root=$2 source=$3
shift 3
work=$target/work
mkdir -p "$work/archives/partial" "$work/lists/partial" "$work/empty"
echo "$source" > "$work/sources.list"
apt_get() {
    apt-get -qy -o Dir::Etc::SourceList="$work/sources.list" -o Dir::Etc::SourceParts="$work/empty" \
        -o Dir::State="$work" -o Dir::State::status="$root/var/lib/dpkg/status" -o Dir::Cache="$work" \
        -o Dir::Cache::pkgcache=pkgcache.bin -o APT::Sandbox::User=root -o Acquire::Languages=none \
        -o Debug::NoLocking=1 "$@"
}
apt_get update --error-on=any
for group; do
    # shellcheck disable=SC2086 # a group is a list of words
    apt_get install --download-only --no-install-recommends $group
done
cd "$target"
# Repack without manuals and with zstd: otherwise xz would take most of the time of every installation.
# shellcheck disable=SC2016 # expanded by the inner shell
printf '%s\n' work/archives/*.deb | xargs -n 1 -P 4 sh -ec '
    name=${0##*/}
    name=${name%%_*}.deb
    dpkg-deb --raw-extract "$0" "$0.d"
    rm -rf "$0.d/usr/share/man" "$0.d/usr/share/locale"
    dpkg-deb --nocheck -Zzstd -z1 --build "$0.d" "$name"
    sum=$(sha256sum "$name")
    {
        grep . "$0.d/DEBIAN/control"
        printf "Filename: ./%s\nSize: %s\nSHA256: %s\n\n" "$name" "$(stat -c %s "$name")" "${sum%% *}"
    } > "$0.entry"
    rm -r "$0.d"'
cat work/archives/*.entry > Packages
sum=$(sha256sum Packages)
printf 'Date: %s\nSHA256:\n %s %s Packages\n' "$(date -Ru)" "${sum%% *}" "$(stat -c %s Packages)" > Release
rm -r work
