"""Plans that create, start, stop, pause, resume, configure and delete geo-replication sessions.

`export_success_marker=""` means that a plan exported as a shell script checks only the exit status.
"""

import re
from collections.abc import Sequence
from functools import partial

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, PartiallyCreated
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.gluster.background_tasks import WaitFor
from nasclustergui.subsystems.gluster.checks import Preconditions, same_started_volume
from nasclustergui.subsystems.gluster.commands import gluster
from nasclustergui.subsystems.gluster.geo_replication.checks import (
    GeoSessionAbsent,
    GeoSessionExists,
    GeoSessionIs,
    GeoSettingIs,
    SessionGoal,
)
from nasclustergui.subsystems.gluster.geo_replication.model import GeoPrerequisites, GeoSession, SecondaryVolume
from nasclustergui.subsystems.gluster.geo_replication.read import CHANGE_TIMEOUT, session_command
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.plans.steps import (
    gluster_step,
    pick_command_node,
    require_started,
    volume_resources,
)

OPTION_PATTERN = re.compile(r"[a-z][a-z0-9_-]*")
SUBCOMMANDS = {  # gluster subcommand → (icon, risk, name of the follow function that waits for the workers)
    "start": ("play", Risk.CAUTION, WaitFor.GEO_SESSION_STARTED),
    "stop": ("circle-stop", Risk.CAUTION, WaitFor.GEO_SESSION_STOPPED),
    "pause": ("pause", Risk.CAUTION, WaitFor.GEO_SESSION_PAUSED),
    "resume": ("play", Risk.CAUTION, WaitFor.GEO_SESSION_STARTED),
    "config": ("sliders-horizontal", Risk.SAFE, ""),
}


@rebuildable_from_fresh_state
def plan_create(
    volume: Volume,
    target: SecondaryVolume,
    prerequisites: Sequence[GeoPrerequisites],
    sessions: Sequence[GeoSession],
    state: GlusterState,
    cluster: str,
    start: bool = True,
) -> Plan:
    """Plan a new session: generate keys, create the session and push the keys, set the sync method, and start it."""
    target.validate()
    require_started(volume)
    _refuse_duplicate(volume, target, sessions, start)
    _refuse_broken_gsyncd(prerequisites)
    node = _node_with_login(prerequisites, target)
    step = partial(_session_step, volume, target, node)
    preconditions = same_started_volume(volume)
    # The public keys are collected on the node that runs the command.
    command = gluster("system::", "execute", "gsec_create", timeout=CHANGE_TIMEOUT, locks_glusterd=True, xml=False)
    title = _("Generate SSH keys on all nodes")
    steps = [
        gluster_step(
            title,
            node,
            command,
            preconditions,
            undo_text=_("Nothing to undo"),
            export_success_marker="",
        )
    ]
    title = _("Create the session and push the keys to {target}")
    preconditions = [*preconditions, GeoSessionAbsent(volume.name, _full_name(target))]
    steps.append(step(title, ("create", "push-pem"), ("delete",), preconditions=preconditions))
    without_rsync = [check_result.node for check_result in prerequisites if not check_result.has_rsync]
    if without_rsync:
        steps.append(step(_("Use tar over SSH as the sync method"), ("config", "sync-method", "tarssh")))
    if start:
        title = _("Start replicating {volume} to {target}")
        steps.append(step(title, ("start",), ("stop",), background_task=WaitFor.GEO_SESSION_STARTED))
    title = _("Set up geo-replication of {volume} to {target}").format(volume=volume.name, target=target)
    consequences = _create_consequences(volume, target, node, without_rsync)
    cancel = _("If you cancel, the session is stopped and deleted.")
    undo_description = _(
        "Stop and delete the session. Files that were already replicated remain on the secondary volume."
    )
    name = volume.name
    touches = volume_resources(volume.name, "geo-replication")
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps),
        consequences=consequences,
        undo_text=undo_description,
        confirmation_name=name,
        locked_resources=touches,
        estimated_seconds=45.0,
        cancel_effect_text=cancel,
        icon="send",
        rollback_on_failure=True,
    )


