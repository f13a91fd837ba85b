"""The command `cluster upgrade`."""

from argparse import Namespace
from functools import partial

from nasclustergui.cluster.update.read import read_and_plan_update
from nasclustergui.console.ensure import print_unchanged
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.core.errors import AlreadyInEffect
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session


def update(session: Session, options: Namespace) -> Exit:
    try:
        plan = run_without_progress(_("Checking the nodes…"), partial(read_and_plan_update, session))
    except AlreadyInEffect as unchanged:
        return print_unchanged(options, str(unchanged))
    return run_plan_command(session, plan, options)
