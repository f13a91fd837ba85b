# Puts its input in the place of keepalived's files, if their sha256 still begins with $1 and that of the input with $2, and if
# keepalived has nothing new against it. $3 $4 $5 as for `becomes`: else the old files come back. $3 "check": looks only;
# "free": nor may anybody have the address $4 yet. POSIX sh, coreutils, iproute2, perl-base, systemd.
# $files is service.pl, keepalived.pl and keepalived_files.pl.
# shellcheck shell=sh disable=SC2154

no() {
    printf '%s\n' "$*" >&2
    exit 1
}

config() { perl -e "$files" "$@"; }
begins() { sha256sum | grep -q "^$1"; }
is() { config print | begins "$1"; }
holds() { [ "$(ip -o addr show to "$1")" ]; }

# Whether another machine in the network answers for that address: the kernel asks for it by ARP.
taken() {
    ip neigh flush to "$1"
    perl -MSocket -e 'socket(S, AF_INET, SOCK_DGRAM, 0); send(S, "", 0, sockaddr_in(9, inet_aton(shift)))' "$1"
    sleep 0.5
    ip neigh show to "$1" | grep -q lladdr
} 2>/dev/null

# HAProxy doesn't start with an address that the node has not, unless it is told that this is meant so.
prepare() {
    for family in ipv4 ipv6; do
        [ -w "/proc/sys/net/$family/ip_nonlocal_bind" ] || continue
        echo 1 >"/proc/sys/net/$family/ip_nonlocal_bind"
        echo "net.$family.ip_nonlocal_bind = 1"
    done >/etc/sysctl.d/60-virtual-address.conf
}

# $1: "take", "stay" away from or "drop" the address $2 within $3 seconds.
becomes() {
    for _fifth in $(seq $(($3 * 5))); do
        sleep 0.2
        case $1 in
            take) ! holds "$2" || return 0 ;;
            drop) holds "$2" || return 0 ;;
            *) ! holds "$2" || return 1 ;;
        esac
    done
    [ "$1" = stay ]
}

run() {
    if [ -s "$conf" ]; then
        prepare
        systemctl enable --quiet keepalived 2>/dev/null
        systemctl reload-or-restart keepalived
    else
        systemctl disable --quiet --now keepalived 2>/dev/null
    fi
}

umask 077
trap '' HUP PIPE # whole or not at all: whoever asked may be gone
command -v keepalived >/dev/null || no "keepalived is not installed: use Add service, or nasclustergui add-service keepalived"
conf=$(config path) || exit 1
mkdir -p "${conf%/*}"
[ -e "$conf" ] || : >"$conf"
input=$(mktemp /run/nascluster-keepalived.XXXXXX) || exit 1
trap 'rm -f "$input"' EXIT
cat >"$input"
begins "$2" <"$input" || no "cannot write $input"
is "$1" || is "$2" || no "$conf was changed meanwhile: look at it, then plan again"
new=$(config faults "$input") || exit 1
[ -z "$new" ] || no "keepalived refuses the new configuration: $(printf %s "$new" | tr '\n' ' ')"
if [ "$3" = check ] || [ "$3" = free ]; then
    [ "$3" = check ] || ! taken "$4" || no "somebody in the network has the address $4 already"
    exit 0
fi
changed=$(config install "$input") || exit 1
run && { [ -z "$3" ] || becomes "$3" "$4" "$5"; } && config expire && exit # its state is another one now
is "$2" || exit 1 # taken back by somebody else meanwhile
config restore "$changed"
run
case $3 in
    stay) no "it took the address $4 although another node has it: does a firewall stop VRRP (IP protocol 112)?" ;;
    take) no "it did not get the address $4: see journalctl -u keepalived" ;;
    *) no "keepalived does not run with the new configuration: see journalctl -u keepalived" ;;
esac
