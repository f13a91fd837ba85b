"""Plans that monitor a running rebalance, or recover from an orphaned or stale one.

A rebalance process is orphaned ("left over") if its node was offline when the rebalance ended and resumed it
afterwards. A stale record is a rebalance that one glusterd still lists although its process is gone.
"""

from collections.abc import Sequence
from dataclasses import replace

from nasclustergui.core.daemon_stop import DaemonStop
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster import commands as gluster
from nasclustergui.subsystems.gluster.background_tasks import WaitFor
from nasclustergui.subsystems.gluster.checks import (
    NoTaskRunning,
    VolumeExists,
    VolumeNotStarted,
    VolumeStarted,
    same_started_volume,
    same_volume,
)
from nasclustergui.subsystems.gluster.guard.trust import require_trusted_bricks
from nasclustergui.subsystems.gluster.model import GlusterState, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.peers.commands import RESTART_GLUSTERD
from nasclustergui.subsystems.gluster.peers.plans import PEERS_RESOURCE
from nasclustergui.subsystems.gluster.plans.steps import (
    STOP_PROMPT,
    gluster_step,
    lost_access_consequence,
    pick_command_node,
    rebalance_consequence,
    rebalance_step,
    require_no_task,
    running_rebalance,
    start_step,
    volume_resources,
)
from nasclustergui.subsystems.gluster.postconditions import no_rebalance, volume_started, volume_stopped
from nasclustergui.subsystems.gluster.rebalance.checks import (
    NoOrphanedRebalance,
    OrphanedRebalanceRunning,
    RebalanceProcessEnded,
)
from nasclustergui.subsystems.gluster.rebalance.lookup_optimize import safeguard_consequences, safeguard_steps
from nasclustergui.subsystems.gluster.rebalance.read import TERMINATE_SCRIPT, node_state_command
from nasclustergui.subsystems.gluster.safety import volumes_needing_nodes


@rebuildable_from_fresh_state
def plan_monitor_rebalance(volume: Volume, state: GlusterState, cluster: str) -> Plan:
    """Plan a read-only job that follows a running rebalance."""
    name = volume.name
    if running_rebalance(volume) is None:
        raise InvalidInput(_("No rebalance is running on volume {volume}.").format(volume=name))
    title = _("Monitor the rebalance of {volume}").format(volume=name)
    command = gluster.volume_rebalance(name, "status")
    node = pick_command_node(state)
    text = _("Read-only")
    step = gluster_step(
        title,
        node,
        command,
        preconditions=[VolumeStarted(name)],
        undo_text=text,
        background_task=WaitFor.REBALANCE_FINISHED,
    )
    consequence = Consequence(Severity.INFO, _("Nothing is changed; the job shows the progress and the result"))
    undo_summary = _("Nothing needs to be undone.")
    cancel_effect = _("If you cancel, only the monitoring stops; the rebalance continues.")
    return _build_rebalance_plan(
        volume,
        cluster,
        title,
        steps=[step],
        consequences=[consequence],
        undo_summary=undo_summary,
        cancel_effect=cancel_effect,
        icon="arrow-left-right",
    )


@rebuildable_from_fresh_state
def plan_wait_for_orphans(
    volume: Volume, nodes: Sequence[str], state: GlusterState, cluster: str, then_rebalance: bool = True
) -> Plan:
    """Plan waiting for the orphaned processes on these nodes to finish, and optionally rebalancing afterwards."""
    _validate(volume, nodes, then_rebalance)
    names = ", ".join(nodes)
    title = _("Wait for {nodes}, then rebalance {volume}") if then_rebalance else _("Wait for the rebalance on {nodes}")
    first = _("The migration on {nodes} finishes first").format(nodes=names)
    text = _("The progress of the migration is unknown. Files remain readable and writable throughout.")
    steps = [_wait_step(volume, node) for node in nodes]
    consequences = [Consequence(Severity.BUSY, first, text)]
    if then_rebalance:
        _add_rebalance(volume, state, steps, consequences)
    undo_summary = _("Stopping the rebalance leaves every file where it currently is. No files are lost.")
    cancel_effect = _("If you cancel, only the waiting stops; the migration on {nodes} continues.").format(nodes=names)
    return _build_rebalance_plan(
        volume,
        cluster,
        title=title.format(nodes=names, volume=volume.name),
        steps=steps,
        consequences=consequences,
        undo_summary=undo_summary,
        cancel_effect=cancel_effect,
        icon="hourglass",
    )


