# shellcheck shell=sh
# Let Samba run the program $1, and start the timer $2.
set -e
chmod 755 "$1"
systemctl daemon-reload
systemctl enable --now "$2"
sync -f /etc "$1"
