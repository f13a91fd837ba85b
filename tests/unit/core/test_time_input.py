"""Parsing points in time within a recording."""

import time

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import set_language
from nasclustergui.core.time_input import parse_time
from nasclustergui.core.units import format_date


def at(day: int, hour: int, minute: int, second: int = 0) -> float:
    return time.mktime((2026, 3, day, hour, minute, second, 0, 0, -1))


FIRST = at(10, 9, 0, 20)
LAST = at(12, 14, 0, 30)


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("03:12", at(12, 3, 12)),
        (" 3:12:40 ", at(12, 3, 12, 40)),
        ("15:10", at(11, 15, 10)),  # The recording ends before that time on its last day.
        ("2026-03-12 03:12", at(12, 3, 12)),
        ("2026-03-12T03:12:05", at(12, 3, 12, 5)),
        ("12 Mar 03:12", at(12, 3, 12)),
        ("12 mar 2026, 13:00", at(12, 13, 0)),
        ("11.3. 04:00", at(11, 4, 0)),
        ("11.03.2026 04:00 Uhr", at(11, 4, 0)),
        ("12 Mar", at(12, 0, 0)),
        ("2026-03-10", FIRST),  # The recording began in the morning.
        ("10 Mar 09:00", FIRST),  # The minute in which it began.
        (str(int(LAST) - 5), int(LAST) - 5),
        (time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(at(12, 3, 12))), at(12, 3, 12)),
        # The format of our saved logs.
        (time.strftime("%Y-%m-%dT%H:%M:%S.000000%z", time.localtime(at(12, 3, 12))), at(12, 3, 12)),
    ],
)
def test_supported_formats(text: str, expected: float) -> None:
    assert parse_time(text, FIRST, LAST) == expected


@pytest.mark.parametrize("text", ["12. Mär 03:12", "12 Mar 03:12", "12. März 2026 03:12"])
def test_german_and_english_month_names(text: str, request: pytest.FixtureRequest) -> None:
    request.addfinalizer(lambda: set_language("en"))
    set_language("de")
    assert parse_time(text, FIRST, LAST) == at(12, 3, 12)
    assert format_date(FIRST).startswith("10. Mär")


@pytest.mark.parametrize("text", ["", "x", "25:00", "03:60", "31 Feb 10:00", "12 Foo 10:00", "2026-13-01", "3"])
def test_invalid_time_is_rejected_with_example(text: str) -> None:
    with pytest.raises(InvalidInput, match="is not a valid time") as caught:
        parse_time(text, FIRST, LAST)
    assert "03:12" in caught.value.hint


@pytest.mark.parametrize("text", ["10 Mar 08:00", "2027-03-12 03:12", "12 Mar 14:01", "2026-03-13"])
def test_time_out_of_range_is_rejected_with_range(text: str) -> None:
    with pytest.raises(InvalidInput, match=r"covers 10 Mar .*09:00:20 to 12 Mar .*14:00:30"):
        parse_time(text, FIRST, LAST)


def test_time_of_day_outside_short_recording() -> None:
    with pytest.raises(InvalidInput, match="The recording covers"):
        parse_time("17:00", at(12, 9, 0), at(12, 10, 0))
