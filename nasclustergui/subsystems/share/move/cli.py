"""The commands that move a share."""

from argparse import Namespace
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.cli.state import read_fresh_state, read_state
from nasclustergui.subsystems.share.guards import require_registry_share
from nasclustergui.subsystems.share.move.copy_plans import plan_cancel_move, plan_delete_copy
from nasclustergui.subsystems.share.move.plans import plan_move_share
from nasclustergui.subsystems.share.move.read import read_move_facts


def move(session: Session, options: Namespace) -> Exit:
    state = read_fresh_state(session)
    share = require_registry_share(state, options.name)
    facts = run_query(
        session, _("Read the shares"), partial(read_move_facts, session, state, share.name, options.volume)
    )
    plan = plan_move_share(
        state,
        facts,
        share.name,
        options.volume,
        session.profile.name,
        directory=options.directory,
        copy_only=options.copy_only,
    )
    return run_plan_command(session, plan, options)


def cancel(session: Session, options: Namespace) -> Exit:
    return run_plan_command(session, plan_cancel_move(read_state(session), options.name, session.profile.name), options)


def delete_copy(session: Session, options: Namespace) -> Exit:
    return run_plan_command(session, plan_delete_copy(read_state(session), options.name, session.profile.name), options)
