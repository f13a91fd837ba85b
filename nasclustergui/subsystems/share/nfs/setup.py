"""Set up NFS-Ganesha on the nodes of a CTDB cluster, and remove it from a node that leaves."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import PurePosixPath

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Step, in_parallel
from nasclustergui.core.ports import PortRule
from nasclustergui.core.postcondition import command_succeeds, unit_is_enabled
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.resources import load_compact_script, load_script
from nasclustergui.machines.files import files_deleted_postcondition, with_backups, with_replace_file
from nasclustergui.machines.firewall.steps import firewall_steps, firewall_warnings
from nasclustergui.machines.packages import apt_script_command, install_step
from nasclustergui.machines.postconditions import unit_is_stopped
from nasclustergui.machines.programs.catalog import NFS_EVENTS
from nasclustergui.machines.programs.steps import program_step
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.service_catalog import NFS_PORT
from nasclustergui.subsystems.share.model.nfs import UNIT, VOLUME_PORTS, NfsConfig, NfsServer
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.config import (
    CONFIG_FILE,
    EVENT_SCRIPT,
    MOUNT_PORT,
    RPCBIND_PORT,
    render_config,
)
from nasclustergui.subsystems.share.nfs.consequences import failover_note, overwrite_warnings, readdir_failure_note
from nasclustergui.subsystems.share.nfs.facts import (
    CRASHING_RELEASE_PATTERN,
    NfsNodeFacts,
    NfsSetupFacts,
    required_packages,
    service_files,
)
from nasclustergui.subsystems.share.nfs.failover import agent_update_steps, mask_step, with_needed_servers
from nasclustergui.subsystems.share.nfs.servers import require_reachable_servers
from nasclustergui.subsystems.share.nfs.steps import LOCKED_RESOURCES, config_step
from nasclustergui.subsystems.share.nfs.version import parse_version

_IS_STABLE = f"""release=$(ganesha.nfsd -v | grep Release) || exit
! echo "$release" | grep 'V{CRASHING_RELEASE_PATTERN}' >&2"""


@rebuildable_from_fresh_state
def plan_setup_nfs(state: ShareState, facts: NfsSetupFacts, cluster: str) -> Plan:
    """Plan the setup, or whatever is missing of it. Existing exports are kept."""
    _require_shared_directory(state)
    servers = require_reachable_servers(state)
    config = state.nfs.config or NfsConfig(highest_version=parse_version(facts.central_config_version or "4"))
    config = with_needed_servers(state, config)
    title = _("Set up NFS")
    steps = [step for node in facts.nodes for step in node_steps(state, state.nfs.server(node.node), node, config)]
    if not steps:
        raise AlreadyInEffect(_("NFS is already set up on all share nodes."))
    warnings = dict.fromkeys(warning for node in facts.nodes for warning in node_warnings(node, config))
    notes = (failover_note(), readdir_failure_note()) if config.has_node_servers else ()
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps) if config.exports else in_parallel(title, steps),
        consequences=(*overwrite_warnings(servers), *warnings, *notes),
        undo_text=_("To end NFS access to the files, delete the exports."),
        locked_resources=LOCKED_RESOURCES,
        estimated_seconds=60.0,
        cancel_effect_text=_("Run the setup again to complete it."),
    )


def _require_shared_directory(state: ShareState, joining: str = "") -> str:
    """Return the directory of CTDB's cluster lock, in which the nodes also keep their lists of NFS clients.

    Return "" if the lock is in Ceph. Only failover volumes can then be exported, which have lists of their own.
    After an interrupted run, CTDB already lists the `joining` node, although it is no share node yet.
    """
    if state.ctdb is None or not state.public_addresses:
        raise InvalidInput(_("NFS needs CTDB and its floating addresses."), hint=_("Set up clustered SMB first."))
    others = (member.node for member in state.ctdb.members if member.node != joining)
    if unknown := [name for name in others if state.node(name) is None]:
        text = _("These CTDB nodes are not among the profile's share nodes: {nodes}.")
        raise InvalidInput(text.format(nodes=", ".join(unknown)))
    for word in reversed(state.ctdb.cluster_lock.split()):  # A path, or a helper with arguments
        if any(node.mount_of(word) for node in state.nodes):
            return str(PurePosixPath(word).parent)
    if state.has_lock_in_ceph:
        return ""
    raise InvalidInput(_("NFS needs CTDB's cluster lock to be on a GlusterFS volume."))


def removal_step(node: str) -> Step:
    paths = (*service_files(), CONFIG_FILE)
    command = shell(load_script("share", "nfs", "remove.sh"), UNIT, EVENT_SCRIPT, *with_backups(*paths))
    step = Step(_("Stop NFS-Ganesha and remove its exports"), node, command, driver="nodes")
    return step.with_postconditions(unit_is_stopped(UNIT), files_deleted_postcondition(*paths))


def node_steps(state: ShareState, server: NfsServer, facts: NfsNodeFacts, config: NfsConfig) -> Iterator[Step]:
    """Yield the steps that the node still needs. Raises InvalidInput."""
    node = server.node
    directory = _require_shared_directory(state, node)
    if server.has_unmanaged_server or facts.is_port_in_use:
        text = _("{node} already has an NFS server, or another program uses port 2049.").format(node=node)
        raise InvalidInput(text, hint=_("The existing service is left unchanged. A node can run only one NFS server."))
    needs_packages = facts.needs_packages(config)
    if needs_packages:
        yield ganesha_install_step(facts, config)
    yield from firewall_steps(node, facts.firewall, _port_rules(config))
    if config.has_volume_servers and not facts.has_current_agent:
        yield from agent_update_steps(node)
    is_incomplete = needs_packages or not (server.starts_at_boot and server.config)
    if config.has_node_servers:
        is_incomplete = is_incomplete or not facts.has_current_files
    if is_incomplete:
        yield from _unit_steps(server, directory) if config.has_node_servers else [mask_step(node)]
    restart = is_incomplete or server.needs_restart or _differs_for_node_server(server, config)
    if restart or server.config_text != render_config(config):
        yield config_step(server, config, restart=restart, exports_allowed_to_fail=state.nfs.unavailable_exports)


def _differs_for_node_server(server: NfsServer, config: NfsConfig) -> bool:
    """Preparing the nodes for failover volumes is no reason to restart their own servers."""
    if server.config is None:
        return True
    comparable = replace(config, has_volume_servers=server.config.has_volume_servers, revision=server.config.revision)
    return server.config_text != render_config(comparable)


def _unit_steps(server: NfsServer, directory: str) -> Iterator[Step]:
    node = server.node
    write = program_step(NFS_EVENTS, node, _("Write the unit and CTDB's event script for NFS"))
    removal = removal_step(node)
    yield (
        write
        if server.config
        else replace(write, undo_command=removal.command, undo_postconditions=removal.postconditions)
    )
    command = shell(load_script("share", "nfs", "enable.sh"), directory, EVENT_SCRIPT, UNIT)
    enable = Step(_("Start NFS-Ganesha at boot"), node, command, driver="nodes")
    yield enable.with_postconditions(unit_is_enabled(UNIT))


def _port_rules(config: NfsConfig) -> tuple[PortRule, ...]:
    for_nfs3 = (PortRule(RPCBIND_PORT), PortRule(MOUNT_PORT)) if config.has_node_servers else ()
    for_volumes = (PortRule(VOLUME_PORTS[0], VOLUME_PORTS[-1]),) if config.has_volume_servers else ()
    return (PortRule(NFS_PORT), *for_nfs3, *for_volumes)


def ganesha_install_step(facts: NfsNodeFacts, config: NfsConfig) -> Step:
    packages = required_packages(config)
    step = install_step(facts.node, packages)
    if facts.needs_backports(config):
        script = with_replace_file(load_compact_script("share", "nfs/backports.sh"))
        step = replace(step, command=apt_script_command(script, "trixie-backports", *packages))
    elif facts.has_crashing_release:
        text = _("{node} has NFS-Ganesha 5 or 6, which crashes with GlusterFS.").format(node=facts.node)
        raise InvalidInput(text, hint=_("Install release 4, or 9 or later."))
    description = _("NFS-Ganesha is not release 5 or 6, which crash with GlusterFS")
    return step.with_postconditions(command_succeeds(description, shell(_IS_STABLE)))


def node_warnings(facts: NfsNodeFacts, config: NfsConfig) -> Iterator[Consequence]:
    yield from firewall_warnings(facts.node, facts.firewall, _port_rules(config))
    if facts.needs_backports(config):
        text = _("Debian 13's own release 6.5 crashes with GlusterFS. The package source is added if it is missing.")
        yield Consequence(Severity.WARN, _("NFS-Ganesha is installed from trixie-backports"), text)
