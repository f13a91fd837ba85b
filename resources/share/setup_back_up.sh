# shellcheck shell=sh
# Arguments: the backup directory, the active units and the enabled units. An unfinished setup keeps its first backup.
set -e
[ ! -d "$1" ] || exit 0
rm -rf "$1.new"
install -d -m 700 "$1.new"
cd "$1.new"
echo "$2" >active
echo "$3" >enabled
cp -a /etc/ctdb ctdb
cp -p /etc/samba/smb.conf smb.conf
pdbedit -L -w >users
: >registry
[ "$(testparm -s --parameter-name='registry shares' 2>/dev/null)" != Yes ] || net conf list >registry
mv "$1.new" "$1"
sync -f "$1"
