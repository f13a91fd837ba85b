"""Groups keys by the first part of their name below a prefix."""

from collections.abc import Iterable

from nasclustergui.remote.keyvalue.types import KeyValue, printable


def group_entries(items: Iterable[KeyValue], prefix: str | bytes) -> dict[str, dict[str, KeyValue]]:
    """Group the keys NAME/ENTRY under a prefix as {name: {entry: key}}, sorted by name."""
    groups: dict[str, dict[str, KeyValue]] = {}
    prefix = printable(prefix)
    for kv in items:
        name, _slash, entry = kv.name.removeprefix(prefix).partition("/")
        groups.setdefault(name, {})[entry] = kv
    return dict(sorted(groups.items()))
