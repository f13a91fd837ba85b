"""The status bar: the age of the data, the cluster lock, running jobs and shortcut hints."""

from collections.abc import Sequence
from functools import partial

from PySide6.QtCore import Qt, Signal
from PySide6.QtGui import QMouseEvent

from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_duration, short_time
from nasclustergui.ui.qt_translations import native_shortcut_text
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.badge import state_icon
from nasclustergui.ui.widgets.card import BackgroundWidget
from nasclustergui.ui.widgets.labels import ElidedLabel, Label
from nasclustergui.ui.widgets.layout import FLEXIBLE_SPACE, clear_layout, fixed_space, row


class _ClickableLabel(ElidedLabel):
    """A clickable label. Its action also has a keyboard shortcut."""

    clicked = Signal()

    def __init__(self, text: str, role: str) -> None:
        super().__init__(text, "caption", role)
        self.setCursor(Qt.CursorShape.PointingHandCursor)

    def mouseReleaseEvent(self, event: QMouseEvent) -> None:
        if self.rect().contains(event.position().toPoint()):
            self.clicked.emit()


class StatusBar(BackgroundWidget):
    """Shows the age of the data, the cluster lock, running jobs and shortcut hints.

    Signals:
        jobs_clicked: The jobs text was clicked.
        lock_clicked: The lock text was clicked.
        hint_clicked: Carries the shortcut whose hint was clicked.
    """

    jobs_clicked = Signal()
    lock_clicked = Signal()
    hint_clicked = Signal(str)

    def __init__(self) -> None:
        super().__init__("inset")
        self._icon = state_icon(DisplayState.UNKNOWN, 14)
        self._state_label = Label(_("Not connected"), "caption", "text_secondary")
        self._detail = ElidedLabel("", "caption", "text_muted")
        self._lock_icon = state_icon(DisplayState.WAITING, 14)
        self._lock_label = _ClickableLabel("", "text_secondary")
        self._job_icon = state_icon(DisplayState.BUSY, 14)
        self._jobs_label = _ClickableLabel("", "text_secondary")
        self._hints = row(gap=12)
        # The stretchable items shrink first, because error and job texts can be of any length.
        freshness_items = (self._icon, self._state_label, (self._detail, 100))
        lock_items = (self._lock_icon, self._lock_label)
        jobs = (self._job_icon, (self._jobs_label, 100))
        self.setLayout(
            row(
                *freshness_items,
                fixed_space(10),
                *lock_items,
                fixed_space(10),
                *jobs,
                FLEXIBLE_SPACE,
                self._hints,
                gap=6,
                margins=(24, 0, 24, 0),
            )
        )
        self._jobs_label.clicked.connect(self.jobs_clicked)
        self._lock_label.clicked.connect(self.lock_clicked)
        self.set_jobs("")
        self.set_lock_text("")
        self.restyle()

    def restyle(self) -> None:
        self.setFixedHeight(theme.size("status_bar"))

    def set_disconnected(self) -> None:
        self.set_freshness(DisplayState.UNKNOWN, _("Not connected"), detail="")

    def set_live(self, read_at: float, interval: float) -> None:
        """Show that the data is current: read at the Unix time `read_at` and refreshed every `interval` seconds."""
        detail = _("updated {time}, every {interval}").format(
            time=short_time(read_at), interval=format_duration(interval)
        )
        self.set_freshness(DisplayState.OK, _("Live"), detail)

    def set_stale(self, since: float | None, detail: str = "") -> None:
        """Show that nothing could be read since that Unix time."""
        state_text = _("Stale since {time}").format(time=short_time(since)) if since is not None else _("No data yet")
        self.set_freshness(DisplayState.STALE, state_text, detail)

    def set_freshness(self, state: str, state_text: str, detail: str = "") -> None:
        """Show any other connection state, such as "Connecting"."""
        self._icon.set_state(state)
        self._state_label.set_text(state_text)
        self._detail.set_text(detail)

    def set_jobs(self, text: str) -> None:
        """Show a text such as "2 jobs: rebalance media 62 %, heal vm-images 78 %"; "" hides it."""
        self._jobs_label.set_text(text)
        self._job_icon.setVisible(bool(text))
        self._jobs_label.setVisible(bool(text))

    def set_lock_text(self, text: str, state: str = "wait", tip: str = "") -> None:
        """Show who holds the cluster lock, or that the lock is unavailable; "" hides it."""
        self._lock_icon.set_state(state or "wait")
        self._lock_label.set_text(text)
        self._lock_label.setToolTip(f"{text}\n{tip}" if tip else text)
        self._lock_icon.setVisible(bool(text))
        self._lock_label.setVisible(bool(text))

    @property
    def lock_text(self) -> str:
        return self._lock_label.text() if self._lock_label.isVisibleTo(self) else ""

    def set_hints(self, hints: Sequence[tuple[str, str]]) -> None:
        """Show (shortcut, description) pairs, such as ("Ctrl+K", "Find or run")."""
        clear_layout(self._hints)
        for keys, description in hints:
            hint = _ClickableLabel(f"{native_shortcut_text(keys)}  {description}", "text_muted")
            hint.clicked.connect(partial(self.hint_clicked.emit, keys))
            self._hints.addWidget(hint)
