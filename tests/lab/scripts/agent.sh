#!/bin/sh
# Keeps this node's entry in etcd alive: four keys under one lease, the heartbeat renewed every 10 s, as by the program's own service.
# One long `lease keep-alive` renews the lease; starting etcdctl for that each time would cost twice the processor.
prefix=/cluster/nodes/$NODE_NAME
export GOMAXPROCS=1

now() { date -u +%Y-%m-%dT%H:%M:%SZ; }
put() { etcdctl put --lease="$lease" "$prefix/$1" "$2" > /dev/null; }
# One member first: etcdctl shakes hands with each that it is given.
beat() { (ETCDCTL_ENDPOINTS=$NEAREST ETCDCTL_DIAL_TIMEOUT=1s ETCDCTL_COMMAND_TIMEOUT=1s put "$@") 2> /dev/null || put "$@"; }

register() {
    lease=$(etcdctl lease grant 15 | sed -n 's/^lease \([0-9a-f]*\) granted.*/\1/p')
    [ -n "$lease" ] || return 1
    etcdctl txn > /dev/null <<END || return 1

put $prefix/ip "$NODE_IP" --lease=$lease
put $prefix/role "$NODE_ROLE" --lease=$lease
put $prefix/status "online" --lease=$lease
put $prefix/last_heartbeat "$(now)" --lease=$lease


END
    etcdctl lease keep-alive "$lease" > /dev/null 2>&1 &
    keeper=$!
}

trap 'kill $keeper 2> /dev/null; exit 0' TERM
while :; do
    until register; do sleep 1; done
    # A lease that ran out (the machine was frozen, etcd was away) ends the keeper or fails the heartbeat.
    while sleep 10 && kill -0 "$keeper" 2> /dev/null && beat last_heartbeat "$(now)"; do :; done
    kill "$keeper" 2> /dev/null
    wait "$keeper" 2> /dev/null
done
