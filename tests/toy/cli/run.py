"""Answers `toy …`."""

from argparse import Namespace

from nasclustergui.console.changes import carry_out_as
from nasclustergui.console.exit_codes import Exit
from nasclustergui.session.session import Session
from tests.toy.plans import plan_silence


def silence(session: Session, options: Namespace) -> Exit:
    """Stop a bell."""
    return carry_out_as(session, plan_silence(options.node, session.profile.name), options)
