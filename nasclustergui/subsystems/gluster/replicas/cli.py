"""The command `gluster volume verify`."""

from argparse import Namespace
from dataclasses import replace
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import print_table
from nasclustergui.console.terminal import print_json, print_line, print_stderr
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.text import printable
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.cli.pool import read_pool_and_volume, run_query
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.replicas import plans, text
from nasclustergui.subsystems.gluster.replicas.columns import difference_columns
from nasclustergui.subsystems.gluster.replicas.model import (
    ContentScope,
    ReplicaFindings,
    VerifyPeriod,
    VerifySchedule,
    VerifyStatus,
)
from nasclustergui.subsystems.gluster.replicas.read import read_findings, read_verification
from nasclustergui.subsystems.gluster.replicas.replaced import cli as replaced_cli
from nasclustergui.subsystems.gluster.replicas.replaced.model import ReplacedCopy
from nasclustergui.subsystems.gluster.replicas.replaced.plans import (
    plan_acknowledge_copies,
    plan_restore_copies,
    select_copies,
)
from nasclustergui.subsystems.gluster.replicas.replaced.read import read_replaced_copies
from nasclustergui.ui.tables.columns import build_text_rows

_WATCH_SECONDS = 3.0
_VERBS_WITH_SOURCE = ("repair", "restore", "acknowledge")


def run(session: Session, options: Namespace) -> Exit:
    state, volume = read_pool_and_volume(session, options)
    plans.require_redundancy(volume)
    words = options.words or ["start"]
    if (options.watch and words != ["status"]) or (options.source and words[0] not in _VERBS_WITH_SOURCE):
        raise InvalidInput(_("--watch only applies to status, and --source only to repair, restore and acknowledge."))
    volume = run_query(session, _with_verification, volume, options.watch)
    if words == ["status"]:
        unseen = [copy for copy in run_query(session, read_replaced_copies, volume) if not copy.is_acknowledged]
        return _print_status(volume, run_query(session, read_findings, volume), unseen, options)
    if words == ["replaced"]:
        return replaced_cli.print_list(volume, run_query(session, read_replaced_copies, volume), options)
    status = run_plan_command(session, _build_plan(session, volume, state, words, options), options)
    if (
        status is Exit.OK
        and words[0] in ("start", "resume")
        and not (options.json or options.dry_run or options.script)
    ):
        print_line(
            _("To wait for the result: gluster volume verify {volume} status --watch").format(volume=volume.name)
        )
    if status is Exit.OK and words[0] == "restore" and not (options.json or options.dry_run or options.script):
        print_line(
            _("To see the names that they got: gluster volume verify {volume} replaced").format(volume=volume.name)
        )
    return status


def _build_plan(session: Session, volume: Volume, state: GlusterState, words: list[str], options: Namespace) -> Plan:
    cluster = session.profile.name
    content = ContentScope(options.content)
    match words:
        case ["start"]:
            return plans.plan_verify(volume, content, options.rate, state, cluster)
        case ["pause"]:
            return plans.plan_pause(volume, state, cluster)
        case ["resume"]:
            return plans.plan_resume(volume, state, cluster)
        case ["schedule", "off"]:
            return plans.plan_verify_schedule(volume, None, state, cluster)
        case ["schedule", "daily" | "weekly" | "monthly" as period]:
            schedule = VerifySchedule(VerifyPeriod(period), options.hour, content, options.rate)
            if options.ensure and schedule == VerifySchedule.from_options(volume.options):
                raise AlreadyInEffect(_("Nothing would change."))
            return plans.plan_verify_schedule(volume, schedule, state, cluster)
        case ["repair", *paths]:
            differences = run_query(session, read_findings, volume).differences
            source = volume.resolve_brick_name(options.source)
            return plans.plan_repair_replicas(volume, differences, paths, source, state=state, cluster=cluster)
        case ["restore"]:
            hint = f"gluster volume verify {volume.name} replaced"
            raise InvalidInput(_("Name the paths or IDs of the copies to restore."), hint=hint)
        case ["restore" | "acknowledge" as verb, *names]:
            copies = run_query(session, read_replaced_copies, volume)
            selected = select_copies(copies, names, volume.resolve_brick_name(options.source))
            planner = plan_restore_copies if verb == "restore" else plan_acknowledge_copies
            return planner(volume, selected, state, cluster)
    message = _("“{arguments}” is not a verify subcommand.").format(arguments=printable(" ".join(words)))
    raise InvalidInput(message, hint="gluster volume verify --help")


def _with_verification(pool: Pool, volume: Volume, wait: bool, job: Job) -> Volume:
    shown = ""
    while True:
        volume = replace(volume, verification=read_verification(pool, volume, job))
        if not wait or volume.verification.status is not VerifyStatus.RUNNING:
            return volume
        if (progress := text.progress_text(volume.verification)) != shown:
            print_stderr(progress)
            shown = progress
        job.sleep(_WATCH_SECONDS)


def _print_status(volume: Volume, findings: ReplicaFindings, unseen: list[ReplacedCopy], options: Namespace) -> Exit:
    """Exit with OK only if a finished verification has left nothing open."""
    if options.json:
        print_json({**_status_json(volume, findings), "replaced": to_json_data(unseen)})
    else:
        print_line(f"{volume.name}: {text.status_label(volume.verification)}")
        print_line(text.summary_text(volume))
        _print_findings(findings)
        if not all(difference.is_decided for difference in findings.differences):
            print_line(text.no_majority_explanation())
            advice = _("To choose the right copy: gluster volume verify {volume} repair PATH --source BRICK")
            print_line(advice.format(volume=volume.name))
        if unseen:
            print_line(_("Repairs have removed or replaced these copies:"))
            replaced_cli.print_copies(volume, unseen)
    if findings.differences:
        return Exit.FAILED
    exits = {VerifyStatus.EQUAL: Exit.OK, VerifyStatus.UNKNOWN: Exit.UNREACHABLE}
    return exits.get(volume.verification.status, Exit.WAIT)


def _print_findings(findings: ReplicaFindings) -> None:
    if findings.differences:
        print_table(build_text_rows(difference_columns(), findings.differences))
    for difference in findings.differences:
        if not difference.is_decided or "metadata" in difference.verdict or text.has_unreadable_copy(difference):
            print_line(_("The copies of {path}:").format(path=printable(difference.path)))
            for line in text.copy_lines(difference):
                print_line(f"  {line}")
    for path in findings.skipped:
        print_line(_("Not compared yet: {path}").format(path=printable(path)))


def _status_json(volume: Volume, findings: ReplicaFindings) -> dict[str, Any]:
    verification = volume.verification
    return {
        "volume": volume.name,
        "status": verification.status.value,
        "error": verification.read_error or verification.error or None,
        "last_verified": verification.last_verified,
        "fully_verified": verification.fully_verified,
        "content_comparable": not volume.disperse,
        "entries": sum(scan.entries for scan in verification.latest_scans),
        "bytes_read": sum(scan.bytes_read for scan in verification.latest_scans),
        "schedule": to_json_data(VerifySchedule.from_options(volume.options)),
        "differences": to_json_data(findings.differences),
        "skipped": list(findings.skipped),
    }
