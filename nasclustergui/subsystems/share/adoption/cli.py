"""The commands `share adopt` and `share nfs adopt`."""

from argparse import Namespace
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.adoption.nfs_plans import plan_adopt_exports
from nasclustergui.subsystems.share.adoption.read import read_nfs_files, read_samba_files
from nasclustergui.subsystems.share.adoption.smb_plans import plan_adopt_share
from nasclustergui.subsystems.share.cli.state import read_state


def adopt_share(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    files = run_query(session, _("Checking the nodes…"), partial(read_samba_files, session.nodes, state))
    return run_plan_command(session, plan_adopt_share(state, options.name, files, session.profile.name), options)


def adopt_exports(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    files = run_query(session, _("Checking the nodes…"), partial(read_nfs_files, session.nodes, state))
    plan = plan_adopt_exports(state, files, session.profile.name, accept_differences=options.accept_differences)
    return run_plan_command(session, plan, options)
