#!/bin/sh
# Register the cluster's DNS records again, so that a server with scavenging keeps them. Written by NAS Cluster GUI.
# It never creates a name, and leaves one alone that has other addresses than the floating ones.
set -eu
setting() { testparm -s --parameter-name="$1" 2>/dev/null | tr '[:upper:]' '[:lower:]'; }
[ "$(setting security)" = ads ] || exit 0
name=$(setting "netbios name").$(setting realm)
floating=$(ctdb -X ip all | sed 1d | cut -d "|" -f 2)
registered=$(getent -s dns ahosts "$name." | cut -d " " -f 1 | sort -u)
if [ -z "$registered" ] || echo "$registered" | grep -qvxF "$floating"; then
  echo "$name is not renewed, because it does not resolve to the floating addresses." >&2
  exit 1
fi
# Without --force, net sends no update for records that are already right.
# shellcheck disable=SC2086 # a list of addresses
KRB5CCNAME=MEMORY:nascluster net ads dns register "$name" $registered --machine-pass --force
