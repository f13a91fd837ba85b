# shellcheck shell=sh
# Prints what would keep a node from serving its shares after a reboot.
# Arguments: "ctdb" or "standalone", "samba" if Samba must start, then each mount point with its possible service.
enabled() { for unit; do systemctl is-enabled -- "$unit" 2>/dev/null | grep -qx enabled && return; done; }

# An entry with noauto counts if something that runs at boot names its path.
mounted_from_fstab() {
  options=$(findmnt --fstab --noheadings --first-only --output OPTIONS --mountpoint "$1") || return
  case ",$options," in
    *,x-systemd.automount,*) ;;
    *,noauto,*) grep -rqsFw -- "$1" /etc/systemd/system /etc/rc.local /etc/crontab /etc/cron.d /var/spool/cron ;;
  esac
}

check_ctdb_files() {
  validator=/usr/libexec/ctdb/ctdb-config
  if [ -x $validator ] && ! output=$($validator validate 2>&1); then
    echo "@invalid ctdb.conf: $output" | head -n 1
  fi
  grep -svE '^\s*(#|$|[0-9a-fA-F.:]+/[0-9]+\s+\S)' /etc/ctdb/public_addresses | sed 's/^/@invalid public_addresses: /; q'
  if running=$(timeout 10 ctdb -X status); then
    running=$(echo "$running" | sed 1d | cut -d'|' -f2,3)
    [ "$(ctdb -X listnodes | cut -d'|' -f2,3)" = "$running" ] || echo "@nodes-differ"
    if ! grep -qsvE '^\s*(#|$)' /etc/ctdb/public_addresses && timeout 10 ctdb -X ip | sed 1d | grep -q .; then
      echo @no-addresses
    fi
  fi
}

ctdb_starts_samba() { ls /etc/ctdb/events/legacy/*samba.script >/dev/null 2>&1; }

enabled pacemaker && exec echo @end
if [ "$1" = ctdb ]; then
  enabled ctdb || echo "@missing ctdb"
  [ "$2" != samba ] || ctdb_starts_samba || enabled smbd smb || echo "@samba-unmanaged"
  check_ctdb_files
else
  enabled smbd smb || echo "@missing smbd"
fi
shift 2
while [ $# -gt 0 ]; do
  name=$(systemd-escape --path "$1")
  mounted_from_fstab "$1" || enabled "$2" "$name.mount" "$name.automount" || echo "@missing $1"
  shift 2
done
echo @end
