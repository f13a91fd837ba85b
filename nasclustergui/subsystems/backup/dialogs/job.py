"""The dialogs that create or edit a backup job, and that attach a repository."""

from collections.abc import Callable, Sequence
from dataclasses import asdict, replace

from PySide6.QtCore import QSize, Qt
from PySide6.QtWidgets import QLineEdit, QSpinBox

from nasclustergui.core.i18n import _
from nasclustergui.core.object_storage import OfferedBucket
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.backup.commands import JobCredentials
from nasclustergui.subsystems.backup.dialogs.fields import CheckList, ScheduleFields
from nasclustergui.subsystems.backup.dialogs.retention import RetentionPreviewDialog
from nasclustergui.subsystems.backup.dialogs.target_fields import TargetFields
from nasclustergui.subsystems.backup.exclusions import ExclusionSample
from nasclustergui.subsystems.backup.manager import BackupManager
from nasclustergui.subsystems.backup.model import (
    BackupJob,
    BackupSource,
    BackupState,
    BackupTarget,
    Retention,
    TargetDisk,
    TargetKind,
)
from nasclustergui.subsystems.backup.plans.jobs import plan_attach_repository, plan_create_job, plan_edit_job
from nasclustergui.subsystems.backup.read import read_target_disks
from nasclustergui.subsystems.backup.texts import retention_labels
from nasclustergui.subsystems.backup.validation import (
    cluster_time_zone,
    default_job,
    default_read_percent,
    require_valid_name,
)
from nasclustergui.ui.dialogs.form import DialogContext, FormDialog
from nasclustergui.ui.widgets.list_fields import LinesEdit
from nasclustergui.ui.widgets.parts import Label, as_widget, button, col, side_by_side

BackupContext = DialogContext[BackupState, BackupManager]
PlanExtension = Callable[[Plan, BackupJob], Plan]  # Adds what other subsystems need for a job


class _RepositoryForm(FormDialog):
    """A form with a job's name and target. Without a `name`, the job is new."""

    def __init__(
        self,
        context: BackupContext,
        name: str,
        title: str,
        description: str,
        *,
        width: int,
        buckets: Sequence[OfferedBucket] = (),
    ) -> None:
        super().__init__(title, description, context.profile, QSize(width, 0), context.parent)
        self._state = context.state
        new_job = default_job(context.state, "", BackupTarget(TargetKind.DISK))
        self._job = context.state.require_job(name).job if name else new_job
        self.name = QLineEdit(name)
        self.name.setEnabled(not name)
        self.add_field("name", _("Name"), self.name)
        self.target = TargetFields(self, context.state, self._job, buckets)
        self._disk_reader = context.reader
        self.target.search_button.clicked.connect(self._read_disks)
        self._read_disks()

    def _read_disks(self) -> None:
        self.target.disk.setPlaceholderText(_("Loading…"))
        self._disk_reader.read(
            self,
            lambda manager, job: read_target_disks(manager.nodes, self._state, job),
            self._show_disks,
            lambda _error: self._show_disks(()),
        )

    def _show_disks(self, disks: tuple[TargetDisk, ...]) -> None:
        self.target.add_disks(disks)
        self.target.show_fields_of_kind(self.name.text())

    def refresh(self) -> None:
        self.target.show_fields_of_kind(self.name.text())
        super().refresh()

    def _job_with_target(self) -> BackupJob:
        name = self.name.text().strip()
        require_valid_name(name)
        return self.target.applied_to(replace(self._job, name=name))


class AttachRepositoryDialog(_RepositoryForm):
    def __init__(self, context: BackupContext) -> None:
        description = _(
            "Makes existing backups available for a restore. Use the name and values of the recovery sheet."
        )
        super().__init__(context, name="", title=_("Attach repository"), description=description, width=600)
        self.build_layout(self.fields["name"], self.target.widget)

    def make_plan(self) -> Plan:
        job = self._job_with_target()
        return plan_attach_repository(self._state, job, self.target.credentials(), self._cluster_name)


