# Sends a test alert through Alertmanager, and waits until it has contacted every receiver.
# $1 is the number of receivers, and $2 the alert's summary.
url=http://127.0.0.1:9093
request_counts() {  # prints the total and the failed notification requests
  exec 3<>/dev/tcp/127.0.0.1/9093 && printf 'GET /metrics HTTP/1.0\r\n\r\n' >&3
  awk '/^alertmanager_notification_requests_total/ { all += $2 }
    /^alertmanager_notification_requests_failed_total/ { failed += $2 }
    END { print all + 0, failed + 0 }' <&3
}
read -r total_before failed_before < <(request_counts)
# In an existing group, the alert would wait for the group interval.
group="node=\"test $HOSTNAME $(date +%T)\""
amtool --alertmanager.url=$url alert add alertname=test severity=test "$group" \
  "--annotation=summary=\"${2//\"/\\\"}\"" "--end=$(date -u -d '1 minute' +%FT%TZ)" || exit
if amtool --alertmanager.url=$url alert query --silenced --output=json "$group" | grep -q '"silencedBy":\["'; then
  echo 'A silence suppresses the test. To find it, run: amtool silence' >&2
  exit 1
fi
for ((n = 0; n < 90; n++)); do
  sleep 1
  read -r total failed < <(request_counts)
  if ((failed > failed_before)); then
    # A recurring error is logged only once, possibly before this test.
    error=$(journalctl -u prometheus-alertmanager -n 1000 -o cat | sed -n 's/\\"/"/g; s/.* err="\(.*\)"$/\1/p' | tail -n 1)
    # Show only the host of a webhook's URL, because the rest may be secret.
    echo "${error:-Alertmanager could not send it, and does not say why.}" |
      sed -E 's#(https?://)([^/?" ]*@)?([^/?" ]*)[^" ]*#\1\3/***#g' >&2
    exit 1
  fi
  ((total - total_before >= $1)) && exit 0
done
echo 'Not all receivers responded within 90 s.' >&2
exit 1
