# $1: the mount point of a failed disk. A brick process that was just stopped may keep it busy for some seconds.
# It is never detached lazily, since the disk would then look unused while a process still has it open.
for _ in $(seq 20); do
  error=$(umount --no-canonicalize -- "$1" 2>&1) && exit 0
  sleep 1
done
echo "$error" >&2
find /proc/[0-9]*/cwd /proc/[0-9]*/fd -maxdepth 1 \( -lname "$1" -o -lname "$1/*" \) 2>/dev/null | cut -d/ -f3 | sort -u |
  while read -r pid; do echo "used by $(cat "/proc/$pid/comm") (PID $pid)" >&2; done
exit 1
