"""Helpers that keep a poll from repeating work on data that has not changed."""

from collections.abc import Callable


class LastResultCache[T]:
    """A thread-safe cache of one result.

    Unlike `functools.lru_cache`, it needs no hashable inputs, and compares identical ones in constant time.
    """

    def __init__(self) -> None:
        self._last: tuple[object, T] | None = None

    def get_or_compute(self, inputs: object, compute: Callable[[], T]) -> T:
        """Return the last result if it had equal inputs, or else compute it. The inputs must not be modified later."""
        last = self._last
        result = last[1] if last is not None and last[0] == inputs else compute()
        self._last = (inputs, result)  # Keep the newest inputs, whose parts the next call can compare by identity.
        return result


def reuse_last_result[**P, T](function: Callable[P, T]) -> Callable[P, T]:
    """Wrap a pure function so that it returns the same object as last time while its arguments are equal.

    Create one wrapper for each source of data.
    """
    cache = LastResultCache[T]()

    def call(*args: P.args, **kwargs: P.kwargs) -> T:
        return cache.get_or_compute((args, kwargs), lambda: function(*args, **kwargs))

    return call
