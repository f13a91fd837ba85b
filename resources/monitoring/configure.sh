# Configures the unit $1 with the options $3 and the settings in $5 bytes of standard input, and restarts it.
# Everything is rolled back unless it then responds at $4, "PORT/PATH".
# $2 is the marker for its options file: the unit's original state (absent, off or on) and a digest of the settings.
# The exporter's collectors and Alertmanager's log filter must be installed.
unit=$1 file=/etc/default/$1 data=/var/lib/prometheus/nascluster-$1
case $unit in
  *-exporter) folder=/usr/local/lib/nascluster-bricks ;;
  *) folder=/etc/prometheus/nascluster-$1 ;;
esac
log_filter=/usr/local/lib/nascluster-$1/mask_log.pl log_drop_in=/etc/systemd/system/$1.service.d/nascluster-log.conf
IFS= read -r -d '' input
[ "$(printf %s "$input" | wc -c)" = "$5" ] || { echo "the input is incomplete" >&2; exit 1; }
file=$(readlink -m "$file") settings=$(readlink -m "$folder/config.yml")
config=$(printf %s "$input") previous_state=$(systemctl is-active "$unit")
case $unit in
  *-exporter) grep -qs '^# nascluster' "$file" || is_first_setup=1 ;;
  *) [ -d "$folder" ] || is_first_setup=1 ;;
esac
[ ! -e "$log_drop_in" ] || had_log_filter=1
remove_new_programs() {
  [ ! "$is_first_setup" ] || rm -rf "$folder"
  [ "$had_log_filter" ] || rm -rf "$log_drop_in" "${log_filter%/*}"
}
if [ "${2% *} $previous_state" = "on inactive" ] && ! grep -q '^# nascluster' "$file"; then
  echo "another program has port ${4%%/*}" >&2 # such as Cockpit, which made the unit appear to be running
  remove_new_programs
  exit 1
fi
case $unit in *-alertmanager)
  "$unit" --help 2>&1 | grep -q -e --data.maintenance-interval || # before version 0.25
    set -- "$1" "$2" "$(sed 's/ --data.maintenance-interval=[^ ]*//' <<< "$3")" "$4" ;;
esac
case $unit in *-exporter)
  "$unit" --help 2>&1 | grep -q mount-points-exclude || # before version 1.2
    set -- "$1" "$2" "${3/mount-points-exclude/ignored-mount-points}" "$4" ;;
esac
if [[ $3 =~ --cluster.peer=\[?([^] ]+)\]?:([0-9]+) ]]; then # by itself, Alertmanager may advertise a virtual IP
  peer=${BASH_REMATCH[1]} port=${BASH_REMATCH[2]}
  own_address=$(ip -o route get "$(getent ahosts "$peer" | awk '{ print $1; exit }')" | sed -n 's/.* src \([^ ]*\).*/\1/p')
  [ "$own_address" ] || { echo "$peer: this node has no route there" >&2; remove_new_programs; exit 1; }
  [[ $own_address != *:* ]] || own_address=[$own_address]
  set -- "$1" "$2" "$3 --cluster.advertise-address=$own_address:$port" "$4"
fi
replaced_files=("$file" "$settings" "$log_drop_in")
rm -f "${replaced_files[@]/%/.was}" # backups left by an interrupted run

write_with_backup() { # the backup is a hard link, so that a rollback needs no free space
  { [ ! -e "$1" ] || ln "$1" "$1.was"; } && write_text "$1"
}
has_free_space() { # on a full disk, the unit would start but record nothing
  [ ! "$is_first_setup" ] || [ "$(df --output=avail "$data" | tail -n 1)" -ge 200000 ] ||
    { echo "$data: less than 200 MB are free" >&2; false; }
}
enable_log_filter() {
  install -d "${log_drop_in%/*}" || return
  write_with_backup "$log_drop_in" << END || return
# Written by NAS Cluster GUI
[Service]
ExecStart=
ExecStart=/usr/bin/perl $log_filter $folder/webhooks /usr/bin/$unit \$ARGS
SyslogIdentifier=$unit
RestartForceExitStatus=SIGPIPE
END
  systemctl daemon-reload
}
write_settings() {
  case $unit in *-exporter) return ;; esac
  install -d "$folder" || return
  case $unit in
    *-alertmanager) # valid settings are kept: they contain secret URLs, and receivers.sh updates them
      { amtool check-config "$settings" > /dev/null 2>&1 || write_with_backup "$settings" <<< "$config"; } &&
        chown prometheus "$settings" && chmod 600 "$settings" && enable_log_filter ;;
    *) write_with_backup "$settings" <<< "$config" ;;
  esac || return
  install -d -o prometheus -g prometheus "$data" && has_free_space
}
write_options() {
  write_with_backup "$file" <<< "$(sed '/^# nascluster/{N;d}' "$file"; printf '# nascluster %s\nARGS="%s"' "${2% *}" "$3")"
}
owns_port() {
  ss -Hltnp "sport = :$1" | grep -q "pid=$(systemctl show -p MainPID --value "$unit"),"
}
wait_until_ready() {
  for _ in {1..60}; do
    owns_port "${1%%/*}" && (exec 3<> "/dev/tcp/127.0.0.1/${1%%/*}" && printf 'GET /%s HTTP/1.0\r\n\r\n' "${1#*/}" >&3 &&
      read -r -t 5 status_line <&3 && [[ $status_line == *" 200 "* ]]) 2> /dev/null && return
    systemctl is-failed -q "$unit" && break
    sleep 0.25
  done
  journalctl "_SYSTEMD_UNIT=$unit.service" -n 1 -o cat --no-pager -q >&2
  false
}

