"""The emulator, sequence by sequence in the style of vttest: cursor, margins, editing, wrapping, tabs, colours,
screens.
"""

import pytest

from nasclustergui.subsystems.terminal.emulator.cells import (
    BOLD,
    DEFAULT_STYLE,
    DIM,
    ITALIC,
    REVERSE,
    TRUE_COLOR_FLAG,
    UNDERLINE,
    CellStyle,
)
from nasclustergui.subsystems.terminal.emulator.screen import (
    APPLICATION_CURSOR_KEYS,
    APPLICATION_KEYPAD,
    BRACKETED_PASTE,
    MOUSE_DRAGS,
    MOUSE_SGR,
    REVERSE_VIDEO,
)
from nasclustergui.subsystems.terminal.emulator.terminal import TerminalEmulator, TerminalFrame


class SmallTerminal:
    """A 10 × 5 terminal that records its replies."""

    def __init__(self, columns: int = 10, lines: int = 5, history: int = 100) -> None:
        self.answers: list[bytes] = []
        self.terminal = TerminalEmulator(columns, lines, self.answers.append, history)

    def feed(self, text: str | bytes) -> SmallTerminal:
        self.terminal.feed(text.encode() if isinstance(text, str) else text)
        return self

    @property
    def frame(self) -> TerminalFrame:
        return self.terminal.frame()

    @property
    def text(self) -> list[str]:
        """The visible lines, without trailing empty ones."""
        lines = [line.text.rstrip() for line in self.frame.lines]
        while lines and not lines[-1]:
            lines.pop()
        return lines

    @property
    def cursor(self) -> tuple[int, int] | None:
        return self.frame.cursor

    @property
    def scrollback(self) -> list[str]:
        """The lines in the scrollback."""
        first, lines = self.terminal.lines(0, self.frame.live_screen_top_line)
        assert first == self.frame.oldest_line
        return [line.text for line in lines]

    def style(self, line: int, column: int) -> CellStyle:
        for first, end, style in self.frame.lines[line].style_runs:
            if first <= column < end:
                return style
        return DEFAULT_STYLE


def filled_terminal() -> SmallTerminal:
    return SmallTerminal().feed("one\r\ntwo\r\nthree\r\nfour\r\nfive")


# ---- Cursor


@pytest.mark.parametrize(
    ("sequence", "cursor"),
    [
        ("\x1b[3;4H", (3, 2)),
        ("\x1b[3;4f", (3, 2)),
        ("\x1b[H", (0, 0)),
        ("\x1b[99;99H", (9, 4)),
        ("\x1b[0;0H", (0, 0)),
        ("\x1b[3;4H\x1b[A", (3, 1)),
        ("\x1b[3;4H\x1b[9A", (3, 0)),
        ("\x1b[3;4H\x1b[B", (3, 3)),
        ("\x1b[3;4H\x1b[2C", (5, 2)),
        ("\x1b[3;4H\x1b[0D", (2, 2)),
        ("\x1b[3;4H\x1b[E", (0, 3)),
        ("\x1b[3;4H\x1b[F", (0, 1)),
        ("\x1b[3;4H\x1b[7G", (6, 2)),
        ("\x1b[3;4H\x1b[7`", (6, 2)),
        ("\x1b[3;4H\x1b[2d", (3, 1)),
        ("\x1b[3;4H\x1b[a\x1b[e", (4, 3)),
        ("\x1b[3;4H\x08", (2, 2)),
        ("\x08", (0, 0)),
        ("\x1b[3;4H\x1bD", (3, 3)),
        ("\x1b[3;4H\x1bE", (0, 3)),
        ("\x1b[3;4H\x1bM", (3, 1)),
        ("\x1b[2;2H\x1b7\x1b[5;5H\x1b8", (1, 1)),
        ("\x1b[2;2H\x1b[s\x1b[5;5H\x1b[u", (1, 1)),
        ("\x1b8", (0, 0)),
        ("\x1b[2\x08;3H", (2, 1)),  # a control character inside a sequence
        ("\x9b3;4H", (3, 2)),  # the 8-bit introducer
    ],
)
def test_cursor_movement(sequence: str, cursor: tuple[int, int]) -> None:
    assert SmallTerminal().feed(sequence).cursor == cursor


def test_margins_stop_the_cursor_only_from_inside() -> None:
    screen = SmallTerminal().feed("\x1b[2;4r")
    assert screen.cursor == (0, 0)
    assert screen.feed("\x1b[3;1H\x1b[9A").cursor == (0, 1)
    assert screen.feed("\x1b[3;1H\x1b[9B").cursor == (0, 3)
    assert screen.feed("\x1b[5;1H\x1b[9A").cursor == (0, 1)
    assert screen.feed("\x1b[1;1H\x1b[A").cursor == (0, 0)
    assert screen.feed("\x1b[r\x1b[3;1H\x1b[9A").cursor == (0, 0)


