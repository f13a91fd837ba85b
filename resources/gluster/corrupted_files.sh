# Prints the GFIDs of the files that the scrubber has marked as corrupted on this node's bricks. Takes no lock.
# Arguments: the volume name and the path of each brick. Each brick's part starts with the line "@brick".
command -v getfattr >/dev/null || { echo "getfattr is not installed" >&2; exit 4; }
export LC_ALL=C
while [ $# -gt 0 ]; do
  echo @brick
  # An entry in the quarantine directory can outlive the corrupted copy, so the mark on the file decides.
  (cd -- "$2/.glusterfs" && ls -f quarantine | sed -nE 's|^([0-9a-f]{2})([0-9a-f]{2}).{32}$|\1/\2/&|p' |
    xargs -r getfattr -n trusted.bit-rot.bad-file -- | sed -n 's|^# file: .*/||p'
  ) 2>/dev/null
  shift 2
done
echo @end
