"""Convert typed values to plain JSON data and back, using the stored names of their fields."""

from collections.abc import Callable, Mapping
from enum import Enum
from functools import cache
from types import NoneType, UnionType
from typing import Any, Union, get_args, get_origin, get_type_hints

from nasclustergui.core.stored import stored_fields

SCALAR_TYPES = frozenset({str, int, float, bool, NoneType})


def to_json_data(value: Any) -> Any:
    """Convert a value to JSON-compatible data. Bytes become text, with non-UTF-8 bytes as surrogates."""
    kind: type = type(value)
    if kind in SCALAR_TYPES:
        return value
    if (fields := stored_fields(kind)) is not None:
        return {stored: to_json_data(getattr(value, name)) for stored, name in fields.items()}
    if isinstance(value, tuple | list | frozenset):
        return [to_json_data(item) for item in (sorted(value) if isinstance(value, frozenset) else value)]
    if isinstance(value, Mapping):
        return {name: to_json_data(item) for name, item in value.items()}
    if isinstance(value, Enum):
        return value.value
    if isinstance(value, bytes):
        return value.decode("utf-8", "surrogateescape")
    return str.__str__(value) if isinstance(value, str) else value


def from_json_data(kind: Any, data: Any) -> Any:
    """Rebuild a value of the given type from plain data.

    Raises TypeError, KeyError or ValueError if it does not fit.
    """
    if kind in SCALAR_TYPES:
        if not isinstance(data, (int, float) if kind is float else kind):
            raise TypeError(data)
        return data
    if isinstance(kind, type) and issubclass(kind, Enum):
        return kind(data)
    if isinstance(kind, type) and (fields := stored_fields(kind)):
        field_types = type_hints(kind)
        values = {fields[stored]: value for stored, value in data.items() if stored in fields}
        return kind(**{name: from_json_data(field_types[name], value) for name, value in values.items()})
    origin = get_origin(kind)
    arguments = get_args(kind)
    if origin in (Union, UnionType):
        return None if data is None else from_json_data(next(item for item in arguments if item is not NoneType), data)
    if origin in (tuple, frozenset):
        if not isinstance(data, list):
            raise TypeError(data)
        kinds = arguments[:1] * len(data) if origin is frozenset or arguments[-1:] == (...,) else arguments
        return origin(from_json_data(item, value) for item, value in zip(kinds, data, strict=True))
    if origin is Mapping:
        return {name: from_json_data(arguments[1], value) for name, value in data.items()}
    return data.encode("utf-8", "surrogateescape") if kind is bytes else data


@cache
def type_hints(target: Callable[..., Any] | type) -> dict[str, Any]:
    """Return the cached type hints of a class or function."""
    return get_type_hints(target)
