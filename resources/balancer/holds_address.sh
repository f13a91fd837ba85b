# shellcheck shell=sh
# Whether this node has any of the addresses that are the arguments. Needs iproute2.
holds_address() {
    for ip in "$@"; do
        [ -z "$(ip -o addr show to "$ip")" ] || return 0
    done
    return 1
}
