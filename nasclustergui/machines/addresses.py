"""Tell a node's permanent IP addresses from those that it holds temporarily."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence

# Filters addresses, or the lines of `ip -o addr`. Unlike `floating_addresses`, it finds those of CTDB in any subnet.
EXCLUDE_CTDB_IPS_SCRIPT = """awk -F '[ \\t/]+' '
BEGIN { while ((getline < "/etc/ctdb/public_addresses") > 0) floating[$1 ? $1 : $2] }
!((NF > 1 ? $4 : $1) in floating)'"""
NODE_ADDRESSES_SCRIPT = f"hostname -I 2>/dev/null | tr ' ' '\\n' | {EXCLUDE_CTDB_IPS_SCRIPT} | xargs"
# Like `ip -o addr`. It is part of polls, so it starts no further process on a node without CTDB.
NODE_INTERFACES_SCRIPT = (
    f"if [ -r /etc/ctdb/public_addresses ]; then ip -o addr show scope global | {EXCLUDE_CTDB_IPS_SCRIPT}; "
    "else ip -o addr show scope global; fi"
)
# Prints a line "@interface …" for each address, except those of container bridges, which are alike on all nodes.
TAGGED_INTERFACES_SCRIPT = (
    f"ip -o addr show scope global | {EXCLUDE_CTDB_IPS_SCRIPT} | "
    "grep -vE '^[0-9]+: (docker|br-[0-9a-f]{12})' | sed 's/^/@interface /'\n"
)


def permanent_addresses(lines: Sequence[str]) -> tuple[str, ...]:
    """Return the addresses in the output of `ip -o addr` that are not floating."""
    floating = floating_addresses(lines)
    addresses = (line.split()[3].partition("/")[0] for line in lines)
    return tuple(address for address in addresses if address not in floating)


def floating_addresses(lines: Iterable[str]) -> set[str]:
    """Find a node's temporary addresses in the output of `ip -o addr`.

    keepalived and CTDB add theirs next to an interface's own address, either in its subnet or as a host address. IPv6
    privacy addresses are temporary too. A virtual IP in a separate subnet cannot be recognized.
    """
    floating = set()
    configured = set()
    for line in lines:
        if match := re.match(r"\d+: (\S+)\s+(inet6?) ([^/\s]+)/(\d+)(.*)", line):
            interface, family, address, prefix, flags = match.groups()
            is_extra_host = prefix == ("32" if family == "inet" else "128") and (interface, family) in configured
            is_marked = re.search(r"\b(secondary|temporary|proto (18|0x12|keepalived))\b", flags)
            if is_extra_host or is_marked or interface.startswith("vrrp"):
                floating.add(address)
            configured.add((interface, family))
    return floating
