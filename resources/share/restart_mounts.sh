# shellcheck shell=sh
# Stop CTDB, mount volumes again and start CTDB, also after an error or if the connection is lost.
# Arguments: the service of each mount or, for one from /etc/fstab, its path. The caller defines hand_over.
trap '' HUP PIPE
if ! timeout 30 sh -c 'until ctdb nodestatus all >/dev/null; do sleep 1; done'; then
  echo "Not all CTDB nodes are healthy." >&2
  exit 1
fi
trap 'systemctl restart --no-block ctdb' EXIT
trap 'exit 1' INT TERM
hand_over || exit
systemctl stop ctdb || exit
for mount; do
  case $mount in
    /*) umount "$mount" && systemctl restart -- "$(systemd-escape --path --suffix=mount -- "$mount")" ;;
    *) systemctl restart "$mount" ;;
  esac || exit
done
