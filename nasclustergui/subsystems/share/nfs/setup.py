"""Set up NFS-Ganesha on the nodes of a CTDB cluster, and remove it from a node that leaves."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import partial
from pathlib import PurePosixPath

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.plan import Consequence, Plan, Step, in_parallel
from nasclustergui.core.postcondition import command_succeeds, unit_is_enabled
from nasclustergui.core.recipe import replannable
from nasclustergui.core.resources import compact_script, resource_text
from nasclustergui.keyvalue.central_config import NFS_VERSION_KEY, read_central_config
from nasclustergui.machines.files import files_are_deleted, files_checksum, write_files_step
from nasclustergui.machines.firewall.facts import read_firewall
from nasclustergui.machines.firewall.model import FirewallFacts, PortRule
from nasclustergui.machines.firewall.steps import firewall_steps, firewall_warnings
from nasclustergui.machines.packages import PackageFacts, install_step, package_command, read_packages
from nasclustergui.machines.postconditions import unit_is_stopped
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.remote.node import Node
from nasclustergui.subsystem import Cluster, LifecycleSteps
from nasclustergui.subsystems.share.model import ShareState
from nasclustergui.subsystems.share.nfs.config import CONFIG_FILE, MOUNT_PORT, NFS_PORT, render_config
from nasclustergui.subsystems.share.nfs.consequences import failover_note, overwrite_warnings
from nasclustergui.subsystems.share.nfs.model import UNIT, NfsConfig, NfsServer
from nasclustergui.subsystems.share.nfs.read import read_server
from nasclustergui.subsystems.share.nfs.servers import require_reachable_servers
from nasclustergui.subsystems.share.nfs.steps import TOUCHES, config_step
from nasclustergui.subsystems.share.nfs.version import parse_version

PACKAGES = ("nfs-ganesha", "nfs-ganesha-gluster")
_RPCBIND_PORT = 111
_PORTS = (PortRule(NFS_PORT), PortRule(_RPCBIND_PORT), PortRule(MOUNT_PORT))
_EVENT_SCRIPT = "/etc/ctdb/events/legacy/09.nascluster-nfs.script"
_UNIT_FILE = f"/etc/systemd/system/{UNIT}.service"
# Their GlusterFS back end crashes whenever it releases the handle of a file.
_CRASHING_RELEASES = r"[56]\."
_IS_STABLE = f"""release=$(ganesha.nfsd -v | grep Release) || exit
! echo "$release" | grep 'V{_CRASHING_RELEASES}' >&2"""
_READ_FACTS = """. /etc/os-release
echo "@codename $VERSION_CODENAME"
echo "@checksum $(cat -- "$@" | sha256sum | cut -c1-64)"
ss -Hltnp 'sport = :2049' | grep -qv ganesha.nfsd && echo @port_in_use
systemctl -q is-enabled nfs-server && echo @port_in_use
echo @end"""
_ENABLE = """set -e
mkdir -p /var/lib/nascluster
ln -sfn "$1" /var/lib/nascluster/nfs-shared
chmod 755 "$2"
systemctl reenable "$3"
sync -f /etc"""
_REMOVE = """unit=$1
shift
systemctl disable --now "$unit" && rm -f -- "$@" && systemctl daemon-reload"""


@dataclass(frozen=True)
class NfsNodeFacts:
    """What the setup needs to know about a node. `codename` is that of its distribution, such as "trixie"."""

    node: str
    packages: PackageFacts
    firewall: FirewallFacts
    codename: str = ""
    has_current_files: bool = False
    is_port_in_use: bool = False

    @property
    def has_crashing_release(self) -> bool:
        return bool(re.match(_CRASHING_RELEASES, self.packages.installed.get("nfs-ganesha", "")))

    @property
    def needs_packages(self) -> bool:
        return self.has_crashing_release or bool(self.packages.missing(PACKAGES))

    @property
    def needs_backports(self) -> bool:
        return self.needs_packages and self.codename == "trixie"


@dataclass(frozen=True)
class NfsSetupFacts:
    """The facts of all CTDB nodes, and the NFS version in the central configuration ("" if it has none)."""

    nodes: tuple[NfsNodeFacts, ...]
    central_version: str = ""


def read_setup_facts(cluster: Cluster, state: ShareState, job: Job) -> NfsSetupFacts:
    nodes = [cluster.nodes[server.node] for server in require_reachable_servers(state)]
    facts = gather_or_raise({node.name: partial(_read_node_facts, node) for node in nodes}, job)
    version = read_central_config(cluster, job).value(NFS_VERSION_KEY)
    return NfsSetupFacts(tuple(facts.values()), central_version=version)


def _read_node_facts(node: Node, job: Job) -> NfsNodeFacts:
    tags = require_tagged_lines(node.name, node.run(shell(_READ_FACTS, *_files()).as_read_only(), job))
    return NfsNodeFacts(
        node=node.name,
        packages=read_packages(node, PACKAGES, job),
        firewall=read_firewall(node, job),
        codename=tags["codename"][0],
        has_current_files=tags["checksum"] == [files_checksum(_files())],
        is_port_in_use="port_in_use" in tags,
    )


@replannable
def plan_setup_nfs(state: ShareState, facts: NfsSetupFacts, cluster: str) -> Plan:
    """Plan the setup, or whatever is missing of it. Existing exports are kept."""
    directory = shared_directory(state)
    servers = require_reachable_servers(state)
    config = state.nfs.config or NfsConfig(highest_version=parse_version(facts.central_version or "4"))
    title = _("Set up NFS")
    steps = [step for node in facts.nodes for step in _node_steps(state.nfs.server(node.node), node, config, directory)]
    if not steps:
        raise AlreadyInEffect(_("NFS is already set up on all share nodes."))
    warnings = dict.fromkeys(warning for node in facts.nodes for warning in _warnings(node))
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps) if config.exports else in_parallel(title, steps),
        consequences=(*overwrite_warnings(servers), *warnings, failover_note()),
        undo=_("Only exports give clients access to files. Delete them to end it."),
        touches=TOUCHES,
        seconds=60.0,
        cancel_effect=_("Run the setup again to complete it."),
    )


def shared_directory(state: ShareState) -> str:
    """Return the directory of CTDB's cluster lock, in which the nodes also keep their lists of NFS clients."""
    if state.ctdb is None or not state.addresses:
        raise InvalidInput(_("NFS needs CTDB and its floating addresses."), hint=_("Set up clustered SMB first."))
    if unknown := [member.node for member in state.ctdb.members if state.node(member.node) is None]:
        text = _("These CTDB nodes are not among the profile's share nodes: {nodes}.")
        raise InvalidInput(text.format(nodes=", ".join(unknown)))
    for word in reversed(state.ctdb.cluster_lock.split()):  # A path, or a helper with arguments
        if any(node.mount_of(word) for node in state.nodes):
            return str(PurePosixPath(word).parent)
    raise InvalidInput(_("NFS needs CTDB's cluster lock to be on a GlusterFS volume."))


