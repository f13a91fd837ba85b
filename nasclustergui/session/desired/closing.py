"""End a plan by meeting the needs that it has caused. Runs in worker threads."""

from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from dataclasses import replace
from functools import partial

from nasclustergui.core.command import Command
from nasclustergui.core.errors import Cancelled, NasError
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.outcome import StepOutcome
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.plan import Plan
from nasclustergui.core.postcondition import PostconditionFailed
from nasclustergui.machines.programs.catalog import METRICS_COLLECTORS
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session.desired.needs import NeedsReport, plan_needs, read_ignored_keys, read_needs
from nasclustergui.session.desired.probe_list import update_probe_list
from nasclustergui.session.desired.scope import ClosingScope, closing_scope, with_closing_notice
from nasclustergui.session.session import Session
from nasclustergui.session.state import ReadingAfterPlan
from nasclustergui.subsystem.desired import NeedCause

_MAX_ROUNDS = 3  # A new central node, then its receivers, then their spare copy
_SETTLE_ATTEMPTS = 6
_SETTLE_SECONDS = 5.0
_HAS_MANAGED_EXPORTER = Command(
    ("test", "-e", METRICS_COLLECTORS.main_file), timeout=10.0, read_only=True, include_in_recording=False
)


def announce_closing(session: Session, plan: Plan, job: Job) -> Plan:
    return with_closing_notice(plan, runs_probes=closing_scope(plan).has_only_endpoints and _runs_probes(session, job))


def close_plan(session: Session, plan: Plan, job: Job, outcomes: list[StepOutcome]) -> None:
    """Run the closing steps, and add their outcomes. Raises PostconditionFailed if one of them fails."""
    scope = closing_scope(plan)
    if not scope.causes:
        return
    if scope.has_only_endpoints and (_has_same_probes(session, plan, job) or not _runs_probes(session, job)):
        return
    try:
        with _current_cluster(session, plan, scope) as cluster:
            _meet_needs(cluster, plan, scope, job, outcomes)
    except NasError as error:
        failure = PostconditionFailed(plan.title, _("The closing steps succeed"), [str(error)])
        failure.hint = _update_advice()
        failure.details = error.details
        raise failure from error


def close_failed_plan(session: Session, plan: Plan, job: Job) -> None:
    """Let the probes follow what a failed plan has left. A window does that later, so that it reports at once."""
    if not session.is_polling and closing_scope(plan).has_only_endpoints:
        with suppress(NasError, Cancelled):  # The plan's own error is the one to report.
            if _runs_probes(session, job):
                update_probe_list(session, job)


def _has_same_probes(session: Session, plan: Plan, job: Job) -> bool:
    """Of a chain of plans, only the last one was compared."""
    return plan.follow_up_recipe is None and session.readings_after_plan.get(job, ReadingAfterPlan()).has_same_probes


def _runs_probes(session: Session, job: Job) -> bool:
    """Ask the connected nodes, which is much quicker than reading the cluster. If none answers, assume so."""
    if session.playback is not None:
        return False
    nodes = session.nodes
    connected = (name for name in nodes if nodes.link_info(name).state is LinkState.ONLINE)
    results = gather_outcomes({name: partial(nodes[name].run, _HAS_MANAGED_EXPORTER) for name in connected}, job)
    statuses = [result.status for result in results.values() if not isinstance(result, NasError)]
    return 0 in statuses if statuses else bool(results)


def _changes_nodes(plan: Plan, scope: ClosingScope) -> bool:
    return NeedCause.MEMBERS in scope.causes or "node" in plan.locked_resources


@contextmanager
def _current_cluster(session: Session, plan: Plan, scope: ClosingScope) -> Iterator[Session]:
    """Yield the session, or a new one if its connections may be those of the former nodes."""
    if not _changes_nodes(plan, scope):
        yield session
        return
    with closing(Session(session.read_stored_profile(), session.credentials, cluster_lock=session.cluster_lock)) as new:
        yield new


def _meet_needs(cluster: Session, plan: Plan, scope: ClosingScope, job: Job, outcomes: list[StepOutcome]) -> None:
    report = NeedsReport()
    for _round in range(_MAX_ROUNDS):
        report = _read_settled(cluster, scope, job, attempts=_SETTLE_ATTEMPTS if _changes_nodes(plan, scope) else 1)
        covered = list(filter(scope.covers, report.needs))
        ignored = read_ignored_keys(cluster, job) if covered else ()
        needs = [need for need in covered if need.key not in ignored]
        if not needs:
            break
        steps = replace(plan_needs(needs, plan.cluster), author=plan.author, takes_cluster_lock=plan.takes_cluster_lock)
        try:
            cluster.executor.run_closing_steps(steps, job, outcomes)
        finally:
            cluster.invalidate_cache()
        if not any(need.reveals_more for need in needs):
            break
    for service, error in report.errors.items():
        text = _("{service} may be incomplete on the nodes: {reason}").format(service=service, reason=error)
        job.add_notice(join_sentences(text, _update_advice()))


def _read_settled(cluster: Session, scope: ClosingScope, job: Job, *, attempts: int) -> NeedsReport:
    """Read the needs. Services that have just started get some time, but a node that is offline does not."""
    job.report_progress(_("Checking what the nodes lack…"))
    while True:
        cluster.invalidate_cache()
        known = cluster.readings_after_plan.pop(job, ReadingAfterPlan())
        state = cluster.read_probed_subsystems(known.states, job) if scope.has_only_endpoints else cluster.read_all(job)
        report = read_needs(cluster, state, job, only_alerting=NeedCause.MEMBERS not in scope.causes)
        attempts -= 1
        if not (attempts and report.errors and all(node.online for node in state.nodes.nodes)):
            return report
        job.sleep(_SETTLE_SECONDS)


def _update_advice() -> str:
    return _("Once that is resolved, choose “Update cluster…” or run “cluster upgrade”.")
