# shellcheck shell=sh
# Advance the counter from which Samba takes the last part of a new user's SID. Argument: by how much.
set -e
backend=$(testparm -s --parameter-name='passdb backend' 2>/dev/null)
case $backend in
  tdbsam) database=$(testparm -s --parameter-name='private dir' 2>/dev/null)/passdb.tdb ;;
  tdbsam:*) database=${backend#tdbsam:} ;;
  *) exit 0 ;;
esac
next=$(dbwrap_tool --persistent "$database" fetch NEXT_RID uint32) || next=1000
next=$((next + $1))
dbwrap_tool --persistent "$database" store NEXT_RID uint32 $next
[ "$(dbwrap_tool --persistent "$database" fetch NEXT_RID uint32)" = $next ]
