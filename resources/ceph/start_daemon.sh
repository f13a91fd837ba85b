# shellcheck shell=sh
# Start and enable the daemon of type $1 with the name $2, and the targets through which daemons start at boot.
systemctl reset-failed "ceph-$1@$2" 2>/dev/null || true
# Debian's gateway unit of Ceph 20 has an alias that systemd refuses for an instance, after it has enabled the unit.
systemctl enable ceph.target "ceph-$1.target" "ceph-$1@$2" || systemctl add-wants "ceph-$1.target" "ceph-$1@$2" || exit
systemctl start ceph.target "ceph-$1.target" "ceph-$1@$2"
