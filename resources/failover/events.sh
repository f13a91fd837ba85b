#!/bin/sh
# Written by NAS Cluster GUI. Tells the agents of the failover volumes which addresses this node holds.
# CTDB bans a node whose events take too long, and one that fails loses all its addresses. So this script does neither.
addresses=/run/nascluster-volumes/addresses

are_mounted() {
    for file in /etc/nascluster-volumes/*.json; do
        name=${file##*/}
        ! grep -qsF "\"$1\"" "$file" || grep -qF " /srv/failover/${name%.json} btrfs rw" /proc/mounts || return
    done
}

# Succeeds if one other node holds all addresses and is a location master. Records are then fastest if it is the only one.
other_node_serves_alone() {
    holder=$(timeout 2 ctdb -X ip | awk -F'|' 'NR > 1 { print $3 }' | sort -u)
    case $holder in '' | *[!0-9]*) return 1 ;; esac
    timeout 2 ctdb status | grep -q "^pnn:$holder .* OK\$" && is_location_master -n "$holder" # Not "OK (THIS NODE)"
}

is_location_master() { timeout 2 ctdb "$@" getcapabilities | grep -q '^LMASTER: YES'; }

become_location_master() { is_location_master || timeout 2 ctdb setlmasterrole on; }

case $1 in
    init | shutdown) rm -rf $addresses ;;
    takeip) # It runs before 10.interface. After a planned move, clients then find the volume as soon as the address.
        mkdir -p $addresses
        touch "$addresses/$3"
        for _attempt in $(seq 40); do
            are_mounted "$3" && break
            sleep 0.1
        done
        ;;
    releaseip) rm -f "$addresses/$3" ;;
    startrecovery) other_node_serves_alone || become_location_master ;; # CTDB needs at least one.
    monitor)
        if ! other_node_serves_alone; then
            become_location_master
        elif is_location_master; then
            timeout 2 ctdb setlmasterrole off
        fi
        ;;
esac
exit 0
