"""Stable names for the fields of types that are written to recordings, to etcd and to JSON output."""

from collections.abc import Callable, Mapping
from functools import cache

_STORED_NAMES = "__stored_names__"


def stored_as[T: type](**stored_names: str) -> Callable[[T], T]:
    """Declare the stored name of each field that is called differently in the code.

    Stored names never change. To rename the field `asked` to `queried_node`, decorate its class with
    `@stored_as(queried_node="asked")`.
    """

    def declare(cls: T) -> T:
        setattr(cls, _STORED_NAMES, {**getattr(cls, _STORED_NAMES, {}), **stored_names})
        return cls

    return declare


@cache
def stored_fields(cls: type) -> Mapping[str, str] | None:
    """Map the stored names of a dataclass or named tuple to its field names. Return None for other types."""
    names = getattr(cls, "__dataclass_fields__", None) or getattr(cls, "_fields", None)
    if names is None:
        return None
    declared = getattr(cls, _STORED_NAMES, {})
    return {declared.get(name, name): name for name in names}


def field_name(cls: type, stored_name: str) -> str:
    """Return the name of the attribute that is stored as `stored_name`."""
    return (stored_fields(cls) or {}).get(stored_name, stored_name)
