"""Match the addresses and interfaces of two nodes, to adapt a configuration that is copied between them."""

from collections.abc import Collection
from ipaddress import IPv4Interface, IPv6Interface

InterfaceAddresses = Collection[tuple[str, IPv4Interface | IPv6Interface]]


def network_counterparts(source: InterfaceAddresses, target: InterfaceAddresses) -> dict[str, str]:
    """Map each address and interface name of the source to that of the target in the same network, if it has one."""
    counterparts: dict[str, str] = {}
    for source_name, source_address in source:
        for name, address in target:
            if address.ip in source_address.network:
                counterparts.setdefault(source_name, name)
                counterparts.setdefault(str(source_address.ip), str(address.ip))
    return counterparts