def _refuse_broken_gsyncd(prerequisites: Sequence[GeoPrerequisites]) -> None:
    """Raise InvalidInput if gsyncd crashes on any node, since a session runs it on every node of the pool."""
    broken = [check_result for check_result in prerequisites if check_result.gsyncd_error]
    if not broken:
        return
    error = broken[0].gsyncd_error
    text = _("gsyncd, the geo-replication daemon, crashes on {nodes}: {error}")
    hint = _("Repair or reinstall the GlusterFS geo-replication package on these nodes.")
    if "readfp" in error:
        hint = _(
            "This GlusterFS package calls ConfigParser.readfp, which was removed in Python 3.12 (version "
            "11.1 in Debian 13 is affected). Install a fixed package, or replace readfp with read_file in "
            "glusterfs/python/syncdaemon/gsyncdconfig.py under /usr/lib or /usr/libexec on all nodes of both "
            "pools."
        )
    raise InvalidInput(
        text.format(nodes=", ".join(check_result.node for check_result in broken), error=error), hint=hint
    )


def _node_with_login(prerequisites: Sequence[GeoPrerequisites], target: SecondaryVolume) -> str:
    if usable := [
        check_result for check_result in prerequisites if check_result.can_log_in and check_result.has_gsyncd
    ]:
        return usable[0].node
    if prerequisites and not any(check_result.has_gsyncd for check_result in prerequisites):
        text = _("Geo-replication is not installed on {nodes}.").format(
            nodes=", ".join(check_result.node for check_result in prerequisites)
        )
        hint = _("Install the package glusterfs-geo-replication (on Debian it is part of glusterfs-server).")
        raise InvalidInput(text, hint=hint).with_missing_packages("glusterfs-geo-replication")
    text = _("No node can log in to {host} as {user} without a password.")
    hint = _("Run this on one node: ssh-copy-id {user}@{host}. {message}")
    placeholders = {
        "user": target.user,
        "host": target.host,
        "message": next((check_result.login_error for check_result in prerequisites if check_result.login_error), ""),
    }
    raise InvalidInput(text.format(**placeholders), field="host", hint=hint.format(**placeholders).strip())


def _create_consequences(
    volume: Volume, target: SecondaryVolume, node: str, without_rsync: Sequence[str]
) -> tuple[Consequence, ...]:
    consequences = [
        (
            Severity.WARN,
            _("Files in {target} that are not in {volume} may be overwritten or deleted"),
            _("Deletions are replicated too. Gluster rejects a secondary volume that is not empty or is too small."),
        ),
        (
            Severity.INFO,
            _("{node} pushes the public SSH keys of all nodes to {host}"),
            _("The keys are added to the authorized_keys file of {user} on every node of the secondary pool."),
        ),
        (
            Severity.INFO,
            _("Changes are recorded on the bricks and replicated within seconds to minutes"),
            _("This is not a snapshot: mistakes are replicated as quickly as any other change."),
        ),
    ]
    if without_rsync:
        text = _("This is slower for small changes to large files, because the entire file is copied.")
        consequences.insert(1, (Severity.WARN, _("rsync is not installed on {nodes}, so tar over SSH is used"), text))
    placeholders = {"volume": volume.name, "target": target, "node": node, "nodes": ", ".join(without_rsync)}
    placeholders |= {"host": target.host, "user": target.user}
    return tuple(
        Consequence(severity, title.format(**placeholders), text.format(**placeholders))
        for severity, title, text in consequences
    )


@rebuildable_from_fresh_state
def plan_start(session: GeoSession, state: GlusterState, cluster: str, force: bool = False) -> Plan:
    """Plan starting a session. With `force`, also start the missing workers of a session that is already started."""
    if session.started and not force:
        raise AlreadyInEffect(_("The session is already running."))
    title = _("Start replicating {volume} to {target}")
    subcommand = ("start", "force") if force else ("start",)
    consequences = (
        Consequence(Severity.OK, _("Changes made in the meantime are replicated first")),
        Consequence(Severity.INFO, _("Files deleted from this volume are also deleted from the secondary")),
    )
    return _single_step_plan(
        session,
        state,
        cluster,
        title,
        subcommand=subcommand,
        undo=("stop",),
        consequences=consequences,
        undo_description=_("Stop it again."),
    )


@rebuildable_from_fresh_state
def plan_stop(session: GeoSession, state: GlusterState, cluster: str, force: bool = False) -> Plan:
    """Plan stopping a session. With `force`, stop it even if a node is unreachable."""
    if not session.started and not force:
        raise AlreadyInEffect(_("The session is not running."))
    title = _("Stop replicating {volume} to {target}")
    subcommand = ("stop", "force") if force else ("stop",)
    consequences = (
        Consequence(Severity.WARN, _("The secondary volume falls behind until the session is started again")),
        Consequence(Severity.OK, _("Changes are still recorded, so nothing is lost")),
    )
    return _single_step_plan(
        session,
        state,
        cluster,
        title,
        subcommand=subcommand,
        undo=("start",),
        consequences=consequences,
        undo_description=_("Start it again."),
    )


