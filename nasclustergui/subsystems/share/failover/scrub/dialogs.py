"""The dialog for a failover volume's scrub schedule."""

from PySide6.QtCore import QSize

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.share.failover.scrub.plans import plan_schedule_scrub
from nasclustergui.subsystems.share.failover.scrub.texts import schedule_text
from nasclustergui.subsystems.share.table import ShareDialogContext
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.widgets.fields import combo

_USUAL_DAYS = (7, 14, 30, 90)


class ScrubScheduleDialog(FormDialog):
    def __init__(self, context: ShareDialogContext, name: str) -> None:
        title = _("Set the scrub schedule of failover volume {volume}").format(volume=name)
        description = _("A scrub reads all data and compares it with its checksums. It begins at night.")
        super().__init__(title, description, context.profile, QSize(720, 0), context.parent)
        self._state = context.state
        self._name = name
        report = context.state.require_failover_volume(name).scrub
        current = report.interval_days if report else 0
        choices = [*sorted({*_USUAL_DAYS, current} - {0}), 0]
        self.days = combo((schedule_text(days), days) for days in choices)
        self.days.setCurrentIndex(choices.index(current))
        self.build_layout(self.add_field("days", _("Schedule"), self.days))

    def make_plan(self) -> Plan:
        return plan_schedule_scrub(self._state, self._name, self.days.currentData(), self._cluster_name)
