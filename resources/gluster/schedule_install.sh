# Arguments: the unit name, then the contents of the three files, and the script's version.
# Each file is replaced atomically. is_newer comes from machine/program_version.sh.
set -e
unit=$1
install_file() { replace_file --mode "$3" --backup none "$1" printf %s "$2"; }
mkdir -p /var/lib/nasclustergui
is_newer /usr/local/sbin/nasclustergui-snapshot "$5" || install_file /usr/local/sbin/nasclustergui-snapshot "$2" 755
install_file "/etc/systemd/system/$unit.service" "$3" 644
install_file "/etc/systemd/system/$unit.timer" "$4" 644
systemctl daemon-reload
systemctl enable --quiet "$unit.timer"
systemctl restart "$unit.timer"
