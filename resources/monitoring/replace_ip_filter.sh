#!/bin/bash
# After a reload, systemd can leave an earlier IP filter attached, which blocks new addresses until the unit stops.
systemctl daemon-reload && systemctl try-restart prometheus || exit
is_ready() (
  exec 3<> /dev/tcp/127.0.0.1/9090 && printf 'GET /-/ready HTTP/1.0\r\n\r\n' >&3 &&
    read -r -t 5 status_line <&3 && [[ $status_line == *" 200 "* ]]
)
# A slow start is not a failure: Prometheus may be replaying its write-ahead log.
while ((SECONDS < 90)) && systemctl is-active -q prometheus && ! is_ready 2> /dev/null; do
  sleep 1
done
