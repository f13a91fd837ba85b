"""Answers `toy …`."""

from argparse import Namespace

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.session.session import Session
from tests.toy.plans import plan_silence


def silence(session: Session, options: Namespace) -> Exit:
    """Stop a bell."""
    return run_plan_command(session, plan_silence(options.node, session.profile.name), options)
