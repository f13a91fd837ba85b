"""Assess the state of a volume's rebalance and suggest actions. No I/O."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, join_sentences, ngettext
from nasclustergui.core.units import format_count, format_duration
from nasclustergui.subsystems.gluster.model import (
    GlusterState,
    NodeProgress,
    Task,
    TaskKind,
    TaskState,
    Volume,
    VolumeStatus,
)
from nasclustergui.subsystems.gluster.plans.steps import running_rebalance
from nasclustergui.subsystems.gluster.rebalance.history import TaskProgress
from nasclustergui.subsystems.gluster.rebalance.lookup_optimize import hidden_files_warning
from nasclustergui.subsystems.gluster.rebalance.meter import node_key
from nasclustergui.subsystems.gluster.rebalance.model import (
    RebalanceSurvey,
    last_run_kind,
    last_run_progress,
    last_run_state,
    nodes_with_orphaned_process,
)

NO_PROGRESS_NOTICE_AFTER = 300.0  # seconds without a migrated file after which an explanation is shown


class RebalanceAction(StrEnum):
    """The remedies that a finding can offer as buttons."""

    START = "start"
    WAIT = "wait"
    TERMINATE = "end"
    RESTART_GLUSTERD = "restart"
    RESTART_VOLUME = "force"
    SHOW_FILES = "files"


@dataclass(frozen=True)
class RebalanceFinding:
    """One result of the assessment.

    `title` has no full stop, `text` explains it, `advice` lists steps in order, and `offered_actions` are buttons.
    """

    severity: Severity
    title: str
    text: str = ""
    advice: tuple[str, ...] = ()
    offered_actions: tuple[RebalanceAction, ...] = ()


def rebalance_findings(
    volume: Volume, state: GlusterState, progress: TaskProgress | None, survey: RebalanceSurvey | None, now: float
) -> tuple[RebalanceFinding, ...]:
    """Return all findings, most severe first.

    `progress` is the progress measured so far. `survey` is None until the nodes have been queried.
    """
    return sort_by_severity(_collect_findings(volume, state, progress, survey, now=now))


def _collect_findings(
    volume: Volume, state: GlusterState, progress: TaskProgress | None, survey: RebalanceSurvey | None, now: float
) -> Iterator[RebalanceFinding]:
    if volume.status is not VolumeStatus.STARTED:
        yield RebalanceFinding(Severity.INFO, _("The volume is stopped"), _("Start the volume before rebalancing it."))
        return
    removal = next((task for task in volume.tasks if task.kind is TaskKind.REMOVE_BRICK), None)
    if removal is not None and removal.state not in (TaskState.STOPPED, TaskState.NOT_STARTED):
        text = _("GlusterFS refuses to rebalance until the removal is committed or stopped.")
        yield RebalanceFinding(
            Severity.INFO, _("Bricks are being removed from {volume}").format(volume=volume.name), text
        )
        return
    task = running_rebalance(volume)
    yield from _offline_brick_findings(volume, state, task is not None)
    if task is not None:
        yield from _running_findings(task, state, progress, now)
        return
    orphaned = nodes_with_orphaned_process(volume, survey) if survey is not None else ()
    stale = any(task.state is TaskState.STALE for task in volume.tasks)
    if orphaned:
        yield _orphan_finding(orphaned)
    elif stale or (survey is not None and survey.stale_record_nodes):
        yield _stale_record_finding(survey.stale_record_nodes if survey is not None else ())
    if survey is not None and not orphaned:
        yield from _last_run_findings(volume, survey)
    if survey is not None and survey.node_errors:
        title = _("Not checked: {nodes}").format(nodes=", ".join(survey.node_errors))
        yield RebalanceFinding(Severity.INFO, title, "; ".join(dict.fromkeys(survey.node_errors.values())))


def _offline_brick_findings(volume: Volume, state: GlusterState, running: bool) -> Iterator[RebalanceFinding]:
    names = dict.fromkeys(
        brick.node_or_host
        for brick in volume.bricks
        if brick.host_uuid in state.disconnected_uuids or brick.online is False
    )
    if not names:
        return
    text = _("A rebalance fails immediately if a whole set is offline. It continues if only a replica is missing.")
    advice = () if running else (_("Bring the bricks back online before starting a rebalance."),)
    title = _("Bricks on {nodes} are offline").format(nodes=", ".join(names))
    yield RebalanceFinding(Severity.WARN, title, text, advice)


def _running_findings(
    task: Task, state: GlusterState, progress: TaskProgress | None, now: float
) -> Iterator[RebalanceFinding]:
    if failed := [node_name(node, state) for node in task.node_progress if node.state is TaskState.FAILED]:
        title = _("Failed on {nodes}, still running on the other nodes").format(nodes=", ".join(failed))
        text = _(
            "A brick or node went offline during the rebalance. No files are lost: those not migrated remain in place."
        )
        advice = (
            _("Let the other nodes finish, or stop the rebalance."),
            _("Rebalance again once all bricks are online."),
        )
        yield RebalanceFinding(Severity.WARN, title, text, advice)
    if stalled := [
        node_name(node, state)
        for node in task.node_progress
        if progress is not None and node_key(node) in progress.stalled_nodes
    ]:
        title = _("The rebalance has stalled on {nodes}").format(nodes=", ".join(stalled))
        text = _(
            "GlusterFS reports it as running, but its run time is not advancing: the process has exited or is hung."
        )
        restart_text = _("Stop the rebalance and start it again. It skips files that are already in place.")
        yield RebalanceFinding(Severity.WARN, title, text, (restart_text,))
    if task.kind is TaskKind.FIX_LAYOUT:
        text = _("GlusterFS reports only the run time of a fix-layout, so its progress is unknown.")
        yield RebalanceFinding(Severity.BUSY, _("The layout of all directories is being updated"), text)
        return
    idle_seconds = progress.seconds_idle(now) if progress is not None else 0.0
    if idle_seconds > NO_PROGRESS_NOTICE_AFTER:
        text = _("A file is only counted once it is fully copied. A large file may take hours.")
        yield RebalanceFinding(
            Severity.INFO,
            _("No file has been completed for {time}").format(time=format_duration(int(idle_seconds))),
            text,
        )
    text = _("The bricks and the network are under higher load until it finishes.")
    yield RebalanceFinding(Severity.BUSY, _("Files are being migrated"), text)


def _stale_record_finding(nodes: Sequence[str]) -> RebalanceFinding:
    """Return the finding for a glusterd that still records a rebalance whose process is gone."""
    restart_text = _("Start the rebalance again. This usually clears the stale state.")
    if not nodes:
        title = _("Some nodes report a running rebalance that the others do not know of")
        force_text = _(
            "Only if GlusterFS reports “already started”: stop and start the volume. "
            "Clients lose access in the meantime."
        )
        text = _("No node appears to be migrating files.")
        offers = (RebalanceAction.START, RebalanceAction.RESTART_VOLUME)
        return RebalanceFinding(
            severity=Severity.WARN, title=title, text=text, advice=(restart_text, force_text), offered_actions=offers
        )
    title = ngettext(
        "{nodes} has a stale rebalance that the rest of the pool no longer knows of",
        "{nodes} have a stale rebalance that the rest of the pool no longer knows of",
        len(nodes),
    )
    text = _("The rebalance process is no longer running. No files are lost: those not migrated remain in place.")
    advice = (restart_text, _("If GlusterFS reports “already started”, restart glusterd there."))
    return RebalanceFinding(
        severity=Severity.WARN,
        title=title.format(nodes=", ".join(nodes)),
        text=text,
        advice=advice,
        offered_actions=(RebalanceAction.START, RebalanceAction.RESTART_GLUSTERD),
    )


def _orphan_finding(nodes: Sequence[str]) -> RebalanceFinding:
    title = ngettext(
        "{nodes} is running an orphaned rebalance that the rest of the pool no longer knows of",
        "{nodes} are running an orphaned rebalance that the rest of the pool no longer knows of",
        len(nodes),
    )
    text = _(
        "The node was offline when the rebalance ended and resumed its part afterwards. "
        "Until that finishes, GlusterFS refuses a new rebalance (“already started”). No files are lost."
    )
    wait = _("Wait for it to finish, then rebalance. The remaining time is unknown.")
    advice = (wait, _("Or terminate the process. Files that it migrated are not moved back."))
    return RebalanceFinding(
        severity=Severity.WARN,
        title=title.format(nodes=", ".join(nodes)),
        text=text,
        advice=advice,
        offered_actions=(RebalanceAction.WAIT, RebalanceAction.TERMINATE),
    )


def _last_run_findings(volume: Volume, survey: RebalanceSurvey) -> Iterator[RebalanceFinding]:
    state = last_run_state(survey)
    nodes = last_run_progress(survey)
    if state is None or last_run_kind(survey) is TaskKind.REMOVE_BRICK:
        if survey.node_errors:
            return
        text = _("After adding bricks, existing files stay where they are until you rebalance.")
        yield RebalanceFinding(
            Severity.INFO, _("{volume} has not been rebalanced yet").format(volume=volume.name), text
        )
        return
    files = sum(node.files for node in nodes)
    if state is TaskState.FAILED:
        names = ", ".join(node.node for node in nodes if node.state is TaskState.FAILED)
        title = _("The last rebalance failed on {nodes}").format(nodes=names)
        text = _(
            "A rebalance fails on a node when a brick or node goes offline. No files are lost: "
            "those not migrated remain in place."
        )
        advice = (
            _("Check that all bricks are online, then rebalance again. It skips files that are already in place."),
        )
        yield RebalanceFinding(
            severity=Severity.WARN, title=title, text=text, advice=advice, offered_actions=(RebalanceAction.START,)
        )
    elif state is TaskState.STOPPED:
        text = _("The rebalance was stopped after {files} files; the others remain in place.").format(
            files=format_count(files)
        )
        advice = (_("Rebalance again. It skips files that are already in place."),)
        yield RebalanceFinding(
            severity=Severity.INFO,
            title=_("The last rebalance was stopped"),
            text=text,
            advice=advice,
            offered_actions=(RebalanceAction.START,),
        )
    yield from _not_moved_findings(volume, nodes)
    if state is TaskState.COMPLETED and not survey.node_errors and not any(node.failures for node in nodes):
        if last_run_kind(survey) is TaskKind.FIX_LAYOUT:
            yield RebalanceFinding(
                Severity.OK, _("New files are distributed across all sets"), _("Existing files stay where they are.")
            )
        else:
            text = ngettext("{n} file was migrated.", "{n} files were migrated.", files).format(n=format_count(files))
            yield RebalanceFinding(Severity.OK, _("The last rebalance completed successfully"), text)


def _not_moved_findings(volume: Volume, nodes: Sequence[NodeProgress]) -> Iterator[RebalanceFinding]:
    failures = sum(node.failures for node in nodes)
    skipped = sum(node.skipped for node in nodes)
    if failures:
        by_node = ", ".join(f"{node.node} {format_count(node.failures)}" for node in nodes if node.failures)
        text = _("By node: {nodes}. The files remain in place. See {log} for the reasons.")
        text = text.format(nodes=by_node, log=f"/var/log/glusterfs/{volume.name}-rebalance.log")
        text = join_sentences(text, hidden_files_warning(volume))
        title = ngettext("{n} file could not be migrated", "{n} files could not be migrated", failures)
        yield RebalanceFinding(
            Severity.WARN, title.format(n=format_count(failures)), text, offered_actions=(RebalanceAction.SHOW_FILES,)
        )
    if skipped:
        title = ngettext("{n} file was skipped", "{n} files were skipped", skipped)
        text = _(
            "This is intentional: the destination would become fuller than the source, or the file has hard links."
        )
        yield RebalanceFinding(
            severity=Severity.INFO,
            title=title.format(n=format_count(skipped)),
            text=text,
            offered_actions=(RebalanceAction.SHOW_FILES,),
        )


def node_name(node: NodeProgress, state: GlusterState) -> str:
    """Return the node's name in the profile. GlusterFS calls the queried node "localhost"."""
    peer = next((peer for peer in state.peers if peer.uuid and peer.uuid == node.host_uuid), None)
    return peer.name if peer is not None else node.node
