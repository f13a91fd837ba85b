"""Recorded output of real programs must render as it does in tmux.

Each recording (80 × 24, TERM=xterm-256color) comes with the screen that tmux 3.3 captured after the same bytes.
"""

from pathlib import Path

import pytest

from nasclustergui.subsystems.terminal.emulator.terminal import TerminalEmulator

FOLDER = Path(__file__).parents[3] / "recorded" / "terminal"


@pytest.mark.parametrize("piece", [1, 7, 4096])
@pytest.mark.parametrize("program", ["vim", "htop", "less", "tmux"])
def test_rendering_matches_tmux(program: str, piece: int) -> None:
    data = (FOLDER / f"{program}.bytes").read_bytes()
    *expected, cursor_line = (FOLDER / f"{program}.screen.txt").read_text(encoding="utf-8").splitlines()
    terminal = TerminalEmulator(80, 24, lambda _answer: None)
    for offset in range(0, len(data), piece):
        terminal.feed(data[offset : offset + piece])
    screen = terminal._screen
    assert [row.to_line().text.rstrip() for row in screen.rows] == expected
    assert f"@cursor {screen.cursor_column()} {screen.cursor.y}" == cursor_line
