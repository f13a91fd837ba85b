"""The command `share remount`."""

from argparse import Namespace

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.cli.state import read_state
from nasclustergui.subsystems.share.remount.plans import plan_remount_volumes


def remount(session: Session, options: Namespace) -> Exit:
    return run_plan_command(session, plan_remount_volumes(read_state(session), session.profile.name), options)
