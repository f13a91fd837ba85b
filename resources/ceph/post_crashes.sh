#!/bin/sh
# Installed by nasclustergui. Runs ceph-crash for all reports except those that the manager writes while it loads its
# modules. On Debian 13 it writes one for nearly every module at each start, although they work, and each would raise a
# warning for two weeks. An enabled module that really cannot load has a health check of its own.
cd /var/lib/ceph/crash && mkdir -p outbox posted && ln -sfn ../posted outbox/posted || exit
while :; do
  for marker in */done; do
    [ -e "$marker" ] || continue
    report=${marker%/done}
    if grep -qs '"mgr_module_caller": *"PyModule::' "$report/meta"; then
      mv -- "$report" posted/
    else
      mv -- "$report" outbox/
    fi
  done
  if ls outbox/*/done >/dev/null 2>&1; then
    CEPH_ARGS=--name=client.crash ceph-crash --path "$PWD/outbox" --name client.crash --delay 0
  fi
  sleep 600
done
