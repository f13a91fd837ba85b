"""Desktop notifications for new alerts while the window is not active."""

from collections.abc import Callable, Sequence

from PySide6.QtCore import QObject, Signal
from PySide6.QtWidgets import QApplication, QSystemTrayIcon, QWidget

from nasclustergui.cluster.alerts.grouping import AlertGroup
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _


class DesktopNotifier(QObject):
    """Notifies once about each alert of one open cluster, and never while the window is active.

    An alert is a group of problems: one cause, such as an offline node, and its consequences.

    Attributes:
        get_min_severity: Returns the minimum severity to notify about: "warn", "critical", or "" for never.

    Signals:
        opened: The user clicked a notification.
    """

    opened = Signal()

    def __init__(self, window: QWidget, cluster: str) -> None:
        super().__init__(window)
        self._window = window
        self._cluster = cluster
        self.get_min_severity: Callable[[], str] = lambda: "warn"
        self._notified: dict[str, Severity] = {}  # the severity of its alert, by problem key
        self._tray: QSystemTrayIcon | None = None

    def update(self, alerts: Sequence[AlertGroup]) -> None:
        """Notify about those of the sorted `alerts` that are new or have become more severe.

        An alert is not new if one of its problems was reported, since a consequence may be noticed before its cause.
        """
        threshold = {"critical": Severity.CRITICAL, "warn": Severity.WARN}.get(self.get_min_severity())
        urgent = [alert for alert in alerts if threshold is not None and alert.severity >= threshold]
        new = [alert for alert in urgent if self._is_new(alert)]
        self._notified = {problem.key: alert.severity for alert in urgent for problem in alert.problems}
        if new and not self._window.isActiveWindow():
            more = len(new) - 1
            rest = _("and {n} more").format(n=more) if more else ""
            first = new[0]
            detail = first.cause.text if first.worst_problem is first.cause else first.worst_problem.title
            self.notify(self._cluster, "\n".join(filter(None, (first.title, detail, rest))), first.severity)

    def _is_new(self, alert: AlertGroup) -> bool:
        reported = max(self._notified.get(problem.key, Severity.OK) for problem in alert.problems)
        return alert.severity > reported

    def notify(self, title: str, text: str, severity: Severity) -> None:
        """Show a notification. If the desktop has none, highlight the window in the task bar instead."""
        if not QSystemTrayIcon.supportsMessages() or not QSystemTrayIcon.isSystemTrayAvailable():
            QApplication.alert(self._window)
            return
        if self._tray is None:  # notifications need a tray icon, so it is created with the first one
            self._tray = QSystemTrayIcon(self._window.windowIcon(), self)
            self._tray.messageClicked.connect(self.opened)
            self._tray.activated.connect(self.opened)
        self._tray.show()
        icons = QSystemTrayIcon.MessageIcon
        plain = text.replace("<", "‹")  # some desktops render markup, and there is no way to ask
        self._tray.showMessage(title, plain, icons.Critical if severity is Severity.CRITICAL else icons.Warning)

    def close(self) -> None:
        if self._tray is not None:
            self._tray.hide()
