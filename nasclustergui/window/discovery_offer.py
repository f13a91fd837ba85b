"""The part of the connection test that shows the discovered nodes and services."""

from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.discovery.survey import DiscoveryResult
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.ui.plans.form import message_row
from nasclustergui.ui.widgets.parts import Panel, clear_layout, col


class DiscoveryOffer(Panel):
    """Shows a discovery result and is hidden until then. `result` is None while there is none."""

    def __init__(self) -> None:
        self._lines_layout = col(gap=10, margins=(12, 10, 12, 10))
        super().__init__(self._lines_layout, fill="inset", radius=8)
        self.result: DiscoveryResult | None = None
        self.hide()

    def reset(self) -> None:
        self.result = None
        self.hide()

    def show_status(self, severity: Severity, title: str, text: str = "") -> None:
        """Show that discovery is running, or why it has no result."""
        self.result = None
        self._show([message_row(severity, title, text)])

    def show_result(self, result: DiscoveryResult) -> None:
        self.result = result
        running = "\n".join(f"{service.name}: {summarize_names(nodes)}" for service, nodes in result.services())
        lines = []
        if result.additions:
            lines.append(
                message_row(Severity.INFO, _("Discovered, but not in the profile yet"), "\n".join(result.additions))
            )
        lines += [message_row(Severity.WARN, note, text="", style="body") for note in result.notes]
        if running:
            lines.append(message_row(Severity.OK, _("Running cluster services"), running))
        else:
            lines.append(message_row(Severity.INFO, _("No cluster services found"), text=""))
        self._show(lines)

    def _show(self, lines: list[QWidget]) -> None:
        clear_layout(self._lines_layout)
        for line in lines:
            self._lines_layout.addWidget(line)
        self.show()
