"""The contents of a terminal screen: styles, mutable rows and immutable lines."""

from collections.abc import Iterator, Sequence
from functools import lru_cache
from itertools import groupby
from typing import NamedTuple

from wcwidth import wcwidth  # type: ignore[import-untyped,unused-ignore]

MAX_CELL_CHARACTERS = 12  # further combining marks are dropped
DEFAULT_COLOR = -1  # the theme's default colour
TRUE_COLOR_FLAG = 1 << 24  # TRUE_COLOR_FLAG | 0xRRGGBB is a true colour; 0 to 255 are palette indices

BOLD, DIM, ITALIC, UNDERLINE, BLINK, REVERSE, HIDDEN, STRIKE = (1 << n for n in range(8))


class CellStyle(NamedTuple):
    """The appearance of a cell.

    Colours are DEFAULT_COLOR, a palette index or RGB | 0xRRGGBB; flags are BOLD | REVERSE and so on.
    """

    fg: int = DEFAULT_COLOR
    bg: int = DEFAULT_COLOR
    flags: int = 0


DEFAULT_STYLE = CellStyle()
StyleRun = tuple[int, int, CellStyle]  # first column, end column (exclusive), style


@lru_cache(maxsize=8192)
def char_width(character: str) -> int:
    """Return the columns that a character occupies: 0 (combining), 1 or 2. Unprintable characters occupy 1."""
    columns: int = wcwidth(character)
    return 1 if columns < 0 else columns


class TerminalLine:
    """An immutable line of text. Compare lines by identity.

    Attributes:
        cells: One string per column, or a single str if every cell is one character. "" is the second half of a wide
            character, or the last column of a line that a wide character did not fit into.
        style_runs: The styled ranges; everything else is DEFAULT_STYLE. Trailing blank plain columns are omitted.
        wrapped: Whether the text continues on the next line because it did not fit.
    """

    __slots__ = ("cells", "style_runs", "wrapped")

    def __init__(self, cells: Sequence[str], runs: tuple[StyleRun, ...] = (), wrapped: bool = False) -> None:
        self.cells = cells
        self.style_runs = runs
        self.wrapped = wrapped

    def __len__(self) -> int:
        return len(self.cells)

    @property
    def text(self) -> str:
        return self.cells if isinstance(self.cells, str) else "".join(self.cells)

    def char_start_column(self, column: int) -> int:
        """Return the first column of the character that covers `column`."""
        while 0 < column < len(self.cells) and self.cells[column] == "":
            column -= 1
        return column


EMPTY_LINE = TerminalLine("")


