"""The terminal's state: cursor, modes, alternate screen, title and size, and its replies to queries."""

import re
from collections.abc import Callable
from typing import Any, NamedTuple
from urllib.parse import unquote

from pyte import charsets, modes
from pyte.screens import Margins

from nasclustergui.subsystems.terminal.emulator.cells import DEFAULT_STYLE, CellStyle, ScreenRow
from nasclustergui.subsystems.terminal.emulator.grid import CellGrid
from nasclustergui.subsystems.terminal.emulator.history import SCROLLBACK_LINES
from nasclustergui.subsystems.terminal.emulator.reflow import resize_screen


def private_mode(mode: int) -> int:
    """Return the key under which pyte stores a private mode (CSI ? … h) in `Screen.mode`."""
    return mode << 5


APPLICATION_CURSOR_KEYS = private_mode(1)
ALTERNATE_SCROLL = private_mode(1007)
REVERSE_VIDEO = private_mode(5)
MOUSE_CLICKS = private_mode(1000)
MOUSE_DRAGS = private_mode(1002)
MOUSE_MOVES = private_mode(1003)
MOUSE_SGR = private_mode(1006)
FOCUS_REPORTS = private_mode(1004)
BRACKETED_PASTE = private_mode(2004)
APPLICATION_KEYPAD = private_mode(66)
SAVE_CURSOR = private_mode(1048)
ALTERNATE_SCREEN_SAVING_CURSOR = 1049
ALTERNATE_SCREEN_MODES = (47, 1047, ALTERNATE_SCREEN_SAVING_CURSOR)
REPORTED_PRIVATE_MODES = (1, 5, 6, 7, 25, 1000, 1002, 1003, 1004, 1006, 1007, 2004, *ALTERNATE_SCREEN_MODES)
REPORTED_ANSI_MODES = (4, 20)
_MOUSE_KINDS = (MOUSE_CLICKS, MOUSE_DRAGS, MOUSE_MOVES)
MAX_TITLE_LENGTH = 200
MAX_COLUMNS = 1000
MAX_LINES = 500
TAB_WIDTH = 8
_UNPRINTABLE_PATTERN = re.compile(r"[\x00-\x1f\x7f-\x9f\u200e\u200f\u202a-\u202e\u2066-\u2069]")


class SavedCursor(NamedTuple):
    """The state that DECSC saves."""

    x: int
    y: int
    style: CellStyle
    charsets: tuple[Any, Any, int]
    origin_mode: bool
    auto_wrap: bool


