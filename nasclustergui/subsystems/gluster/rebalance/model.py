"""The rebalance state that each node stores locally for a volume."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum

from nasclustergui.subsystems.gluster.model import NodeProgress, TaskKind, TaskState, Volume


@dataclass(frozen=True)
class NodeRebalance:
    """One node's record of the volume's last rebalance, and its running process, if any.

    Attributes:
        progress: The last saved counters. They are saved at the end, not during the run.
        kind: None if the volume was never rebalanced.
        pid: PID of the rebalance process on the node, or 0.
        running_seconds: Seconds since that process started.
        logged_at: Unix time of the last log line, or 0.0 without a log.
    """

    progress: NodeProgress
    kind: TaskKind | None = None
    pid: int = 0
    running_seconds: float = 0.0
    logged_at: float = 0.0


@dataclass(frozen=True)
class RebalanceSurvey:
    """The rebalance state of all nodes of a volume.

    Attributes:
        read_at: Unix time of the reading.
        nodes: The state of each node.
        node_errors: The nodes that could not be queried, with the reason.
        stale_record_nodes: The nodes whose glusterd still has a rebalance that the others no longer know of, if that
            was checked.
    """

    read_at: float = 0.0
    nodes: Mapping[str, NodeRebalance] = field(default_factory=dict)
    node_errors: Mapping[str, str] = field(default_factory=dict)
    stale_record_nodes: tuple[str, ...] = ()


class NotMovedStatus(StrEnum):
    FAILED = "failed"
    SKIPPED = "skipped"


@dataclass(frozen=True)
class NotMovedFile:
    """A file that the last rebalance did not migrate.

    Attributes:
        node: The node whose log reports it.
        path: Its path in the volume, as written in the log.
        reason: The reason given in the log, or "".
        time: The log's timestamp (UTC).
    """

    node: str
    path: str
    status: NotMovedStatus
    reason: str = ""
    time: str = ""


@dataclass(frozen=True)
class NotMovedList:
    """The first files that were not migrated.

    `node_errors` maps nodes to the reason why their log was unreadable. `truncated_nodes` lists the nodes that have
    further files.
    """

    files: tuple[NotMovedFile, ...] = ()
    node_errors: Mapping[str, str] = field(default_factory=dict)
    truncated_nodes: tuple[str, ...] = ()


def nodes_with_orphaned_process(volume: Volume, survey: RebalanceSurvey) -> tuple[str, ...]:
    """Return the nodes with an orphaned rebalance process: they were offline when the rebalance was stopped.

    GlusterFS restarts the process when the node returns, and refuses a new rebalance while it is running.
    """
    if any(task.state is TaskState.RUNNING for task in volume.tasks):
        return ()
    running = [name for name, run in survey.nodes.items() if run.pid]
    return tuple(name for name in running if survey.nodes[name].progress.state is TaskState.RUNNING)


def may_have_stale_record(volume: Volume, survey: RebalanceSurvey) -> bool:
    """Return whether a rebalance ended abnormally, so that a glusterd may still have a stale record of it."""
    if any(task.state is TaskState.STALE for task in volume.tasks):
        return True
    if any(task.state is TaskState.RUNNING for task in volume.tasks) or nodes_with_orphaned_process(volume, survey):
        return False
    states = {run.progress.state for run in survey.nodes.values() if run.kind is not None}
    return bool(states & {TaskState.FAILED, TaskState.RUNNING})


def last_run_progress(survey: RebalanceSurvey) -> tuple[NodeProgress, ...]:
    """Return each node's progress in the last rebalance, or () if there was none."""
    return tuple(run.progress for run in survey.nodes.values() if run.kind is not None)


def last_run_kind(survey: RebalanceSurvey) -> TaskKind | None:
    """Return whether the last run was a rebalance or a fix-layout, or None if there was none."""
    return next((run.kind for run in survey.nodes.values() if run.kind is not None), None)


def last_run_state(survey: RebalanceSurvey) -> TaskState | None:
    """Return the worst node state of the last rebalance, or None if there was none."""
    states = {node.state for node in last_run_progress(survey)}
    order = (TaskState.FAILED, TaskState.STOPPED, TaskState.RUNNING, TaskState.COMPLETED)
    return next((state for state in order if state in states), None)


def ended_at(survey: RebalanceSurvey) -> float:
    """Return the Unix time of the last rebalance log line, or 0.0 if unknown."""
    return max((run.logged_at for run in survey.nodes.values()), default=0.0)
