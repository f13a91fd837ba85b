"""Lists of client addresses, as Samba, NFS and GlusterFS write them."""

import re
from collections.abc import Iterable
from dataclasses import dataclass
from ipaddress import IPv4Network, IPv6Network, ip_network

_EVERY_ADDRESS = re.compile(r"[*.]+|ALL|0\.0\.0\.0/0|::/0", re.IGNORECASE)
_OCTET_PREFIX = re.compile(r"((?:\d+\.){1,3})[*.]*")  # "10.0.4.*" in GlusterFS, "10.0.4." in Samba


@dataclass(frozen=True)
class ClientFilter:
    """The clients that match `allowed`, or all if it is empty, except those that match `denied`."""

    allowed: tuple[str, ...] = ()
    denied: tuple[str, ...] = ()

    @staticmethod
    def of(allowed: Iterable[str], denied: Iterable[str] = ()) -> ClientFilter:
        entries = tuple(allowed)
        return ClientFilter(() if any(map(is_every_address, entries)) else entries, tuple(denied))

    def includes(self, other: ClientFilter) -> bool:
        """Return whether it is known to admit every client that the other one admits."""
        wanted = other.allowed or ("*",)
        if self.allowed and not all(is_within(entry, self.allowed) for entry in wanted):
            return False
        lifted = (entry for entry in self.denied if not is_within(entry, other.denied))
        return not any(_may_overlap(denied, entry) for denied in lifted for entry in wanted)


def is_every_address(entry: str) -> bool:
    return bool(_EVERY_ADDRESS.fullmatch(entry))


def is_single_host(entry: str) -> bool:
    network = _parse_network(entry)
    return network.num_addresses == 1 if network else not re.search(r"[*?\[]", entry)


def is_within(entry: str, others: Iterable[str]) -> bool:
    """Return whether one of the others contains the entry. Host names are not resolved."""
    inner = _parse_network(entry)
    for other in others:
        if other == entry or is_every_address(other):
            return True
        outer = _parse_network(other)
        if inner and outer and inner.network_address in outer and inner.prefixlen >= outer.prefixlen:
            return True
    return False


def _may_overlap(first: str, second: str) -> bool:
    if _parse_network(first) is None or _parse_network(second) is None:
        return True
    return is_within(first, [second]) or is_within(second, [first])


def _parse_network(entry: str) -> IPv4Network | IPv6Network | None:
    if prefix := _OCTET_PREFIX.fullmatch(entry):
        octets = prefix[1].count(".")
        entry = f"{prefix[1]}{'0.' * (3 - octets)}0/{8 * octets}"
    try:
        return ip_network(entry, strict=False)
    except ValueError:
        return None
