"""The `node install-packages` command."""

from argparse import Namespace
from functools import partial

from nasclustergui.cluster.packages.plans import plan_install_packages
from nasclustergui.cluster.packages.read import read_installation_facts
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.core.i18n import _
from nasclustergui.core.missing_packages import MissingPackages
from nasclustergui.session.session import Session


def install_packages(session: Session, options: Namespace) -> Exit:
    request = MissingPackages.named(*options.packages, nodes=options.nodes)
    facts = run_without_progress(_("Checking the nodes…"), partial(read_installation_facts, session, request))
    return run_plan_command(session, plan_install_packages(facts), options)
