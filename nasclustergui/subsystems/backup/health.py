"""The problems and events of backup jobs. Without jobs, only failover volumes are a problem."""

from collections.abc import Collection, Iterator
from dataclasses import replace

from nasclustergui.core.events import Action, Event, Problem, Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.missing_packages import MissingPackages
from nasclustergui.core.units import short_time
from nasclustergui.subsystems.backup.causes import RESTIC_MISSING, cause_advice, cause_text, warning_text
from nasclustergui.subsystems.backup.commands import job_file, timer_unit
from nasclustergui.subsystems.backup.model import (
    BackupJob,
    BackupNode,
    BackupState,
    JobNode,
    JobStatus,
    RunKind,
    RunOutcome,
)
from nasclustergui.subsystems.backup.texts import result_text, unknown_results_text
from nasclustergui.subsystems.backup.validation import brick_disk_warnings, no_ready_node_text

SHOW_JOB_ACTION = "backup.show"
INSTALL_ACTION = "backup.install"
CREATE_ACTION = "backup.create"
UNSAVED_VOLUME_KEY_PREFIX = "backup/volume:"
DAMAGE_CAUSES = ("repository-damaged", "restore-mismatch", "damage-found")


def problems(state: BackupState, unreachable: Collection[str]) -> tuple[Problem, ...]:
    of_jobs = (problem for status in state.jobs for problem in job_problems(state, status))
    return (*of_jobs, *_node_problems(state), *_unsaved_volume_problems(state))


def _unsaved_volume_problems(state: BackupState) -> Iterator[Problem]:
    """A node that does not respond has a problem of its own, and may have made a backup."""
    for volume in sorted({volume for node in state.nodes for volume in node.failover_addresses}):
        statuses = [status for status in state.jobs if any(source.volume == volume for source in status.job.sources)]
        saved = (source.volume for status in statuses for source in status.repository.sources)
        if volume in saved or any(status.unread_nodes or not status.ready_nodes for status in statuses):
            continue
        title = _("Failover volume {volume} has no backup")
        if not all(status.repository.time for status in statuses):
            title = _("No backup of failover volume {volume} is known")
        action = Action(CREATE_ACTION, volume, _("Create backup job…"))
        advice = _("Create a backup job with a target outside the cluster.")
        if statuses:
            action = Action(SHOW_JOB_ACTION, statuses[0].name, _("Show job"))
            advice = _("Run backup job {name}.").format(name=statuses[0].name)
        yield Problem(
            key=f"{UNSAVED_VOLUME_KEY_PREFIX}{volume}",
            severity=Severity.WARN,
            title=title.format(volume=volume),
            text=_("Damage to its file system would reach all three copies, and its snapshots too."),
            advice=(advice,),
            action=action,
            subject=volume,
        )


def job_problems(state: BackupState, status: JobStatus) -> Iterator[Problem]:
    return (problem for _label, problem in labelled_problems(state, status))


