"""The dialogs for the weekly report and the heartbeat URL."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QLineEdit, QPlainTextEdit

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.monitoring.dialogs import MonitoringDialogContext
from nasclustergui.subsystems.monitoring.model import MonitoringState
from nasclustergui.subsystems.monitoring.report import plans
from nasclustergui.subsystems.monitoring.report.model import Report
from nasclustergui.ui.plans.state_form import StateForm
from nasclustergui.ui.widgets.parts import combo

_SEND = "send"
_SWITCH = "switch"
_PREVIEW_HEIGHT = 300


class ReportDialog(StateForm[MonitoringState]):
    """Shows the report as of now, and sends it or turns the weekly mail on or off."""

    def __init__(self, context: MonitoringDialogContext) -> None:
        state = context.state
        super().__init__(context, _("Weekly report"), plans.report_schedule_text(state.receivers), QSize(760, 0))
        self._report: Report | None = None
        self._obstacle: NasError = InvalidInput(_("Making the report…"))
        self.preview = QPlainTextEdit(str(self._obstacle), readOnly=True)
        self.preview.setAccessibleName(_("Weekly report"))
        self.preview.setMinimumHeight(_PREVIEW_HEIGHT)
        send = _("Send the report now"), _SEND
        if state.receivers.weekly_report:
            self.choice = combo([send, (_("Turn off the weekly report"), _SWITCH)])
        else:
            self.choice = combo([(_("Turn on the weekly report"), _SWITCH), send])
        self.build_form(self.preview, self.add_field("choice", _("Action"), self.choice))
        reading = context.reader.read(
            self, lambda manager, job: manager.read_report(state, job), self._show_report, self._show_error
        )
        self.finished.connect(lambda _result: reading.cancel())

    def _show_report(self, report: Report) -> None:
        self._report = report
        self.preview.setPlainText(f"{report.subject}\n\n{report.text}")
        self.refresh()

    def _show_error(self, error: NasError) -> None:
        self._obstacle = InvalidInput(_("The report could not be made."))
        self.preview.setPlainText(error.message_with_hint)
        self.refresh()

    def make_plan(self) -> Plan:
        if self.choice.currentData() == _SWITCH:
            return plans.plan_set_weekly_report(
                self._state, not self._state.receivers.weekly_report, self._cluster_name
            )
        if self._report is None:
            raise self._obstacle
        return plans.plan_send_report(self._state, self._report, self._cluster_name)


class HeartbeatUrlDialog(StateForm[MonitoringState]):
    """Sets or removes the heartbeat URL."""

    def __init__(self, context: MonitoringDialogContext) -> None:
        description = _(
            "A cluster that is down cannot report it. A service such as healthchecks.io or Uptime Kuma 2 "
            "alerts you when the cluster stops calling its URL."
        )
        super().__init__(context, _("Heartbeat URL"), description, QSize(680, 0))
        current = context.state.receivers.heartbeat_url
        self.url = QLineEdit(current, placeholderText="https://hc-ping.com/…")
        hint = _("Clear it to stop the calls") if current else ""
        self.build_form(self.add_field("url", _("Heartbeat URL"), self.url, hint))

    def make_plan(self) -> Plan:
        return plans.plan_set_heartbeat_url(self._state, self.url.text().strip(), self._cluster_name)
