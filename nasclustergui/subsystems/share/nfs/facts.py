"""Read what the setup of NFS needs to know about the nodes."""

import re
from dataclasses import dataclass, replace
from functools import partial

from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.resources import load_script
from nasclustergui.keyvalue.central_config import NFS_VERSION_KEY, read_central_config
from nasclustergui.machines.firewall.facts import read_firewall
from nasclustergui.machines.firewall.model import FirewallFacts
from nasclustergui.machines.packages import PackageFacts, read_packages
from nasclustergui.machines.programs.catalog import FAILOVER_AGENT, NFS_EVENTS
from nasclustergui.machines.programs.model import needs_installation
from nasclustergui.machines.programs.read import parse_status, status_arguments, with_print_programs
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.remote.node import Node
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.share.model.nfs import NfsConfig, NfsServer
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.read import read_server
from nasclustergui.subsystems.share.nfs.servers import require_reachable_servers

PACKAGES = ("nfs-ganesha", "nfs-ganesha-gluster")
VOLUME_PACKAGES = ("nfs-ganesha", "nfs-ganesha-vfs")
# Their GlusterFS back end crashes whenever it releases the handle of a file.
CRASHING_RELEASE_PATTERN = r"[56]\."


@dataclass(frozen=True)
class NfsNodeFacts:
    """What the setup needs to know about a node. `codename` is that of its distribution, such as "trixie"."""

    node: str
    packages: PackageFacts
    firewall: FirewallFacts
    codename: str = ""
    has_current_files: bool = False
    is_port_in_use: bool = False
    has_current_agent: bool = False

    @property
    def has_crashing_release(self) -> bool:
        return bool(re.match(CRASHING_RELEASE_PATTERN, self.packages.installed.get("nfs-ganesha", "")))

    def needs_packages(self, config: NfsConfig) -> bool:
        return self.has_crashing_release or bool(self.packages.missing(required_packages(config)))

    def needs_backports(self, config: NfsConfig) -> bool:
        return self.needs_packages(config) and self.codename == "trixie"


@dataclass(frozen=True)
class NfsSetupFacts:
    """The facts of all CTDB nodes, and the NFS version in the central configuration ("" if it has none)."""

    nodes: tuple[NfsNodeFacts, ...]
    central_config_version: str = ""


@dataclass(frozen=True)
class NfsCandidate:
    """A node that may be added to a CTDB cluster that serves NFS."""

    server: NfsServer
    facts: NfsNodeFacts


def required_packages(config: NfsConfig) -> tuple[str, ...]:
    for_nodes = PACKAGES if config.has_node_servers else ()
    return tuple(dict.fromkeys((*for_nodes, *(VOLUME_PACKAGES if config.has_volume_servers else ()))))


def read_setup_facts(cluster: Cluster, state: ShareState, job: Job) -> NfsSetupFacts:
    nodes = [cluster.nodes[server.node] for server in require_reachable_servers(state)]
    facts = gather_or_raise({node.name: partial(read_node_facts, node) for node in nodes}, job)
    version = read_central_config(cluster, job).value(NFS_VERSION_KEY)
    return NfsSetupFacts(tuple(facts.values()), central_config_version=version)


def read_node_facts(node: Node, job: Job) -> NfsNodeFacts:
    script = with_print_programs(load_script("share", "nfs", "facts.sh"))
    arguments = (*status_arguments(NFS_EVENTS), *status_arguments(FAILOVER_AGENT))
    command = replace(shell(script, *arguments), read_only=True, identifying_words=4)
    result = node.run(command, job)
    tags = require_tagged_lines(node.name, result)
    agent = parse_status(tags, FAILOVER_AGENT) if "installed" in tags else None
    return NfsNodeFacts(
        node=node.name,
        packages=read_packages(node, sorted({*PACKAGES, *VOLUME_PACKAGES}) if agent else PACKAGES, job),
        firewall=read_firewall(node, job),
        codename=tags["codename"][0],
        has_current_files=not needs_installation(parse_status(tags, NFS_EVENTS)),
        is_port_in_use="port_in_use" in tags,
        has_current_agent=not needs_installation(agent),
    )


def service_files() -> dict[str, str]:
    return NFS_EVENTS.files()


def read_candidate(node: Node, job: Job) -> NfsCandidate:
    return NfsCandidate(read_server(node, job), read_node_facts(node, job))