def test_origin_mode_is_relative_to_the_margin() -> None:
    screen = SmallTerminal().feed("\x1b[2;4r\x1b[?6h")
    assert screen.cursor == (0, 1)
    assert screen.feed("\x1b[2;3H").cursor == (2, 2)
    assert screen.feed("\x1b[9;1H").cursor == (0, 3)
    screen.feed("\x1b[6n")
    assert screen.answers == [b"\x1b[3;1R"]
    assert screen.feed("\x1b[?6l").cursor == (0, 0)


def test_single_line_and_inverted_margins_are_ignored() -> None:
    assert SmallTerminal().feed("\x1b[3;3H\x1b[2;2r\x1b[4;2r").cursor == (2, 2)


# ---- Scrolling and editing


def test_lines_scroll_into_the_history() -> None:
    screen = filled_terminal().feed("\r\nsix\r\nseven")
    assert screen.text == ["three", "four", "five", "six", "seven"]
    assert screen.scrollback == ["one", "two"]


def test_only_regions_at_the_top_scroll_into_the_history() -> None:
    screen = filled_terminal().feed("\x1b[2;4r\x1b[4;1H\n")
    assert screen.text == ["one", "three", "four", "", "five"]
    assert screen.scrollback == []
    screen.feed("\x1b[1;4r\x1b[4;1H\n")
    assert screen.text == ["three", "four", "", "", "five"]
    assert screen.scrollback == ["one"]
    assert filled_terminal().feed("\x1b[2;4r\x1b[2;1H\x1bM").text == ["one", "", "two", "three", "five"]


@pytest.mark.parametrize(
    ("sequence", "text"),
    [
        ("\x1b[2;1H\x1b[L", ["one", "", "two", "three", "four"]),
        ("\x1b[2;1H\x1b[2M", ["one", "four", "five"]),
        ("\x1b[2S", ["three", "four", "five"]),
        ("\x1b[T", ["", "one", "two", "three", "four"]),
        ("\x1b[3;2H\x1b[2@", ["one", "two", "t  hree", "four", "five"]),
        ("\x1b[3;2H\x1b[2P", ["one", "two", "tee", "four", "five"]),
        ("\x1b[3;2H\x1b[2X", ["one", "two", "t  ee", "four", "five"]),
        ("\x1b[3;2H\x1b[K", ["one", "two", "t", "four", "five"]),
        ("\x1b[3;2H\x1b[1K", ["one", "two", "  ree", "four", "five"]),
        ("\x1b[3;2H\x1b[2K", ["one", "two", "", "four", "five"]),
        ("\x1b[3;2H\x1b[J", ["one", "two", "t"]),
        ("\x1b[3;2H\x1b[1J", ["", "", "  ree", "four", "five"]),
        ("\x1b[2J", []),
        ("\x1b[3;2H\x1b[4hxy", ["one", "two", "txyhree", "four", "five"]),
        ("\x1b[2;4r\x1b[5;1H\x1b[M", ["one", "two", "three", "four", "five"]),
        ("\x1b[1;1H\x1b[99P", ["", "two", "three", "four", "five"]),
        ("\x1bc", []),
    ],
)
def test_editing(sequence: str, text: list[str]) -> None:
    assert filled_terminal().feed(sequence).text == text


def test_clear_saves_the_screen_until_the_history_is_erased() -> None:
    screen = filled_terminal().feed("\x1b[H\x1b[2J")
    assert screen.scrollback == ["one", "two", "three", "four", "five"]
    assert screen.feed("\x1b[3J").scrollback == []


def test_erased_cells_keep_the_background_colour() -> None:
    screen = SmallTerminal().feed("\x1b[44m\x1b[K")
    assert screen.style(0, 9) == CellStyle(bg=4)


def test_alignment_display() -> None:
    assert SmallTerminal(4, 2).feed("\x1b#8").text == ["EEEE", "EEEE"]


# ---- Wrapping and wide characters


def test_full_line_wraps_only_on_the_next_character() -> None:
    screen = SmallTerminal().feed("0123456789")
    assert screen.cursor == (9, 0)
    assert screen.feed("\x1b[6n").answers == [b"\x1b[1;10R"]
    screen.feed("a")
    assert screen.text == ["0123456789", "a"]
    assert screen.frame.lines[0].wrapped
    assert not screen.frame.lines[1].wrapped


