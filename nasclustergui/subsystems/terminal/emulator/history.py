"""The scrollback buffer: lines that scrolled off the top of the screen, up to a limit."""

from collections import deque
from collections.abc import Iterable, Iterator
from itertools import islice

from nasclustergui.subsystems.terminal.emulator.cells import TerminalLine

SCROLLBACK_LINES = 10_000


class Scrollback:
    """The scrollback lines, numbered from the terminal's start so that a number always refers to the same line.

    Attributes:
        first_line_number: The number of the oldest line that is still stored.
    """

    def __init__(self, limit: int = SCROLLBACK_LINES) -> None:
        self.limit = limit
        self.first_line_number = 0
        self._lines: deque[TerminalLine] = deque(maxlen=limit)

    def __len__(self) -> int:
        return len(self._lines)

    def __iter__(self) -> Iterator[TerminalLine]:
        return iter(self._lines)

    @property
    def end_line_number(self) -> int:
        """The number after the newest line, which is that of the screen's first line."""
        return self.first_line_number + len(self._lines)

    def append(self, line: TerminalLine) -> None:
        if len(self._lines) == self.limit:  # the oldest line is dropped
            self.first_line_number += 1
        self._lines.append(line)

    def extend(self, lines: list[TerminalLine]) -> None:
        self.first_line_number += max(0, len(self._lines) + len(lines) - self.limit)
        self._lines.extend(lines)

    def between(self, first: int, end: int) -> list[TerminalLine]:
        """Return the lines from `first_line_number` up to `end_line_number` that are still stored."""
        return list(islice(self._lines, max(0, first - self.first_line_number), max(0, end - self.first_line_number)))

    def replace(self, lines: Iterable[TerminalLine]) -> None:
        """Replace all lines after a change of width. The oldest line keeps its number."""
        self._lines.clear()
        self.extend(list(lines))

    def clear(self) -> None:
        """Drop all lines without restarting the numbering."""
        self.first_line_number = self.end_line_number
        self._lines.clear()
