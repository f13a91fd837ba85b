"""The commands `logs collect`, `logs promtail` and `logs stop-collecting`."""

from argparse import Namespace

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session
from nasclustergui.subsystems.logs.collect.model import DEFAULT_RETENTION_DAYS, LogCollectionState, address_of
from nasclustergui.subsystems.logs.collect.plans import plan_collect, plan_promtail, plan_stop_collecting
from nasclustergui.subsystems.logs.collect.read import read_log_collection


def _read_setup(session: Session) -> LogCollectionState:
    return run_query(session, _("Read the log collection setup"), lambda job: read_log_collection(session.nodes, job))


def collect(session: Session, options: Namespace) -> Exit:
    state = _read_setup(session)
    days = options.days or (state.collector.retention_days if state.collector else DEFAULT_RETENTION_DAYS)
    address = options.address or address_of(state, options.node)
    return run_plan_command(
        session,
        plan_collect(state, node=options.node, address=address, retention_days=days, cluster=session.profile.name),
        options,
    )


def promtail(session: Session, options: Namespace) -> Exit:
    state = _read_setup(session)
    address = options.address or address_of(state, options.node)
    return run_plan_command(session, plan_promtail(state, options.node, address, session.profile.name), options)


def stop(session: Session, options: Namespace) -> Exit:
    return run_plan_command(session, plan_stop_collecting(_read_setup(session), session.profile.name), options)
