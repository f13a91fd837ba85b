#!/bin/sh
# nascluster-nfs-events 4
# Written by NAS Cluster GUI. Starts NFS-Ganesha ("serve") and handles CTDB's events for it.
# It runs before 10.interface, so that the grace period begins before an address arrives.
config=/etc/ganesha/nascluster.conf
shared=/var/lib/nascluster/nfs-shared     # Links to the directory of CTDB's cluster lock.
recovery=/var/lib/nascluster/nfs-recovery # Links to this node's list of NFS 4 clients in that directory.
runtime=/run/nascluster-nfs
checks=/run/ganesha/exports # systemd removes /run/ganesha whenever Ganesha ends.
answered=/run/ganesha/answered
start_seconds=180
mkdir -p $runtime

ganesha() { busctl --timeout=5 --json=short call org.ganesha.nfsd "$@"; }
responds() { timeout 4 rpcinfo -a "$1.8.1" -T "$2" nfs >/dev/null 2>&1; } # 8.1 is port 2049.
is_available() { mountpoint -q "/srv/gluster/$1" && stat -f "/srv/gluster/$1" >/dev/null 2>&1; }
exports() { # Prints the ID, volume and directory of each.
    awk '{ split($0, quoted, "\"") }
        $1 == "Export_Id" { id = $3 + 0 }
        $1 == "Volume" { volume = quoted[2] }
        $1 == "Volpath" { print id, volume, quoted[2] "/" }' $config
}
# A volume can hang, and CTDB bans a node whose events take too long.
within() { timeout "$1" setsid --fork --wait flock -w "$1" "$runtime/$2.lock" "$0" "$2" >/dev/null 2>&1; }

serve() {
    until [ "$(findmnt -n -o FSTYPE -T $shared/ | tail -n 1)" = fuse.glusterfs ]; do sleep 1; done
    # Clients wait for a server that is down, but get errors from one that lacks their export.
    seconds=0
    [ -e $runtime/started ] || for volume in $(exports | cut -d ' ' -f 2); do
        until is_available "$volume" || [ $((seconds += 1)) -gt 60 ]; do sleep 1; done
    done
    own=$shared/nfs/$(cat /etc/machine-id)-$(uname -n)
    mkdir -p "$own" && ln -sfn "$own" $recovery || exit
    touch $runtime/started
    setsid --fork "$0" await_answer
    # The epoch tells clients to resend uncommitted writes. By default, nodes that start together have the same one.
    exec ganesha.nfsd -F -f $config -L /var/log/ganesha/ganesha.log -I 1 -E "$(shuf -i 1-2147483647 -n 1)"
}

