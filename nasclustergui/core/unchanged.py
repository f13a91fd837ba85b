"""Helpers that keep a poll from repeating work on data that has not changed."""

from __future__ import annotations

from collections.abc import Callable
from typing import ParamSpec, TypeVar

P = ParamSpec("P")
T = TypeVar("T")


def reuse_last_result(function: Callable[P, T]) -> Callable[P, T]:
    """Wrap a pure function so that it returns the same object as last time while its arguments are equal.

    Unlike `functools.lru_cache`, this needs no hashable arguments, and compares identical ones in constant time. The
    arguments must not be modified afterwards. The wrapper is thread-safe. Create one for each source of data.
    """
    last_call: tuple[object, T] | None = None

    def call(*args: P.args, **kwargs: P.kwargs) -> T:
        nonlocal last_call
        known = last_call
        result = known[1] if known is not None and known[0] == (args, kwargs) else function(*args, **kwargs)
        last_call = (args, kwargs), result
        return result

    return call
