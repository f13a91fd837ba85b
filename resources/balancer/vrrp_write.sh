# Replace keepalived's configuration with standard input, unless it was changed meanwhile or has new errors.
# The old files are restored unless the address reaches the state that the mode requires.
# Arguments: OLD_CHECKSUM NEW_CHECKSUM MODE ADDRESS SECONDS. For the modes, see `WriteMode` in vrrp_nodes.py, which also
# prepends $perl_files (keepalived_files.pl with its libraries), holds_address.sh, and hold_connections.sh for "hand-over".
# Needs POSIX sh, coreutils, iproute2, perl-base and systemd.
# shellcheck shell=sh disable=SC2154

fail() {
    printf '%s\n' "$*" >&2
    exit 1
}

config() { perl -e "$perl_files" "$@"; }
has_checksum() { sha256sum | grep -q "^$1"; }
config_has_checksum() { config print | has_checksum "$1"; }

# Whether another host has the address. Sending a UDP packet to it triggers an ARP request.
address_is_in_use() {
    ip neigh flush to "$1"
    perl -MSocket -e 'socket(S, AF_INET, SOCK_DGRAM, 0); send(S, "", 0, sockaddr_in(9, inet_aton(shift)))' "$1"
    sleep 0.5
    ip neigh show to "$1" | grep -q lladdr
} 2>/dev/null

# Without this, HAProxy does not start while a virtual IP that it binds is on another node.
allow_nonlocal_bind() {
    for family in ipv4 ipv6; do
        [ -w "/proc/sys/net/$family/ip_nonlocal_bind" ] || continue
        echo 1 >"/proc/sys/net/$family/ip_nonlocal_bind"
        echo "net.$family.ip_nonlocal_bind = 1"
    done >/etc/sysctl.d/60-virtual-address.conf
}

# Arguments: MODE ADDRESS SECONDS. In that time, the node must get the address ("take"), release it ("drop"),
# or never claim it ("stay").
wait_for_address() {
    for _attempt in $(seq $(($3 * 5))); do
        sleep 0.2
        case $1 in
            take) ! holds_address "$2" || return 0 ;;
            drop) holds_address "$2" || return 0 ;;
            *) ! holds_address "$2" || return 1 ;;
        esac
    done
    [ "$1" = stay ]
}

reload_or_stop() {
    if [ -s "$conf" ]; then
        allow_nonlocal_bind
        systemctl enable --quiet keepalived 2>/dev/null
        systemctl reload-or-restart keepalived
    else
        systemctl disable --quiet --now keepalived 2>/dev/null
    fi
}

# Reload with a lower priority. It is no error if the addresses stay, since the other node may be down.
# Arguments: SECONDS ADDRESS…
hand_over() {
    attempts=$(($1 * 5))
    shift
    start_hold $((attempts / 5 + 10)) "$@"
    reload_or_stop
    status=$?
    while [ "$status" = 0 ] && [ "$attempts" -gt 0 ] && holds_address "$@"; do
        attempts=$((attempts - 1))
        sleep 0.2
    done
    end_hold
    return "$status"
}

activate() {
    # shellcheck disable=SC2086 # "hand-over" takes several addresses
    case $mode in
        "") reload_or_stop ;;
        hand-over) hand_over "$seconds" $address ;;
        *) reload_or_stop && wait_for_address "$mode" "$address" "$seconds" ;;
    esac
}

old_checksum=$1
new_checksum=$2
mode=$3
address=$4
seconds=$5

umask 077
trap '' HUP PIPE # finish even if the SSH connection is lost
command -v keepalived >/dev/null || fail "keepalived is not installed: use Add service, or nasclustergui add-service keepalived"
conf=$(config path) || exit 1
mkdir -p "${conf%/*}"
[ -e "$conf" ] || : >"$conf"
input=$(mktemp /run/nascluster-keepalived.XXXXXX) || exit 1
trap 'rm -f "$input"' EXIT
cat >"$input"
has_checksum "$new_checksum" <"$input" || fail "cannot write $input"
config_has_checksum "$old_checksum" || config_has_checksum "$new_checksum" || fail "$conf was changed meanwhile: look at it, then plan again"
new_errors=$(config errors "$input") || exit 1
[ -z "$new_errors" ] || fail "keepalived refuses the new configuration: $(printf %s "$new_errors" | tr '\n' ' ')"
if [ "$mode" = check ] || [ "$mode" = free ]; then
    [ "$mode" = check ] || ! address_is_in_use "$address" || fail "somebody in the network has the address $address already"
    exit 0
fi
changed=$(config install "$input") || exit 1
# On success, delete keepalived's state dump, which is now outdated.
activate && config expire && exit
config_has_checksum "$new_checksum" || exit 1 # somebody else has already replaced the new configuration
config restore "$changed"
reload_or_stop
case $mode in
    stay) fail "this node took the address $address although another node has it: does a firewall stop VRRP (IP protocol 112)?" ;;
    take) fail "this node did not get the address $address: see journalctl -u keepalived" ;;
    *) fail "keepalived does not run with the new configuration: see journalctl -u keepalived" ;;
esac
