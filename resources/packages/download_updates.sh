# shellcheck shell=sh
# Download the updates, and fail if they could not be installed. Needs apt.sh and upgrade_action.sh.
# By default, an unreachable mirror is only a warning, and the old lists would show nothing to upgrade.
apt_get update -o APT::Update::Error-Mode=any || exit
apt_repair || exit
simulation=$(with_upgrade_action apt-get -s 2>&1) || { echo "$simulation"; exit 1; }
removals=$(echo "$simulation" | awk '/^(Remv|Purg) / { printf " %s", $2 }')
[ -z "$removals" ] || { echo "The upgrade would remove:$removals"; exit 1; }

# apt-get does not stop for a full /boot. A new kernel takes about as much as the largest installed one.
largest_mib() { du -m "$@" 2>/dev/null | awk '$1 > size { size = $1 } END { print size + 0 }'; }
kernels=$(echo "$simulation" | grep -v '^Inst [^ ]*-dbg' |
  grep -Ec '^Inst (linux-image(-unsigned)?|(proxmox|pve)-kernel)-[0-9]+\.[0-9]+\.[0-9]')
if [ "$kernels" != 0 ] && [ -d /boot ]; then
  needed=$((kernels * ($(largest_mib /boot/vmlinuz-*) + $(largest_mib /boot/initrd.img-*) + $(largest_mib /boot/System.map-*))))
  free=$(df -Pk /boot | awk 'END { print int($4 / 1024) }')
  [ "$free" -ge $needed ] || { echo "/boot needs $needed MiB and has $free MiB"; exit 1; }
fi
with_upgrade_action apt_get --no-remove --download-only
