"""The maintenance that is running now, and the problems and events that are expected during it."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace

from nasclustergui.cluster.alerts.event_nodes import EventNodeMatcher
from nasclustergui.cluster.alerts.grouping import began_before, nodes_explaining
from nasclustergui.cluster.maintenance.driver import DRIVER, MaintenanceDriver
from nasclustergui.cluster.maintenance.model import MaintenancePhase, silence_id
from nasclustergui.cluster.verdict import MAINTENANCE_KEY_PREFIX
from nasclustergui.core.clock import wall_time
from nasclustergui.core.cluster_lock import LockState, LockStatus
from nasclustergui.core.events import Event, Problem, Severity, Urgency
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import JobState
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.keyvalue.nodes.hooks import node_records
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.monitoring.alerts.matchers import is_about_storage
from nasclustergui.subsystems.monitoring.subsystem import MONITORING

# The key of the problem that offers to resume an unfinished maintenance. It is dropped while one is running.
_UNFINISHED_KEYS = tuple(f"{store}/maintenance" for store in StoreKind)


@dataclass(frozen=True)
class RunningMaintenance:
    """The node on which a maintenance plan is working.

    Attributes:
        title: What is happening, such as "node3 is rebooting, step 6 of 9".
        text: The current activity, or who runs the plan.
        started_at: The Unix time at which the node's turn began.
        may_be_down: Whether the work has begun. Until then, a failure of the node is a fault like any other.
    """

    node: str
    title: str
    text: str
    started_at: float | None
    may_be_down: bool


def find_running_maintenance(session: Session, state: ClusterState) -> RunningMaintenance | None:
    """Return the maintenance that this session or another administrator is running. Does no I/O."""
    return _own_maintenance(session) or others_maintenance(session.cluster_lock.lock_status, state)


def _own_maintenance(session: Session) -> RunningMaintenance | None:
    driver = session.drivers.builtin.get(DRIVER)
    turn = driver.node_progress if isinstance(driver, MaintenanceDriver) else None
    if turn is None or turn.job.state is not JobState.RUNNING:
        return None
    title = {
        MaintenancePhase.PREPARING: _("Preparing the maintenance of {node}, step {step} of {steps}"),
        MaintenancePhase.WORKING: _("{node} is in maintenance, step {step} of {steps}"),
        MaintenancePhase.REBOOTING: _("{node} is rebooting, step {step} of {steps}"),
        MaintenancePhase.RECOVERING: _("{node} is recovering, step {step} of {steps}"),
        MaintenancePhase.FINISHING: _("Finishing the maintenance of {node}, step {step} of {steps}"),
    }[turn.phase]
    if not turn.job.step_count:
        title = _("Checking whether {node} can go into maintenance")
    return RunningMaintenance(
        node=turn.node,
        title=title.format(node=turn.node, step=turn.job.step_number, steps=turn.job.step_count),
        text=join_sentences(turn.job.activity_text),
        started_at=turn.started_at,
        may_be_down=turn.phase is not MaintenancePhase.PREPARING,
    )


def others_maintenance(lock: LockStatus, state: ClusterState) -> RunningMaintenance | None:
    """Return the maintenance of the administrator who holds the cluster lock. The step is not published.

    A maintenance record alone proves nothing, because it outlives an interrupted plan; the lock does not.
    """
    records = node_records(state)
    holder = lock.holder
    if lock.state is not LockState.HELD_BY_OTHER or holder is None or records is None:
        return None
    node = next(
        (name for name in records.pending_maintenance if holder.resource_path == resource_path("node", name)), None
    )
    if node is None:
        return None
    monitoring = state.state_of(MONITORING)
    silences = monitoring.silences if monitoring is not None else ()
    return RunningMaintenance(
        node=node,
        title=_("{node} is in maintenance").format(node=node),
        text=holder.description,
        started_at=holder.started_at or None,
        # the plan silences the node just before the work begins
        may_be_down=any(silence.id == silence_id(node) and silence.ends_at > wall_time() for silence in silences),
    )


def with_maintenance(problems: tuple[Problem, ...], maintenance: RunningMaintenance | None) -> tuple[Problem, ...]:
    """Add the maintenance to the sorted problems, and turn those that it explains into information without advice."""
    if maintenance is None:
        return problems
    announcement = Problem(
        key=MAINTENANCE_KEY_PREFIX + maintenance.node,
        severity=Severity.BUSY,
        title=maintenance.title,
        text=maintenance.text,
        subject=maintenance.node,
        since=maintenance.started_at,
        urgency=Urgency.CAUSES_OTHER_PROBLEMS,  # ranks above the healing that it causes
        due_to_maintenance=True,
    )
    adjusted = (
        _as_expected(problem, maintenance) if _is_expected(problem, maintenance) else problem
        for problem in problems
        if problem.key not in _UNFINISHED_KEYS
    )
    return tuple(sorted((announcement, *adjusted), key=lambda problem: (-problem.severity, -problem.urgency)))


def _is_expected(problem: Problem, maintenance: RunningMaintenance) -> bool:
    """Return whether the node's absence alone explains the problem. Clients losing access is never expected."""
    if not maintenance.may_be_down or began_before(problem, maintenance.started_at):
        return False
    if is_about_storage(problem.key):
        return False
    if problem.unreachable_node:
        return problem.unreachable_node == maintenance.node
    # A problem that sets `nodes` only reports lost redundancy. That may be critical, but every reboot causes it.
    is_harmless = problem.severity < Severity.CRITICAL or bool(problem.silenced_with_nodes)
    return is_harmless and nodes_explaining(problem) == {maintenance.node}


def _as_expected(problem: Problem, maintenance: RunningMaintenance) -> Problem:
    """Return the problem as information that is silenced and attributed to the maintenance."""
    reason = _("Expected during the maintenance of {node}.").format(node=maintenance.node)
    return replace(
        problem,
        severity=Severity.INFO,
        text=reason,
        advice=(),
        action=None,
        silence_reason=reason,
        due_to_maintenance=True,
    )


def mark_expected_events(
    events: Iterable[Event], maintenance: RunningMaintenance | None, nodes: EventNodeMatcher
) -> Iterator[Event]:
    """Report the failures of the node in maintenance as work in progress."""
    absent = frozenset({maintenance.node}) if maintenance is not None and maintenance.may_be_down else None
    for event in events:
        is_expected = event.severity > Severity.BUSY and nodes.affected_nodes(event) == absent
        yield replace(event, severity=Severity.BUSY) if is_expected else event
