"""The search bar of a terminal."""

from PySide6.QtCore import QEvent, QObject, Qt, Signal
from PySide6.QtGui import QKeyEvent
from PySide6.QtWidgets import QLineEdit, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.terminal.emulator.terminal import TerminalFrame
from nasclustergui.subsystems.terminal.find import MAX_MATCHES, CellSpan, find_matches
from nasclustergui.subsystems.terminal.page.surface import TerminalSurface
from nasclustergui.ui.qt_translations import with_shortcut
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.timers import single_shot_timer
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, BackgroundWidget, Label, Separator, button, col, row

REFRESH_DELAY_MS = 700  # minimum interval between searches while output arrives


class FindBar(QWidget):
    """The search field with a match count and previous/next buttons. The newest match is shown first.

    Attributes:
        matches: Oldest first.
        index: The index of the current match, -1 for none.

    Signals:
        closed: Esc or the close button was pressed.
    """

    closed = Signal()

    def __init__(self, surface: TerminalSurface) -> None:
        super().__init__()
        self._surface = surface
        self.matches: list[CellSpan] = []
        self.index = -1
        self._searched_frame: TerminalFrame | None = None
        self.field = QLineEdit(placeholderText=_("Find in this terminal"), clearButtonEnabled=True)
        self.field.setAccessibleName(_("Find in this terminal"))
        self.field.addAction(theme.icon("search", "text_muted"), QLineEdit.ActionPosition.LeadingPosition)
        self.field.installEventFilter(self)
        self.count_label: Label = Label("", "caption", "text_muted")
        previous_tip = with_shortcut(_("Previous match"), "Return")
        next_tip = with_shortcut(_("Next match"), "Shift+Return")
        self.previous_button = button(
            "", "quiet", "arrow-up", small=True, tip=previous_tip, on_click=lambda: self.step(-1)
        )
        self.next_button = button("", "quiet", "arrow-down", small=True, tip=next_tip, on_click=lambda: self.step(1))
        close = button("", "quiet", "x", small=True, tip=_("Close search (Esc)"), on_click=self.closed.emit)
        tools = row(
            self.field,
            self.previous_button,
            self.next_button,
            self.count_label,
            FLEXIBLE_SPACE,
            close,
            gap=6,
            margins=(12, 6, 8, 6),
        )
        self.setLayout(col(BackgroundWidget("surface", col(Separator(), tools, gap=0)), gap=0))
        self.field.textChanged.connect(self._search)
        self._refresh_timer = single_shot_timer(self, REFRESH_DELAY_MS, self._refresh)
        surface.frame_changed.connect(self._on_frame_changed)
        self.restyle()
        self._show_count()

    def restyle(self) -> None:
        self.field.setFixedWidth(theme.px(320))

    def open(self, text: str) -> None:
        """Show the bar, with the selected text as the initial search term."""
        self.show()
        if text and "\n" not in text:
            self.field.setText(text)
        self.field.selectAll()
        self.field.setFocus(Qt.FocusReason.ShortcutFocusReason)
        self._search()

    def dismiss(self) -> None:
        self.hide()
        self.matches = []
        self.index = -1
        self._surface.show_matches((), current=None)

    def _search(self) -> None:
        self._find_matches()
        self.index = len(self.matches) - 1
        self._show()

    def _find_matches(self) -> None:
        self._searched_frame = self._surface.terminal.frame()
        first, lines = self._surface.terminal.lines()
        self.matches = find_matches(first, lines, self.field.text())

    def _refresh(self) -> None:
        """Search again after new output, keeping the current match and the scroll position."""
        current = self._current_match()
        self._find_matches()
        if current in self.matches:
            self.index = self.matches.index(current)
        else:
            self.index = min(max(self.index, 0), len(self.matches) - 1)
        self._show(scroll=False)

    def _current_match(self) -> CellSpan | None:
        return self.matches[self.index] if self.index >= 0 else None

    def _on_frame_changed(self) -> None:
        if not self.isVisible() or not self.field.text() or self._refresh_timer.isActive():
            return
        if self._surface.terminal.frame() != self._searched_frame:
            self._refresh_timer.start()

    def step(self, step: int) -> None:
        """Go to the previous (-1) or next (1) match, wrapping around."""
        if self.matches:
            self.index = (self.index + step) % len(self.matches)
            self._show()

    def _show(self, *, scroll: bool = True) -> None:
        self._surface.show_matches(self.matches, self._current_match(), scroll=scroll)
        self._show_count()

    def _show_count(self) -> None:
        n = len(self.matches)
        if not self.field.text():
            text = ""
        elif not n:
            text = _("Not found")
        elif n >= MAX_MATCHES:
            text = _("{position} of more than {n}").format(position=f"{self.index + 1:,}", n=f"{MAX_MATCHES:,}")
        else:
            text = _("{position} of {n}").format(position=f"{self.index + 1:,}", n=f"{n:,}")
        self.count_label.set_text(text)
        for step_button in (self.previous_button, self.next_button):
            step_button.setEnabled(n > 0)

    def eventFilter(self, watched: QObject, event: QEvent) -> bool:
        if event.type() == QEvent.Type.KeyPress and isinstance(event, QKeyEvent):
            if event.key() in (Qt.Key.Key_Return, Qt.Key.Key_Enter):
                self.step(1 if event.modifiers() & Qt.KeyboardModifier.ShiftModifier else -1)
                return True
            if event.key() == Qt.Key.Key_Escape:
                self.closed.emit()
                return True
        return super().eventFilter(watched, event)
