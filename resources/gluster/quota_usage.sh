# Prints the quota attributes of all directories with a limit, as this node's bricks store them. Takes no lock.
# Arguments: the volume name and the path of each brick. Each brick's part starts with the line "@brick".
command -v getfattr >/dev/null || { echo "getfattr is not installed" >&2; exit 4; }
export LC_ALL=C
# glusterd restarts the quota daemon whenever a volume changes, so one look is not enough.
# It can run without a listening socket (flags 00010000), which is why its process proves nothing.
lacks_quotad() {
  ps -C glusterd,glusterfs >/dev/null && [ "$(grep -c ' 00010000 .*/quotad[.]socket$' /proc/net/unix)" = 0 ]
}
daemon_line=
lacks_quotad && sleep 2 && lacks_quotad && sleep 2 && lacks_quotad && daemon_line=@no-quotad
while [ $# -gt 0 ]; do
  config=/var/lib/glusterd/vols/$1
  echo @brick
  echo "$daemon_line"
  # The attribute names end with a number that rises whenever quotas are enabled.
  suffix=$(sed -n 's/^quota-version=\([1-9].*\)/[.]\1/p' "$config/info")
  # After its header line, quota.conf has 17 bytes for each limit: the directory's GFID and the kind of limit.
  (cd -P -- "$2" && tail -n +2 "$config/quota.conf" | od -An -v -tx1 -w17 |
    sed -E 's/ //g; s|(..)(..)(.{4})(.{4})(.{4})(.{4})(.{12})..|.glusterfs/\1/\2/\1\2\3-\4-\5-\6-\7|' | sort -u |
    xargs -r realpath -ez --relative-to=. -- |
    xargs -r0 getfattr -d -e hex -m "^trusted[.]glusterfs[.]quota[.](limit-set|limit-objects|size)$suffix\$" --
  ) 2>/dev/null
  shift 2
done
echo @end