# Let the clients of all nodes reclaim their state here. Each server calls itself node 1, and the others node 2.
# Their list is a link into memory: on the volume, rewriting and reading it would stall Ganesha and CTDB's events.
start_grace() {
    others=$runtime/clients
    link=$recovery/v4recov/node2
    [ -L $link ] || { rm -rf $link && mkdir -p $recovery/v4recov && ln -s $others $link; }
    rm -rf $others.new
    mkdir $others.new
    for clients in "$shared"/nfs/*/v4recov/node1 "$shared"/nfs/*/v4old/node1; do
        cp -r "$clients/." $others.new
    done
    find "$shared"/nfs/*/released -maxdepth 0 -mmin -2 -exec cp -rT {} $others.new \;
    rm -rf $others
    mv $others.new $others
    [ -z "$(ls $others)" ] || ganesha /org/ganesha/nfsd/admin org.ganesha.nfsd.admin grace s 4:2
}

# A failover volume has a server of its own. Its address concerns this one only if clients use that there too.
is_only_for_volume() {
    grep -qsF "\"$1\"" /etc/nascluster-volumes/*.json && ! timeout 2 ctdb gettickles "$1" 2049 | grep -q ':2049'
}
address_holders() {
    timeout 3 ctdb -X ip | while IFS='|' read -r _ address node _; do
        is_only_for_volume "$address" || echo "|$address|$node|"
    done
}

# A restart drops the marks without which release 9 lets no client reclaim its locks.
save_clients() {
    rm -rf $recovery/released
    cp -r $recovery/v4recov/node1 $recovery/released
}

# The stat of uutils lacks --cached. It asks for all fields, so the kernel refreshes those that have expired.
current_inode() {
    if stat --cached=never / >/dev/null 2>&1; then
        stat --cached=never -c %i "$1"
    else
        stat -c %i "$1"
    fi
}

# Ganesha looks up an export's directory once. It skips the export if that fails, and never notices a later loss.
check_exports() {
    served=$(ganesha /org/ganesha/nfsd/ExportMgr org.ganesha.nfsd.exportmgr ShowExports) || return
    mkdir -p $checks
    exports | while read -r id volume directory; do
        if ! is_available "$volume" || ! inode=$(current_inode "/srv/gluster/$volume$directory"); then
            echo "@unavailable $id"
        elif ! echo "$served" | grep -qF "[$id,\"/"; then
            [ "$reloaded" ] || systemctl reload nfs-ganesha
            reloaded=yes
        elif [ ! -s "$checks/$id" ]; then
            echo "$inode" >"$checks/$id"
        elif [ "$(cat "$checks/$id")" != "$inode" ]; then
            echo "@replaced $id"
        fi
    done >$checks/faults.new
    mv $checks/faults.new $checks/faults
}

healthy_peer_responds() {
    ctdb status | awk '$3 == "OK" && !/THIS NODE/ { print $2 }' | while read -r address; do
        case $address in *:*) transport=tcp6 ;; *) transport=tcp ;; esac
        { responds "$address" $transport && echo "$address"; } &
    done | grep -q .
}

# Succeeds for a limited time after a deliberate start, until Ganesha first answers. A restart after a crash is none.
is_starting() {
    [ ! -e $answered ] || return
    unit=$(timeout 5 systemctl show -p ActiveState -p Job -p NRestarts -p InvocationID nfs-ganesha)
    echo "$unit" | grep -qx NRestarts=0 || return
    echo "$unit" | grep -Eqx 'ActiveState=(active|activating|reloading)|Job=[1-9].*' || return
    start=$runtime/starting.$(echo "$unit" | sed -n 's/^InvocationID=//p')
    now=$(cut -d . -f 1 /proc/uptime)
    [ -s "$start" ] || echo "$now" >"$start"
    [ $((now - $(cat "$start"))) -lt $start_seconds ]
}

# The setup enables this script before it writes the configuration.
may_have_clients() {
    if [ -e $config ]; then [ "$(exports)" ]; else [ -e $runtime/started ]; fi
}

# A healthy node keeps its addresses until Ganesha has missed two checks. An unhealthy one gets none until it answers.
monitor() {
    if responds 127.0.0.1 tcp; then
        rm -f $runtime/unhealthy $runtime/starting.*
        : >$runtime/failures
        touch $answered 2>/dev/null
        within 3 check_exports
        [ -e $runtime/holders ] || address_holders >$runtime/holders # Or the first move would count as one of all.
        # CTDB resets the connections that it knows after a takeover. Later releases find them by themselves.
        # shellcheck source=/dev/null
        grep -q update_tickles "${0%/*}/10.interface.script" || (. "$CTDB_BASE/functions" && update_tickles 2049)
        return 0
    fi
    failures=0
    if ! is_starting; then
        echo >>$runtime/failures
        failures=$(wc -l <$runtime/failures)
        [ $((failures % 8)) != 0 ] || systemctl --no-block try-restart nfs-ganesha
    fi
    [ "$failures" -ge 2 ] || [ -e $runtime/unhealthy ] || return 0
    # If NFS fails everywhere, giving up the addresses would only take SMB down too. Asking its own server last keeps
    # the node that recovers first healthy.
    if may_have_clients && healthy_peer_responds && ! responds 127.0.0.1 tcp; then
        touch $runtime/unhealthy
        echo "NFS-Ganesha does not respond"
        return 1
    fi
    rm -f $runtime/unhealthy
}

case $1 in
    serve) serve ;;
    await_answer)
        until responds 127.0.0.1 tcp; do sleep 1; done
        touch $answered
        ;;
    start_grace) start_grace ;;
    save_clients) save_clients ;;
    check_exports) check_exports ;;
    startup) touch $runtime/unhealthy ;; # As CTDB starts every node
    monitor) monitor || exit ;;
    takeip) # CTDB allows 27 s for all events of a takeover run, so only the first address waits.
        [ "$(find $runtime -maxdepth 1 -name taking -newermt '20 seconds ago')" ] || is_only_for_volume "$3" || {
            touch $runtime/taking
            within 12 start_grace
        }
        ;;
    releaseip) # Only a restart frees the locks of the clients that move.
        if ss -Htn state established "src [$3]:2049" | grep -q .; then
            within 5 save_clients
            systemctl --no-block try-restart nfs-ganesha
        fi
        ;;
    ipreallocated) # No node may grant a lock that a moved client is about to reclaim.
        rm -f $runtime/taking
        holders=$(address_holders)
        [ "$holders" = "$(cat $runtime/holders 2>/dev/null)" ] || within 5 start_grace
        echo "$holders" >$runtime/holders
        ;;
esac
exit 0