def test_without_autowrap_the_last_column_is_overwritten() -> None:
    screen = SmallTerminal().feed("\x1b[?7l0123456789abc")
    assert screen.text == ["012345678c"]
    assert screen.cursor == (9, 0)
    assert screen.feed("\x1b[?7hde").text == ["012345678d", "e"]


def test_wide_characters_are_never_split() -> None:
    screen = SmallTerminal(5, 3).feed("abcd漢")
    assert screen.text == ["abcd", "漢"]
    assert screen.cursor == (2, 1)
    assert screen.feed("\x1b[2;2Hx").text == ["abcd", " x"]
    assert SmallTerminal().feed("漢字\x1b[1;1Hy").text == ["y 字"]
    assert SmallTerminal().feed("漢字\x1b[1;2H\x1b[P").text == [" 字"]
    assert SmallTerminal().feed("a漢\x1b[1;1H\x1b[3X").text == []


def test_combining_marks_attach_to_the_previous_character() -> None:
    screen = SmallTerminal(3, 2).feed("abe\u0301x")
    assert screen.text == ["abe\u0301", "x"]
    assert SmallTerminal().feed("\u0301a").text == ["a"]
    assert len(SmallTerminal().feed("a" + "\u0301" * 1000).text[0]) < 20


def test_split_utf8_is_joined_and_invalid_bytes_are_replaced() -> None:
    screen = SmallTerminal().feed(b"\xe6").feed(b"\xbc").feed(b"\xa2")
    assert screen.text == ["漢"]
    assert SmallTerminal().feed(b"a\xffb\xe6c").text == ["a\ufffdb\ufffdc"]


def test_repeat_needs_an_immediately_preceding_character() -> None:
    assert SmallTerminal().feed("-\x1b[4b").text == ["-----"]
    assert SmallTerminal().feed("-\r\x1b[4b").text == ["-"]


# ---- Tabs and character sets


def test_tabs() -> None:
    screen = SmallTerminal(30, 2)
    assert screen.feed("\t").cursor == (8, 0)
    assert screen.feed("\t\t\t\t").cursor == (29, 0)
    assert screen.feed("\x1b[2Z").cursor == (16, 0)
    assert screen.feed("\r\x1b[2I").cursor == (16, 0)
    assert screen.feed("\x1b[1;4H\x1bH\r\t").cursor == (3, 0)
    assert screen.feed("\x1b[g\r\t").cursor == (8, 0)
    assert screen.feed("\x1b[3g\r\t").cursor == (29, 0)


def test_line_drawing_in_g0_and_g1() -> None:
    assert SmallTerminal().feed("\x1b(0lqk\x1b(Blqk").text == ["┌─┐lqk"]
    assert SmallTerminal().feed("\x1b)0\x0elqk\x0flqk").text == ["┌─┐lqk"]


# ---- Colours and styles


@pytest.mark.parametrize(
    ("parameters", "style"),
    [
        ("1", CellStyle(flags=BOLD)),
        ("1;2;3;4;7", CellStyle(flags=BOLD | DIM | ITALIC | UNDERLINE | REVERSE)),
        ("1;22", DEFAULT_STYLE),
        ("31;42", CellStyle(1, 2)),
        ("91;102", CellStyle(9, 10)),
        ("31;39", DEFAULT_STYLE),
        ("38;5;208", CellStyle(208)),
        ("48;5;16", CellStyle(bg=16)),
        ("38;2;1;2;3", CellStyle(TRUE_COLOR_FLAG | 0x010203)),
        ("38:2::1:2:3", CellStyle(TRUE_COLOR_FLAG | 0x010203)),
        ("38:2:1:2:3", CellStyle(TRUE_COLOR_FLAG | 0x010203)),
        ("38:5:7;1", CellStyle(7, flags=BOLD)),
        ("38;5;208;1", CellStyle(208, flags=BOLD)),
        ("38;2;999;0;0", CellStyle(TRUE_COLOR_FLAG | 0xFF0000)),
        ("4:3", CellStyle(flags=UNDERLINE)),
        ("4:0", DEFAULT_STYLE),
        ("58;5;3;1", CellStyle(flags=BOLD)),
        ("38;5;999", DEFAULT_STYLE),
        ("38", DEFAULT_STYLE),
        ("38;2;1", CellStyle(flags=0)),
        ("1;0", DEFAULT_STYLE),
        ("", DEFAULT_STYLE),
        ("77;1", CellStyle(flags=BOLD)),
    ],
)
def test_styles(parameters: str, style: CellStyle) -> None:
    assert SmallTerminal().feed(f"\x1b[{parameters}mx").style(0, 0) == style


