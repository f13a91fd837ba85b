"""Read what the nodes lack, and plan to add it."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from functools import partial
from typing import Any

from nasclustergui.core.errors import NasError
from nasclustergui.core.events import sort_by_severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise, gather_outcomes
from nasclustergui.core.plan import Plan, Step
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.machines.needrestart import exclusions_step, lacks_exclusions
from nasclustergui.machines.programs.downgrade import without_repeated_installations
from nasclustergui.registry import configured_subsystems
from nasclustergui.session import shared_settings
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem import Subsystem
from nasclustergui.subsystem.desired import NeedCause, NodeNeed

DRIFT_PREFIX = "/cluster/drift/"  # Ignored drift is stored under ignored/KEY.


@dataclass
class NeedsReport:
    """What the nodes lack. `errors` says why something was not compared, by the name of the service."""

    needs: list[NodeNeed] = field(default_factory=list)
    errors: dict[str, NasError] = field(default_factory=dict)


def read_needs(session: Session, state: ClusterState, job: Job, *, only_alerting: bool = False) -> NeedsReport:
    """Ask all subsystems, or only those that watch the endpoints. Call it in a worker thread."""
    asked = [subsystem for subsystem in configured_subsystems(session.profile) if subsystem.has_node_needs]
    if only_alerting:
        asked = [subsystem for subsystem, reading in state.subsystem_states if subsystem.watches_endpoints(reading)]
    tasks = {each.id: partial(_read_subsystem, session, state, each) for each in asked}
    if not only_alerting:
        tasks["needrestart"] = partial(_read_needrestart, session, state)
    with session.prober.holding_endpoints(state):
        parts = gather_or_raise(tasks, job).values()
    return NeedsReport(
        needs=[need for part in parts for need in part.needs if need.steps],
        errors={name: error for part in parts for name, error in part.errors.items()},
    )


def _read_subsystem(session: Session, state: ClusterState, subsystem: Subsystem[Any, Any], job: Job) -> NeedsReport:
    report = NeedsReport()
    try:
        reading = require_current_state(state, subsystem)
        report.needs.extend(subsystem.read_node_needs(reading, session.manager(subsystem), session, job))
    except NasError as error:  # What was found before it is kept.
        report.errors[subsystem.name] = error
    return report


def _read_needrestart(session: Session, state: ClusterState, job: Job) -> NeedsReport:
    report = NeedsReport()
    tasks = {
        node.name: partial(lacks_exclusions, session.nodes[node.name]) for node in state.nodes.nodes if node.online
    }
    for node, outcome in gather_outcomes(tasks, job).items():
        if isinstance(outcome, NasError):
            report.errors["needrestart"] = outcome
        elif outcome:
            need = NodeNeed(
                key=f"nodes/needrestart/{node}",
                title=_("Exclusions for needrestart"),
                node=node,
                cause=NeedCause.NEW_NODE,
                steps=(exclusions_step(node),),
            )
            report.needs.append(need)
    return report


def require_current_state(state: ClusterState, subsystem: Subsystem[Any, Any]) -> Any:
    """Return the subsystem's state, or None if it never has one. Raises NasError if it is missing or stale."""
    reading = state.state_of(subsystem)
    if subsystem.has_state and (reading is None or subsystem.id in state.read_errors):
        raise state.read_errors.get(subsystem.id) or NasError(_("No data has been read yet."))
    return reading


def read_ignored_keys(session: Session, job: Job) -> frozenset[str]:
    """Return the IDs of the drift that an administrator ignores. Raises NasError."""
    return frozenset(shared_settings.read(session, f"{DRIFT_PREFIX}ignored/", job))


def uncovered_needs(needs: Iterable[NodeNeed], earlier_steps: Iterable[Step] = ()) -> list[NodeNeed]:
    """Leave out each need whose commands all run earlier."""
    commands = [(step.node, step.command) for step in earlier_steps]
    uncovered = []
    for need in needs:
        if new := [(step.node, step.command) for step in need.steps if (step.node, step.command) not in commands]:
            commands += new
            uncovered.append(need)
    return uncovered


def plan_needs(needs: Sequence[NodeNeed], cluster: str) -> Plan:
    titles = dict.fromkeys(need.title for need in needs)
    return Plan(
        title=_("Update on the nodes: {features}").format(features=", ".join(titles)),
        cluster=cluster,
        steps=without_repeated_installations([step for need in uncovered_needs(needs) for step in need.steps]),
        consequences=sort_by_severity(dict.fromkeys(each for need in needs for each in need.consequences)),
        undo_text=_("This cannot be undone."),
        locked_resources=tuple(dict.fromkeys(resource_path(need.key.partition("/")[0], "@nodes") for need in needs)),
        cancel_effect_text=_("If you cancel, completed steps are kept."),
        icon="git-compare",
        checks_side_effects=False,
    )
