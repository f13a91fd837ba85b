"""The command `node add --install`."""

from argparse import Namespace
from contextlib import closing
from functools import partial

from nasclustergui.cluster.membership.add.describe import read_setup_history
from nasclustergui.cluster.membership.add.workflow import AdditionWorkflow
from nasclustergui.cluster.setup.checks.model import CheckReport
from nasclustergui.cluster.setup.cli import password_file_handler, print_findings
from nasclustergui.console.ensure import print_unchanged
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.host_keys import confirm_host_key
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import NodeProfile
from nasclustergui.local.secret_store import SecretStore, StoreOrPromptCredentials
from nasclustergui.session.session import Session


def install(session: Session, node: NodeProfile, options: Namespace) -> Exit:
    """Give a freshly installed machine what the other nodes have, or continue with that."""
    if not run_without_progress("add", partial(read_setup_history, session)).can_extend:
        text = _("--install needs a cluster that the setup has created, with etcd and without etcd users.")
        hint = _("Install the packages yourself. Then run “node add” without --install, and “node join”.")
        raise InvalidInput(text, hint=hint, field="install")
    credentials = StoreOrPromptCredentials(SecretStore(), password_file_handler(options.password_file))
    with closing(AdditionWorkflow(session, credentials)) as workflow:
        propose = partial(
            workflow.propose,
            node,
            () if options.no_disks else options.disks or None,
            confirm_host_key=partial(confirm_host_key, fingerprints=options.fingerprints),
            lock_wait_seconds=None if options.dry_run or options.script else options.wait_lock,
        )
        proposal = run_without_progress("add", propose)
        report = CheckReport(proposal.findings)
        print_findings(report)
        for finding in report.findings:
            if finding.error is not None:
                raise finding.error
        report.raise_if_blocked()
        if isinstance(proposal.result, AlreadyInEffect):
            return print_unchanged(options, str(proposal.result))
        if isinstance(proposal.result, NasError):
            raise proposal.result
        assert proposal.result is not None
        assert workflow.session is not None
        return run_plan_command(workflow.session, proposal.result, options)
