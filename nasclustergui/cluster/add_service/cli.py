"""The `add-service` command."""

from argparse import Namespace
from functools import partial

from nasclustergui.cluster.add_service.plans import plan_add_service
from nasclustergui.cluster.add_service.read import read_service_facts
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.core.command import LocalFile
from nasclustergui.session.session import Session


def add_service(session: Session, options: Namespace) -> Exit:
    binary = LocalFile(options.binary, options.sha256) if options.binary or options.sha256 else None
    read = partial(read_service_facts, session, options.service, options.nodes, binary=binary)
    facts = run_without_progress("read", read)
    return run_plan_command(session, plan_add_service(facts), options)
