"""The dialog for creating and editing a scaling policy."""

import math
from collections.abc import Sequence
from dataclasses import replace

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QLineEdit, QSpinBox

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.numbers import exact_number
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.scaling import columns
from nasclustergui.subsystems.scaling.history import PolicyPreview
from nasclustergui.subsystems.scaling.manager import ScalingManager
from nasclustergui.subsystems.scaling.model import ScalingPolicy, ScalingState
from nasclustergui.subsystems.scaling.plans import plan_save_policy
from nasclustergui.subsystems.scaling.schedule import SCHEDULE_EXAMPLE, format_schedule, parse_schedule
from nasclustergui.ui.dialogs.form import DialogContext
from nasclustergui.ui.plans.state_form import StateForm
from nasclustergui.ui.widgets.list_fields import LinesEdit
from nasclustergui.ui.widgets.parts import Label, button, col, combo, row, side_by_side, stretched

PREVIEW_DAYS = 1.0  # Days of history that the preview covers


class PolicyDialog(StateForm[ScalingState]):
    """Edits the policy of `service`, or creates one. It can preview the policy on the last day's measurements."""

    def __init__(
        self, context: DialogContext[ScalingState, ScalingManager], service: str = "", choices: Sequence[str] = ()
    ) -> None:
        """`choices` are the services to offer for a new policy, besides those that the engines have measured."""
        description = _("The service is scaled up above the upper threshold and scaled down below the lower one.")
        title = _("Scaling policy of {service}").format(service=service) if service else _("Create policy")
        super().__init__(context, title, description, QSize(720, 0))
        self._reader = context.reader
        current = context.state.policy(service) or ScalingPolicy(service)
        known = sorted({*choices, *(usage.service for usage in context.state.usage)})
        names = [service] if service else [name for name in known if context.state.policy(name) is None]
        self.service = combo((name, name) for name in names)
        self.service.setPlaceholderText(_("No service left to add a policy to"))
        self.query = QLineEdit(current.query)
        self.service.setEnabled(not service)
        # The data of each entry is (enabled, observe_only)
        modes = (_("Observe only"), (True, True)), (_("Scale"), (True, False)), (_("Off"), (False, True))
        self.mode = combo(modes)
        if not current.enabled:
            self.mode.setCurrentText(_("Off"))
        elif not current.observe_only:
            self.mode.setCurrentText(_("Scale"))
        metrics = (_("CPU (% of the task's limit)"), "cpu"), (_("Memory (% of the task's limit)"), "memory")
        self.metric_combo = combo((*metrics, (_("Prometheus query"), "query")))
        self.metric_combo.setCurrentIndex(self.metric_combo.findData(current.metric))
        self.low = QLineEdit(exact_number(current.low))
        self.high = QLineEdit(exact_number(current.high))
        self.seconds = _spin_box(current.seconds, minimum=0)
        self.cooldown = _spin_box(current.cooldown, minimum=0)
        self.minimum = _spin_box(current.minimum)
        self.maximum = _spin_box(current.maximum)
        self.step = _spin_box(current.step)
        self.hours = LinesEdit(2)
        self.hours.set_lines(map(format_schedule, current.hours))
        self.preview_button = button(
            _("Preview on last 24 h"), icon="history", small=True, on_click=self._start_preview
        )
        self.preview_label = Label("", "body", "text_secondary", wrap=True)
        self._query_field = self.add_field("query", _("Query (must return a single number)"), self.query)
        hint = _("For example {example}").format(example=SCHEDULE_EXAMPLE)
        text = _(
            "A task without resource limits may use its whole node. "
            "Set limits on the service, or use low thresholds here."
        )
        self._limits_hint = Label(text, "caption", "text_muted", wrap=True)
        self.build_form(
            side_by_side(
                self.add_field("service", _("Service"), self.service), self.add_field("mode", _("Mode"), self.mode)
            ),
            col(self.add_field("metric", _("Metric"), self.metric_combo), self._limits_hint, gap=4),
            self._query_field,
            side_by_side(
                self.add_field("low", _("Scale down below"), self.low),
                self.add_field("high", _("Scale up above"), self.high),
                self.add_field("seconds", _("Duration (s)"), self.seconds),
            ),
            side_by_side(
                self.add_field("minimum", _("Min replicas"), self.minimum),
                self.add_field("maximum", _("Max replicas"), self.maximum),
                self.add_field("step", _("Step"), self.step),
                self.add_field("cooldown", _("Cooldown (s)"), self.cooldown),
            ),
            self.add_field("hours", _("Scheduled replica limits, one per line"), self.hours, hint),
            row(self.preview_button, stretched(self.preview_label), gap=12),
        )

    def policy(self) -> ScalingPolicy:
        """Build the policy from the form. Raises InvalidInput."""
        enabled, observe = self.mode.currentData()
        return replace(
            ScalingPolicy(self.service.currentText(), self.metric_combo.currentData(), self.query.text().strip()),
            high=_parse_number(self.high, "high"),
            low=_parse_number(self.low, "low"),
            seconds=float(self.seconds.value()),
            cooldown=float(self.cooldown.value()),
            minimum=self.minimum.value(),
            maximum=self.maximum.value(),
            step=self.step.value(),
            hours=parse_schedule(self.hours.lines()),
            enabled=enabled,
            observe_only=observe,
        )

    def make_plan(self) -> Plan:
        return plan_save_policy(self._state, self.policy(), self._cluster_name)

    def refresh(self) -> None:
        """Validate the form and clear the preview, which no longer matches it."""
        uses_query = self.metric_combo.currentData() == "query"
        self._query_field.setVisible(uses_query)
        self._limits_hint.setVisible(not uses_query)
        self.preview_label.set_text("")
        super().refresh()

    def _start_preview(self) -> None:
        try:
            policy = self.policy()
        except InvalidInput as error:
            self._show_preview(error)
            return
        self.preview_label.set_text(_("Checking past measurements…"))
        self.preview_button.set_enabled(False, self.preview_label.text())
        self._reader.read(
            self,
            lambda manager, job: manager.preview_policy(policy, PREVIEW_DAYS, job),
            lambda result: self._show_preview(result, policy),
            self._show_preview,
        )

    def _show_preview(self, result: PolicyPreview | NasError, policy: ScalingPolicy | None = None) -> None:
        self.preview_button.set_enabled(True)
        if isinstance(result, NasError):
            self.preview_label.set_text(result.message_with_hint)
        elif self.preview_label.text() and policy is not None:  # Otherwise the form has changed since
            self.preview_label.set_text(columns.preview_text(result))


def _spin_box(value: float, minimum: int = 1) -> QSpinBox:
    return QSpinBox(minimum=minimum, maximum=86_400, value=round(value))


def _parse_number(editor: QLineEdit, field: str) -> float:
    try:
        if math.isfinite(value := float(editor.text().replace(",", "."))):
            return value
    except ValueError:
        pass
    raise InvalidInput(_("Enter a number."), field=field)