@rebuildable_from_fresh_state
def plan_terminate_orphans(
    volume: Volume, nodes: Sequence[str], state: GlusterState, cluster: str, then_rebalance: bool = True
) -> Plan:
    """Plan terminating the orphaned processes on these nodes, and optionally rebalancing afterwards."""
    _validate(volume, nodes, then_rebalance)
    names = ", ".join(nodes)
    title = (
        _("Terminate the orphaned rebalance on {nodes} and start again")
        if then_rebalance
        else _("Terminate the orphaned rebalance on {nodes}")
    )
    ended = ngettext(
        "The process on {nodes} is terminated; files that it migrated are not moved back",
        "The processes on {nodes} are terminated; files that they migrated are not moved back",
        len(nodes),
    )
    text = _("A file that is being copied remains intact at its old location. Clients are unaffected.")
    steps = [_terminate_step(volume, node) for node in nodes]
    consequences = [Consequence(Severity.BUSY, ended.format(nodes=names), text)]
    if then_rebalance:
        _add_rebalance(volume, state, steps, consequences)
    undo_summary = _(
        "Start the rebalance again. It starts from the beginning and skips files that are already in place."
    )
    cancel_effect = _(
        "If you cancel, terminated processes are not restarted. If a new rebalance has started, it is stopped."
    )
    plan = _build_rebalance_plan(
        volume,
        cluster,
        title=title.format(nodes=names),
        steps=steps,
        consequences=consequences,
        undo_summary=undo_summary,
        cancel_effect=cancel_effect,
        icon="circle-stop",
    )
    return replace(plan, confirmation_name=volume.name)


@rebuildable_from_fresh_state
def plan_clear_stale_record(volume: Volume, nodes: Sequence[str], state: GlusterState, cluster: str) -> Plan:
    """Plan restarting glusterd on nodes with a stale rebalance record, then rebalancing."""
    _validate(volume, nodes, then_rebalance=True)
    title = _("Restart glusterd on {nodes}, then rebalance {volume}").format(nodes=", ".join(nodes), volume=volume.name)
    steps = [_restart_step(volume, node) for node in nodes]
    consequences = [_brick_restart_consequence(state, nodes)]
    _add_rebalance(volume, state, steps, consequences)
    undo_summary = _("glusterd restarts its bricks automatically; nothing needs to be undone.")
    cancel_effect = _("If you cancel, glusterd keeps running. If a new rebalance has started, it is stopped.")
    plan = _build_rebalance_plan(
        volume,
        cluster,
        title,
        steps,
        consequences=consequences,
        undo_summary=undo_summary,
        cancel_effect=cancel_effect,
        icon="rotate-cw",
    )
    return replace(plan, confirmation_name=volume.name, locked_resources=(*plan.locked_resources, PEERS_RESOURCE))


def _add_rebalance(volume: Volume, state: GlusterState, steps: list[Step], consequences: list[Consequence]) -> None:
    require_trusted_bricks(volume)
    node = pick_command_node(state)
    steps += [*safeguard_steps(volume, node), rebalance_step(volume.name, node, fix_layout=False)]
    consequences += [rebalance_consequence(), *safeguard_consequences(volume)]


def _build_rebalance_plan(
    volume: Volume,
    cluster: str,
    title: str,
    steps: list[Step],
    consequences: list[Consequence],
    undo_summary: str,
    cancel_effect: str,
    icon: str,
) -> Plan:
    touches = volume_resources(volume.name, "rebalance")
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps),
        consequences=tuple(consequences),
        undo_text=undo_summary,
        locked_resources=touches,
        cancel_effect_text=cancel_effect,
        icon=icon,
    )


def _brick_restart_consequence(state: GlusterState, nodes: Sequence[str]) -> Consequence:
    """Describe the impact on clients while these nodes' bricks restart.

    Debian's systemd unit restarts the bricks together with glusterd.
    """
    affected = volumes_needing_nodes(state, nodes)
    text = _(
        "On Debian and Ubuntu, the node's bricks restart together with glusterd, which takes one to three seconds each."
    )
    if not affected:
        return Consequence(Severity.INFO, _("Clients keep working with the replicas on other nodes"), text)
    title = _("Some files of {volumes} are inaccessible for a few seconds").format(volumes=", ".join(affected))
    return Consequence(Severity.WARN, title, text)


