"""Read the facts for the power plans, and register their driver. Runs in worker threads."""

from collections.abc import Sequence

from nasclustergui.cluster.membership.join.preflight import require_profile_node
from nasclustergui.cluster.power.driver import register_power_driver
from nasclustergui.cluster.power.model import PowerFacts, ShutdownFacts
from nasclustergui.cluster.power.survey import survey_nodes
from nasclustergui.cluster.power.tasks import power_tasks
from nasclustergui.cluster.reboot.checks import check_reboot_live
from nasclustergui.cluster.reboot.decision import RebootDecision
from nasclustergui.core.errors import ReadOnly
from nasclustergui.core.job import Job
from nasclustergui.session.session import Session
from nasclustergui.subsystem.power import PowerTask


def read_start_facts(session: Session, job: Job) -> PowerFacts:
    _prepare_session(session)
    return survey_nodes(session, job)


def read_shutdown_facts(session: Session, job: Job, tasks: Sequence[PowerTask] = ()) -> ShutdownFacts:
    """Read what runs of the given tasks, or by default of all."""
    _prepare_session(session)
    session.invalidate_cache()
    return ShutdownFacts(survey_nodes(session, job, tasks or power_tasks(session.profile)), session.read_all(job))


def read_node_shutdown_facts(session: Session, node: str, job: Job) -> tuple[ShutdownFacts, RebootDecision]:
    require_profile_node(session, node)
    facts = ShutdownFacts(read_start_facts(session, job), session.read_all_with_details(job))
    decision, _checks = check_reboot_live(session, facts.state, (node,), job)
    return facts, decision


def _prepare_session(session: Session) -> None:
    if session.playback is not None:
        raise ReadOnly(session.profile.playback_mode_message)
    register_power_driver(session)
    session.plan_input_readers[PowerFacts] = lambda _old, replanner: read_start_facts(session, replanner.job)
    session.plan_input_readers[ShutdownFacts] = lambda _old, replanner: read_shutdown_facts(session, replanner.job)