def read_join_steps(state: ShareState, node: Node, job: Job) -> LifecycleSteps:
    """Return the steps for a joining node. They must run after the volume of the cluster lock is mounted."""
    if state.nfs.config is None:
        return LifecycleSteps()
    facts = _read_node_facts(node, job)
    steps = _node_steps(read_server(node, job), facts, state.nfs.config, shared_directory(state))
    return LifecycleSteps(tuple(steps), tuple(_warnings(facts)))


def removal_step(node: str) -> Step:
    paths = (*_files(), CONFIG_FILE)
    step = Step(_("Stop NFS-Ganesha and remove its exports"), node, shell(_REMOVE, UNIT, *paths), "nodes")
    return step.verified_by(unit_is_stopped(UNIT), files_are_deleted(*paths))


def _files() -> dict[str, str]:
    return {
        _UNIT_FILE: resource_text("share", "nfs", "nfs-ganesha.service"),
        _EVENT_SCRIPT: resource_text("share", "nfs", "events.sh"),
    }


def _node_steps(server: NfsServer, facts: NfsNodeFacts, config: NfsConfig, directory: str) -> Iterator[Step]:
    node = server.node
    if server.has_foreign_server or facts.is_port_in_use:
        text = _("{node} already has an NFS server, or another program uses port 2049.").format(node=node)
        raise InvalidInput(text, hint=_("It is left unchanged. A node can run only one NFS server."))
    if facts.needs_packages:
        yield _install_step(facts)
    yield from firewall_steps(node, facts.firewall, _PORTS)
    is_incomplete = facts.needs_packages or not (facts.has_current_files and server.starts_at_boot and server.config)
    if is_incomplete:
        yield write_files_step(node, _("Write the unit and CTDB's event script for NFS"), _files())
        enable = Step(_("Start NFS-Ganesha at boot"), node, shell(_ENABLE, directory, _EVENT_SCRIPT, UNIT), "nodes")
        yield enable.verified_by(unit_is_enabled(UNIT))
    if is_incomplete or not server.responds or server.config_text != render_config(config):
        yield config_step(server, config, restart=True)


def _install_step(facts: NfsNodeFacts) -> Step:
    step = install_step(facts.node, PACKAGES)
    if facts.needs_backports:
        script = compact_script("share", "nfs/backports.sh")
        step = replace(step, command=package_command(script, "trixie-backports", *PACKAGES))
    elif facts.has_crashing_release:
        text = _("{node} has NFS-Ganesha 5 or 6, which crashes with GlusterFS.").format(node=facts.node)
        raise InvalidInput(text, hint=_("Install release 4 or 9."))
    description = _("NFS-Ganesha is not release 5 or 6, which crash with GlusterFS")
    return step.verified_by(command_succeeds(description, shell(_IS_STABLE)))


def _warnings(facts: NfsNodeFacts) -> Iterator[Consequence]:
    yield from firewall_warnings(facts.node, facts.firewall, _PORTS)
    if facts.needs_backports:
        text = _("Debian 13's own release 6.5 crashes with GlusterFS. The package source is added if it is missing.")
        yield Consequence(Severity.WARN, _("NFS-Ganesha is installed from trixie-backports"), text)
