"""The polling rate of the open cluster and the state of its lock, as shown in the status bar."""

from collections.abc import Sequence

from PySide6.QtCore import QEvent, QObject, Qt, Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.core.clock import wall_time
from nasclustergui.core.cluster_lock import LockState, LockStatus
from nasclustergui.core.i18n import _
from nasclustergui.execution.guard import ClusterLockGuard
from nasclustergui.ui.jobs.poller import Poller
from nasclustergui.ui.widgets.status_bar import StatusBar

STALE_MARGIN = 15.0  # seconds beyond the interval after which the latest reading is stale
_VISIBILITY_EVENTS = frozenset({QEvent.Type.Show, QEvent.Type.Hide, QEvent.Type.WindowStateChange})


class PollingRate(QObject):
    """Slows the pollers down while the window is hidden. The status bar shows the interval of the first poller."""

    def __init__(self, window: QWidget, pollers: Sequence[Poller], parent: QObject) -> None:
        super().__init__(parent)
        self._window = window
        self._pollers = tuple(pollers)
        self._set_visible(not window.isMinimized())
        window.installEventFilter(self)

    @property
    def interval_seconds(self) -> int:
        """The current refresh interval in seconds. It grows while reading is slow or the window is hidden."""
        return max(1, round(self._pollers[0].interval_ms() / 1000))

    def is_stale(self, read_at: float) -> bool:
        """Return whether a reading from this Unix time should have been replaced by now."""
        return wall_time() - read_at > self.interval_seconds + STALE_MARGIN

    def eventFilter(self, watched: QObject, event: QEvent) -> bool:
        # The garbage collector clears this object's attributes before the window sends its last events.
        if watched is getattr(self, "_window", None) and event.type() in _VISIBILITY_EVENTS:
            hidden = event.type() == QEvent.Type.Hide or self._window.isMinimized()
            self._set_visible(not hidden)
        return False

    def _set_visible(self, visible: bool) -> None:
        self.is_visible = visible
        for poller in self._pollers:
            poller.set_visible(visible)


class ClusterLockWatcher(QObject):
    """Tracks the cluster lock of one open cluster in the GUI thread, without I/O.

    `lock_status` is the last known state of the lock, and `changed` is emitted when it changes.
    """

    changed = Signal()
    _lock_changed = Signal()  # emitted from another thread

    def __init__(self, guard: ClusterLockGuard, status: StatusBar, parent: QObject, recorded: bool = False) -> None:
        """Create the watcher. `recorded` says that this is a recording, which needs no lock."""
        super().__init__(parent)
        self._guard = guard
        self._status_bar = status
        self._is_recording = recorded
        self.lock_status = LockStatus()
        self._lock_changed.connect(self.refresh, Qt.ConnectionType.QueuedConnection)
        guard.on_change = self._lock_changed.emit
        self.refresh()

    def close(self) -> None:
        self._guard.on_change = lambda: None
        self._status_bar.set_lock_text("")

    def refresh(self) -> None:
        lock_status = self._guard.lock_status
        if lock_status != self.lock_status:
            self.lock_status = lock_status
            if self._is_recording and lock_status.state is LockState.UNAVAILABLE:
                self._status_bar.set_lock_text("")
            else:
                self._status_bar.set_lock_text(*describe_lock(lock_status))
            self.changed.emit()


def describe_lock(status: LockStatus) -> tuple[str, str, str]:
    """Return the status bar's text, state and tooltip for the lock, all empty if there is nothing to report."""
    if status.state is LockState.HELD_BY_OTHER and status.holder is not None:
        return (
            status.holder.description,
            "wait",
            _("Only one change runs at a time. Yours waits until this one has finished."),
        )
    if status.is_out_of_order:
        return _("Cluster lock unavailable"), "unknown", status.unavailable_reason
    return "", "", ""
