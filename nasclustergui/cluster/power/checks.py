"""The preconditions and postconditions of the power plans."""

import math
import time
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Annotated

from nasclustergui.cluster.maintenance.driver import POLL_INTERVAL, MaintenanceDriver, read_boot_id
from nasclustergui.cluster.maintenance.obstacles import subsystem_problems
from nasclustergui.cluster.power.health import missing_mount_problems
from nasclustergui.cluster.power.survey import survey_nodes
from nasclustergui.cluster.probes.health import endpoint_problems
from nasclustergui.cluster.probes.texts import result_title
from nasclustergui.cluster.verdict import find_problems
from nasclustergui.core.check import Check
from nasclustergui.core.check_args import LINES
from nasclustergui.core.errors import NodeError
from nasclustergui.core.events import Problem, Resolution, Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.patience import Obstacle
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import PostconditionPending, PostconditionUnsatisfiable
from nasclustergui.core.probes import FailureKind
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState

SETTLE_SECONDS = 60.0
_MAX_NAMED_PROBLEMS = 5
_LACK_OF_SPACE = (FailureKind.NO_SPACE, FailureKind.NO_INODES, FailureKind.QUOTA)


@dataclass(frozen=True)
class MayPowerOff(Check[Session], precondition="go"):
    def find_difference(self, session: Session, step: Step, job: Job) -> str:
        MaintenanceDriver(session).wait_for_go(step.node, job, will_reboot=True, will_switch_over=False)
        return ""


@dataclass(frozen=True)
class NodeIsSilent(Check[Session], postcondition="silent"):
    def find_difference(self, session: Session, step: Step, job: Job) -> str:
        try:
            read_boot_id(session, step.node, job)
        except NodeError:
            if session.nodes.link_info(step.node).state is not LinkState.ONLINE:
                return ""
        return _("{node} still responds.").format(node=step.node)


@dataclass(frozen=True)
class NodesRespond(Check[Session], postcondition="respond"):
    nodes: Annotated[tuple[str, ...], LINES]
    one_is_enough: bool = False

    def find_difference(self, session: Session, step: Step, job: Job) -> str:
        facts = survey_nodes(session, job)
        missing = [name for name in self.nodes if name in facts.missing]
        if not missing or (self.one_is_enough and facts.nodes):
            return ""
        session.nodes.retry_unless_refused(missing)
        waiting = _("Waiting for {nodes}").format(nodes=", ".join(missing))
        job.report_progress(waiting)
        return join_sentences(waiting, facts.missing[missing[0]])


@dataclass(frozen=True)
class ClientsAreServed(Check[Session], postcondition="served"):
    """Clients are served. Other faults get a moment to end, since their daemons may be starting, and are then named."""

    without: Annotated[tuple[str, ...], LINES] = ()

    def find_difference(self, session: Session, step: Step, job: Job) -> str:
        deadline = math.inf
        while True:
            session.invalidate_cache()
            state = session.add_probe_results(session.read_all(job), job)
            if obstacle := self.find_obstacle(state):
                job.report_progress(obstacle.text)
                raise PostconditionPending(obstacle)
            deadline = min(deadline, time.monotonic() + SETTLE_SECONDS)
            fault = self.find_settling_fault(state)
            if not fault or time.monotonic() >= deadline:
                break
            job.report_progress(fault)
            job.sleep(POLL_INTERVAL)
        if unmounted := list(missing_mount_problems(state)):
            titles = (problem.title for problem in unmounted)
            raise PostconditionUnsatisfiable(join_sentences(*titles, *unmounted[0].advice))
        _report_remaining_problems(state, job)
        return ""

    def find_obstacle(self, state: ClusterState) -> Obstacle | None:
        """Return what keeps clients from being served, or from knowing whether they are."""
        if offline := [node.name for node in state.nodes.nodes if not node.online and node.name not in self.without]:
            return Obstacle(_("Waiting for {nodes}").format(nodes=summarize_names(offline)))
        if state.read_errors:
            return Obstacle(str(next(iter(state.read_errors.values()))))
        problems = subsystem_problems(state)
        outages = [Obstacle.from_problem(problem) for problem in self._outages(state, problems)]
        if manual := next((outage for outage in outages if outage.resolution is Resolution.MANUAL), None):
            return manual
        pending = self._failed_probe(state) or next(iter(outages), None) or _missing_evidence(state)
        if pending and any(map(_is_service_starting, problems)):
            return pending._replace(resolution=Resolution.AUTOMATIC)
        return pending

    def find_settling_fault(self, state: ClusterState) -> str:
        """Name a fault that clients do not notice and that may still end. Nodes that were left out explain any."""
        if self.without:
            return ""
        failed = [result_title(result) for result in state.probes.failed_results if not result.probe.is_advisory]
        critical = (problem for problem in subsystem_problems(state) if problem.severity is Severity.CRITICAL)
        failed += (problem.title for problem in critical if problem.resolution is Resolution.UNCERTAIN)
        return next(iter(failed), "")

    def _outages(self, state: ClusterState, problems: Sequence[Problem]) -> list[Problem]:
        """A service that is still starting may have no endpoints yet, so its problems count as well as the probes."""
        explanations = [] if self.without else endpoint_problems(state.probes, problems)
        critical = (problem for problem in problems if problem.severity is Severity.CRITICAL)
        return [problem for problem in critical if problem.is_outage or problem in explanations]

    def _failed_probe(self, state: ClusterState) -> Obstacle | None:
        for status in state.probes.endpoints:
            for result in filter(status.affects_clients, status.failed_results):
                is_full = all(failure.failure in _LACK_OF_SPACE for failure in result.failures)
                return Obstacle(result_title(result), Resolution.MANUAL if is_full else Resolution.UNCERTAIN)
        return None


def _is_service_starting(problem: Problem) -> bool:
    """Leave out work such as a heal, which goes on for long and says nothing about an outage beside it."""
    return problem.resolution is Resolution.AUTOMATIC and problem.severity >= Severity.WARN


def _missing_evidence(state: ClusterState) -> Obstacle | None:
    if not state.probes.is_complete or state.probes.overdue_nodes:
        return Obstacle(_("Probing the endpoints"))
    for subsystem, reading in state.fresh_subsystem_states:
        if (error := subsystem.partial_read_error(reading)) is not None:
            return Obstacle(str(error))
    return None


def _report_remaining_problems(state: ClusterState, job: Job) -> None:
    if problems := [problem for problem in find_problems(state) if problem.severity >= Severity.WARN]:
        titles = join_sentences(*(problem.title for problem in problems[:_MAX_NAMED_PROBLEMS]))
        data = [{"key": problem.key, "title": problem.title} for problem in problems]
        job.set_result_summary(_("The status still reports: {problems}").format(problems=titles), {"problems": data})
