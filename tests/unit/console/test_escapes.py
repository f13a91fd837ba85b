"""Text from a cluster or a recording cannot control the terminal."""

import pytest

from nasclustergui.console import terminal
from nasclustergui.console.table import print_table
from nasclustergui.core.errors import NasError

RAW = "a\x1b[2Jb\x9b1m\r\x07\u202ec"
ESCAPED = r"a\x1b[2Jb\x9b1m\r\x07\u202ec"


def test_output_and_notes_are_escaped(capsys: pytest.CaptureFixture[str]) -> None:
    terminal.print_line(RAW)
    terminal.print_line(f"{RAW}\n\tü\xa0x", keep_nbsp=True)
    terminal.print_stderr(RAW)
    assert capsys.readouterr() == (f"{ESCAPED}\n{ESCAPED}\n\tü\xa0x\n", f"{ESCAPED}\n")


def test_errors_are_escaped_and_masked(capsys: pytest.CaptureFixture[str]) -> None:
    terminal.print_error(NasError(RAW, hint=RAW, details="\x1b[1m bad APP_KEY=abc123"))
    assert capsys.readouterr().err == f"{ESCAPED}\n  {ESCAPED}\n  | \\x1b[1m bad APP_KEY=***\n"


def test_table_cell_cannot_break_its_row(capsys: pytest.CaptureFixture[str]) -> None:
    print_table([("NAME", "STATE"), ("\x1b\nb", "down")])
    assert capsys.readouterr().out == "NAME     STATE\n\\x1b\\nb  down\n"


@pytest.mark.parametrize(("is_terminal", "expected"), [(True, f"{ESCAPED}\n{ESCAPED}\n"), (False, f"{RAW}\n{RAW}")])
def test_scripts_and_values_are_escaped_only_on_terminal(
    is_terminal: bool, expected: str, capsysbinary: pytest.CaptureFixture[bytes], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(terminal, "_is_terminal", lambda: is_terminal)
    terminal.print_script(RAW)
    terminal.write_bytes(RAW.encode())
    assert capsysbinary.readouterr().out.decode() == expected
