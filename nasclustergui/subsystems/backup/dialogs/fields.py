"""Editors for a job's sources, nodes and schedules."""

from collections.abc import Callable, Collection, Mapping

from PySide6.QtWidgets import QCheckBox, QLineEdit

from nasclustergui.core.i18n import _
from nasclustergui.core.text import printable
from nasclustergui.subsystems.backup.model import RunSchedule
from nasclustergui.subsystems.backup.schedule import (
    HOURLY,
    OFF,
    frequency_and_time,
    frequency_labels,
    schedule_zone,
    with_rule,
)
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, as_widget, col, combo
from nasclustergui.ui.widgets.scrolling import FormScrollArea

_ROW_HEIGHT = 24


class CheckList[T](FormScrollArea):
    """A check box for each item. It scrolls if there are more than `rows`."""

    def __init__(
        self, labels: Mapping[T, str], checked: Collection[T], on_change: Callable[[], None], rows: int
    ) -> None:
        self.boxes = {item: QCheckBox(printable(label).replace("&", "&&")) for item, label in labels.items()}
        super().__init__(as_widget(col(*self.boxes.values(), FLEXIBLE_SPACE, gap=2)))
        self.setFixedHeight(theme.px(_ROW_HEIGHT * min(len(labels), rows) + _ROW_HEIGHT // 2))
        for item, box in self.boxes.items():
            box.setChecked(item in checked)
            box.toggled.connect(lambda _checked: on_change())

    def checked(self) -> tuple[T, ...]:
        return tuple(item for item, box in self.boxes.items() if box.isChecked())


class ScheduleFields[S: RunSchedule]:
    """Adds a frequency and a time of day to a form, which shows `fields`."""

    def __init__(self, form: FormDialog, name: str, title: str, schedule: S, default_zone: str) -> None:
        self._name = name
        self._schedule = schedule
        self._zone = schedule_zone(schedule) or default_zone
        frequency, time = frequency_and_time(schedule)
        self.frequency = combo((label, key) for key, label in frequency_labels().items())
        self.frequency.setCurrentIndex(self.frequency.findData(frequency))
        self.time = QLineEdit(time or "01:00")
        self.time.setEnabled(bool(time))
        self.frequency.currentIndexChanged.connect(lambda _index: self.time.setEnabled(self._has_time))
        self.fields = (
            form.add_field(f"{name}-frequency", title, self.frequency),
            form.add_field(name, _("Time ({zone})").format(zone=self._zone), self.time),
        )

    @property
    def _has_time(self) -> bool:
        return self.frequency.currentData() not in (OFF, HOURLY)

    def schedule(self) -> S:
        rule = f"{self.frequency.currentData()} {self.time.text() if self._has_time else ''}"
        return with_rule(self._schedule, rule, self._zone, field=self._name)
