"""The actions of the Backup jobs tab."""

from functools import partial

from nasclustergui.core.actions import RowAction, dialogs_in
from nasclustergui.core.events import Action
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.backup.commands import RUNNER
from nasclustergui.subsystems.backup.model import JobStatus
from nasclustergui.subsystems.backup.plans import jobs, runs
from nasclustergui.subsystems.backup.validation import no_good_backup_text

RUN_ACTION = "backup.run"
DRILL_ACTION = "backup.drill"
SHEET_ACTION = "backup.sheet"
RECOVERY_ACTION = "restore.all"
_dialog = dialogs_in("nasclustergui.subsystems.backup.dialogs")


def job_actions() -> list[RowAction]:
    on_table = partial(RowAction, needs_no_selection=True, menu_group="table")
    on_repository = partial(RowAction, menu_group="repository")
    return [
        RowAction("run", _("Back up now…"), "play", runs.plan_run_backup, has_button=True),
        RowAction("drill", _("Run drill…"), "shield-check", runs.plan_run_drill, has_button=True, keywords="verify"),
        RowAction("edit", _("Edit…"), "pencil", has_button=True),
        RowAction("cancel", _("Cancel run…"), "circle-stop", runs.plan_cancel_run),
        on_repository("sheet", _("Save recovery sheet…"), "file-text", has_button=True, keywords="password"),
        on_repository(
            "recover",
            _("Restore everything…"),
            "life-buoy",
            keywords="disaster recovery new cluster",
            unavailable_reason=lambda _state, status: nothing_to_restore_text(status),
        ),
        on_repository("preview", _("Preview retention"), "history", keywords="backups snapshots"),
        on_repository("resume", _("Resume retention…"), "play", runs.plan_resume_retention),
        on_repository("unlock", _("Remove stale locks…"), "lock-open", runs.plan_unlock, extra_args=(False,)),
        on_repository("repair", _("Repair…"), "wrench"),
        on_table("create", _("Create backup job…"), "plus", keywords="new restic"),
        on_table("attach", _("Attach repository…"), "link", _dialog("job:AttachRepositoryDialog"), keywords="restic"),
        RowAction("remove", _("Delete…"), "trash-2", jobs.plan_delete_job, button_kind="danger-quiet"),
    ]


def nothing_to_restore_text(status: JobStatus) -> str:
    """A backup that is not confirmed as complete can still be restored."""
    return "" if status.repository.volumes else no_good_backup_text(status)


def next_action(plan: Plan) -> tuple[str, Action] | None:
    """Offer the recovery sheet of a new repository."""
    for step in plan.steps:
        if step.command.argv[:2] == (RUNNER, "init"):
            text = _("The job is set up. Keep its recovery sheet outside the cluster.")
            return text, Action(SHEET_ACTION, step.command.argv[2], _("Save recovery sheet…"))
    return None
