"""Tell a node's permanent IP addresses from those that it holds temporarily."""

import re
from collections.abc import Iterable, Sequence
from ipaddress import IPv4Interface
from typing import NamedTuple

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
_ADDRESS_LINE = re.compile(r"\d+: (\S+)\s+(inet6?) ([0-9a-f.:]+)(?:/(\d+))?(.*)")


class InterfaceAddress(NamedTuple):
    """One line of `ip -o addr`.

    Attributes:
        family: "inet" or "inet6".
        prefix: The prefix length, or "" for a point-to-point address.
        details: The rest of the line, with the scope and the flags.
    """

    interface: str
    family: str
    address: str
    prefix: str
    details: str

    @property
    def is_host_address(self) -> bool:
        return self.prefix == ("32" if self.family == "inet" else "128")


def parse_interface_addresses(lines: Iterable[str]) -> list[InterfaceAddress]:
    """Parse the output of `ip -o addr`, and skip all other lines."""
    return [InterfaceAddress(*match.groups("")) for line in lines if (match := _ADDRESS_LINE.match(line))]


def permanent_addresses(lines: Sequence[str]) -> tuple[str, ...]:
    """Return the addresses in the output of `ip -o addr` that are not floating."""
    floating = floating_addresses(lines)
    return tuple(entry.address for entry in parse_interface_addresses(lines) if entry.address not in floating)


def permanent_ipv4_interfaces(lines: Sequence[str]) -> dict[IPv4Interface, str]:
    """Return the name of the interface for each of the `permanent_addresses` of IPv4."""
    permanent = permanent_addresses(lines)
    return {
        IPv4Interface(f"{entry.address}/{entry.prefix or 32}"): entry.interface
        for entry in parse_interface_addresses(lines)
        if entry.family == "inet" and entry.address in permanent
    }


def floating_addresses(lines: Iterable[str]) -> set[str]:
    """Find a node's temporary addresses in the output of `ip -o addr`.

    keepalived and CTDB add theirs next to an interface's own address, either in its subnet or as a host address. IPv6
    privacy addresses are temporary too. A virtual IP in a separate subnet cannot be recognized.
    """
    floating = set()
    configured = set()
    for entry in parse_interface_addresses(lines):
        is_extra_host = entry.is_host_address and (entry.interface, entry.family) in configured
        is_marked = re.search(r"\b(secondary|temporary|proto (18|0x12|keepalived))\b", entry.details)
        if is_extra_host or is_marked or entry.interface.startswith("vrrp"):
            floating.add(entry.address)
        configured.add((entry.interface, entry.family))
    return floating
