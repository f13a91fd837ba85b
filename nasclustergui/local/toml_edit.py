"""Applies changes to a TOML document with `tomlkit`, preserving its comments and layout.

`tomlkit` stores the blank lines and comments above a section header at the end of the previous table. They are called
that table's trailer here, and have to be moved so that they stay with the section they describe.
"""

from collections.abc import Mapping, MutableMapping
from typing import Any

import tomlkit
from tomlkit.exceptions import TOMLKitError
from tomlkit.items import AoT, Comment, Table, Whitespace

Data = Mapping[str, Any]
Trailer = list[Comment | Whitespace]


def edit_toml(text: str, old: Data, new: Data) -> str:
    """Rewrite only the values that differ between `old` and `new`. Raises ValueError if the text cannot be edited.

    The entries of an array of tables are identified by their "name" key.
    """
    try:
        document = tomlkit.parse(text if text.endswith("\n") else text + "\n")
        _update_table(document, old, new)
    except TOMLKitError as error:
        raise ValueError(str(error)) from error
    return document.as_string()


def _update_table(table: MutableMapping[str, Any], old: Data, new: Data) -> None:
    trailer = _detach_trailer(table)
    for key in {**old, **new}:
        if old.get(key) == new.get(key):
            continue
        current = table.get(key)
        if isinstance(current, Table):
            _update_table(current, old.get(key, {}), new.get(key, {}))
        elif isinstance(current, AoT):
            _update_array(current, old[key], new[key])
        elif key in new:
            table[key] = new[key]
        else:
            table.pop(key, None)
    _attach_trailer(table, trailer)


def _update_array(array: AoT, old: list[Data], new: list[Data]) -> None:
    old_by_name = {entry["name"]: entry for entry in old}
    new_by_name = {entry["name"]: entry for entry in new}
    for table in array:
        name = table["name"]
        if name in new_by_name:
            _update_table(table, old_by_name[name], new_by_name[name])
    for name, entry in new_by_name.items():
        if name not in old_by_name:
            _append_table(array, entry)
    for index in reversed(range(len(old))):
        if old[index]["name"] not in new_by_name:
            _remove_table(array, index)


def _append_table(array: AoT, values: Data) -> None:
    table = tomlkit.table()
    table.update(values)
    _attach_trailer(table, _detach_trailer(array[-1]))
    array.append(table)
    table.trivia.indent = "\n"


def _remove_table(array: AoT, index: int) -> None:
    """Remove a table, keeping the comments of the section that follows it."""
    trailer = _detach_trailer(array[index])
    header_prefix = array[index].trivia.indent
    del array[index]
    if index < len(array):
        comments = "".join(item.as_string() for item in trailer).lstrip("\r\n")
        following = array[index].trivia
        following.indent = header_prefix + comments + following.indent.lstrip("\r\n")
    else:
        kept = _detach_trailer(array[-1])
        has_comments = any(isinstance(item, Comment) for item in kept)
        _attach_trailer(array[-1], kept + trailer if has_comments else trailer)


def _detach_trailer(table: object) -> Trailer:
    trailer: Trailer = []
    if isinstance(table, Table):
        body = table.value.body
        while body and isinstance(last := body[-1][1], Comment | Whitespace):
            trailer.insert(0, last)
            body.pop()
    return trailer


def _attach_trailer(table: object, trailer: Trailer) -> None:
    if isinstance(table, Table):
        table.value.body.extend((None, item) for item in trailer)
