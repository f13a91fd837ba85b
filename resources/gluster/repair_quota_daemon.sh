# Restarts the quota daemon if this node has none that listens. Arguments: the volume, and the socket's pattern.
daemon='^[^ ]*glusterfs .* gluster/quotad '
for attempt in 1 2 3; do
  for _ in $(seq 15); do
    # While the old daemon is still there, the socket may be its own.
    [ "$(pgrep -cf "$daemon")" = 1 ] && grep -q "$2" /proc/net/unix && exit 0
    sleep 1
  done
  [ "$attempt" = 3 ] && break
  pkill -KILL -f "$daemon"
  gluster --mode=script volume start "$1" force
done
echo "The quota daemon does not open its socket. See /var/log/glusterfs/quotad.log." >&2
exit 1
