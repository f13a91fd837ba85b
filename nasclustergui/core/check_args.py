"""Converts the typed fields of a check to the strings that a plan stores, and back.

Strings, numbers and string enums are stored as their text, True as "yes", and False and None as "". The items of a
tuple are separated by spaces. For any other form, annotate the field: `Annotated[tuple[str, ...], LINES]`.
A `Mapping[str, str]` holds all arguments that belong to no other field.
"""

import json
from collections.abc import Callable, Mapping
from dataclasses import dataclass, fields
from functools import cache
from types import NoneType, UnionType
from typing import Annotated, Any, get_args, get_origin, get_type_hints

from nasclustergui.core.stored import stored_fields


@dataclass(frozen=True)
class TextFormat:
    """How a field's value is stored."""

    parse: Callable[[str], Any]
    format: Callable[[Any], str] = str


def separated_by(separator: str, parse_item: Callable[[str], Any] = str) -> TextFormat:
    """Return the format of a tuple whose items cannot contain the separator."""
    return TextFormat(
        parse=lambda text: tuple(map(parse_item, text.split(separator))) if text else (),
        format=lambda items: separator.join(map(str, items)),
    )


def flag(true: str, false: str) -> TextFormat:
    """Return the format of a bool that is stored as one of two words."""
    return TextFormat(parse=lambda text: text != false, format=lambda value: true if value else false)


LINES = separated_by("\n")
COMMAS = separated_by(",")
JSON = TextFormat(parse=json.loads, format=json.dumps)


@dataclass(frozen=True)
class _Argument:
    """A field of a check. The one without a `text_format` holds the remaining arguments."""

    field_name: str
    default: object
    text_format: TextFormat | None


def to_args(check: Any) -> dict[str, str]:
    """Return the fields of a dataclass by stored name, except for those that have their default value."""
    args: dict[str, str] = {}
    for stored_name, argument in _arguments(check.__class__).items():
        value = getattr(check, argument.field_name)
        if argument.text_format is None:
            args |= value
        elif value != argument.default:
            args[stored_name] = argument.text_format.format(value)
    return args


def from_args[T](kind: type[T], args: Mapping[str, str]) -> T:
    """Create the dataclass from stored arguments. Raises TypeError if one is missing, or ValueError if malformed."""
    dataclass_type: type = kind
    arguments = _arguments(dataclass_type)
    single_names = {name for name, argument in arguments.items() if argument.text_format is not None}
    values = {}
    for stored_name, argument in arguments.items():
        if argument.text_format is None:
            values[argument.field_name] = {name: text for name, text in args.items() if name not in single_names}
        elif stored_name in args:
            values[argument.field_name] = argument.text_format.parse(args[stored_name])
    return kind(**values)


@cache
def _arguments(kind: type) -> Mapping[str, _Argument]:
    hints = get_type_hints(kind, include_extras=True)
    defaults = {field.name: field.default for field in fields(kind)}
    return {
        stored_name: _Argument(
            field_name=name,
            default=defaults[name],
            text_format=None if get_origin(hints[name]) is Mapping else _text_format(hints[name]),
        )
        for stored_name, name in (stored_fields(kind) or {}).items()
        if name in defaults
    }


def _text_format(hint: Any) -> TextFormat:
    origin = get_origin(hint)
    if origin is Annotated:
        declared: TextFormat = get_args(hint)[1]
        return declared
    if origin is tuple:
        return separated_by(" ", _text_format(get_args(hint)[0]).parse)
    if origin is UnionType and get_args(hint)[1:] == (NoneType,):
        return _optional(_text_format(get_args(hint)[0]))
    if hint is bool:
        return flag("yes", "")
    if origin is None and issubclass(hint, str | int | float):
        return TextFormat(parse=hint)
    raise NotImplementedError(f"A field of type {hint} needs a TextFormat.")


def _optional(inner: TextFormat) -> TextFormat:
    return TextFormat(
        parse=lambda text: inner.parse(text) if text else None,
        format=lambda value: "" if value is None else inner.format(value),
    )
