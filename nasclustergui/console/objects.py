"""Lets one handler serve both `list` and `show NAME`, so that both describe an object in the same way."""

from argparse import Namespace
from collections.abc import Callable, Iterable, Sequence
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.table import print_result
from nasclustergui.core.errors import NotFound, ServiceDown
from nasclustergui.core.i18n import _
from nasclustergui.core.text import printable


def is_show_command(options: Namespace) -> bool:
    return "shown_name" in options


def select_objects[T](
    options: Namespace, objects: Iterable[T], name_of: Callable[[T], str], *, is_complete: bool = True
) -> list[T]:
    """Return all objects for `list`, and only the named one for `show`.

    If no object has the name, raises NotFound, or ServiceDown if the objects could be read only in part.
    """
    objects = list(objects)
    if not is_show_command(options):
        return objects
    for item in objects:
        if name_of(item) == options.shown_name:
            return [item]
    name = printable(options.shown_name)
    if not is_complete:
        raise ServiceDown(_("“{name}” was not found, but not everything could be read.").format(name=name))
    hint = _("Available: {names}.").format(names=", ".join(map(name_of, objects))) if objects else ""
    raise NotFound(_("“{name}” does not exist.").format(name=name), field="name", hint=hint)


def print_objects(
    options: Namespace, data: Sequence[Any], table: Sequence[tuple[str, ...]], empty_text: str = ""
) -> Exit:
    """Print the selected objects: an array or a table for `list`, and one object or a line per column for `show`."""
    if not is_show_command(options):
        return print_result(options, data, table, empty_text)
    has_one_row = len(table) == 2
    return print_result(options, data[0], list(zip(*table, strict=True)) if has_one_row else table)
