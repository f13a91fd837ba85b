"""What the handlers of the `backup` commands share."""

from argparse import Namespace
from contextlib import suppress
from dataclasses import asdict, replace
from functools import partial

from nasclustergui.console.job_runner import run_query
from nasclustergui.console.terminal import print_stderr
from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session
from nasclustergui.subsystems.backup.commands import JobCredentials
from nasclustergui.subsystems.backup.model import BackupState, JobStatus, Retention
from nasclustergui.subsystems.backup.read import read_credentials
from nasclustergui.subsystems.backup.subsystem import BACKUP
from nasclustergui.subsystems.backup.texts import missing_sheet_lines


def read_state(session: Session) -> BackupState:
    return run_query(session, _("Read the backup jobs"), session.require_manager(BACKUP).read)


def refresh_repositories(session: Session, name: str = "") -> None:
    """List the repositories before their state is shown, and warn of those that cannot be listed."""
    if manager := session.manager(BACKUP):
        with suppress(ServiceDown):  # Reading the state reports this.
            if warning := run_query(
                session, _("Read the backup jobs"), partial(manager.refresh_repositories, name=name)
            ):
                print_stderr(warning)


def read_stored_credentials(session: Session, status: JobStatus) -> JobCredentials:
    return run_query(session, _("Read the backup jobs"), partial(read_credentials, session.nodes, status))


def retention_from_options(current: Retention, options: Namespace) -> Retention:
    counts = {rule: getattr(options, f"keep_{rule}") for rule in asdict(current)}
    return replace(current, **{rule: count for rule, count in counts.items() if count is not None})


def print_missing_sheets(options: Namespace, state: BackupState) -> None:
    for line in () if options.json else missing_sheet_lines(state):
        print_stderr(line)
