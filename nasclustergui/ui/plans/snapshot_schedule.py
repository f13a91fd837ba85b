"""The dialog that schedules snapshots."""

from collections.abc import Callable

from PySide6.QtCore import QSize, QTime
from PySide6.QtWidgets import QSpinBox, QTimeEdit, QWidget

from nasclustergui.core.i18n import _, pgettext
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.snapshot_schedules import (
    DEFAULT_KEEP_COUNTS,
    MAX_KEEP_COUNT,
    SchedulePeriod,
    SnapshotSchedule,
    day_names,
)
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Field, Label, combo, row


class ScheduleDialog(FormDialog):
    """Creates or edits a snapshot schedule. A volume or share has at most one schedule per period."""

    def __init__(
        self,
        volume: str,
        existing: dict[SchedulePeriod, SnapshotSchedule],
        period: SchedulePeriod,
        plan_factory: Callable[[SnapshotSchedule], Plan],
        profile: Profile | None,
        parent: QWidget,
    ) -> None:
        """`volume` may also name a share. `existing` holds its schedules, and `period` is selected initially."""
        subtitle = _("A timer on the nodes takes the snapshots, even when the application is not running.")
        super().__init__(
            _("Schedule snapshots of {volume}").format(volume=volume), subtitle, profile, QSize(600, 0), parent
        )
        self._plan_factory = plan_factory
        self._volume = volume
        self._existing = existing
        periods = {
            _("Hourly"): SchedulePeriod.HOURLY,
            _("Daily"): SchedulePeriod.DAILY,
            _("Weekly"): SchedulePeriod.WEEKLY,
        }
        self.period = combo(periods.items())
        self.day = combo((name, n) for n, name in enumerate(day_names()))
        self.time_edit = QTimeEdit()
        self.minute = QSpinBox(minimum=0, maximum=59)
        self.time_edit.setDisplayFormat("HH:mm")
        self.keep_count = QSpinBox(minimum=1, maximum=MAX_KEEP_COUNT)
        self._period_field = Field(_("Frequency"), self.period)
        self._day_field = Field(pgettext("weekday", "Day"), self.day)
        self._time_field = Field(_("Time (node time zone)"), self.time_edit)
        self._minute_field = Field(_("Minute"), self.minute)
        self._keep_field = Field(_("Snapshots to keep"), self.keep_count)
        self.fields = {"keep": self._keep_field, "at": self._time_field}
        self._retention_label = Label("", "caption", "text_muted", wrap=True)
        when = row(
            self._period_field,
            self._day_field,
            self._time_field,
            self._minute_field,
            self._keep_field,
            FLEXIBLE_SPACE,
            gap=16,
        )
        self.build_layout(when, self._retention_label)
        self.revalidate_on_change(*self.findChildren(QWidget))
        self.period.currentIndexChanged.connect(self._on_period_changed)
        self.period.setCurrentIndex(self.period.findData(period))
        self._on_period_changed()

    def make_plan(self) -> Plan:
        return self._plan_factory(self.schedule())

    def schedule(self) -> SnapshotSchedule:
        time = self.time_edit.time()
        period = SchedulePeriod(self.period.currentData())
        hourly = period is SchedulePeriod.HOURLY
        return SnapshotSchedule(
            self._volume,
            period,
            self.keep_count.value(),
            minute=self.minute.value() if hourly else time.minute(),
            hour=0 if hourly else time.hour(),
            weekday=self.day.currentData() if period is SchedulePeriod.WEEKLY else 0,
        )

    def _on_period_changed(self) -> None:
        period = SchedulePeriod(self.period.currentData())
        current = self._existing.get(period) or SnapshotSchedule(
            self._volume, period, DEFAULT_KEEP_COUNTS[period], hour=2
        )
        self.time_edit.setTime(QTime(current.hour, current.minute))
        self.minute.setValue(current.minute)
        self.day.setCurrentIndex(current.weekday)
        self.keep_count.setValue(current.keep)
        self._day_field.setVisible(period is SchedulePeriod.WEEKLY)
        self._time_field.setVisible(period is not SchedulePeriod.HOURLY)
        self._minute_field.setVisible(period is SchedulePeriod.HOURLY)
        text = _("This schedule already exists and will be changed.") if period in self._existing else ""
        retention_note = _("The schedule deletes only its own snapshots, and only after it has taken a new one.")
        self._retention_label.set_text(f"{text} {retention_note}".strip())
