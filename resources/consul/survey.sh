# Describe the Consul server on this node. $1 is the usual name of its unit, and $2 a script that prints the node's addresses.
# The data directory is found through the open Raft log, which needs neither a token nor a parser for HCL.
echo "@addresses $(sh -c "$2")"
if [ "$(systemctl show -p LoadState --value -- "$1")" = loaded ]; then
  echo "@installed"
fi
for process in $(grep -lsx consul /proc/[0-9]*/comm); do
  process=${process%/comm}
  grep -qszx agent "$process/cmdline" || continue
  echo "@running"
  raft=$(find "$process/fd" -type l -printf '%l\n' 2>/dev/null | sed -nE 's,(.*/raft)/(raft\.db|wal/.*)$,\1,p' | head -n 1)
  [ -n "$raft" ] || continue
  echo "@raft $raft"
  echo "@free $(stat -f -c '%a %S' -- "$process/root$raft")"
  # A server in a container has other paths than the node, and no unit of its own.
  [ "$raft" -ef "$process/root$raft" ] || continue
  unit=$(sed -nE 's,.*/system\.slice/(.*\.slice/)?([^/]*\.service)$,\2,p' "$process/cgroup" | head -n 1)
  [ -n "$unit" ] && [ "/proc/$(systemctl show -p MainPID --value -- "$unit")" = "$process" ] && echo "@unit $unit"
  echo "@owner $(stat -c %u:%g -- "$raft")"
  echo "@id $(cat -- "${raft%/raft}/node-id" 2>/dev/null)"
done
echo @end