collector_units() { # the script's name, a description, the timer's schedule, and further settings of the service
  write_text "/etc/systemd/system/nascluster-${1//_/-}.service" << END || return
# Written by NAS Cluster GUI
[Unit]
Description=$2

[Service]
Type=oneshot
ExecStart=/usr/bin/python3 -ISB $folder/$1.py
TimeoutStartSec=60
SyslogLevel=err
LogLevelMax=notice
ProtectSystem=strict
ReadWritePaths=/var/lib/prometheus
$4
END
  write_text "/etc/systemd/system/nascluster-${1//_/-}.timer" << END
# Written by NAS Cluster GUI
[Timer]
$3
AccuracySec=1

[Install]
WantedBy=timers.target
END
}
start_collectors() {
  case $unit in *-exporter) umask 022 ;; *) return ;; esac
  command -v python3 > /dev/null || return 0 # GlusterFS depends on Python, so this node has no bricks
  python3 -ISB "$folder/bricks.py" &&
    collector_units bricks 'Tells Prometheus which bricks run' 'OnCalendar=*:*:0/15' &&
    collector_units virtual_ips 'Tells Prometheus which virtual IPs this node holds' 'OnCalendar=*:*:0/20' &&
    collector_units ups 'Tells Prometheus about faults of the UPS' 'OnCalendar=*:*:0/15' '[Unit]
ConditionPathExists=|/etc/nut/upsmon.conf
ConditionPathExists=|/var/lib/prometheus/node-exporter/nascluster-ups.prom' &&
    collector_units split_brain 'Tells Prometheus about split-brain' $'OnActiveSec=20\nOnUnitInactiveSec=60' \
      $'TimeoutStartSec=1h\nProtectSystem=full\nNice=10' &&
    collector_units updates 'Tells Prometheus about pending updates' $'OnCalendar=05:00\nRandomizedDelaySec=1h' \
      $'TimeoutStartSec=30min\nPrivateTmp=yes\nNice=19' &&
    collector_units network 'Tells Prometheus whether this node has a network' 'OnCalendar=*:*:5/15' &&
    collector_units downtime 'Tells Prometheus when this node was off' $'OnActiveSec=1\nOnUnitInactiveSec=30' &&
    collector_units certificates 'Tells Prometheus when certificates expire' $'OnActiveSec=20\nOnUnitInactiveSec=10min' &&
    collector_units ceph_health "Tells Prometheus about Ceph's health" 'OnCalendar=*:*:10/30' '[Unit]
ConditionPathExists=|/etc/ceph/ceph.client.admin.keyring
ConditionPathExists=|/var/lib/prometheus/node-exporter/nascluster-ceph-health.prom' &&
    collector_units failed_disks 'Tells Prometheus about dead disks' 'OnCalendar=*:*:25/30' 'StateDirectory=nascluster/data-disks
[Unit]
ConditionPathExistsGlob=|/var/lib/ceph/osd/ceph-*
ConditionPathExistsGlob=|/var/lib/glusterd/vols/*
ConditionPathExists=|/var/lib/prometheus/node-exporter/nascluster-failed-disks.prom' &&
    collector_units failover_faults 'Tells Prometheus about faults of failover volumes' 'OnCalendar=*:*:25' 'ProtectSystem=full
[Unit]
ConditionPathExists=|/etc/nascluster-volumes
ConditionPathExists=|/var/lib/prometheus/node-exporter/nascluster-failover-faults.prom' &&
    collector_units share_space 'Tells Prometheus which shares are full' 'OnCalendar=*:*:20/30' 'ProtectSystem=full
RuntimeDirectory=nascluster-share-space
RuntimeDirectoryPreserve=yes
[Unit]
ConditionPathExists=|/usr/sbin/smbd
ConditionPathExists=|/usr/bin/ganesha.nfsd
ConditionPathExists=|/var/lib/prometheus/node-exporter/nascluster-share-space.prom' &&
    collector_units share_alarms "Tells Prometheus about the shares' alarms" 'OnCalendar=*:*:15/30' 'ProtectSystem=full
[Unit]
ConditionPathExists=|/etc/ctdb/nodes
ConditionPathExists=|/var/lib/prometheus/node-exporter/nascluster-share-alarms.prom' &&
    collector_units runs 'Tells Prometheus about runs that are stuck' 'OnCalendar=*:*:35' 'ReadWritePaths=-/run/nascluster-runs
[Unit]
ConditionDirectoryNotEmpty=|/run/nascluster-runs
ConditionPathExists=|/var/lib/prometheus/node-exporter/nascluster-runs.prom' &&
    systemctl daemon-reload && systemctl enable -q --now \
    nascluster-{bricks,ceph-health,certificates,downtime,failover-faults,network,runs,share-space}.timer \
    nascluster-{failed-disks,share-alarms,split-brain,updates,ups,virtual-ips}.timer 2> /dev/null
}

if write_settings && write_options "$@" && systemctl enable -q "$unit" 2> /dev/null && systemctl restart "$unit" &&
  wait_until_ready "$4" && start_collectors &&
  replace_file --backup none "$file" sed "s/^# nascluster.*/# nascluster $2/" "$file"; then
  rm -f "${replaced_files[@]/%/.was}"
  exit
fi
# Roll back
for path in "${replaced_files[@]}"; do
  [ ! -e "$path.was" ] || mv -f "$path.was" "$path"
done
[ ! "$is_first_setup" ] || rm -rf "$data"
remove_new_programs
systemctl daemon-reload
if [ "$previous_state" = active ]; then systemctl restart "$unit"; else systemctl disable -q --now "$unit" 2> /dev/null; fi
systemctl reset-failed "$unit" 2> /dev/null
exit 1
