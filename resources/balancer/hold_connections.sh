# Functions that let a node give up virtual IPs without cutting off the requests that it is serving.
# First the SYN packets of new connections are dropped, then the next requests on open ones, which carry PSH.
# Clients send both again, and then reach the next holder. It resets the open connections.
# Without nft and iptables, nothing is held. Needs holds_address.sh, POSIX sh and systemd.
# shellcheck shell=sh

hold=nascluster-hold
release="nft delete table inet $hold"
for tool in iptables ip6tables; do
    for action in "-D PREROUTING -j" -F -X; do
        release="$release; $tool -w 5 -t mangle $action $hold"
    done
done

# Arguments: TCP_FLAG ADDRESS.
drop_with_nft() {
    case $2 in *:*) family=ip6 ;; *) family=ip ;; esac
    nft "add table inet $hold
        add chain inet $hold hold { type filter hook prerouting priority -150; }
        add rule inet $hold hold $family daddr $2 tcp flags $1 drop"
}

drop_with_iptables() {
    case $2 in *:*) tool=ip6tables ;; *) tool=iptables ;; esac
    if "$tool" -w 5 -t mangle -N "$hold"; then
        "$tool" -w 5 -t mangle -I PREROUTING -j "$hold" || return
    fi
    "$tool" -w 5 -t mangle -A "$hold" -d "$2" -p tcp --tcp-flags "$1" "$1" -j DROP
}

# Arguments: TCP_FLAG ADDRESS…
drop_packets() {
    flag=$1
    shift
    for ip in "$@"; do
        drop_with_nft "$flag" "$ip" || drop_with_iptables "$flag" "$ip" || return
    done
}

# Arguments: ADDRESS…
hold_clients() {
    drop_packets syn "$@" || return
    sleep 0.3 # new connections send their first request
    drop_packets psh "$@" || return
    sleep 1 # the requests are answered
} </dev/null 2>/dev/null

# Arguments: SECONDS ADDRESS…, after which a timer ends the hold even if the script was killed.
start_hold() {
    limit=$1
    shift
    holds_address "$@" || return
    end_hold
    systemd-run --quiet --collect --unit="$hold" --on-active="$limit" --timer-property=AccuracySec=1s \
        sh -c "$release; true" || return
    hold_clients "$@"
} </dev/null 2>/dev/null

end_hold() {
    sh -c "$release"
    systemctl stop "$hold.timer"
} </dev/null 2>/dev/null
