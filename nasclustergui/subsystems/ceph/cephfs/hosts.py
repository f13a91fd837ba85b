"""Read what a node has for a metadata server."""

from dataclasses import dataclass, field

from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.firewall.facts import read_firewall
from nasclustergui.machines.firewall.membership import common_sources
from nasclustergui.machines.firewall.model import FirewallFacts
from nasclustergui.machines.scripts import run_tagged_script
from nasclustergui.machines.service_catalog import CEPH_DAEMON_PORTS
from nasclustergui.remote.node import Node


@dataclass(frozen=True)
class MetadataHost:
    """A node on which a metadata server runs or could run.

    Attributes:
        fsid: The cluster for which it has ceph.conf and the admin keyring, or "".
        servers: The names of the metadata servers that have a data directory there.
        client_sources: The addresses to which its firewall, or else the admin node's, restricts Ceph's ports.
    """

    node: str
    hostname: str
    fsid: str = ""
    is_installed: bool = False
    servers: tuple[str, ...] = ()
    enabled_servers: tuple[str, ...] = ()
    firewall: FirewallFacts = field(default_factory=FirewallFacts)
    client_sources: tuple[str, ...] = ()


def read_metadata_host(node: Node, admin_node: Node, job: Job) -> MetadataHost:
    tags = run_tagged_script(node, job, load_compact_script("ceph", "survey_mds.sh"))
    firewall = read_firewall(node, job)
    sources = common_sources([firewall], [CEPH_DAEMON_PORTS])
    return MetadataHost(
        node=node.name,
        hostname=tags["hostname"][0],
        fsid=tags.get("fsid", [""])[0],
        is_installed="installed" in tags,
        servers=tuple(tags.get("server", ())),
        enabled_servers=tuple(tags.get("enabled", ())),
        firewall=firewall,
        client_sources=sources or common_sources([read_firewall(admin_node, job)], [CEPH_DAEMON_PORTS]),
    )
