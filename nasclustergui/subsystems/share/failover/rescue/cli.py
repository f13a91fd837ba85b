"""The command `failover-volume rescue`."""

from argparse import Namespace

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.terminal import print_line
from nasclustergui.core.i18n import join_sentences
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.cli.state import read_state
from nasclustergui.subsystems.share.failover.rescue.health import rescue_problems
from nasclustergui.subsystems.share.failover.rescue.plans import plan_end_rescue, plan_rescue


def rescue(session: Session, options: Namespace) -> Exit:
    """After a start, say where the copies are and how old."""
    plan = (plan_end_rescue if options.end else plan_rescue)(read_state(session), session.profile.name)
    result = run_plan_command(session, plan, options)
    if result is Exit.OK and not (options.end or options.dry_run or options.script or options.json):
        for problem in rescue_problems(read_state(session)):
            print_line(join_sentences(f"{problem.title}.", problem.text))
    return result
