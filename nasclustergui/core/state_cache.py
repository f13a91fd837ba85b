"""Reuses what was derived from a subsystem's state for as long as new readings only confirm that state."""

from collections.abc import Callable, Iterable
from functools import wraps
from typing import Any

from nasclustergui.core.i18n import language
from nasclustergui.core.unchanged import LastResultCache

# The fields of a state that only say when it was read.
READ_TIME_FIELDS = ("read_at", "status_read_at", "swarm_read_at")


def comparable_fields(state: Any) -> dict[str, object]:
    """Return a state's fields. Of its read times, only whether they are set is kept."""
    values = {name: getattr(state, name) for name in state.__dataclass_fields__}
    return values | {name: bool(values[name]) for name in READ_TIME_FIELDS if name in values}


def cached_while_unchanged[S, *Arguments, T](
    derive: Callable[[S, *Arguments], Iterable[T]], key: Callable[[S], object] = comparable_fields
) -> Callable[[S, *Arguments], tuple[T, ...]]:
    """Wrap a pure function so that it runs only if the state's content or another argument differs from the last call.

    The function must use neither the clock nor the values of the read times. The wrapper is thread-safe.

    Args:
        derive: Takes a state and any further positional arguments.
        key: Returns everything in the state that the result depends on.
    """
    cache = LastResultCache[tuple[T, ...]]()

    @wraps(derive)
    def wrapper(state: S, /, *arguments: *Arguments) -> tuple[T, ...]:
        return cache.get_or_compute((key(state), arguments, language()), lambda: tuple(derive(state, *arguments)))

    return wrapper
