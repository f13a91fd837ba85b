# shellcheck shell=sh
# Prints the security attributes, such as Windows ACLs, of up to 100 directories on each of a brick's top levels.
# Arguments: the volume name and the path of each brick. Each brick's part starts with the line "@brick".
command -v getfattr >/dev/null || { echo "getfattr is not installed" >&2; exit 4; }
export LC_ALL=C
limit=$(awk "BEGIN { print 6 / $# }") # seconds for each level of each brick
while [ $# -gt 0 ]; do
  echo @brick
  # With the GFID, directories without such attributes are listed too.
  (cd -P -- "$2" && for depth in 0 1 2 3; do
    timeout "$limit" find . -maxdepth $depth -path './.glusterfs*' -prune -o -type d -printf '%d%p\0' |
      sed -zn "s/^$depth//p" | sort -z | head -zn 100
  done | xargs -r0 getfattr -h -d -e base64 -m '^security[.]|^trusted[.]gfid$' --) 2>/dev/null
  shift 2
done
echo @end
