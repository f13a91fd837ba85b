"""Check that a share node will serve again after a reboot."""

from collections.abc import Iterator, Mapping, Sequence

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.resources import resource_text
from nasclustergui.core.share_volume import GLUSTER_ROOT
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.share.availability import is_share_disabled
from nasclustergui.subsystems.share.config.admission import nobody_admitted_reason, reached_connection_limit
from nasclustergui.subsystems.share.manager import ShareManager
from nasclustergui.subsystems.share.model.failover import agent_unit, failover_mount_point
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.mounts import mount_unit
from nasclustergui.subsystems.share.nfs.impact import nfs_boot_effects


def check_reboot(
    state: ShareState, manager: ShareManager, cluster: Cluster, nodes: frozenset[str], job: Job
) -> Iterator[FailureEffect]:
    yield from nfs_boot_effects(state.nfs, nodes)
    yield from _admission_effects(state, nodes)
    for node in state.nodes:
        if node.name in nodes and (node.ctdb_running or node.smbd_running):
            result = manager.nodes[node.name].run(_check_command(state, node), job)
            yield from _boot_effects(node.name, require_tagged_lines(node.name, result))


def _admission_effects(state: ShareState, nodes: frozenset[str]) -> Iterator[FailureEffect]:
    """Report the shares whose clients could not connect again on another node."""
    for share in state.shares:
        if not share.is_cluster_wide or is_share_disabled(share) or nodes.isdisjoint(share.nodes):
            continue
        reason = nobody_admitted_reason(state, share)
        if limit := reached_connection_limit(state, share):
            reason = _("It has reached “max connections = {limit}”.").format(limit=limit)
        if reason:
            title = _("Share {name} refuses further connections").format(name=share.name)
            yield FailureEffect(Harm.OUTAGE, title, reason, _("Fix this first, then repeat the check."))


def _check_command(state: ShareState, node: ShareNode) -> Command:
    arguments = ["ctdb" if node.ctdb_running else "standalone", "samba" if node.smbd_running else ""]
    for path in _needed_mounts(state, node):
        arguments += [path, mount_unit(path.removeprefix(f"{GLUSTER_ROOT}/"))]
    for name in (agent.definition.name for agent in node.volume_agents):
        arguments += [failover_mount_point(name), agent_unit(name)]
    return shell(resource_text("share", "boot_check.sh"), *arguments).as_side_effect_free()


def _boot_effects(node: str, tags: Mapping[str, Sequence[str]]) -> Iterator[FailureEffect]:
    def outage(name: str, text: str, advice: str) -> FailureEffect:
        title = _("{name} would not start again on {node}").format(name=name, node=node)
        return FailureEffect(Harm.OUTAGE, title, text=text, advice=advice)

    not_started = _("Automatic start at boot is not configured.")
    for name in tags.get("missing", ()):
        yield outage(
            name, not_started, _("Enable its systemd unit or, for a mount, add it to /etc/fstab without “noauto”.")
        )
    if "samba-unmanaged" in tags:
        yield outage("smbd", not_started, _("Run “ctdb event script enable legacy 50.samba”."))
    faults = [_("Invalid entry in {detail}").format(detail=detail) for detail in tags.get("invalid", ())]
    if "nodes-differ" in tags:
        faults.append(_("CTDB's nodes file does not match the running cluster."))
    if faults:
        yield outage("CTDB", join_sentences(*faults), _("Correct the files in /etc/ctdb."))
    if "no-addresses" in tags:
        title = _("{node} could not hold a floating address after the reboot").format(node=node)
        text = _("{evidence} is missing or empty.").format(evidence="/etc/ctdb/public_addresses")
        yield FailureEffect(Harm.OUTAGE, title, text, _("Restore it before the reboot."))


def _needed_mounts(state: ShareState, node: ShareNode) -> list[str]:
    paths = [share.path for share in state.shares if node.name in share.nodes and not share.uses_libgfapi]
    if state.ctdb:
        paths.append(state.ctdb.cluster_lock)
    return sorted({mount.path for mount in map(node.mount_of, paths) if mount and mount in node.permanent_mounts})
