"""The dialogs that create and schedule the snapshots of a share."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QLineEdit

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.snapshot_schedules import SchedulePeriod, describe_schedule
from nasclustergui.subsystems.share.config.subvolumes import share_schedules
from nasclustergui.subsystems.share.subvolumes import plans
from nasclustergui.subsystems.share.table import ShareDialogContext
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.plans.snapshot_schedule import ScheduleDialog
from nasclustergui.ui.widgets.fields import combo


class CreateShareSnapshotDialog(FormDialog):
    def __init__(self, context: ShareDialogContext, name: str) -> None:
        title = _("Create a snapshot of share {name}").format(name=name)
        description = _("A read-only copy of the share as it is now. Clients keep working.")
        super().__init__(title, description, context.profile, QSize(600, 0), context.parent)
        self._state = context.state
        self._name = name
        self.label = QLineEdit(plans.DEFAULT_LABEL)
        self.build_layout(self.add_field("label", _("Label"), self.label, _("The time is added to form the name.")))

    def make_plan(self) -> Plan:
        return plans.plan_create_snapshot(self._state, self._name, self.label.text().strip(), self._cluster_name)


class ShareScheduleDialog(ScheduleDialog):
    def __init__(self, context: ShareDialogContext, name: str) -> None:
        existing = share_schedules(context.state.require_share(name))
        super().__init__(
            name,
            existing,
            next(iter(existing), SchedulePeriod.DAILY),
            lambda schedule: plans.plan_schedule_snapshots(context.state, name, schedule, context.profile.name),
            context.profile,
            context.parent,
        )


class RemoveShareScheduleDialog(FormDialog):
    def __init__(self, context: ShareDialogContext, name: str) -> None:
        title = _("Remove a snapshot schedule of {name}").format(name=name)
        description = _("Its snapshots are kept until you delete them")
        super().__init__(title, description, context.profile, QSize(600, 0), context.parent)
        self._state = context.state
        self._name = name
        schedules = share_schedules(context.state.require_share(name))
        self.period = combo((describe_schedule(schedule), period.value) for period, schedule in schedules.items())
        self.build_layout(self.add_field("period", _("Schedule"), self.period))

    def make_plan(self) -> Plan:
        period = SchedulePeriod(self.period.currentData() or SchedulePeriod.DAILY)
        return plans.plan_unschedule_snapshots(self._state, self._name, period, self._cluster_name)
