"""Write and parse the nftables table that guards Ceph's ports. It only drops, so it works beside any firewall."""

import re
from collections.abc import Iterable
from ipaddress import ip_address, ip_network

from nasclustergui.core.ports import PortRule
from nasclustergui.machines.service_catalog import CEPH, CEPH_TABLE
from nasclustergui.subsystems.ceph.safeguards.model import PortFilter

RULES_FILE = "/etc/ceph/nascluster-filter.nft"
UNIT = "nascluster-ceph-filter.service"
_RULE = re.compile(r'(\S+) accept comment "(\w+)"')
# Only new connections are judged, which needs no connection tracking. They are dropped, because an OSD that is refused
# reports its peer as failed at once.
_TABLE = """\
# Written by NAS Cluster GUI. Change it with "nasclustergui ceph access".
table {table}
delete table {table}
table {table} {{
  chain input {{
    type filter hook input priority -10
    tcp flags & (syn | ack) == syn tcp dport {{ {ports} }} jump sources
  }}
  chain sources {{
    iif lo accept
{rules}    drop
  }}
}}
"""


def format_rules(port_filter: PortFilter) -> str:
    rules = (
        *(f'{_source_match(address)} accept comment "node"' for address in port_filter.nodes),
        *(f'{_source_match(client)} accept comment "client"' for client in port_filter.clients),
        *(f'tcp dport {port} accept comment "other"' for port in port_filter.other_ports),
    )
    ports = (traffic.ports for rule in CEPH.client_ports for traffic in rule.traffic_per_source())
    return _TABLE.format(table=CEPH_TABLE, ports=", ".join(ports), rules="".join(f"    {rule}\n" for rule in rules))


def _source_match(source: str) -> str:
    return f"ip6 saddr {source}" if ":" in source else f"ip saddr {source}"


def parse_rules(lines: Iterable[str]) -> PortFilter | None:
    """Parse the file or the output of `nft list table`. Lines that the application would not write are skipped."""
    values: dict[str, list[str]] = {"node": [], "client": [], "other": []}
    for match in filter(None, map(_RULE.search, lines)):
        value, kind = match.groups()
        if kind in values and (value.isdecimal() if kind == "other" else is_source(value)):
            values[kind].append(value)
    if not values["node"]:
        return None
    return sorted_filter(values["node"], values["client"], map(int, values["other"]))


def sorted_filter(nodes: Iterable[str], clients: Iterable[str], other_ports: Iterable[int]) -> PortFilter:
    return PortFilter(sorted_sources(nodes), sorted_sources(clients), tuple(sorted(set(other_ports))))


def sorted_sources(sources: Iterable[str]) -> tuple[str, ...]:
    """Return the addresses and networks in the notation of firewalls, without duplicates."""
    if not (given := tuple(sources)):
        return ()
    return tuple(sorted({traffic.source_text for traffic in PortRule(sources=given).traffic_per_source()}))


def is_source(text: str) -> bool:
    """Return whether it is an IP address, or a network without host bits."""
    try:
        ip_network(text)
    except ValueError:
        return False
    return "%" not in text


def is_admitted(address: str, sources: Iterable[str]) -> bool:
    return any(ip_address(address) in ip_network(source) for source in sources)
