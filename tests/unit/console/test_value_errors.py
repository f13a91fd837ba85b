"""An invalid option value is answered with what was expected, not with the name of a Python function."""

from collections.abc import Callable

import pytest

from nasclustergui.console.commands import duration_in_seconds, non_negative_int, non_negative_seconds
from nasclustergui.console.parser import CommandParser


@pytest.mark.parametrize(
    ("parse", "text", "expected"),
    [
        (int, "1.5", "a whole number"),
        (float, "abc", "a number"),
        (non_negative_int, "abc", "a whole number"),
        (non_negative_seconds, "abc", "a number"),
        (non_negative_seconds, "inf", "a finite number of 0 or more"),
        (duration_in_seconds, "3x", "a duration such as 90s, 15m, 2h or 3d"),
        (duration_in_seconds, "0", "a duration such as 90s, 15m, 2h or 3d"),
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