def labelled_problems(state: BackupState, status: JobStatus) -> Iterator[tuple[str, Problem]]:
    """Yield the job's problems, the most important first, each with a short label for a status column."""

    def problem(key: str, title: str, text: str, advice: str, severity: Severity = Severity.WARN) -> Problem:
        action = Action(SHOW_JOB_ACTION, status.name, _("Show job"))
        title = title.format(name=status.name)
        return Problem(
            key=f"backup/{status.name}/{key}",
            severity=severity,
            title=title,
            text=text,
            advice=(advice,),
            action=action,
            subject=status.name,
        )

    last_backup = _last_backup_text(status)
    if fault := status.drill_fault:
        severity = Severity.CRITICAL if fault.cause in DAMAGE_CAUSES else Severity.WARN
        title = _("The restore drill of {name} failed")
        label = _("Drill failed")
        if fault.cause == "damage-found":
            title = _("The backups of {name} may be damaged")
            label = _("May be damaged")
        yield label, problem("drill", title, cause_text(fault), cause_advice(fault), severity)
    if failed := status.failure(RunKind.BACKUP):
        text = cause_text(failed.fault)
        if failed.fault.cause != "saved-after-failed-drill":  # The last backup is the one in doubt.
            text = join_sentences(text, last_backup)
        failure = problem("failed", _("Backup job {name} failed"), text, cause_advice(failed.fault))
        if failed.fault.cause == RESTIC_MISSING:
            failure = replace(failure, action=MissingPackages.named("restic", nodes=status.job.node_names).action)
        yield _("Failed"), failure
    if status.running and status.running.stuck_since:
        text = _("It has made no progress since {time}.").format(time=short_time(status.running.stuck_since))
        advice = _("Check that the target and the volumes respond. Then cancel the run, and start it again.")
        yield _("Stuck"), problem("stuck", _("Backup job {name} is stuck"), text, advice)
    if status.nodes_ahead:
        title = _("Backup job {name} has results that are dated in the future")
        text = _("They do not count. The clock is or was ahead on {nodes}, or this workstation's clock is behind.")
        advice = _("Correct the clocks. If the warning stays, run “nasclustergui backup install”.")
        yield _("Wrong clock"), problem("clock", title, text.format(nodes=", ".join(status.nodes_ahead)), advice)
    if missing := status.missing_backup:
        title = _("The last backup of {name} is missing")
        text = _("The target has no good backup from the run of {time}.").format(time=short_time(missing.started))
        advice = _("Unless you have changed the target, find out what removed the backup. Then run the job again.")
        yield _("Backup missing"), problem("missing", title, join_sentences(text, last_backup), advice)
    if not state.readable_nodes and not status.broken_nodes:
        title = _("It is unknown whether backup job {name} can run")
        text = _("No node has reported its backup jobs.")
        yield _("Unknown"), problem("nodes", title, text, _("Check that the nodes respond."), Severity.UNKNOWN)
        return
    if not status.ready_nodes:
        advice = _("Bring one of them back, or edit the job.")
        if status.broken_nodes:
            advice = _("Use “Update cluster…”, or “nasclustergui backup install”.")
        yield _("Cannot run"), problem("nodes", _("Backup job {name} cannot run"), no_ready_node_text(status), advice)
        return
    if not failed and status.is_overdue(RunKind.BACKUP):
        label = _("Overdue")
        title = _("Backup job {name} is overdue")
        text = last_backup
        if status.unread_nodes:
            label = _("Unknown")
            title = _("No recent backup of {name} is known")
            text = join_sentences(unknown_results_text(status), last_backup)
        yield label, problem("overdue", title, text, _("Run the job again."))
    if status.repository.retention_paused:
        title = _("Backup job {name} found unusually many changes")
        text = _("Retention is paused, so that the earlier backups are kept. Moved folders count as changes too.")
        advice = _("Check the files for ransomware or accidental deletion. Then restore them, or resume retention.")
        yield _("Retention paused"), problem("unusual", title, text, advice)
    if not fault and not status.repository.lacks_good_backup and status.is_overdue(RunKind.DRILL):
        title = _("The restore drill of {name} is overdue")
        text = _("It is not known whether the recent backups can be restored.")
        label = _("Drill overdue")
        if status.unread_nodes:
            label = _("Unknown")
            title = _("No recent restore drill of {name} is known")
            text = unknown_results_text(status)
        yield label, problem("drill-overdue", title, text, _("Run a drill."))
    for warning in brick_disk_warnings(state, status.job):
        yield _("Unsafe target"), problem("brick-disk", warning.title, warning.text, _("Select another disk."))
    if differing := [node.name for node in state.readable_nodes if not matches_job(node, status.job)]:
        title = _("Backup job {name} needs repair")
        text = _("Its settings, timers or programs are missing or outdated on {nodes}.")
        advice = _("Use “Repair…” on the Backup jobs tab, or “nasclustergui backup repair”.")
        yield _("Needs repair"), problem("repair", title, text.format(nodes=", ".join(differing)), advice)
    if hold := status.alarm_hold:
        title = _("The last run of backup job {name} kept all earlier backups")
        advice = _("Check that CTDB is healthy on the job's nodes. The next run tries again.")
        severity = Severity.WARN
        if hold.cause == "alarm-open":  # The alarm is a problem of its own, and may have been answered since.
            advice = _("Retention resumes with the first run after the alarm has been answered.")
            severity = Severity.INFO
        yield _("Retention paused"), problem("alarm", title, warning_text(hold), advice, severity)


def _last_backup_text(status: JobStatus) -> str:
    if at := status.last_success(RunKind.BACKUP):
        return _("Last good backup: {time}.").format(time=short_time(at))
    return _("No good backup is known.")


def matches_job(node: BackupNode, job: BackupJob) -> bool:
    """Return whether the node has everything for a job that names it, or nothing of one that does not."""
    if node.name not in job.node_names:
        return node.report(job.name) is None
    timed_kinds = tuple(kind for kind in RunKind if timer_unit(job.name, kind) in node.active_timers)
    return (
        node.stored_job(job.name) == job
        and any(_is_same_member(node, member) for member in job.nodes)
        and timed_kinds == job.scheduled_kinds
        and "restic" not in node.missing_programs
    )


def _is_same_member(node: BackupNode, member: JobNode) -> bool:
    has_other_number = len({node.ctdb_number, member.ctdb_number} - {None}) > 1
    return (node.name, node.uuid) == (member.name, member.uuid) and not has_other_number


def _node_problems(state: BackupState) -> Iterator[Problem]:
    job_nodes = {name for status in state.jobs for name in status.job.node_names}
    for node in state.nodes:
        text = node.error if node.has_runner_failed or node.name in job_nodes else ""
        if invalid := [report.name for report in node.reports if not state.find_job(report.name)]:
            text = _("{file} is invalid. Correct it, or delete the job.").format(file=job_file(invalid[0]))
        if not text:
            continue
        action = Action("backup.read", "", _("Refresh"))
        if node.has_runner_failed and node.has_newer_runner:
            text = join_sentences(text, _("Update the application on this workstation."))
        elif node.has_runner_failed:
            action = Action(INSTALL_ACTION, "", _("Reinstall…"))
        title = _("The backup jobs on {node} cannot be read").format(node=node.name)
        yield Problem(
            key=f"backup/node:{node.name}",
            severity=Severity.WARN,
            title=title,
            text=text,
            action=action,
            subject=node.name,
            hidden_by_outage_of=node.name,
            silenced_with_nodes=(node.name,),
        )


def events(before: BackupState, state: BackupState) -> tuple[Event, ...]:
    """Report the runs that have succeeded. Failures are problems."""
    titles = {
        RunKind.BACKUP: _("Backup job {name} succeeded"),
        RunKind.DRILL: _("The restore drill of {name} passed"),
    }
    return tuple(
        Event(
            run.finished,
            Severity.OK,
            title=titles[run.kind].format(name=status.name),
            text=result_text(run),
            subject=status.name,
        )
        for status in state.jobs
        if (earlier := before.find_job(status.name))
        for run in status.results
        if run.outcome is RunOutcome.SUCCEEDED and run not in earlier.results
    )
