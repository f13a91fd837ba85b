# Print the brick guard's status and its marks, and where CTDB's cluster lock is.
# $1 is the directory of the installed program.
# shellcheck shell=sh
print_file() {
  [ -e "$2" ] || return 0
  line=
  read -r line <"$2"
  [ ! -e "$2" ] || printf '@%s %s\n' "$1" "$line"
}
print_file version "$1/version"
print_file status /run/nascluster-brick-guard/status.json
[ ! -e /etc/systemd/system/multi-user.target.wants/nascluster-brick-guard.service ] || echo @enabled
[ ! -e /var/lib/nascluster/setup-completed ] || echo @set-up
for file in /var/lib/nascluster/suspect-bricks/*.json; do
  print_file "mark ${file##*/}" "$file"
done
if [ -r /etc/ctdb/ctdb.conf ]; then
  sed -nE -e 's/^[[:space:]]*(cluster|recovery) lock[[:space:]]*=/@ctdb-lock /p' \
    -e '/ - fuse\.glusterfs /s/^/@mount /p' /etc/ctdb/ctdb.conf /proc/self/mountinfo
fi
echo @end
