"""The script that reports a node's safeguards, and its parser."""

import shlex
from collections.abc import Iterator, Mapping, Sequence
from functools import cache

from nasclustergui.core.ip_addresses import is_loopback
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.addresses import TAGGED_INTERFACES_SCRIPT, parse_interface_addresses, permanent_addresses
from nasclustergui.machines.lvm_filter import LVM_FILTER_SCRIPT, parse_lvm_filter
from nasclustergui.machines.service_catalog import CEPH_DAEMON_PORTS, CEPH_TABLE
from nasclustergui.subsystems.ceph.safeguards.model import NodeSafeguards
from nasclustergui.subsystems.ceph.safeguards.rules import RULES_FILE, UNIT, parse_rules, sorted_sources

# Prints the addresses at which programs other than Ceph's daemons listen. It looks at every process, so polls omit it.
OTHER_PORTS_SCRIPT = """ss -Hltnp | awk '/users:/ && !/"ceph-(mon|mgr|osd|mds)"/ { print "@other-listener", $4 }'\n"""


@cache
def safeguards_script() -> str:
    """Return a script that prints tagged lines, to precede another one. It leaves that one's arguments alone."""
    arguments = shlex.join((RULES_FILE, UNIT, CEPH_TABLE))
    body = load_compact_script("ceph", "safeguards.sh") + LVM_FILTER_SCRIPT + TAGGED_INTERFACES_SCRIPT
    return f"(\nset -- {arguments}\n{body})\n"


def parse_safeguards(tags: Mapping[str, Sequence[str]]) -> NodeSafeguards:
    saved = parse_rules(tags.get("saved-rule", ()))
    return NodeSafeguards(
        is_own_cluster="own-cluster" in tags,
        source_addresses=sorted_sources(_source_addresses(tags.get("interface", ()))),
        has_nft="has-nft" in tags,
        port_filter=saved,
        is_filter_loaded=saved is not None and saved == parse_rules(tags.get("loaded-rule", ())),
        has_crash_key="has-crash-key" in tags,
        needs_crash_key="needs-crash-key" in tags,
        lvm_filter=parse_lvm_filter(tags),
    )


def _source_addresses(lines: Sequence[str]) -> Iterator[str]:
    """Linux prefers IPv6's privacy addresses for outgoing connections, and replaces them daily."""
    yield from permanent_addresses(lines)
    for entry in parse_interface_addresses(lines):
        if entry.family == "inet6" and "temporary" in entry.details.split():
            yield f"{entry.address}/{entry.prefix or 128}"


def parse_other_ports(tags: Mapping[str, Sequence[str]]) -> tuple[int, ...]:
    """Interpret the output of `OTHER_PORTS_SCRIPT`."""
    listeners = (address.rpartition(":") for address in tags.get("other-listener", ()))
    ports = {int(port) for host, _colon, port in listeners if port.isdecimal() and not is_loopback(host.strip("[]"))}
    return tuple(sorted(filter(CEPH_DAEMON_PORTS.includes, ports)))
