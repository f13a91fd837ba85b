"""Fuzz the emulator with arbitrary bytes and sizes: it never raises, stays bounded, and its fast paths change
nothing.
"""

from unittest.mock import patch

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from nasclustergui.subsystems.terminal.emulator.cells import styles_of
from nasclustergui.subsystems.terminal.emulator.grid import CellGrid
from nasclustergui.subsystems.terminal.emulator.terminal import TerminalEmulator

pytestmark = pytest.mark.extended

_SEQUENCES = st.one_of(
    st.from_regex(rb"\x1b\[[?>=!]?[0-9;:]{0,12}[ $!]?[@-~]", fullmatch=True),
    st.from_regex(rb"\x1b[ #%()*+][0-9A-Za-z]", fullmatch=True),
    st.from_regex(rb"\x1b[0-9A-Za-z=>]", fullmatch=True),
    st.sampled_from([b"\x1b[?1049h", b"\x1b[?1049l", b"\x1b[?6h", b"\x1b[2;3r", b"\x1b[4h", b"\x1b[?7l"]),
    st.sampled_from([b"\x1bP", b"\x1b]0;", b"\x1b_", b"\x1b\\", b"\x07"]),
    st.text(max_size=30).map(lambda text: text.encode("utf-8", "surrogatepass")),
    st.sampled_from(["漢字", "e\u0301", "\u200d", "\ufe0f", "👩‍👩‍👧", "\xad"]).map(str.encode),
    st.binary(max_size=20),
    st.sampled_from([b"\r\n", b"\n", b"\t", b"\x08", b"\x0e", b"\x0f", b"plain text\r\n" * 9]),
)  # fmt: skip
_STEPS = st.lists(st.one_of(_SEQUENCES, st.tuples(st.integers(1, 40), st.integers(1, 12))), min_size=1, max_size=40)


def checked_contents(terminal: TerminalEmulator) -> list[tuple[str, list[object], bool]]:
    """Check the emulator's invariants and return its contents."""
    screen = terminal._screen
    assert len(screen.rows) == screen.lines
    assert all(len(row.cells) == len(row.styles) == screen.columns for row in screen.rows)
    assert 0 <= screen.cursor.y < screen.lines
    assert 0 <= screen.cursor.x <= screen.columns
    _first, lines = terminal.lines()
    assert len(lines) <= screen.history.limit + screen.lines
    assert all(len(line) <= screen.columns for line in terminal.frame().lines)
    return [(line.text, list(styles_of(line)), line.wrapped) for line in lines]


@settings(max_examples=300, deadline=None)
@given(_STEPS)
def test_random_input_never_raises_or_grows(steps: list[bytes | tuple[int, int]]) -> None:
    terminal = TerminalEmulator(12, 5, lambda _answer: None, history=30)
    for step in steps:
        if isinstance(step, tuple):
            terminal.resize(*step)
        else:
            terminal.feed(step)
        checked_contents(terminal)
    for top in (None, 0, 5, 10**9):
        terminal.frame(top)


@settings(max_examples=200, deadline=None)
@given(st.lists(_SEQUENCES, max_size=20), st.integers(1, 17))
def test_result_is_independent_of_chunk_size(sequences: list[bytes], piece: int) -> None:
    data = b"".join(sequences)
    whole, cut = (TerminalEmulator(12, 5, lambda _answer: None, history=30) for _ in range(2))
    whole.feed(data)
    for offset in range(0, len(data), piece):
        cut.feed(data[offset : offset + piece])
    assert checked_contents(whole) == checked_contents(cut)
    assert whole.frame().cursor == cut.frame().cursor


_LINES = st.lists(st.text(" abcde", max_size=30), min_size=1, max_size=30)


@settings(max_examples=200, deadline=None)
@given(
    st.lists(
        st.tuples(_LINES, st.sampled_from(["", "\x1b[31m", "\x1b[44m", "\x1b[2;4r", "\x1b[3;1H", "\x1b[?7l", "x"])),
        max_size=6,
    )
)
def test_bulk_drawing_equals_line_by_line_drawing(blocks: list[tuple[list[str], str]]) -> None:
    data = "".join("".join(f"{line}\r\n" for line in lines) + rest for lines, rest in blocks).encode()
    fast, slow = (TerminalEmulator(9, 4, lambda _answer: None, history=20) for _ in range(2))
    fast.feed(data)
    with patch.object(CellGrid, "can_draw_bulk", return_value=False):
        slow.feed(data)
    assert checked_contents(fast) == checked_contents(slow)
    assert fast.frame().cursor == slow.frame().cursor
    assert fast.frame().oldest_line == slow.frame().oldest_line


@settings(max_examples=150, deadline=None)
@given(
    st.lists(st.text("ab漢 e\u0301", max_size=40), min_size=1, max_size=12),
    st.lists(st.integers(2, 40), max_size=5),
)
def test_resizing_loses_no_text(lines: list[str], widths: list[int]) -> None:
    terminal = TerminalEmulator(20, 6, lambda _answer: None, history=500)
    terminal.feed("\r\n".join(lines).encode())
    before = _plain_text(terminal)
    for columns in widths:
        terminal.resize(columns, 6)
    assert _plain_text(terminal) == before


def _plain_text(terminal: TerminalEmulator) -> str:
    """Return all text without line breaks and spaces, which depend on the width."""
    return "".join(line.text for line in terminal.lines()[1]).replace(" ", "")