class BackupJobDialog(_RepositoryForm):
    """Creates a job, or edits the job `name`, which has the `stored` credentials. A new job has `selected` sources."""

    def __init__(
        self,
        context: BackupContext,
        choices: Sequence[BackupSource] = (),
        extend_plan: PlanExtension = lambda plan, _job: plan,
        name: str = "",
        stored: JobCredentials | None = None,
        buckets: Sequence[OfferedBucket] = (),
        selected: Sequence[BackupSource] = (),
    ) -> None:
        title = _("Edit backup job {name}").format(name=name) if name else _("Create backup job")
        description = _("The nodes back up with restic, encrypted, even while this application is closed.")
        super().__init__(context, name, title, description, width=900, buckets=buckets)
        self._context = context
        self._extend_plan = extend_plan
        self._stored = stored or {}
        job = self._job
        zone = cluster_time_zone(context.state)
        labels = {source: _source_label(source) for source in (*job.sources, *selected, *choices)}
        self.sources = CheckList(labels, job.sources or selected, self.refresh, rows=4)
        self.excludes = LinesEdit(2)
        self.excludes.set_lines(job.excludes)
        self.schedule = ScheduleFields(self, "schedule", _("Schedule"), job.schedule, zone)
        self.drill = ScheduleFields(self, "drill", _("Restore drill"), job.drill, zone)
        self.drill_percent = QSpinBox(minimum=1, maximum=100, value=job.drill.read_percent)
        self._default_percent = job.drill.read_percent
        if not name:
            self.target.kind_combo.currentIndexChanged.connect(self._follow_default_percent)
        self.upload_limit = _count_box(job.upload_limit_kib, maximum=9_999_999)
        self.upload_limit.setSpecialValueText(_("Unlimited"))
        self.keep = {rule: _count_box(count, maximum=9999) for rule, count in asdict(job.retention).items()}
        settings = col(
            self.fields["name"],
            self.add_field("sources", _("Sources"), self.sources),
            self.add_field("exclude", _("Exclusions, one per line, such as *.tmp"), self.excludes),
            side_by_side(*self.schedule.fields, self.add_field("limit", _("Upload (KiB/s)"), self.upload_limit)),
            side_by_side(
                *self.drill.fields, self.add_field("drill-percent", _("Data to check (%)"), self.drill_percent)
            ),
            gap=12,
        )
        self.build_layout(
            side_by_side(as_widget(settings), self.target.widget, gap=28),
            Label(_("Backups to keep"), "strong"),
            side_by_side(*(self.add_field(rule, label, self.keep[rule]) for rule, label in retention_labels().items())),
            buttons=[button(_("Preview retention"), icon="history", on_click=self._preview)] if name else [],
        )

    def make_plan(self) -> Plan:
        job = replace(
            self._job_with_target(),
            sources=self.sources.checked(),
            excludes=self.excludes.lines(),
            upload_limit_kib=self.upload_limit.value(),
            retention=self._retention(),
            schedule=self.schedule.schedule(),
            drill=replace(self.drill.schedule(), read_percent=self.drill_percent.value()),
        )
        entered = self.target.credentials()
        if self._job.name:
            plan = plan_edit_job(
                self._state, job, self._stored, entered, self._cluster_name, sample=ExclusionSample(job)
            )
        else:
            plan = plan_create_job(self._state, job, entered, self._cluster_name, sample=ExclusionSample(job))
        return self._extend_plan(plan, job)

    def _follow_default_percent(self) -> None:
        """Show the default for the kind of target, unless the user has entered another value."""
        is_unchanged = self.drill_percent.value() == self._default_percent
        self._default_percent = default_read_percent(self.target.kind)
        if is_unchanged:
            self.drill_percent.setValue(self._default_percent)

    def _retention(self) -> Retention:
        return Retention(**{rule: box.value() for rule, box in self.keep.items()})

    def _preview(self) -> None:
        dialog = RetentionPreviewDialog(self._context._replace(parent=self), self._job.name, self._retention())
        dialog.setAttribute(Qt.WidgetAttribute.WA_DeleteOnClose)
        dialog.open()


def _count_box(value: int, maximum: int) -> QSpinBox:
    return QSpinBox(maximum=max(value, maximum), value=value)


def _source_label(source: BackupSource) -> str:
    if source.share:
        return _("Share {name}").format(name=f"{source.share} ({source.location})")
    return _("Volume {name}").format(name=source.location)
