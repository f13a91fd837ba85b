# shellcheck shell=sh
# Keep LVM from reading RBD devices. While Ceph serves no reads, its commands would hang, and so would ceph-volume.
#
# A device must pass both of LVM's filters, so the pattern goes into one that the administrator has not set. It would
# have no effect next to a pattern that accepts another name of the device.
lvm_directory=${LVM_SYSTEM_DIR:-/etc/lvm}
PATH=$PATH:/usr/sbin:/sbin

lvm_settings_match() { grep -qs "^[^#]*$1" "$lvm_directory/lvm.conf" "$lvm_directory/lvmlocal.conf"; }

# Print the filter that is to be set, "taken" if both are in use, or nothing if there is nothing to do.
pending_lvm_filter() {
  if ! command -v lvmconfig >/dev/null || [ ! -f "$lvm_directory/lvm.conf" ] || lvm_settings_match '"r[^"]*rbd'; then
    return 0
  fi
  for setting in global_filter filter taken; do
    lvmconfig "devices/$setting" >/dev/null 2>&1 || break
  done
  echo "$setting"
}

# Succeed if images outside the pool $1 may carry LVM on purpose.
uses_other_images() {
  lvm_settings_match rbd || grep -qs '^[[:space:]]*[^#[:space:]]' /etc/ceph/rbdmap ||
    grep -qsvxF "$1" /sys/bus/rbd/devices/*/pool
}

with_lvm_filter() {
  cat "$lvm_directory/lvm.conf" || return
  printf '\n# Added by NAS Cluster GUI, since LVM hangs if it reads an RBD device while Ceph is down.\n'
  printf '# To use LVM on other images, reject only ^/dev/rbd/%s/.\n' "$1"
  printf 'devices {\n\t%s = [ "r|%s|" ]\n}\n' "$2" "$3"
}

# $1 is the pool of the failover volumes.
add_lvm_filter() {
  setting=$(pending_lvm_filter)
  case $setting in "" | taken) return 0 ;; esac
  pattern=^/dev/rbd
  ! uses_other_images "$1" || pattern=^/dev/rbd/$1/
  replace_file "$lvm_directory/lvm.conf" with_lvm_filter "$1" "$setting" "$pattern"
}

# Succeed unless a filter is left to set. LVM must be able to read its settings.
check_lvm_filter() {
  case $(pending_lvm_filter) in *filter) return 1 ;; esac
  ! command -v lvmconfig >/dev/null || lvmconfig --type diff >/dev/null
}
