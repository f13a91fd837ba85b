"""The cells of the screen: drawing, scrolling and erasing. Replaces pyte's dictionaries with rows of lists.

pyte keeps a dictionary of named tuples per line and moves every line when the screen scrolls. Here a run of text is two
slice assignments, and a scroll is one list operation (see docs/bench.md for measurements).
"""

from typing import Any

import pyte
from pyte import charsets, modes

from nasclustergui.subsystems.terminal.emulator.cells import (
    DEFAULT_COLOR,
    DEFAULT_STYLE,
    CellStyle,
    ScreenRow,
    TerminalLine,
    char_width,
)
from nasclustergui.subsystems.terminal.emulator.history import SCROLLBACK_LINES, Scrollback

MAX_REPEAT = 1 << 16  # the most characters that one REP sequence draws
_FIRST_COMBINING_CHARACTER = "\u0300"
_SOFT_HYPHEN = "\xad"


class CellGrid(pyte.Screen):
    """The rows of the screen and the cursor.

    `cursor.x == columns` means that the line is full and the next character wraps.

    Attributes:
        rows: The `lines` rows of the live screen.
        history: The lines that scrolled off the top.
        style: The style of the next characters drawn.
        on_alternate_screen: Whether the alternate screen is shown, which has no history.
        bell_count: How often the bell has rung.
        last_drawn_char: The character that REP repeats; "" for none.
    """

    def __init__(self, columns: int, lines: int, history: int = SCROLLBACK_LINES) -> None:
        self.history = Scrollback(history)
        self.rows: list[ScreenRow] = [ScreenRow(columns) for _ in range(lines)]
        self.style = DEFAULT_STYLE
        self.on_alternate_screen = False
        self.bell_count = 0
        self.last_drawn_char = ""
        super().__init__(columns, lines)

    @property
    def erase_style(self) -> CellStyle:
        """The style of erased cells, which keeps the current background colour."""
        return CellStyle(bg=self.style.bg)

    def scroll_region(self) -> tuple[int, int]:
        """Return the first and last line of the scrolling region."""
        return (self.margins.top, self.margins.bottom) if self.margins is not None else (0, self.lines - 1)

    def cursor_column(self) -> int:
        """Return the cursor's column, or the last column if the line is full."""
        return min(self.cursor.x, self.columns - 1)

    # ---- Drawing

    def draw(self, data: str) -> None:
        charset = self.g1_charset if self.charset else self.g0_charset
        if charset is not charsets.LAT1_MAP:
            data = data.translate(charset)
        if data.isascii():
            self._draw_narrow(data)
        else:
            self._draw_mixed(data)

    def _draw_mixed(self, data: str) -> None:
        """Draw text that may contain wide and combining characters between runs of narrow ones."""
        start = 0
        for index, character in enumerate(data):
            is_narrow = character < _FIRST_COMBINING_CHARACTER and character != _SOFT_HYPHEN
            columns = 1 if is_narrow else char_width(character)
            if columns == 1:
                continue
            if index > start:
                self._draw_narrow(data[start:index])
            if columns == 2:
                self._draw_wide(character)
            else:
                self._draw_combining(character)
            start = index + 1
        if start < len(data):
            self._draw_narrow(data[start:])

    def _draw_narrow(self, text: str) -> None:
        self.last_drawn_char = text[-1]
        while text:
            self._wrap_if_full()
            x = self.cursor.x
            columns = self.columns
            part = text[: columns - x]
            text = text[columns - x :]
            if text and modes.DECAWM not in self.mode:  # without auto-wrap, the rest overwrites the last column
                part = part[:-1] + text[-1]
                text = ""
            row = self.rows[self.cursor.y]
            if modes.IRM in self.mode:
                row.insert(x, len(part), self.erase_style)
            row.put(x, part, self.style)
            self.cursor.x = self._cursor_after(x + len(part))

    def _draw_wide(self, character: str) -> None:
        self.last_drawn_char = character
        if self.columns < 2:
            return
        self._wrap_if_full()
        if self.cursor.x == self.columns - 1:
            if modes.DECAWM in self.mode:
                row = self.rows[self.cursor.y]
                # not a blank, because the text continues on the next line
                row.put(self.cursor.x, ("",), self.erase_style)
                self.cursor.x = self.columns
                self._wrap_if_full()
            else:
                self.cursor.x -= 1
        row = self.rows[self.cursor.y]
        if modes.IRM in self.mode:
            row.insert(self.cursor.x, 2, self.erase_style)
        row.put_wide(self.cursor.x, character, self.style)
        self.cursor.x = self._cursor_after(self.cursor.x + 2)

    def _cursor_after(self, x: int) -> int:
        """Return the cursor column after drawing up to `x`. Only auto-wrap lets it move past the last column."""
        return x if x < self.columns or modes.DECAWM in self.mode else self.columns - 1

    def _draw_combining(self, character: str) -> None:
        """Attach a combining character to the previous one, which may be at the end of a wrapped line above."""
        x = self.cursor.x
        y = self.cursor.y
        if x > 0:
            self.rows[y].add_combining(x - 1, character)
        elif y > 0 and self.rows[y - 1].wrapped:
            self.rows[y - 1].add_combining(self.columns - 1, character)

    def _wrap_if_full(self) -> None:
        if self.cursor.x < self.columns:
            return
        if modes.DECAWM in self.mode:
            row = self.rows[self.cursor.y]
            row.wrapped = True
            row.cached_line = None
            self.cursor.x = 0
            self.index()
        else:
            self.cursor.x = self.columns - 1

    def repeat(self, count: int) -> None:
        """REP: repeat the last character."""
        if self.last_drawn_char:
            self.draw(self.last_drawn_char * min(max(count, 1), MAX_REPEAT))

    def draw_bulk(self, texts: list[str]) -> None:
        """Draw many ASCII lines, each ended by CR LF. Equivalent to `draw`, `carriage_return` and `linefeed`, but much
        faster.

        Only valid if `can_draw_bulk` is true, so the cursor is at the start of a blank bottom line.
        """
        cache: dict[str, TerminalLine] = {}  # programs such as `yes` repeat the same line
        lines: list[TerminalLine] = []
        style = self.style
        columns = self.columns
        for text in texts:
            line = cache.get(text)
            if line is not None:
                lines.append(line)
                continue
            for start in range(0, max(len(text), 1), columns):
                part = text[start : start + columns]
                wrapped = start + columns < len(text)
                visible = part if wrapped or style != DEFAULT_STYLE else part.rstrip(" ")
                runs = ((0, len(visible), style),) if style != DEFAULT_STYLE and visible else ()
                line = TerminalLine(visible, runs, wrapped)
                lines.append(line)
            if len(text) <= columns and line is not None:
                cache[text] = line
        self._scroll_in(lines)
        self.last_drawn_char = ""

    def _scroll_in(self, lines: list[TerminalLine]) -> None:
        """Scroll complete lines of the current style in from the bottom, leaving the last row blank."""
        keep = self.lines - 1
        leaving = [row.to_line() for row in self.rows[: min(len(lines), keep)]]
        self.history.extend(leaving + lines[: max(0, len(lines) - keep)])
        new_rows = []
        for line in lines[max(0, len(lines) - keep) :]:
            row = ScreenRow(self.columns)
            row.put(0, line.cells, self.style)
            row.wrapped = line.wrapped
            row.cached_line = line
            new_rows.append(row)
        remaining = [*self.rows[:keep], *new_rows]
        self.rows = [*remaining[len(remaining) - keep :], ScreenRow(self.columns)]

    def can_draw_bulk(self) -> bool:
        """Return whether `draw_bulk` may be used in the current state."""
        if self.cursor.y != self.lines - 1 or self.cursor.x or self.on_alternate_screen or self.margins is not None:
            return False
        charset = self.g1_charset if self.charset else self.g0_charset
        plain = charset is charsets.LAT1_MAP and self.style.bg == DEFAULT_COLOR
        return plain and modes.DECAWM in self.mode and modes.IRM not in self.mode and self.rows[-1].is_blank()

    # ---- Scrolling

    def index(self) -> None:
        """IND: move down one line, scrolling at the bottom of the region."""
        top, bottom = self.scroll_region()
        if self.cursor.y == bottom:
            self.scroll_up(1, top, bottom)
        elif self.cursor.y < self.lines - 1:
            self.cursor.y += 1

    def reverse_index(self) -> None:
        """RI: move up one line, scrolling at the top of the region."""
        top, bottom = self.scroll_region()
        if self.cursor.y == top:
            self.scroll_down(1, top, bottom)
        elif self.cursor.y > 0:
            self.cursor.y -= 1

    def scroll_up(self, count: int, top: int, bottom: int) -> None:
        """Scroll the region up. Lines that leave the top of the screen go into the history."""
        rows = self.rows
        style = self.erase_style
        for _ in range(min(count, bottom - top + 1)):
            row = rows.pop(top)
            if top == 0 and not self.on_alternate_screen:
                self.history.append(row.to_line())
            rows.insert(bottom, ScreenRow(self.columns, style))

    def scroll_down(self, count: int, top: int, bottom: int) -> None:
        """Scroll the region down, inserting blank lines at its top."""
        for _ in range(min(count, bottom - top + 1)):
            del self.rows[bottom]
            self.rows.insert(top, ScreenRow(self.columns, self.erase_style))

    def insert_lines(self, count: int | None = None) -> None:
        """IL: insert blank lines at the cursor, within the region."""
        top, bottom = self.scroll_region()
        if top <= self.cursor.y <= bottom:
            self.scroll_down(count or 1, self.cursor.y, bottom)
            self.cursor.x = 0

    def delete_lines(self, count: int | None = None) -> None:
        """DL: delete lines at the cursor, within the region. They do not go into the history."""
        top, bottom = self.scroll_region()
        if top <= self.cursor.y <= bottom:
            for _ in range(min(count or 1, bottom - self.cursor.y + 1)):
                del self.rows[self.cursor.y]
                self.rows.insert(bottom, ScreenRow(self.columns, self.erase_style))
            self.cursor.x = 0

    # ---- Erasing

    def insert_characters(self, count: int | None = None) -> None:
        """ICH: insert blanks at the cursor."""
        self.rows[self.cursor.y].insert(self.cursor_column(), count or 1, self.erase_style)
        self.cursor.x = self.cursor_column()

    def delete_characters(self, count: int | None = None) -> None:
        """DCH: delete characters at the cursor."""
        self.rows[self.cursor.y].delete(self.cursor_column(), count or 1, self.erase_style)
        self.cursor.x = self.cursor_column()

    def erase_characters(self, count: int | None = None) -> None:
        """ECH: erase characters without shifting the rest of the line."""
        x = self.cursor.x = self.cursor_column()
        self.rows[self.cursor.y].erase(x, min(x + (count or 1), self.columns), self.erase_style)

    def erase_in_line(self, how: int = 0, private: bool = False) -> None:
        """EL: erase from the cursor (0), up to the cursor (1), or the entire line (2)."""
        row = self.rows[self.cursor.y]
        x = self.cursor_column()
        first, end = {0: (x, self.columns), 1: (0, x + 1), 2: (0, self.columns)}.get(how, (0, 0))
        row.erase(first, end, self.erase_style)
        if end == self.columns:
            row.wrapped = False
            row.cached_line = None

    def erase_in_display(self, how: int = 0, *_args: Any, **_kwargs: Any) -> None:
        """ED: erase from the cursor (0), up to it (1), the screen (2, saved to the history), or the history (3)."""
        y = self.cursor.y
        if how == 3:
            if not self.on_alternate_screen:
                self.history.clear()
            return
        if how == 2 and not self.on_alternate_screen:
            self._save_to_history()
        first, end = {0: (y + 1, self.lines), 1: (0, y), 2: (0, self.lines)}.get(how, (0, 0))
        for n in range(first, end):
            self.rows[n] = ScreenRow(self.columns, self.erase_style)
        if how in (0, 1):
            self.erase_in_line(how)

    def _save_to_history(self) -> None:
        """Copy the screen into the history, so that what `clear` erases can still be scrolled to."""
        last_used = max((n for n, row in enumerate(self.rows) if not row.is_blank()), default=-1)
        self.history.extend([row.to_line() for row in self.rows[: last_used + 1]])

    def alignment_display(self) -> None:
        """DECALN: fill the screen with "E" (the alignment test pattern)."""
        self.margins = None
        for row in self.rows:
            row.put(0, "E" * self.columns, DEFAULT_STYLE)
            row.wrapped = False
        self.cursor.x = self.cursor.y = 0

    def bell(self, *_args: Any) -> None:
        """BEL: count the bell. The view rings when the count changes."""
        self.bell_count += 1