# ---- Screens and modes


@pytest.mark.parametrize("mode", [47, 1047, 1049])
def test_alternate_screen_preserves_the_main_screen(mode: int) -> None:
    screen = filled_terminal().feed(f"\x1b[?{mode}h")
    assert screen.frame.alternate_screen
    assert screen.text == []
    screen.feed("\x1b[2J\x1b[Hmenu" + "\r\n" * 20)
    assert screen.scrollback == []
    screen.feed(f"\x1b[?{mode}l")
    assert screen.text == ["one", "two", "three", "four", "five"]
    assert not screen.frame.alternate_screen


def test_mode_1049_restores_the_cursor() -> None:
    screen = SmallTerminal().feed("\x1b[2;3H\x1b[31m\x1b[?1049h\x1b[5;5H\x1b[0m\x1b[?1049l")
    assert screen.cursor == (2, 1)
    assert screen.feed("x").style(1, 2) == CellStyle(1)


def test_modes_are_exposed_in_the_frame() -> None:
    screen = SmallTerminal().feed("\x1b[?1;2004;1002;1006;5h\x1b=")
    modes = screen.frame.modes
    assert {
        APPLICATION_CURSOR_KEYS,
        BRACKETED_PASTE,
        MOUSE_DRAGS,
        MOUSE_SGR,
        REVERSE_VIDEO,
        APPLICATION_KEYPAD,
    } <= modes
    assert screen.frame.reverse_video
    assert not {APPLICATION_CURSOR_KEYS, APPLICATION_KEYPAD} & screen.feed("\x1b[!p").frame.modes


def test_cursor_shape_and_visibility() -> None:
    screen = SmallTerminal()
    assert screen.frame.cursor_shape == "block"
    assert screen.feed("\x1b[5 q").frame.cursor_shape == "bar"
    assert screen.feed("\x1b[4 q").frame.cursor_shape == "underline"
    assert screen.feed("\x1b[ q").frame.cursor_shape == "block"
    assert screen.feed("\x1b[?25l").cursor is None
    assert screen.feed("\x1b[?25h").cursor == (0, 0)


def test_titles_are_truncated_and_stripped_of_controls() -> None:
    screen = SmallTerminal()
    assert screen.feed("\x1b]0;vim note\x07x").frame.title == "vim note"
    assert screen.feed("\x1b]2;größe\x1b\\").frame.title == "größe"
    assert screen.feed("\x1b]2;a\nb\u202ec\x07").frame.title == "abc"
    assert len(screen.feed("\x1b]2;" + "x" * 100_000 + "\x07").frame.title) == 200
    assert screen.text == ["x"]


def test_osc_7_sets_the_directory() -> None:
    assert SmallTerminal().feed("\x1b]7;file://node1/bricks/d1\x1b\\").terminal.directory == "/bricks/d1"
    assert SmallTerminal().feed("\x1b]7;file://node1/my%20bricks\x1b\\").terminal.directory == "/my bricks"


def test_overlong_style_parameter_does_not_stop_the_terminal() -> None:
    screen = SmallTerminal().feed("\x1b[" + "1" * 250).feed("1" * 4090 + "mok")
    assert screen.frame.lines[0].text == "ok"


def test_bells_are_counted() -> None:
    assert SmallTerminal().feed("\x07\x07").frame.bell_count == 2


def test_queries_are_answered() -> None:
    screen = SmallTerminal()
    screen.terminal.set_colors(0x112233, 0xFFFFFF)
    screen.feed("\x1b[c\x1b[>c\x1b[5n\x1b[6n\x1b[?2004$p\x1b[?9999$p\x1b[4$p\x1b]11;?\x07\x1b]10;?\x1b\\")
    assert screen.answers == [
        b"\x1b[?62;22c",
        b"\x1b[>1;10;0c",
        b"\x1b[0n",
        b"\x1b[1;1R",
        b"\x1b[?2004;2$y",
        b"\x1b[?9999;0$y",
        b"\x1b[4;2$y",
        b"\x1b]11;rgb:ffff/ffff/ffff\x1b\\",
        b"\x1b]10;rgb:1111/2222/3333\x1b\\",
    ]


