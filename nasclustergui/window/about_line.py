"""The application's version and resource usage, for display and for bug reports."""

import PySide6
from PySide6.QtGui import QGuiApplication
from PySide6.QtWidgets import QWidget

from nasclustergui import __version__
from nasclustergui.core.bugs import version_info
from nasclustergui.core.i18n import _, language
from nasclustergui.core.units import format_duration, format_percent, format_size
from nasclustergui.local.paths import bugs_file
from nasclustergui.local.resource_usage import ResourceUsage, resource_usage
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.timers import repeating_timer
from nasclustergui.ui.widgets.parts import Label, button, row, stretched

UPDATE_INTERVAL_MS = 2000


def system_report() -> str:
    """Return system information for a bug report. It contains no cluster data."""
    screen = QGuiApplication.primaryScreen()
    width = screen.size().width()
    height = screen.size().height()
    ratio = format_percent(100 * screen.devicePixelRatio())
    appearance = f"{theme.theme_name()}, text {format_percent(100 * theme.text_scale_factor())}, language {language()}"
    lines = [
        f"{version_info()}, Qt {PySide6.__version__} ({QGuiApplication.platformName()})",
        f"screen {width} × {height} at {ratio}, theme {appearance}",
        _usage_text(resource_usage()),
    ]
    error_log = bugs_file()
    lines += [_("Error log: {file}").format(file=error_log)] if error_log.exists() else []
    return "\n".join(lines)


def copy_report() -> None:
    QGuiApplication.clipboard().setText(system_report())


class AboutLine(QWidget):
    """Shows the version and resource usage, updated periodically."""

    def __init__(self) -> None:
        super().__init__()
        self.text: Label = Label("", "caption", "text_secondary", wrap=True, selectable=True)
        self.copy_button = button(_("Copy for bug report"), "quiet", "copy", small=True, on_click=copy_report)
        self.setLayout(row(stretched(self.text), self.copy_button))
        self._timer = repeating_timer(self, UPDATE_INTERVAL_MS, self._show)
        self._timer.start()
        self._show()

    def _show(self) -> None:
        self.text.set_text(f"NAS Cluster GUI {__version__} · {_usage_text(resource_usage())}")


def _usage_text(usage: ResourceUsage) -> str:
    return _("uses {memory} of memory and an average of {share} of one CPU since it started {time} ago").format(
        memory=format_size(usage.memory_bytes),
        share=format_percent(usage.cpu_percent),
        time=format_duration(usage.uptime_seconds),
    )