class ScreenRow:
    """A mutable line of the live screen, with one character and one style per column."""

    __slots__ = ("cached_line", "cells", "styles", "wrapped")

    def __init__(self, columns: int, style: CellStyle = DEFAULT_STYLE) -> None:
        self.cells: list[str] = [" "] * columns
        self.styles: list[CellStyle] = [style] * columns
        self.wrapped = False
        self.cached_line: TerminalLine | None = None  # the cached result of `to_line`; reset it after every change

    def put(self, x: int, text: Sequence[str], style: CellStyle) -> None:
        """Write narrow characters from column `x`; they must fit. Partly overwritten wide characters become blanks."""
        end = x + len(text)
        cells = self.cells
        if cells[x] == "":
            self._split_wide_char(x)
        if end < len(cells) and cells[end] == "":
            self._split_wide_char(end)
        cells[x:end] = text
        self.styles[x:end] = [style] * (end - x)
        self.cached_line = None

    def put_wide(self, x: int, character: str, style: CellStyle) -> None:
        """Write a double-width character at column `x`; it must fit."""
        self._split_wide_char(x)
        self._split_wide_char(x + 2)
        self.cells[x : x + 2] = [character, ""]
        self.styles[x : x + 2] = [style, style]
        self.cached_line = None

    def erase(self, first: int, end: int, style: CellStyle) -> None:
        if first < end:
            self.put(first, [" "] * (end - first), style)

    def insert(self, x: int, count: int, style: CellStyle) -> None:
        """Insert blanks at column `x`. Cells that are pushed past the right edge are dropped."""
        columns = len(self.cells)
        count = min(count, columns - x)
        self._split_wide_char(x)
        self._split_wide_char(columns - count)
        self.cells[x:] = [" "] * count + self.cells[x : columns - count]
        self.styles[x:] = [style] * count + self.styles[x : columns - count]
        self.wrapped = False
        self.cached_line = None

    def delete(self, x: int, count: int, style: CellStyle) -> None:
        """Delete cells at column `x`, shifting the rest left and filling up with blanks."""
        count = min(count, len(self.cells) - x)
        self._split_wide_char(x)
        self._split_wide_char(x + count)
        self.cells[x:] = self.cells[x + count :] + [" "] * count
        self.styles[x:] = self.styles[x + count :] + [style] * count
        self.wrapped = False
        self.cached_line = None

    def _split_wide_char(self, x: int) -> None:
        """Blank out a wide character that spans the boundary to the left of column `x`."""
        if 0 < x < len(self.cells) and self.cells[x] == "":
            if char_width(self.cells[x - 1][:1]) == 2:
                self.cells[x - 1] = " "
            self.cells[x] = " "

    def add_combining(self, x: int, character: str) -> None:
        """Append a combining character to the cell at column `x`."""
        if x > 0 and self.cells[x] == "":  # the second half of a wide character
            x -= 1
        if len(self.cells[x]) < MAX_CELL_CHARACTERS:
            self.cells[x] += character
            self.cached_line = None

    def to_line(self) -> TerminalLine:
        """Return an immutable snapshot, which stays the same object until the row changes."""
        if self.cached_line is None:
            self.cached_line = _freeze(self.cells, self.styles, self.wrapped)
        return self.cached_line

    def is_blank(self) -> bool:
        columns = len(self.cells)
        return self.cells.count(" ") == columns and self.styles.count(DEFAULT_STYLE) == columns


def _freeze(cells: list[str], styles: list[CellStyle], wrapped: bool) -> TerminalLine:
    text = "".join(cells)
    is_ascii = text.isascii() and len(text) == len(cells)  # fast path for the common case
    if is_ascii and styles.count(DEFAULT_STYLE) == len(styles):
        return TerminalLine(text if wrapped else text.rstrip(" "), (), wrapped)
    end = len(cells)
    while not wrapped and end and cells[end - 1] == " " and styles[end - 1] == DEFAULT_STYLE:
        end -= 1
    if is_ascii or (len(text) == len(cells) and max(map(len, cells)) == 1 and "" not in cells):
        return TerminalLine(text[:end], _style_runs(styles, end), wrapped)
    return TerminalLine(tuple(cells[:end]), _style_runs(styles, end), wrapped)


def _style_runs(styles: list[CellStyle], end: int) -> tuple[StyleRun, ...]:
    runs = []
    x = 0
    for style, group in groupby(styles[:end]):
        length = len(list(group))
        if style != DEFAULT_STYLE:
            runs.append((x, x + length, style))
        x += length
    return tuple(runs)


def make_row(cells: Sequence[str], styles: Sequence[CellStyle], columns: int, wrapped: bool = False) -> ScreenRow:
    """Build a row of `columns` columns that starts with the given cells; they must fit."""
    row = ScreenRow(columns)
    row.cells[: len(cells)] = cells
    row.styles[: len(styles)] = styles
    row.wrapped = wrapped
    return row


def styles_of(line: TerminalLine) -> list[CellStyle]:
    """Return one style per column of the line."""
    styles = [DEFAULT_STYLE] * len(line)
    for first, end, style in line.style_runs:
        styles[first:end] = [style] * (end - first)
    return styles


def logical_lines(lines: Sequence[TerminalLine]) -> Iterator[tuple[int, list[TerminalLine]]]:
    """Yield each logical line as the index of its first screen line and the screen lines that it wraps across."""
    group: list[TerminalLine] = []
    for index, line in enumerate(lines):
        group.append(line)
        if not line.wrapped:
            yield index - len(group) + 1, group
            group = []
    if group:
        yield len(lines) - len(group), group
