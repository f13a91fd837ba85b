# Starts the Teams relay, which must be installed.
# It listens at the address $1 and reads its URLs from the folder $2.
set -e
python3 -c 'import http.server' 2> /dev/null ||
  { echo 'With Alertmanager before 0.28, Teams needs the package python3.' >&2; exit 1; }
script=${2%/*}/teams_relay.py
write_text /etc/systemd/system/nascluster-teams.socket << END
# Written by NAS Cluster GUI
[Socket]
ListenStream=$1
Accept=yes

[Install]
WantedBy=sockets.target
END
write_text /etc/systemd/system/nascluster-teams@.service << END
# Written by NAS Cluster GUI
[Unit]
Description=Forward an alert to Microsoft Teams
CollectMode=inactive-or-failed

[Service]
User=prometheus
ExecStart=/usr/bin/python3 -IB $script $2
StandardInput=socket
StandardError=journal
RuntimeMaxSec=60
ProtectSystem=strict
END
systemctl daemon-reload
systemctl enable -q --now nascluster-teams.socket
