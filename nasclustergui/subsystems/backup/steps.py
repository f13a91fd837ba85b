"""The steps that bring the nodes in line with a job's settings."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step, as_bookkeeping
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.machines.files import NO_BACKUP, files_deleted_postcondition, replace_file_step
from nasclustergui.machines.packages import install_step
from nasclustergui.machines.programs.catalog import BACKUP_RUNNER
from nasclustergui.machines.programs.steps import program_step
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.subsystems.backup import commands
from nasclustergui.subsystems.backup.commands import JobCredentials
from nasclustergui.subsystems.backup.model import BackupJob, BackupNode, BackupState, RunKind, TargetKind
from nasclustergui.subsystems.backup.validation import credential_files

DRIVER = "backup"
_MINIMUM_COPIES = 3  # Of a job's settings, on its own nodes or as notes


def missing_packages(node: BackupNode, job: BackupJob) -> tuple[str, ...]:
    packages = {"restic": "restic", "python3": "python3"}
    if job.target.kind is TargetKind.SFTP:
        packages["ssh"] = "openssh-client"
    return tuple(package for program, package in packages.items() if program in node.missing_programs)


def runner_steps(node: str) -> Iterator[Step]:
    yield program_step(BACKUP_RUNNER, node, _("Install the backup runner"), keep_newer=False)
    yield from activation_steps(node)


def missing_runner_steps(node: BackupNode) -> Iterator[Step]:
    if not node.is_runner_current:
        yield from runner_steps(node.name)
    elif node.lacks_refresh_timer:
        yield from activation_steps(node.name)


def activation_steps(node: str) -> Iterator[Step]:
    activate = shell('chmod 755 "$1" && systemctl daemon-reload', commands.RUNNER, timeout=180.0)
    responds = command_succeeds(_("The backup runner responds"), commands.runner_command("status"))
    yield Step(_("Activate the backup runner"), node, activate, driver="nodes").with_postconditions(responds)
    title = _("Start the hourly listing of the repositories")
    yield unit_step(node, title, UnitVerb.ENABLE_AND_RESTART, commands.REFRESH_TIMER)


def software_steps(node: BackupNode, job: BackupJob) -> Iterator[Step]:
    if packages := missing_packages(node, job):
        yield install_step(node.name, packages)
    yield from missing_runner_steps(node)


def settings_steps(node: BackupNode, job: BackupJob, credentials: JobCredentials) -> Iterator[Step]:
    """Write the job and these credentials. Until `commit_step`, a rollback restores the files and the timers."""
    yield Step(
        _("Prepare the job's folder"),
        node.name,
        commands.job_files_command("begin", job.name),
        driver="nodes",
        undo_text=_("Undo: restore the previous state"),
        undo_command=commands.job_files_command("rollback", job.name),
    )
    for file in credential_files(job.target.kind):
        if secret := credentials.get(file):
            path = f"{commands.job_dir(job.name)}/{file}"
            title = _("Write {file}").format(file=path)
            yield replace_file_step(
                node.name, title, path, "", secret=secret, backup_suffix=NO_BACKUP, show_content=False
            )
    yield job_file_step(node.name, job)


def job_file_step(node: str, job: BackupJob) -> Step:
    return _write_step(node, commands.job_file(job.name), commands.job_text(job), mode="600")


def repository_step(node: str, job: BackupJob, *, may_create: bool) -> Step:
    listing = commands.runner_command("snapshots", job.name)
    if may_create:
        step = Step(_("Create or open the repository"), node, commands.runner_command("init", job.name), DRIVER)
        return step.with_postconditions(command_succeeds(_("The repository can be opened"), listing))
    return Step(_("Open the repository"), node, listing, DRIVER)


def timer_steps(node: BackupNode, job: BackupJob) -> Iterator[Step]:
    stored = node.stored_job(job.name)
    started = []
    for kind in RunKind:
        unit = commands.timer_unit(job.name, kind)
        path = f"{commands.UNITS_DIR}/{unit}"
        calendar = job.schedule_of(kind).calendar
        is_active = unit in node.active_timers
        if calendar and not (is_active and stored and stored.schedule_of(kind).calendar == calendar):
            yield _write_step(node.name, path, commands.timer_text(job, kind), mode="644")
            started.append(unit)
        elif is_active and not calendar:
            yield unit_step(node.name, _("Stop {unit}").format(unit=unit), UnitVerb.DISABLE_NOW, unit)
            yield _delete_step(node.name, path)
    if started:
        yield unit_step(node.name, _("Start the job's timers"), UnitVerb.ENABLE_AND_RESTART, *started)


def commit_step(node: str, name: str) -> Step:
    command = commands.job_files_command("commit", name)
    return as_bookkeeping(Step(_("Update the job's metrics"), node, command, driver="nodes"))


def removal_step(node: str, name: str) -> Step:
    command = commands.job_files_command("delete", name)
    step = Step(_("Delete the job's settings, credentials and timers"), node, command, driver="nodes")
    return step.with_postconditions(files_deleted_postcondition(commands.job_dir(name)))


def other_node_steps(state: BackupState, job: BackupJob) -> Iterator[Step]:
    """Remove the job from the nodes that no longer run it, and update the notes."""
    others = [node for node in state.readable_nodes if node.name not in job.node_names]
    yield from (removal_step(node.name, job.name) for node in others if node.report(job.name))
    yield from note_steps(state, job)


def note_steps(state: BackupState, job: BackupJob) -> Iterator[Step]:
    """Keep enough notes of the job on other nodes (see `BackupNode.noted_jobs`)."""
    others = [node for node in state.readable_nodes if node.name not in job.node_names]
    others.sort(key=lambda node: node.noted_job(job.name) is None)
    own_count = len(state.readable_nodes) - len(others)
    keepers = others[: max(0, _MINIMUM_COPIES - own_count)]
    path = commands.note_file(job.name)
    for node in keepers:
        if node.noted_job(job.name) != job:
            yield as_bookkeeping(_write_step(node.name, path, commands.job_text(job), mode="600"))
    rest = tuple(node for node in state.nodes if node not in keepers)
    yield from note_removal_steps(replace(state, nodes=rest), job.name)


def note_removal_steps(state: BackupState, name: str) -> Iterator[Step]:
    for node in state.readable_nodes:
        if node.noted_job(name):
            yield as_bookkeeping(_delete_step(node.name, commands.note_file(name)))


def _write_step(node: str, path: str, text: str, *, mode: str) -> Step:
    return replace_file_step(node, _("Write {file}").format(file=path), path, text, mode=mode, backup_suffix=NO_BACKUP)


def _delete_step(node: str, path: str) -> Step:
    step = Step(_("Delete {file}").format(file=path), node, Command(("rm", "-f", "--", path)), driver="nodes")
    return step.with_postconditions(files_deleted_postcondition(path))
