"""Text selection in a terminal by character, word or line, including the scrollback. No Qt."""

from nasclustergui.subsystems.terminal.emulator.cells import TerminalLine
from nasclustergui.subsystems.terminal.emulator.terminal import TerminalEmulator, TerminalFrame
from nasclustergui.subsystems.terminal.find import CellPosition, CellSpan, logical_line_at, text_in_span, word_at

MAX_WATCHED_LINES = 1000  # more than any screen has
MAX_WRAPPED_LINES = 100  # how far a selected word or line is followed in each direction


class TerminalSelection:
    """At most one selected span, which is cleared when a program overwrites it.

    Attributes:
        span: The selected cells, None if nothing is selected.
        dragging: Whether the mouse button is held down.
    """

    def __init__(self, terminal: TerminalEmulator) -> None:
        self._terminal = terminal
        self.span: CellSpan | None = None
        self.dragging = False
        self._clicks = 1
        self._anchor: CellSpan | None = None
        self._selected_lines: dict[int, TerminalLine] = {}

    def begin(self, position: CellPosition, clicks: int) -> None:
        """Start a selection: one click selects characters, two select a word, three a line."""
        self.dragging = True
        self._clicks = clicks
        self._anchor = self._span_at(position)
        self.span = self._anchor if clicks > 1 else None
        self._remember_selected_lines()

    def extend(self, position: CellPosition) -> None:
        """Extend the selection on a drag or Shift+click."""
        if self._anchor is None:
            self.begin(position, clicks=1)
        assert self._anchor is not None
        target = self._span_at(position)
        start = min(self._anchor.start, target.start)
        end = max(self._anchor.end, target.end)
        self.span = CellSpan(start, end) if start < end else None
        self._remember_selected_lines()

    def finish(self) -> None:
        self.dragging = False

    def select_all(self) -> None:
        """Select from the oldest line to the last non-empty one."""
        first, lines = self._terminal.lines()
        last_used = max((n for n, line in enumerate(lines) if len(line)), default=0)
        self.span = CellSpan(CellPosition(first, 0), CellPosition(first + last_used, len(lines[last_used])))
        self._anchor = CellSpan(self.span.start, self.span.start)
        self._remember_selected_lines()

    def clear(self) -> None:
        self.span = self._anchor = None
        self.dragging = False
        self._selected_lines = {}

    def text(self) -> str:
        if self.span is None:
            return ""
        first, lines = self._terminal.lines(self.span.start.line, self.span.end.line + 1)
        return text_in_span(first, lines, self.span)

    def clear_if_overwritten(self, frame: TerminalFrame) -> None:
        """Clear the selection if one of its lines has been overwritten."""
        if self.span is None or self.dragging:
            return
        if self.span.end.line < frame.oldest_line:
            self.clear()
        for n, line in enumerate(frame.lines, frame.first_visible_line):
            if self._selected_lines.get(n, line) is not line:
                self.clear()
                return

    def _remember_selected_lines(self) -> None:
        """Remember the last selected lines, since only those on the live screen can change."""
        self._selected_lines = {}
        if self.span is not None:
            end = self.span.end.line + 1
            first, lines = self._terminal.lines(max(self.span.start.line, end - MAX_WATCHED_LINES), end)
            self._selected_lines = dict(enumerate(lines, first))

    def _span_at(self, position: CellPosition) -> CellSpan:
        if self._clicks == 1:
            return CellSpan(position, position)
        first, lines = self._terminal.lines(position.line - MAX_WRAPPED_LINES, position.line + MAX_WRAPPED_LINES)
        if self._clicks == 2:
            return word_at(first, lines, position)
        return logical_line_at(first, lines, position, self._terminal.size()[0])
