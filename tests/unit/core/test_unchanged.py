"""Reusing the last result of a pure function."""

import pytest

from nasclustergui.core.unchanged import reuse_last_result


def test_result_is_reused_only_while_arguments_are_equal() -> None:
    sort = reuse_last_result(sorted)
    first = sort([2, 1])
    assert sort([2, 1]) is first
    assert sort([2, 1], reverse=True) == [2, 1]
    assert sort([3, 1]) == [1, 3]


def test_errors_are_raised_every_time() -> None:
    parse = reuse_last_result(int)
    assert parse("1") == 1
    for _attempt in range(2):
        with pytest.raises(ValueError, match="invalid literal"):
            parse("x")
