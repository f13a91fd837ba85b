# Prints one tab-separated line per directory: state, error, volume ID in hex, number of entries (up to 1,000), block
# size, blocks, free blocks, inodes and free inodes. The mounts, fstab and recent kernel disk errors follow, then "end".
# On a dead disk these commands fail immediately; on a hung one the script runs into its timeout.
# shellcheck disable=SC1007,SC2209
export LC_ALL=C
for path do
  id= entries=0 error= below=$path
  if said=$(stat -c %F -- "$path" 2>&1); then
    case $said in directory) state=present ;; *) state=file ;; esac
  else
    state=absent
    case $said in
      *'No such file'*) said=$(ls -d -- "$(dirname -- "$path")" 2>&1) || case $said in
        *'No such file'*) ;; *) state=unreadable error=${said##*: } ;; esac ;;
      *) state=unreadable error=${said##*: } ;;
    esac
  fi
  # A file system that nothing writes to answers from its cache long after its disk has failed.
  if [ "$state" = present ]; then
    device=$(findmnt -n --nofsroot -o SOURCE -T "$path" 2>/dev/null | tail -n 1)
    case $device in /dev/*)
      case $(dd if="$device" of=/dev/null bs=4096 count=1 iflag=direct 2>&1) in
        *'Input/output error'*) state=unreadable error='Input/output error' ;;
      esac ;;
    esac
  fi
  if [ "$state" = present ]; then
    names=$(ls -f -- "$path" 2>&1 | head -n 1000)
    case $names in
      'ls: '*) state=unreadable error=${names##*: } ;;
      *) entries=$(printf '%s\n' "$names" | grep -vcx -e .glusterfs -e . -e .. -e '')
        id=$(getfattr --absolute-names --only-values -n trusted.glusterfs.volume-id -e hex -- "$path" 2>/dev/null |
          od -An -v -tx1 | tr -d ' \n') ;;
    esac
  fi
  space=
  while [ ! -e "$below" ] && [ "$below" != / ] && [ "$below" != . ]; do below=$(dirname -- "$below"); done
  [ "$state" = unreadable ] || space=$(stat -f -c '%S	%b	%a	%c	%d' -- "$below" 2>/dev/null)
  space=${space:-'-	-	-	-	-'}
  printf "$state\t%s\t${id:--}\t$entries\t$space\n" "${error:--}"
done
echo mounts
cat /proc/self/mounts
echo fstab
cat /etc/fstab 2>/dev/null
echo kernel
dmesg 2>/dev/null | grep -iE 'I/O error|shutting down|shutdown|remounting|medium error|offlined' | tail -n 40
echo end
