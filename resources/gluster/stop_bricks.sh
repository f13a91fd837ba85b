# shellcheck shell=sh
# End the bricks, and the daemons that glusterd has left behind: the self-heal daemon holds locks on other nodes.
list_processes() {
  {
    grep -lsx glusterfsd /proc/[0-9]*/comm
    grep -ls '/glusterd\.service$' /proc/[0-9]*/cgroup
  } | cut -d/ -f3 | sort -u
}

list_processes | xargs -r sh -c 'kill -TERM "$@"' sh
for _attempt in $(seq 50); do
  [ -n "$(list_processes)" ] || exit 0
  sleep 0.2
done
list_processes | xargs -r sh -c 'kill -KILL "$@"' sh
sleep 1