@rebuildable_from_fresh_state
def plan_clear_by_volume_restart(volume: Volume, state: GlusterState, cluster: str) -> Plan:
    """Plan stopping and starting the volume: the last resort for "already started" if there is no process to end."""
    name = volume.name
    if volume.status is not VolumeStatus.STARTED:
        raise InvalidInput(_("Volume {volume} is not started.").format(volume=name))
    if running_rebalance(volume) is not None:
        text = _("A rebalance of {volume} is running.").format(volume=name)
        raise InvalidInput(text, hint=_("Stop the rebalance. This does not require stopping the volume."))
    node = pick_command_node(state)
    title = _("Force-stop volume {volume}").format(volume=name)
    command = gluster.volume_stop(name, force=True)
    undo = gluster.volume_start(name)
    undo_text = _("Undo: start the volume")
    risk = Risk.CAUTION
    stop = gluster_step(
        title,
        node,
        command,
        preconditions=[*same_started_volume(volume), NoTaskRunning(name)],
        undo_text=undo_text,
        undo=undo,
        risk=risk,
        auto_confirmed_prompt=STOP_PROMPT,
    )
    stop = stop.with_postconditions(volume_stopped(name), after_undo=[volume_started(name)])
    steps = (
        stop,
        start_step(name, node, [same_volume(volume), VolumeNotStarted(name)]).with_postconditions(no_rebalance(name)),
    )
    text = _("The outage lasts a few seconds, until the volume is started again. The stuck rebalance is discarded.")
    consequences = (
        lost_access_consequence(volume),
        Consequence(Severity.WARN, _("The volume is unavailable between the two steps"), text),
    )
    title = _("Stop and start {volume} to clear its rebalance").format(volume=name)
    undo_summary = _("If the start fails, start the volume again. Its files are not affected.")
    touches = volume_resources(name, "settings", "bricks")
    cancel_effect = _("If cancelled after the stop, the volume is started again.")
    return Plan(
        title=title,
        cluster=cluster,
        steps=steps,
        consequences=consequences,
        undo_text=undo_summary,
        confirmation_name=name,
        locked_resources=touches,
        estimated_seconds=5.0,
        cancel_effect_text=cancel_effect,
        icon="rotate-cw",
        rollback_on_failure=True,
    )


def _wait_step(volume: Volume, node: str) -> Step:
    title = _("Wait until {node} has migrated its part of {volume}").format(node=node, volume=volume.name)
    command = node_state_command(volume.name)
    args = {"volume": volume.name, "node": node}
    text = _("Read-only")
    return gluster_step(
        title,
        node,
        command,
        preconditions=[VolumeExists(volume.name)],
        driver_args=args,
        undo_text=text,
        background_task=WaitFor.ORPHANED_REBALANCE_FINISHED,
        export_success_marker="",
    )


def _terminate_step(volume: Volume, node: str) -> Step:
    title = _("Terminate the rebalance of {volume} on {node}").format(node=node, volume=volume.name)
    # The script first waits until the process is a few seconds old. Killing it before glusterd has connected to it
    # leaves glusterd reporting "already started" until it is restarted.
    command = shell(TERMINATE_SCRIPT, volume.name, timeout=40.0)
    preconditions = [same_volume(volume), NoTaskRunning(volume.name), OrphanedRebalanceRunning(volume.name, node)]
    text = _("The rebalance can be started again")
    risk = Risk.CAUTION
    step = gluster_step(title, node, command, preconditions, undo_text=text, risk=risk, export_success_marker="")
    description = _("No rebalance process for {volume} is running on {node}").format(volume=volume.name, node=node)
    return step.with_postconditions(RebalanceProcessEnded().as_postcondition(description))


def _restart_step(volume: Volume, node: str) -> Step:
    title = _("Restart glusterd on {node}").format(node=node)
    command = RESTART_GLUSTERD
    text = _("Nothing to undo")
    return gluster_step(
        title,
        node,
        command,
        preconditions=[same_volume(volume), NoTaskRunning(volume.name), NoOrphanedRebalance(volume.name)],
        undo_text=text,
        risk=Risk.CAUTION,
        background_task=WaitFor.BRICKS_ONLINE,
        export_success_marker="",
    ).with_daemon_stop(DaemonStop("glusterd"))


def _validate(volume: Volume, nodes: Sequence[str], then_rebalance: bool) -> None:
    if not nodes:
        raise InvalidInput(_("No node has an orphaned rebalance of {volume}.").format(volume=volume.name))
    if then_rebalance and volume.status is VolumeStatus.STARTED:
        require_no_task(volume)