@rebuildable_from_fresh_state
def plan_pause(session: GeoSession, state: GlusterState, cluster: str) -> Plan:
    """Plan pausing a session. A stopped session is rejected here, because gluster would report success."""
    if session.paused:
        raise AlreadyInEffect(_("The session is already paused."))
    if not session.started:
        raise InvalidInput(_("The session is not running."))
    title = _("Pause replicating {volume} to {target}")
    consequences = (Consequence(Severity.WARN, _("The secondary volume falls behind until the session is resumed")),)
    return _single_step_plan(
        session,
        state,
        cluster,
        title,
        subcommand=("pause",),
        undo=("resume",),
        consequences=consequences,
        undo_description=_("Resume the session."),
    )


@rebuildable_from_fresh_state
def plan_resume(session: GeoSession, state: GlusterState, cluster: str) -> Plan:
    if not session.paused:
        raise AlreadyInEffect(_("The session is not paused."))
    title = _("Resume replicating {volume} to {target}")
    consequences = (Consequence(Severity.OK, _("Changes made in the meantime are replicated first")),)
    return _single_step_plan(
        session,
        state,
        cluster,
        title,
        subcommand=("resume",),
        undo=("pause",),
        consequences=consequences,
        undo_description=_("Pause the session again."),
    )


@rebuildable_from_fresh_state
def plan_config(
    session: GeoSession, option: str, value: str, current_value: str, state: GlusterState, cluster: str
) -> Plan:
    """Plan a change of one session option. `current_value` is its current value, "" if it is not set."""
    if not OPTION_PATTERN.fullmatch(option):
        raise InvalidInput(_("“{name}” is not a valid option name.").format(name=option), field="option")
    if not value or value == current_value:
        raise (AlreadyInEffect if value else InvalidInput)(_("Enter a different value."), field="value")
    title = _("Set {option} for the session from {volume} to {target}").replace("{option}", option)
    text = _("The workers restart, which interrupts replication for a few seconds.")
    summary = _("{option} is set to {value}").format(option=option, value=value)
    undo = ("config", option, current_value) if current_value else ()
    undo_description = (
        _("Set it back to {value}.").format(value=current_value)
        if current_value
        else _("The option was not set before.")
    )
    consequences = (Consequence(Severity.INFO, summary, text),)
    return _single_step_plan(
        session,
        state,
        cluster,
        title,
        subcommand=("config", option, value),
        undo=undo,
        consequences=consequences,
        undo_description=undo_description,
    )


@rebuildable_from_fresh_state
def plan_delete(session: GeoSession, state: GlusterState, cluster: str, reset_sync_time: bool = False) -> Plan:
    """Plan deleting a session, stopping it first if it is running."""
    volume = _require_volume(session, state)
    target = session.target
    step = partial(_session_step, volume, target, pick_command_node(state))
    steps = [step(_("Stop replicating {volume} to {target}"), ("stop",), ("start",))] if session.started else []
    subcommand = ("delete", "reset-sync-time") if reset_sync_time else ("delete",)
    steps.append(step(_("Delete the session from {volume} to {target}"), subcommand, risk=Risk.DESTRUCTIVE))
    resync_text = _("A new session to the same volume resumes from the last sync time.")
    if reset_sync_time:
        resync_text = _("A new session to the same volume replicates everything again.")
    consequences = (
        Consequence(Severity.CRITICAL, _("The secondary volume receives no further changes")),
        Consequence(Severity.INFO, _("The session's settings are lost"), resync_text),
        Consequence(Severity.OK, _("The files in both volumes are kept")),
    )
    title = _("Delete geo-replication of {volume} to {target}").format(volume=volume.name, target=target)
    undo_description = _("Create the session again.")
    cancel = _("If cancelled before the last step, the session is started again.")
    name = volume.name
    touches = volume_resources(volume.name, "geo-replication")
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps),
        consequences=consequences,
        undo_text=undo_description,
        confirmation_name=name,
        locked_resources=touches,
        estimated_seconds=8.0,
        cancel_effect_text=cancel,
        icon="trash-2",
        rollback_on_failure=True,
    )


