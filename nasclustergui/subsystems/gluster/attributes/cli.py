"""The command `gluster volume repair-attributes`."""

from argparse import Namespace

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.attributes.plans import plan_repair_attributes
from nasclustergui.subsystems.gluster.cli.pool import read_pool_without_status, require_volume


def run(session: Session, options: Namespace) -> Exit:
    state = read_pool_without_status(session)
    plan = plan_repair_attributes(require_volume(state, options.name), state, session.profile.name)
    return run_plan_command(session, plan, options)
