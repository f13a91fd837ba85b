"""Report what the nodes lack as configuration drift."""

from collections.abc import Sequence
from functools import partial

from nasclustergui.cluster.drift.node_settings import not_compared_drift
from nasclustergui.cluster.power.ups.desired import read_ups_needs
from nasclustergui.core.drift import Drift
from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.session.desired.needs import NeedsReport, plan_needs, read_needs
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem.desired import NodeNeed


def read_cluster_needs(session: Session, state: ClusterState, job: Job) -> NeedsReport:
    """Add the needs of the features that belong to no subsystem."""
    report = read_needs(session, state, job)
    try:
        report.needs.extend(read_ups_needs(session, job))
    except NasError as error:
        report.errors[_("UPS")] = error
    return report


def read_need_drifts(session: Session, state: ClusterState, reported: Sequence[Drift], job: Job) -> list[Drift]:
    """Return the needs that no subsystem has `reported` in more detail."""
    if not any(node.online for node in state.nodes.nodes):
        return []
    report = read_cluster_needs(session, state, job)
    known = {drift.key for drift in reported}
    keys = dict.fromkeys(need.key for need in report.needs if need.key not in known)
    drifts = [_drift([need for need in report.needs if need.key == key]) for key in keys]
    if not any(drift.severity is Severity.UNKNOWN for drift in reported):  # Otherwise the cause is listed already.
        drifts += (not_compared_drift(service, error) for service, error in report.errors.items())
    return drifts


def _drift(needs: Sequence[NodeNeed]) -> Drift:
    return Drift(
        key=needs[0].key,
        setting=needs[0].title,
        node=needs[0].node,
        desired_value=_("up to date"),
        file_value=_("missing or outdated"),
        explanation=summarize_names(step.title for need in needs for step in need.steps),
        enforce_plan_factory=needs[0].setup_planner or partial(plan_needs, needs),
    )
