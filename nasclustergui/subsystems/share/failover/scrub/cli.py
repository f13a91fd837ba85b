"""The command `failover-volume scrub`."""

from argparse import Namespace

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.cli.state import read_state
from nasclustergui.subsystems.share.failover.scrub.plans import plan_schedule_scrub, plan_start_scrub, plan_stop_scrub


def scrub(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    if options.every is not None:
        plan = plan_schedule_scrub(state, options.name, options.every, session.profile.name)
    else:
        plan = (plan_stop_scrub if options.stop else plan_start_scrub)(state, options.name, session.profile.name)
    return run_plan_command(session, plan, options)
