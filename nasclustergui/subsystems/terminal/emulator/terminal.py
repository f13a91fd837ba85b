"""A thread-safe terminal emulator: one thread feeds it, another reads it.

Memory use and lock hold times are bounded.
"""

import threading
from collections.abc import Callable
from dataclasses import dataclass

from nasclustergui.subsystems.terminal.emulator.cells import CellStyle, TerminalLine, make_row
from nasclustergui.subsystems.terminal.emulator.history import SCROLLBACK_LINES
from nasclustergui.subsystems.terminal.emulator.screen import REVERSE_VIDEO, TerminalScreen
from nasclustergui.subsystems.terminal.emulator.stream import TerminalStream

FEED_SLICE_BYTES = 4096  # bytes processed per lock hold, which takes a few milliseconds at most
NOTE_STYLE = CellStyle(fg=8)


@dataclass(frozen=True)
class TerminalFrame:
    """A snapshot of the visible lines. Unchanged lines are the same objects as in the previous frame.

    Attributes:
        lines: The visible lines, from the top.
        first_visible_line: The number of the first visible line.
        oldest_line: The number of the oldest stored line.
        live_screen_top_line: The number of the live screen's first line.
        cursor: (column, visible line), or None if the cursor is hidden or scrolled out of view.
        cursor_shape: The cursor shape.
        reverse_video: Whether foreground and background are swapped for the entire screen.
        modes: The enabled terminal modes; see the `screen` module.
    """

    lines: tuple[TerminalLine, ...]
    first_visible_line: int
    oldest_line: int
    live_screen_top_line: int
    columns: int
    cursor: tuple[int, int] | None
    cursor_shape: str
    reverse_video: bool
    alternate_screen: bool
    title: str
    bell_count: int
    modes: frozenset[int]


class TerminalEmulator:
    """Turns output bytes into frames. `send_reply` is called, with the lock held, to answer the program's queries."""

    def __init__(
        self, columns: int, lines: int, send_reply: Callable[[bytes], None], history: int = SCROLLBACK_LINES
    ) -> None:
        self._lock = threading.Lock()
        self._screen = TerminalScreen(columns, lines, lambda text: send_reply(text.encode()), history)
        self._stream = TerminalStream(self._screen)

    def feed(self, data: bytes | memoryview) -> None:
        """Process at most `FEED_SLICE_BYTES`. Split larger input so that other threads get the lock in between."""
        with self._lock:
            self._stream.feed(bytes(data))

    def size(self) -> tuple[int, int]:
        """Return (columns, lines)."""
        return self._screen.columns, self._screen.lines

    def resize(self, columns: int, lines: int) -> None:
        with self._lock:
            self._screen.resize(lines, columns)

    def set_colors(self, text: int, background: int) -> None:
        """Set the colours that are reported to programs, as 0xRRGGBB."""
        self._screen.colors = (text, background)

    def reset_for_new_shell(self, note: str) -> None:
        """Reset the terminal for a new shell and print `note` as a separator line."""
        screen = self._screen
        with self._lock:
            self._stream = TerminalStream(screen)
            screen.reset_for_new_shell()
            shown = note[: screen.columns]
            screen.rows[screen.cursor.y] = make_row(shown, [NOTE_STYLE] * len(shown), screen.columns)
            screen.next_line()

    def clear_history(self) -> None:
        with self._lock:
            self._screen.history.clear()

    def frame(self, top: int | None = None) -> TerminalFrame:
        """Return the view that starts at line `top`, or the live screen."""
        with self._lock:
            screen = self._screen
            history = screen.history
            first = (
                history.end_line_number
                if top is None
                else min(max(top, history.first_line_number), history.end_line_number)
            )
            lines = history.between(first, first + screen.lines)
            lines += [row.to_line() for row in screen.rows[: screen.lines - len(lines)]]
            y = screen.cursor.y + history.end_line_number - first
            cursor_visible = not screen.cursor.hidden and y < screen.lines
            return TerminalFrame(
                lines=tuple(lines),
                first_visible_line=first,
                oldest_line=history.first_line_number,
                live_screen_top_line=history.end_line_number,
                columns=screen.columns,
                cursor=(screen.cursor_column(), y) if cursor_visible else None,
                cursor_shape=screen.cursor_shape,
                reverse_video=REVERSE_VIDEO in screen.mode,
                alternate_screen=screen.on_alternate_screen,
                title=screen.title,
                bell_count=screen.bell_count,
                modes=frozenset(screen.mode),
            )

    def lines(self, first: int = 0, end: int | None = None) -> tuple[int, list[TerminalLine]]:
        """Return the stored lines from `first` up to `end`, together with the number of the first one returned."""
        with self._lock:
            history = self._screen.history
            rows = self._screen.rows
            first = max(first, history.first_line_number)
            end = history.end_line_number + len(rows) if end is None else end
            stored = history.between(first, end)
            live = range(max(first - history.end_line_number, 0), max(min(end - history.end_line_number, len(rows)), 0))
            return first, stored + [rows[index].to_line() for index in live]

    @property
    def bell_count(self) -> int:
        return self._screen.bell_count

    @property
    def directory(self) -> str:
        """The working directory that the shell reported, "" if none."""
        return self._screen.directory
