"""The `share setup` command."""

from argparse import Namespace
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.terminal import print_stderr
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.domain.cli import read_login
from nasclustergui.subsystems.share.model.domain import DomainJoinSpec
from nasclustergui.subsystems.share.setup.domain import DomainLoginRequired
from nasclustergui.subsystems.share.setup.model import SmbClusterSpec
from nasclustergui.subsystems.share.setup.plans import plan_set_up_smb
from nasclustergui.subsystems.share.setup.read import read_facts_for_plan
from nasclustergui.subsystems.share.setup.validation import split_addresses


def set_up(session: Session, options: Namespace) -> Exit:
    spec = SmbClusterSpec(
        volume=options.volume,
        addresses=split_addresses(" ".join(options.address)),
        nodes=tuple(options.nodes),
        name=options.netbios_name,
        workgroup=options.workgroup,
    )
    facts = run_query(session, _("Checking the nodes…"), partial(read_facts_for_plan, session))
    try:
        plan = plan_set_up_smb(facts, spec)
    except DomainLoginRequired as reason:
        print_stderr(str(reason))
        join = DomainJoinSpec(read_login(options), options.ou, updates_dns=not options.no_dns_update)
        plan = plan_set_up_smb(facts, spec, join)
    return run_plan_command(session, plan, options)
