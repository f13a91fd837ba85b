#!/bin/sh
# nascluster-dns 2
# Register the cluster's DNS records again, so that a server with scavenging keeps them. Written by NAS Cluster GUI.
# It never creates a name, and leaves one alone that has other addresses than the floating ones.
set -eu
setting() { testparm -s --parameter-name="$1" 2>/dev/null | tr '[:upper:]' '[:lower:]'; }
renew() {
  registered=$(getent -s dns ahosts "$1." | cut -d " " -f 1 | sort -u)
  if [ -z "$registered" ] || echo "$registered" | grep -qvxF "$floating"; then
    echo "$1 is not renewed, because it does not resolve to the floating addresses." >&2
    return 1
  fi
  # Without --force, net sends no update for records that are already right.
  # shellcheck disable=SC2086 # a list of addresses
  KRB5CCNAME=MEMORY:nascluster net ads dns register "$1" $registered --machine-pass --force
}
[ "$(setting security)" = ads ] || exit 0
floating=$(ctdb -X ip all | sed 1d | cut -d "|" -f 2)
volume_names=$(net conf list | sed -n 's/^[[:space:]]*nascluster:dnsname:[^ ]* = //p')
status=0
for name in "$(setting "netbios name").$(setting realm)" $volume_names; do
  renew "$name" || status=1
done
exit $status
