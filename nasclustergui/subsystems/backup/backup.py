"""What a cluster backup saves of the backup jobs: their settings, credentials and timers, and the runner."""

from collections.abc import Iterator

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.machines.units import UnitVerb, unit_command
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.backup import BackupService, RestoreSteps, RestoreTarget
from nasclustergui.subsystem.rebuild import RebuildStage
from nasclustergui.subsystems.backup import commands
from nasclustergui.subsystems.backup.model import BackupState

_ITEM_PREFIX = "restic:"
# The state lacks the jobs of a node whose runner answers too late, although their files are saved.
_LIST_JOBS = f"ls {commands.JOBS_DIR} 2>/dev/null | sed 's/^/@item {_ITEM_PREFIX}/'"


def backup_services() -> Iterator[BackupService]:
    templates = (f"{commands.UNITS_DIR}/{pattern}" for pattern in commands.SERVICE_PATTERNS)
    yield BackupService(
        key="backup-jobs",
        title=_("Backup jobs"),
        stage=RebuildStage.MONITORING,
        units=commands.TIMER_PATTERNS,
        paths=(commands.JOBS_DIR, commands.NOTES_DIR, commands.LIBRARY_DIR, commands.RUNNER, *templates),
        packages=("restic", "python3", "openssh-client"),
        facts_script=_LIST_JOBS,
        presence_test=f"ls {commands.job_file('*')} || ls {commands.note_file('*')}",
        read_steps=_read_restore_steps,
    )


def _read_restore_steps(_cluster: Cluster, target: RestoreTarget, _job: Job) -> RestoreSteps:
    """Otherwise, the nodes would know of no backup for up to an hour."""
    title = _("List the backups in the repositories")
    command = unit_command(UnitVerb.START, commands.REFRESH_SERVICE, wait=False)
    reason = _("The restore does not wait for targets that may be unreachable.")
    nodes = (node for node, saved in target.saved.items() if commands.REFRESH_TIMER in saved.enabled_units)
    return RestoreSteps(
        after_start=tuple(Step(title, node, command, driver="nodes", unverified_reason=reason) for node in nodes)
    )


def backup_items(state: BackupState) -> Iterator[str]:
    return (_ITEM_PREFIX + status.name for status in state.jobs)


def describe_backup_item(item: str) -> str:
    return _("backup job {name}").format(name=item.removeprefix(_ITEM_PREFIX))
