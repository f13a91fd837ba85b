"""Read what an update involves. Changes nothing. Call it in a worker thread."""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from functools import partial

from nasclustergui.cluster.administrators.drift import read_key_drift
from nasclustergui.cluster.administrators.node_list_plans import plan_node_list_step
from nasclustergui.cluster.administrators.read import read_node_changes
from nasclustergui.cluster.drift.needs import read_cluster_needs
from nasclustergui.cluster.programs.drift import program_drift_key
from nasclustergui.cluster.programs.plans import command_advice, plan_update_programs
from nasclustergui.cluster.rebuild.driver import RebuildDriver
from nasclustergui.cluster.update.plans import DRIVER, UpdateFacts, plan_update_cluster
from nasclustergui.core.drift import Drift
from nasclustergui.core.errors import InvalidInput, ReadOnly
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.machines.programs.model import ProgramInventory
from nasclustergui.machines.programs.read import read_inventory
from nasclustergui.registry import configured_subsystems
from nasclustergui.session.desired.needs import read_ignored_keys, require_current_state
from nasclustergui.session.node_list.model import NodeEvent
from nasclustergui.session.node_list.read import read_copies
from nasclustergui.session.node_list.steps import record_step
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem.desired import CorrectionPlanner
from nasclustergui.subsystems.monitoring.alerts.delivery import find_alerting_nodes
from nasclustergui.subsystems.monitoring.drift import read_rules_drift
from nasclustergui.subsystems.monitoring.subsystem import MONITORING


def read_and_plan_update(session: Session, job: Job) -> Plan:
    """Raises NasError."""
    if session.playback is not None:
        raise ReadOnly(session.profile.playback_mode_message)
    session.drivers.builtin[DRIVER] = RebuildDriver(session)
    session.plan_input_readers[UpdateFacts] = lambda _old, replanner: _read_facts(session, replanner.job)
    return plan_update_cluster(_read_facts(session, job), session.profile.name)


def _read_facts(session: Session, job: Job) -> UpdateFacts:
    session.invalidate_cache()
    state = session.read_all_with_details(job)
    _require_whole_cluster(session, state, job)
    ignored = read_ignored_keys(session, job)
    report = read_cluster_needs(session, state, job)
    inventory = read_inventory(session.nodes, list(session.nodes), job)
    return UpdateFacts(
        corrections=(
            *_read_subsystem_corrections(session, state, job),
            *_program_updates(inventory, state, ignored),
            *_read_rule_updates(session, state, ignored, job),
            *_read_administrator_updates(session, ignored, job),
        ),
        needs=tuple(need for need in report.needs if need.key not in ignored),
        obstacles=tuple(error.message_with_hint for error in report.errors.values()),
        notice=inventory.later_release_notice,
    )


def _require_whole_cluster(session: Session, state: ClusterState, job: Job) -> None:
    if offline := [node.name for node in state.nodes.nodes if not node.online]:
        text = _("An update needs all nodes, but these do not respond: {nodes}.")
        raise InvalidInput(text.format(nodes=summarize_names(offline)), hint=_("Start or rebuild them first."))
    if read_node_changes(session, list(session.nodes), job):
        text = _("The nodes were changed from another workstation.")
        raise InvalidInput(text, hint=command_advice("cluster update-profile"))


def _read_subsystem_corrections(
    session: Session, state: ClusterState, job: Job
) -> Iterator[CorrectionPlanner | Consequence]:
    """The storage comes last: its corrections can take hours, and moving clients relies on a recent state."""
    for subsystem in reversed(tuple(configured_subsystems(session.profile))):
        reading = require_current_state(state, subsystem)
        yield from subsystem.read_corrections(reading, session.manager(subsystem), session, job)


def _program_updates(
    inventory: ProgramInventory, state: ClusterState, ignored: frozenset[str]
) -> Iterator[CorrectionPlanner]:
    """A program that cannot be updated now is planned on its own, which makes it an obstacle."""
    monitoring = state.state_of(MONITORING)
    monitoring = replace(monitoring, pending_probes=None) if monitoring else None  # They are among the needs.
    installed = [each for each in inventory.installed if program_drift_key(each) not in ignored]
    blocked = [each for each in installed if each.running_tasks or each.program.setup_command]
    for part in (
        ProgramInventory(tuple(each for each in installed if each not in blocked), errors={}),
        ProgramInventory(tuple(blocked), inventory.errors),
    ):
        yield partial(plan_update_programs, part, monitoring)


def _read_rule_updates(
    session: Session, state: ClusterState, ignored: frozenset[str], job: Job
) -> Iterator[CorrectionPlanner]:
    """A release can add an alert rule without changing a program."""
    if monitoring := state.state_of(MONITORING):
        for node_state in find_alerting_nodes(monitoring):
            yield from _enforcing_planners(read_rules_drift(monitoring, node_state, session, job), ignored)


def _read_administrator_updates(session: Session, ignored: frozenset[str], job: Job) -> Iterator[CorrectionPlanner]:
    names = list(session.nodes)
    yield from _enforcing_planners(read_key_drift(session, names, job), ignored)
    if not all(copy.node_list.entries for copy in read_copies(session.nodes, names, job).values()):
        yield lambda _cluster: plan_node_list_step(session.profile, record_step(NodeEvent.ALL))


def _enforcing_planners(drifts: Iterable[Drift], ignored: frozenset[str]) -> Iterator[CorrectionPlanner]:
    for drift in drifts:
        if drift.enforce_plan_factory and drift.key not in ignored:
            yield drift.enforce_plan_factory
