# Undoes install.sh and configure.sh for the units $@. Units that they did not set up are left alone.
for unit; do
  file=/etc/default/$unit
  original_state=$(sed -n 's/^# nascluster \([a-z]*\).*/\1/p' "$file" 2> /dev/null)
  [ "${original_state:-on}" = on ] || systemctl disable -q --now "$unit" 2> /dev/null
  if [ "$unit" = prometheus ]; then
    systemctl disable -q --now nascluster-exporter 2> /dev/null
    rm -rf /usr/local/lib/nascluster-exporter /etc/systemd/system/nascluster-exporter.service \
      /etc/systemd/system/.nascluster-exporter.*~ /etc/systemd/system/prometheus.service.d/nascluster-access.conf*
    rmdir /etc/systemd/system/prometheus.service.d 2> /dev/null
    systemctl daemon-reload
  fi
  # Even without a marker, an interrupted configure.sh may have left these behind
  rm -rf "/etc/prometheus/nascluster-$unit" "/var/lib/prometheus/nascluster-$unit" "$file.was" "$file.new"
  case $unit in
    *-alertmanager)
      systemctl disable -q --now nascluster-teams.socket 2> /dev/null
      rm -f /etc/systemd/system/nascluster-teams.socket /etc/systemd/system/nascluster-teams@.service
      remove_peer_filter
      rm -rf "/etc/systemd/system/$unit.service.d/nascluster-log.conf"* "/usr/local/lib/nascluster-$unit"
      rmdir "/etc/systemd/system/$unit.service.d" 2> /dev/null
      systemctl daemon-reload
      ;;
    *-exporter)
      for name in nascluster-bricks nascluster-split-brain nascluster-updates nascluster-ups nascluster-virtual-ips \
        nascluster-ceph-health nascluster-certificates nascluster-failover-faults nascluster-network nascluster-probes \
        nascluster-downtime nascluster-failed-disks nascluster-runs nascluster-share-alarms nascluster-share-space; do
        systemctl disable -q --now "$name.timer" "$name.service" 2> /dev/null
        rm -f "/etc/systemd/system/$name".* "/etc/systemd/system/.$name".*~ "/var/lib/prometheus/node-exporter/$name".*
      done
      systemctl disable -q --now nascluster-smartd.service 2> /dev/null
      systemctl stop nascluster-disk-health.timer nascluster-disk-health.service 2> /dev/null
      rm -f /etc/systemd/system/nascluster-disk-health.* /etc/systemd/system/.nascluster-disk-health.*~
      rm -rf /usr/local/lib/nascluster-smartd /var/lib/nascluster-smartd /etc/udev/rules.d/90-nascluster-smartd.* \
        /etc/udev/rules.d/.90-nascluster-smartd.*~ /etc/systemd/system/.nascluster-smartd.*~ \
        /etc/systemd/system/nascluster-smartd.* /var/lib/prometheus/node-exporter/nascluster-smartd.*
      rm -rf /usr/local/lib/nascluster-bricks /usr/local/lib/nascluster-probes /var/lib/nascluster-probes
      systemctl daemon-reload
      ;;
  esac
  case $original_state in
    "") ;;
    absent) dpkg --purge "$unit" > /dev/null ;;
    off) replace_file --backup none "$file" sed '/^# nascluster/{N;d}' "$file" ;;
    *) replace_file --backup none "$file" sed '/^# nascluster/{N;d}' "$file" && systemctl restart "$unit" ;;
  esac || failed=1
done
[ ! "$failed" ]
