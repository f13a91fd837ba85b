"""Choose the name under which a discovered machine is saved in the profile."""

from collections.abc import Sequence
from difflib import SequenceMatcher

from nasclustergui.cluster.discovery.crawl import DiscoveredMachine, unused_node_name
from nasclustergui.core.ip_addresses import is_ip_address

MIN_NAME_SIMILARITY = 0.5  # Below this, names share letters only by chance.


def preferred_node_name(machine: DiscoveredMachine, machines: Sequence[DiscoveredMachine]) -> str:
    """Return a valid node name for one of the machines, which is normally its host name without the domain.

    Clones that share a host name are named as their services list them, or else by their address.
    """
    hostnames = [_short_name(other.hostname) for other in machines if other.error is None]
    if machine.error is not None:
        return _likely_hostname(machine, hostnames)
    hostname = _short_name(machine.hostname)
    if hostnames.count(hostname) == 1 and not machine.has_borrowed_hostname:
        return hostname
    return _short_name(_listed_name(machine, machines) or machine.node.host)


def _likely_hostname(machine: DiscoveredMachine, other_hostnames: Sequence[str]) -> str:
    """Return the name of an unscanned machine that is most like the others: nas3, not store3, next to nas1."""
    candidate = machine.source_candidate
    names = (*candidate.hosts, *candidate.aliases) if candidate is not None else ()

    def similarity(name: str) -> float:
        ratios = (SequenceMatcher(a=name, b=hostname).ratio() for hostname in other_hostnames)
        return max((ratio for ratio in ratios if ratio >= MIN_NAME_SIMILARITY), default=0.0)

    return max((machine.node.name, *map(_short_name, names)), key=similarity)


def _listed_name(machine: DiscoveredMachine, machines: Sequence[DiscoveredMachine]) -> str:
    """Return a name, other than an address, by which a service refers to the machine. Empty if there is none."""
    own = {machine.node.host, *machine.daemon_scan.addresses}
    entries = (entry for other in machines for entry in other.neighbours if not own.isdisjoint(entry.hosts))
    return next((host for entry in entries for host in entry.hosts if not is_ip_address(host)), "")


def _short_name(host: str) -> str:
    return unused_node_name(host, used_names=())