def _require_volume(session: GeoSession, state: GlusterState) -> Volume:
    volume = state.volume(session.volume)
    if volume is None:
        raise InvalidInput(_("Volume {volume} no longer exists.").format(volume=session.volume))
    return volume


def _refuse_duplicate(volume: Volume, target: SecondaryVolume, sessions: Sequence[GeoSession], start: bool) -> None:
    """Raise if the session exists: AlreadyInEffect if it is in the requested state, otherwise PartiallyCreated."""
    existing = next((session for session in sessions if session.target == target), None)
    if existing is None:
        return
    text = _("A session from {volume} to {target} already exists.").format(volume=volume.name, target=target)
    if start and not existing.started:
        raise PartiallyCreated(
            text, field="host", hint=_("The session is not running. Start it, or delete and recreate it.")
        )
    raise AlreadyInEffect(text, field="host")


def _session_step(
    volume: Volume,
    target: SecondaryVolume,
    node: str,
    title: str,
    subcommand: tuple[str, ...],
    undo: tuple[str, ...] = (),
    *,
    preconditions: Preconditions = (),
    risk: Risk = Risk.SAFE,
    background_task: str = "",
) -> Step:
    """Build a geo-replication step. `subcommand` and `undo` are the arguments after the session's name."""
    title = title.format(volume=volume.name, target=target)
    command = session_command(volume.name, target, *subcommand)
    if undo:
        undo_text = _("Reversible")
    elif risk is Risk.DESTRUCTIVE:
        undo_text = _("Cannot be undone")
    else:
        undo_text = _("Nothing to undo")
    if subcommand[0] in ("start", "resume"):
        undo_text = _("Can be stopped, but files overwritten or deleted on the secondary are not restored")
    elif subcommand[0] == "config" and not undo:
        undo_text = _("Cannot be undone")
    undo_command = session_command(volume.name, target, *undo) if undo else None
    step = gluster_step(
        title,
        node,
        command,
        preconditions or [GeoSessionExists(volume.name, _full_name(target))],
        driver_args={"id": volume.uuid},
        undo_text=undo_text,
        undo=undo_command,
        risk=risk,
        background_task=background_task,
    )
    return step.with_postconditions(
        *([] if background_task else [_postcondition(subcommand)]), after_undo=[_postcondition(undo)] if undo else []
    )


def _full_name(target: SecondaryVolume) -> str:
    return f"{target.user}@{target.host}::{target.volume}"


def _postcondition(subcommand: tuple[str, ...]) -> Postcondition:
    """Return the postcondition of a geo-replication subcommand."""
    if subcommand[0] == "config":
        _config, option, value = subcommand
        description = _("{option} is {value}").format(option=option, value=value)
        return GeoSettingIs(option, value).as_postcondition(description)
    running = (_("All workers of the session are active or passive"), SessionGoal.RUNNING)
    description, goal = {
        "create": (_("The session exists"), SessionGoal.EXISTS),
        "delete": (_("The session does not exist"), SessionGoal.ABSENT),
        "start": running,
        "resume": running,
        "stop": (_("All workers of the session are stopped"), SessionGoal.STOPPED),
        "pause": (_("All workers of the session are paused"), SessionGoal.PAUSED),
    }[subcommand[0]]
    return GeoSessionIs(goal).as_postcondition(description, timeout=120.0)


def _single_step_plan(
    session: GeoSession,
    state: GlusterState,
    cluster: str,
    title: str,
    subcommand: tuple[str, ...],
    undo: tuple[str, ...],
    consequences: tuple[Consequence, ...],
    undo_description: str,
) -> Plan:
    """Build a plan that runs one subcommand on a session.

    `undo_description` is a sentence that explains how to undo it.
    """
    volume = _require_volume(session, state)
    icon, risk, background_task = SUBCOMMANDS[subcommand[0]]
    step = _session_step(
        volume,
        session.target,
        node=pick_command_node(state),
        title=title,
        subcommand=subcommand,
        undo=undo,
        risk=risk,
        background_task=background_task,
    )
    name = volume.name
    touches = volume_resources(volume.name, "geo-replication")
    cancel = (
        _("If you cancel, the change is reverted.")
        if undo
        else _("Even if you cancel, the option may already have been set.")
    )
    return Plan(
        title=step.title,
        cluster=cluster,
        steps=(step,),
        consequences=consequences,
        undo_text=undo_description,
        confirmation_name=name,
        locked_resources=touches,
        estimated_seconds=5.0,
        cancel_effect_text=cancel,
        icon=icon,
    )