@pytest.mark.parametrize(
    "sequence",
    [
        "\x1bP1$r0m\x1b\\",  # DCS
        "\x1b_Gi=1;AAAA\x1b\\",  # APC
        "\x1b^private\x1b\\",
        "\x1bktitle\x1b\\",
        "\x1b]52;c;AAAA\x07",  # programs must not access the clipboard
        "\x1b]8;;http://x\x1b\\",
        "\x1b[>4;2m",
        "\x1b[?u",
        "\x1b[=0c",
        "\x1b[1;2;3;4;5;6;7;8;9A",
        "\x1b[999999999999C\r",
        "\x1b[12\x18\x1b[3\x1a",  # cancelled
        "\x1b%G\x1b F\x1b>\x1b\\",
    ],
)
def test_unsupported_sequences_have_no_effect(sequence: str) -> None:
    screen = SmallTerminal()
    for piece in sequence:
        screen.feed(piece)
    assert screen.feed("x").text == ["x"]
    assert screen.answers == []


def test_endless_sequence_uses_bounded_memory() -> None:
    screen = SmallTerminal()
    for _ in range(50):
        screen.feed("\x1b[" + "1;" * 3000)
        screen.feed("\x1b]0;" + "x" * 30_000)
    assert len(screen.terminal._stream._pending) <= 256
    assert sum(map(len, screen.terminal._stream._string or [])) < 40_000


# ---- Size, history and new shells


def test_resizing_rewraps_lines() -> None:
    screen = SmallTerminal(20, 5).feed("the quick brown fox\r\njumps\r\nover 漢字漢字漢字\r\n$ ")
    screen.terminal.resize(8, 5)
    assert [line.text.rstrip() for line in screen.terminal.lines()[1]] == [
        "the quic",
        "k brown",
        "fox",
        "jumps",
        "over 漢",
        "字漢字漢",
        "字",
        "$",
    ]
    assert screen.cursor == (2, 4)
    screen.terminal.resize(20, 5)
    assert screen.text == ["the quick brown fox", "jumps", "over 漢字漢字漢字", "$"]
    assert screen.scrollback == []
    assert screen.cursor == (2, 3)


def test_rewrapping_preserves_colours() -> None:
    screen = SmallTerminal(20, 5).feed("ab\x1b[31m" + "r" * 14 + "\x1b[0mcd\x1b[7mx\x1b[0m\r\n\x1b[44m漢\x1b[0m字")
    before = screen.frame.lines[0]
    for columns in (7, 3, 11, 20):
        screen.terminal.resize(columns, 5)
    after = screen.frame.lines[0]
    assert (after.text, after.style_runs) == (before.text, before.style_runs)
    assert screen.style(1, 0) == screen.style(1, 1) == CellStyle(bg=4)


def test_height_changes_move_lines_to_and_from_the_history() -> None:
    screen = filled_terminal()
    screen.terminal.resize(10, 2)
    assert (screen.text, screen.scrollback) == (["four", "five"], ["one", "two", "three"])
    screen.terminal.resize(10, 4)
    assert (screen.text, screen.scrollback) == (["two", "three", "four", "five"], ["one"])
    assert screen.cursor == (4, 3)


def test_main_screen_is_rewrapped_behind_the_alternate_screen() -> None:
    screen = SmallTerminal(20, 5).feed("the quick brown fox\x1b[?1049h\x1b[Hmenu")
    screen.terminal.resize(10, 3)
    assert screen.text == ["menu"]
    assert screen.feed("\x1b[?1049l").text == ["the quick", "brown fox"]
    assert screen.cursor == (9, 1)


def test_history_is_bounded_and_line_numbers_are_stable() -> None:
    screen = SmallTerminal(history=50).feed("".join(f"line {n}\r\n" for n in range(1000)))
    assert len(screen.scrollback) == 50
    frame = screen.frame
    assert (frame.oldest_line, frame.live_screen_top_line) == (946, 996)
    assert screen.scrollback[0] == "line 946"
    assert screen.terminal.frame(960).lines[0].text == "line 960"
    assert screen.terminal.frame(3).first_visible_line == 946


def test_unchanged_lines_keep_their_identity() -> None:
    screen = filled_terminal()
    before = screen.frame.lines
    after = screen.feed("\x1b[2;1Hx").frame.lines
    assert [a is b for a, b in zip(before, after, strict=True)] == [True, False, True, True, True]


def test_new_shell_keeps_the_text_and_resets_modes() -> None:
    screen = SmallTerminal(30, 6).feed("$ vi\x1b[?1049h\x1b[?1000h\x1b[?2004h\x1b[31m\x1b[?25l\x1b]0;half a tit")
    screen.terminal.reset_for_new_shell("— new shell —")
    screen.feed("$ ")
    assert screen.text == ["$ vi", "— new shell —", "$"]
    frame = screen.frame
    assert not frame.alternate_screen
    assert not {BRACKETED_PASTE} & frame.modes
    assert frame.cursor == (2, 2)
    assert screen.style(2, 0) == DEFAULT_STYLE
