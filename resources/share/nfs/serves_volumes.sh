# shellcheck shell=sh
# Check the NFS servers of those failover volumes that this node holds.
# Arguments: for each volume, its name, the IDs of the exports that must be served, and of those that must not.
fail() { echo "$1" >&2; grep -sE ':(CRIT|FATAL) ' "/var/log/ganesha/volume-$volume.log" | tail -n 2 >&2; exit 1; }
is_served() { grep -Eqs "\"loaded_export_ids\": \[([0-9]+, )*$1[],]" "/run/nascluster-exports/$volume/status.json"; }
while [ $# -gt 0 ]; do
    volume=$1
    if grep -qF " /srv/failover/$volume btrfs rw" /proc/mounts; then
        for id in $2; do is_served "$id" || fail "Export $id is not served."; done
    fi
    for id in $3; do ! is_served "$id" || fail "Export $id is still served."; done
    shift 3
done
