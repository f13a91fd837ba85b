"""The commands `cluster shutdown`, `cluster start` and `node shutdown`."""

from argparse import Namespace
from functools import partial

from nasclustergui.cluster.power.model import START_TIMEOUT
from nasclustergui.cluster.power.read import read_node_shutdown_facts, read_shutdown_facts, read_start_facts
from nasclustergui.cluster.power.shutdown_plans import plan_cluster_shutdown, plan_node_shutdown
from nasclustergui.cluster.power.start_plans import plan_cluster_start
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session


def shut_down(session: Session, options: Namespace) -> Exit:
    facts = run_without_progress(_("Read cluster state"), partial(read_shutdown_facts, session))
    return run_plan_command(session, plan_cluster_shutdown(facts, tuple(options.without)), options)


def start(session: Session, options: Namespace) -> Exit:
    facts = run_without_progress(_("Read cluster state"), partial(read_start_facts, session))
    plan = plan_cluster_start(facts, tuple(options.without), options.timeout or START_TIMEOUT)
    return run_plan_command(session, plan, options)


def shut_down_node(session: Session, options: Namespace) -> Exit:
    read = partial(read_node_shutdown_facts, session, options.name)
    facts, decision = run_without_progress(_("Read cluster state"), read)
    return run_plan_command(session, plan_node_shutdown(facts, decision), options)
