"""The `backup` commands that need other subsystems too."""

from argparse import Namespace
from functools import partial

from nasclustergui.cluster.file_server.protection.buckets import target_warnings, with_target_warnings
from nasclustergui.cluster.file_server.protection.columns import protection_columns
from nasclustergui.cluster.file_server.protection.read import read_protection_facts
from nasclustergui.cluster.file_server.protection.report import protection_report, report_gaps
from nasclustergui.cluster.file_server.protection.sources import require_share_source, with_snapshot_safety
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import print_result
from nasclustergui.console.terminal import print_stderr
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence
from nasclustergui.session.session import Session
from nasclustergui.subsystems.backup.cli.common import print_missing_sheets, read_state, refresh_repositories
from nasclustergui.subsystems.backup.cli.settings import creation_plan, edit_plan
from nasclustergui.subsystems.backup.model import BackupJob, BackupSource, TargetKind
from nasclustergui.subsystems.backup.subsystem import BACKUP
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.subsystems.share.subsystem import SHARE
from nasclustergui.ui.tables.columns import build_text_rows


def show_protection(session: Session, options: Namespace) -> Exit:
    """Exit with UNREACHABLE if the list may be incomplete."""
    refresh_repositories(session)
    state = run_query(session, _("Protection"), session.read_all_with_details)
    facts = run_query(session, _("Protection"), partial(read_protection_facts, session, state))
    if facts.error:
        print_stderr(facts.error)
    items = protection_report(state, facts)
    print_result(options, to_json_data(items), build_text_rows(protection_columns(), items), _("No entries."))
    if backups := state.state_of(BACKUP):
        print_missing_sheets(options, backups)
    if gaps := report_gaps(state):
        print_stderr(gaps)
    return Exit.UNREACHABLE if gaps else Exit.OK


def save_job(session: Session, options: Namespace) -> Exit:
    sources = [BackupSource(volume) for volume in options.volume or ()]
    if options.share:
        shares = run_query(session, _("Read the shares"), session.require_manager(SHARE).read)
        sources += (require_share_source(shares, name) for name in options.share)
    build = creation_plan if options.kind == "create" else edit_plan
    state = read_state(session)
    plan, job = build(session, state, options, sources)
    plan = with_target_warnings(with_snapshot_safety(plan, job, state), _read_target_warnings(session, job))
    return run_plan_command(session, run_query(session, plan.title, partial(session.replan, plan)), options)


def _read_target_warnings(session: Session, job: BackupJob) -> tuple[Consequence, ...]:
    if job.target.kind is not TargetKind.S3 or not session.has_subsystem(CEPH):
        return ()
    try:
        ceph = run_query(session, _("Read Ceph's state"), session.require_manager(CEPH).read_once)
    except NasError as error:
        return (Consequence(Severity.WARN, _("It is unknown whether the bucket belongs to this cluster"), str(error)),)
    return target_warnings(job, ceph, read_state(session))
