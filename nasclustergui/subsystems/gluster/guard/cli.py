"""The command `gluster guard`."""

from argparse import Namespace

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.cli.pool import read_pool, read_pool_and_volume
from nasclustergui.subsystems.gluster.guard.plans import (
    plan_dismiss_suspicion,
    plan_install_guard,
    plan_snapshot_deletion,
)


def install(session: Session, options: Namespace) -> Exit:
    return run_plan_command(session, plan_install_guard(read_pool(session), session.profile.name), options)


def set_snapshot_deletion(session: Session, options: Namespace) -> Exit:
    state, volume = read_pool_and_volume(session, options)
    plan = plan_snapshot_deletion(volume, state, session.profile.name, allow=options.setting == "on")
    return run_plan_command(session, plan, options)


def dismiss(session: Session, options: Namespace) -> Exit:
    _state, volume = read_pool_and_volume(session, options)
    return run_plan_command(session, plan_dismiss_suspicion(volume, session.profile.name), options)
