# Give up the virtual IPs while the node shuts down, before HAProxy stops. Follows hold_connections.sh.
# systemd starts no timer now, and would stop keepalived only after this script. Arguments: ADDRESS…
# shellcheck shell=sh disable=SC2154
holds_address "$@" || exit 0
hold_clients "$@"
systemctl kill --kill-who=main keepalived
for _attempt in $(seq 50); do
    holds_address "$@" || break
    sleep 0.1
done
sh -c "$release; true" 2>/dev/null
