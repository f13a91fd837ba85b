# shellcheck shell=sh
# Make systemd run standard input as a script when the node shuts down. Nothing of this outlasts a boot.
# Arguments: the name of a transient unit, and options of systemd-run that order it among the other units.
set -e
unit=$1
shift
script=/run/$unit.sh
umask 077
systemctl stop "$unit" 2>/dev/null || true
{
  # shellcheck disable=SC2016 # It is expanded when the unit stops.
  echo '[ "$(systemctl is-system-running)" = stopping ] || exit 0'
  cat
} >"$script"
systemd-run --quiet --collect --unit="$unit" --service-type=oneshot --remain-after-exit \
  --property=ExecStop="/bin/sh $script" --property=TimeoutStopSec=90 "$@" true
