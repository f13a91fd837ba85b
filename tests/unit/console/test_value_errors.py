"""An invalid option value is answered with what was expected, not with the name of a Python function."""

from __future__ import annotations

from collections.abc import Callable

import pytest

from nasclustergui.console.commands import entry_count, seconds, time_span
from nasclustergui.console.parser import CommandParser


@pytest.mark.parametrize(
    ("parse", "text", "expected"),
    [
        (int, "1.5", "a whole number"),
        (float, "abc", "a number"),
        (entry_count, "abc", "a whole number"),
        (seconds, "abc", "a number"),
        (seconds, "inf", "a finite number of 0 or more"),
        (time_span, "3x", "a duration such as 90s, 15m, 2h or 3d"),
        (time_span, "0", "a duration such as 90s, 15m, 2h or 3d"),
    ],
)
def test_error_says_what_was_expected(
    parse: Callable[[str], object], text: str, expected: str, capsys: pytest.CaptureFixture[str]
) -> None:
    parser = CommandParser()
    parser.add_argument("--value", type=parse)
    with pytest.raises(SystemExit):
        parser.parse_args(["--value", text])
    assert f"argument --value: “{text}” is not {expected}\n" in capsys.readouterr().err
    with pytest.raises(ValueError, match=text):
        parse(text)
