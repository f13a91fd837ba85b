# shellcheck shell=sh
# Print the exports that were configured by hand. The argument is the code of configured_exports.py.
process=$(systemctl show --value -p MainPID nfs-ganesha)
arguments=$([ "${process:-0}" = 0 ] || tr '\0' '\n' <"/proc/$process/cmdline")
python3 -ISc "$1" "$arguments" tokens || exit
[ "${process:-0}" = 0 ] || echo @running
for file in /etc/exports /etc/exports.d/*.exports; do
  [ ! -f "$file" ] || awk '{ print "@exports", $0 }' "$file"
done
unit=/etc/systemd/system/nfs-ganesha.service
grep -ls '^Exec' $unit $unit.d/*.conf | sed 's/^/@controller /'
[ ! -x /etc/ctdb/events/legacy/60.nfs.script ] || echo @controller /etc/ctdb/events/legacy/60.nfs.script
[ ! -e /etc/ganesha/ganesha-ha.conf ] || ! systemctl -q is-active pacemaker || echo @controller Pacemaker
echo @end
