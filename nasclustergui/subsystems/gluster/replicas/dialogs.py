"""The dialogs that start or schedule a verification, and that choose the source of a repair."""

from collections.abc import Callable

from PySide6.QtWidgets import QCheckBox, QSpinBox, QWidget

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.text import printable
from nasclustergui.subsystems.gluster.dialogs.base import CompactPlanDialog
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.replicas import text
from nasclustergui.subsystems.gluster.replicas.model import (
    MAX_RATE,
    ContentScope,
    ReplicaDifference,
    VerifyPeriod,
    VerifySchedule,
)
from nasclustergui.ui.widgets.parts import Field, Label, combo


class _ScanDialog(CompactPlanDialog):
    """Has the fields for what is compared and how fast, preset from the volume's schedule."""

    def __init__(self, title: str, volume: Volume, profile: Profile | None, parent: QWidget) -> None:
        description = _("Compares the bricks with each other, to find lost writes that self-heal does not know of.")
        super().__init__(title.format(volume=volume.name), description, profile, parent)
        self._preset = VerifySchedule.from_options(volume.options) or VerifySchedule(VerifyPeriod.MONTHLY)
        scopes = [ContentScope.NONE] if volume.disperse else list(ContentScope)
        self.scope = combo((text.scope_labels()[scope], scope.value) for scope in scopes)
        self.scope.setCurrentIndex(max(0, self.scope.findData(self._preset.content.value)))
        self.rate = QSpinBox(maximum=MAX_RATE, suffix=" MiB/s", value=self._preset.rate)
        self.rate.setSpecialValueText(_("No limit"))
        self.fields = {
            "content": Field(_("Compare"), self.scope, text.dispersed_text() if volume.disperse else ""),
            "rate": Field(_("Speed limit for each brick"), self.rate),
        }

    def _content_scope(self) -> ContentScope:
        return ContentScope(self.scope.currentData())


class VerifyDialog(_ScanDialog):
    def __init__(
        self,
        volume: Volume,
        plan_factory: Callable[[ContentScope, int], Plan],
        profile: Profile | None,
        parent: QWidget,
    ) -> None:
        super().__init__(_("Start verifying {volume}"), volume, profile, parent)
        self.set_form(list(self.fields.values()), lambda: plan_factory(self._content_scope(), self.rate.value()))


class VerifyScheduleDialog(_ScanDialog):
    def __init__(
        self,
        volume: Volume,
        plan_factory: Callable[[VerifySchedule | None], Plan],
        profile: Profile | None,
        parent: QWidget,
    ) -> None:
        super().__init__(_("Change the verification schedule of {volume}"), volume, profile, parent)
        periods = [(label, period.value) for period, label in text.period_labels().items()]
        self.period = combo([*periods, (_("Off"), "")])
        self.period.setCurrentIndex(self.period.findData(self._preset.period.value))
        self.hour = QSpinBox(maximum=23, suffix=":00", value=self._preset.hour)
        self.fields = {"period": Field(_("Schedule"), self.period), "hour": Field(_("Time"), self.hour), **self.fields}
        self.period.currentIndexChanged.connect(self._enable_fields)
        self.set_form(list(self.fields.values()), lambda: plan_factory(self._schedule()))

    def _enable_fields(self) -> None:
        for widget in (self.hour, self.scope, self.rate):
            widget.setEnabled(bool(self.period.currentData()))

    def _schedule(self) -> VerifySchedule | None:
        if period := self.period.currentData():
            return VerifySchedule(VerifyPeriod(period), self.hour.value(), self._content_scope(), self.rate.value())
        return None


class RepairSourceDialog(CompactPlanDialog):
    """`plan_factory` gets the paths, or none for all that lack a majority, and the chosen brick."""

    def __init__(
        self,
        difference: ReplicaDifference,
        plan_factory: Callable[[list[str], str], Plan],
        profile: Profile | None,
        parent: QWidget,
    ) -> None:
        super().__init__(_("Choose the right copy"), printable(difference.path), profile, parent)
        self.source = combo((copy.brick, copy.brick) for copy in difference.copies)
        self.source.setCurrentIndex(-1)
        self.for_all = QCheckBox(_("For all entries of this set that have no majority"))
        self.for_all.setEnabled(not difference.is_decided)
        self.fields = {"source": Field(_("Repair from"), self.source)}

        def build_plan() -> Plan:
            if not self.source.currentData():
                raise InvalidInput(_("Choose the brick whose copy is right."))
            return plan_factory([] if self.for_all.isChecked() else [difference.path], self.source.currentData())

        lines = text.copy_lines(difference)
        if not difference.is_decided:
            lines.append(text.no_majority_explanation())
        labels = [Label(line, "body", "text_secondary", wrap=True) for line in lines]
        self.set_form([*labels, self.fields["source"], self.for_all], build_plan)
