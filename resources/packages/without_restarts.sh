# shellcheck shell=sh
# Run a command during which maintainer scripts cannot stop or restart the units that are running or enabled now.
# $restart_policy holds the text of restart_policy.sh. The administrator's own policy still applies, and is put back.
without_restarts() (
  units=$({
    systemctl list-units --plain --no-legend --type=service,socket,target --state=active,activating,reloading &&
      systemctl list-unit-files --no-legend --type=service --state=enabled
  } | cut -d " " -f 1)
  [ -n "$units" ] || exec "$@"
  policy=/usr/sbin/policy-rc.d
  saved=$policy.before-nascluster
  if ! grep -qs NASCLUSTER_PROTECTED_UNITS $policy; then
    rm -f $saved
    [ ! -e $policy ] || ln -P $policy $saved || exit
    printf "#!/bin/sh\n%s" "${restart_policy:?}" >$policy.nascluster && chmod 755 $policy.nascluster || exit
    sync $policy.nascluster && mv $policy.nascluster $policy || exit
  fi
  NASCLUSTER_PROTECTED_UNITS=$units "$@"
  status=$?
  if [ -e $saved ]; then mv $saved $policy; else rm $policy; fi
  exit $status
)
