"""The `share teardown` command."""

from argparse import Namespace
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.core.errors import AlreadyInEffect
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.cli.state import read_state
from nasclustergui.subsystems.share.removal.plans import plan_remove_smb
from nasclustergui.subsystems.share.setup.read import read_facts_for_plan


def tear_down(session: Session, options: Namespace) -> Exit:
    facts = run_query(session, _("Checking the nodes…"), partial(read_facts_for_plan, session))
    if not (session.profile.share.nodes or facts.ctdb_members or facts.errors):
        raise AlreadyInEffect(_("Samba is not clustered on these nodes."))
    return run_plan_command(session, plan_remove_smb(read_state(session), facts), options)