class TerminalScreen(CellGrid):
    """pyte's Screen, extended with what modern programs need.

    The cursor moves as on a VT220, because pyte's own movements skip some margins and stop at the wrong ones.

    Attributes:
        reply: Called with the terminal's replies to queries, which become the program's input.
        cursor_shape: The cursor shape: "block", "underline" or "bar".
        colors: Foreground and background as 0xRRGGBB, reported to programs so that they can choose readable colours.
        directory: The working directory that the shell reported with OSC 7, "" if it never did.
    """

    _saved: SavedCursor | None = None

    def __init__(self, columns: int, lines: int, reply: Callable[[str], None], history: int = SCROLLBACK_LINES) -> None:
        self.reply = reply
        self.cursor_shape = "block"
        self.colors = (0x111827, 0xFFFFFF)
        self.directory = ""
        self._main_screen: tuple[list[ScreenRow], SavedCursor | None] | None = None
        super().__init__(min(max(columns, 2), MAX_COLUMNS), min(max(lines, 1), MAX_LINES), history)
        self.mode.add(ALTERNATE_SCROLL)

    def reset(self) -> None:
        """RIS: reset to the initial state, but keep the history."""
        if self.on_alternate_screen:
            self._leave_alternate()
        self.rows = [ScreenRow(self.columns) for _ in range(self.lines)]
        self.style = DEFAULT_STYLE
        self.cursor_shape = "block"
        self.last_drawn_char = ""
        self._saved = None
        super().reset()
        self.mode.add(ALTERNATE_SCROLL)

    def soft_reset(self) -> None:
        """DECSTR: reset modes, margins and style, but keep the screen contents."""
        self.mode = {modes.DECAWM, modes.DECTCEM, ALTERNATE_SCROLL}
        self.margins = None
        self.style = DEFAULT_STYLE
        self.cursor_shape = "block"
        self.charset = 0
        self.g0_charset = charsets.LAT1_MAP
        self.g1_charset = charsets.VT100_MAP
        self.cursor.hidden = False
        self._saved = None

    def reset_for_new_shell(self) -> None:
        """Prepare for a new shell: reset everything that the previous one set, but keep its output."""
        if self.on_alternate_screen:
            self._leave_alternate()
        self.soft_reset()
        self.tabstops = set(range(TAB_WIDTH, self.columns, TAB_WIDTH))
        self.directory = ""
        if self.cursor.x:
            self.next_line()

    # ---- Cursor

    def set_margins(self, top: int | None = None, bottom: int | None = None) -> None:
        """DECSTBM: set the scrolling region (1-based, by default the entire screen) and move the cursor home."""
        first = max(top or 1, 1) - 1
        last = min(bottom or self.lines, self.lines) - 1
        if last <= first:
            return
        self.margins = None if (first, last) == (0, self.lines - 1) else Margins(first, last)
        self.cursor_position()

    def cursor_position(self, line: int | None = None, column: int | None = None) -> None:
        """CUP: move the cursor (1-based, relative to the top of the region in origin mode)."""
        self.cursor.x = min(max((column or 1) - 1, 0), self.columns - 1)
        self.cursor_to_line(line)

    def cursor_to_line(self, line: int | None = None) -> None:
        """VPA: move the cursor to a line."""
        top, bottom = self.scroll_region() if modes.DECOM in self.mode else (0, self.lines - 1)
        self.cursor.y = min(max(top + (line or 1) - 1, top), bottom)
        self.cursor.x = self.cursor_column()

    def cursor_up(self, count: int | None = None) -> None:
        """CUU: move up, stopping at the top of the region unless the cursor is already above it."""
        top = self.scroll_region()[0]
        self.cursor.y = max(self.cursor.y - (count or 1), top if self.cursor.y >= top else 0)
        self.cursor.x = self.cursor_column()

    def cursor_down(self, count: int | None = None) -> None:
        """CUD: move down, stopping at the bottom of the region unless the cursor is already below it."""
        bottom = self.scroll_region()[1]
        self.cursor.y = min(self.cursor.y + (count or 1), bottom if self.cursor.y <= bottom else self.lines - 1)
        self.cursor.x = self.cursor_column()

    def next_line(self) -> None:
        """NEL: move to the start of the next line."""
        self.index()
        self.cursor.x = 0

    def scroll_lines_up(self, count: int | None = None) -> None:
        """SU: scroll the region up."""
        self.scroll_up(count or 1, *self.scroll_region())

    def scroll_lines_down(self, count: int | None = None) -> None:
        """SD: scroll the region down."""
        self.scroll_down(count or 1, *self.scroll_region())

    # ---- Tab stops

    def tab(self) -> None:
        """HT: move to the next tab stop, or at most to the last column, without drawing."""
        x = self.cursor_column()
        self.cursor.x = min([self.columns - 1, *(stop for stop in self.tabstops if stop > x)])

    def tabs_forward(self, count: int | None = None) -> None:
        """CHT: move forward by tab stops."""
        for _ in range(min(count or 1, self.columns)):
            self.tab()

    def tabs_back(self, count: int | None = None) -> None:
        """CBT: move back by tab stops."""
        for _ in range(min(count or 1, self.columns)):
            x = self.cursor_column()
            self.cursor.x = max((stop for stop in self.tabstops if stop < x), default=0)

    def set_tab_stop(self) -> None:
        """HTS: set a tab stop at the cursor."""
        self.tabstops.add(self.cursor_column())

    def clear_tab_stop(self, how: int = 0) -> None:
        """TBC: clear the tab stop at the cursor (0) or all tab stops (3)."""
        if how == 0:
            self.tabstops.discard(self.cursor_column())
        elif how == 3:
            self.tabstops = set()

    def save_cursor(self) -> None:
        """DECSC: save the cursor position and attributes."""
        self._saved = SavedCursor(
            x=self.cursor.x,
            y=self.cursor.y,
            style=self.style,
            charsets=(self.g0_charset, self.g1_charset, self.charset),
            origin_mode=modes.DECOM in self.mode,
            auto_wrap=modes.DECAWM in self.mode,
        )

    def restore_cursor(self) -> None:
        """DECRC: restore the saved cursor, or move home if none was saved."""
        saved = self._saved
        if saved is None:
            self.mode.discard(modes.DECOM)
            self.cursor.x = self.cursor.y = 0
            return
        self.cursor.x = min(saved.x, self.columns)
        self.cursor.y = min(saved.y, self.lines - 1)
        self.style = saved.style
        self.g0_charset, self.g1_charset, self.charset = saved.charsets
        self._store_mode(modes.DECOM, saved.origin_mode)
        self._store_mode(modes.DECAWM, saved.auto_wrap)

    # ---- Modes

    def set_mode(self, *numbers: int, **kwargs: Any) -> None:
        """SM, DECSET: enable modes."""
        self._set_modes(numbers, kwargs.get("private", False), enabled=True)

    def reset_mode(self, *numbers: int, **kwargs: Any) -> None:
        """RM, DECRST: disable modes."""
        self._set_modes(numbers, kwargs.get("private", False), enabled=False)

    def _set_modes(self, numbers: tuple[int, ...], is_private: bool, enabled: bool) -> None:
        for number in numbers:
            mode = private_mode(number) if is_private else number
            if is_private and number in ALTERNATE_SCREEN_MODES:
                if enabled:
                    self._enter_alternate(number)
                elif self.on_alternate_screen:
                    self._leave_alternate(restore_cursor=number == ALTERNATE_SCREEN_SAVING_CURSOR)
            elif mode == SAVE_CURSOR:
                if enabled:
                    self.save_cursor()
                else:
                    self.restore_cursor()
            elif mode != modes.DECCOLM:  # ignore 132-column mode; the window determines the width
                if enabled and mode in _MOUSE_KINDS:
                    self.mode.difference_update(_MOUSE_KINDS)
                self._store_mode(mode, enabled)
                if mode == modes.DECOM:
                    self.cursor_position()
                elif mode == modes.DECTCEM:
                    self.cursor.hidden = not enabled

    def _store_mode(self, mode: int, enabled: bool) -> None:
        if enabled:
            self.mode.add(mode)
        else:
            self.mode.discard(mode)

    def _enter_alternate(self, number: int) -> None:
        if number == ALTERNATE_SCREEN_SAVING_CURSOR:
            self.save_cursor()
        if not self.on_alternate_screen:
            self._main_screen = (self.rows, self._saved)
            self._saved = None  # each screen has its own saved cursor
            self.rows = [ScreenRow(self.columns, self.erase_style) for _ in range(self.lines)]
            self.on_alternate_screen = True

    def _leave_alternate(self, restore_cursor: bool = True) -> None:
        assert self._main_screen is not None
        self.rows, self._saved = self._main_screen
        self._main_screen = None
        self.on_alternate_screen = False
        self.margins = None
        if restore_cursor:
            self.restore_cursor()

    def define_charset(self, code: str, mode: str) -> None:
        """Select the G0 ("(") or G1 (")") character set. "0" is line drawing; the British set "A" is treated
        as ASCII.
        """
        super().define_charset("B" if code == "A" else code, mode)

    def set_cursor_shape(self, number: int = 0) -> None:
        """DECSCUSR: 0 to 2 select a block, 3 and 4 an underline, 5 and 6 a bar. The cursor never blinks."""
        self.cursor_shape = {3: "underline", 4: "underline", 5: "bar", 6: "bar"}.get(number, "block")

    def set_title(self, param: str) -> None:
        """OSC 0 and 2: set the window title."""
        self.title = _UNPRINTABLE_PATTERN.sub("", param[: 4 * MAX_TITLE_LENGTH])[:MAX_TITLE_LENGTH]

    def set_directory(self, param: str) -> None:
        """OSC 7: set the working directory from file://host/path."""
        if param.startswith("file://"):
            self.directory = "/" + unquote(param.removeprefix("file://").partition("/")[2][:4096])

    # ---- Queries

    def report_device_attributes(self, mode: int = 0, **_kwargs: bool) -> None:
        """DA: report the primary device attributes."""
        if mode == 0:
            self.reply("\x1b[?62;22c")  # a VT220 with colour, as programs expect of xterm-256color

    def report_secondary_attributes(self, mode: int = 0) -> None:
        """DA2: report the secondary device attributes."""
        if mode == 0:
            self.reply("\x1b[>1;10;0c")

    def report_device_status(self, mode: int = 0, **kwargs: bool) -> None:
        """DSR: report the operating status (5) or the cursor position (6)."""
        prefix = "?" if kwargs.get("private") else ""
        if mode == 5 and not prefix:
            self.reply("\x1b[0n")
        elif mode == 6:
            top = self.scroll_region()[0] if modes.DECOM in self.mode else 0
            self.reply(f"\x1b[{prefix}{self.cursor.y - top + 1};{self.cursor_column() + 1}R")

    def report_mode(self, number: int, is_private: bool) -> None:
        """DECRQM: report a mode as set (1), reset (2) or unknown (0)."""
        mode = private_mode(number) if is_private else number
        is_set = self.on_alternate_screen if is_private and number in ALTERNATE_SCREEN_MODES else mode in self.mode
        state = 0
        if number in (REPORTED_PRIVATE_MODES if is_private else REPORTED_ANSI_MODES):
            state = 1 if is_set else 2
        self.reply(f"\x1b[{'?' if is_private else ''}{number};{state}$y")

    def report_color(self, number: int) -> None:
        """OSC 10 and 11 with "?": report the foreground or background colour."""
        foreground, background = self.colors
        value = foreground if number == 10 else background
        parts = [f"{value >> shift & 0xFF:02x}" * 2 for shift in (16, 8, 0)]
        self.reply(f"\x1b]{number};rgb:{'/'.join(parts)}\x1b\\")

    def resize(self, lines: int | None = None, columns: int | None = None) -> None:
        """Resize the screen. The main screen and its history are rewrapped; the alternate screen is cropped."""
        lines = min(max(lines or self.lines, 1), MAX_LINES)
        columns = min(max(columns or self.columns, 2), MAX_COLUMNS)
        if (lines, columns) == (self.lines, self.columns):
            return
        cursor = (self.cursor.x, self.cursor.y)
        if self.on_alternate_screen and self._main_screen is not None:
            main, saved = self._main_screen
            position = (saved.x, saved.y) if saved else (0, 0)
            rows, position = resize_screen(
                self.history, rows=main, cursor=position, old_columns=self.columns, lines=lines, columns=columns
            )
            self._main_screen = (rows, saved._replace(x=position[0], y=position[1]) if saved else None)
            self.rows = [resize_row(row, columns) for row in self.rows[:lines]]
            self.rows += [ScreenRow(columns) for _ in range(lines - len(self.rows))]
        else:
            self.rows, cursor = resize_screen(
                self.history, self.rows, cursor, self.columns, lines=lines, columns=columns
            )
        new_stops = {stop for stop in range(self.columns, columns) if stop % TAB_WIDTH == 0}
        self.tabstops = {stop for stop in self.tabstops if stop < self.columns} | new_stops
        self.lines = lines
        self.columns = columns
        self.margins = None
        self.cursor.x = min(cursor[0], columns)
        self.cursor.y = min(cursor[1], lines - 1)


def resize_row(row: ScreenRow, columns: int) -> ScreenRow:
    """Crop or pad a row to a new width, without splitting a wide character."""
    old_columns = len(row.cells)
    if columns < old_columns:
        row.erase(columns, old_columns, CellStyle())
        row.cells = row.cells[:columns]
        row.styles = row.styles[:columns]
    else:
        row.cells += [" "] * (columns - old_columns)
        row.styles += [DEFAULT_STYLE] * (columns - old_columns)
    row.cached_line = None
    return row
