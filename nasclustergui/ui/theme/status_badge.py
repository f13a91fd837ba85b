"""The content of a status badge. No Qt."""

from typing import NamedTuple


class StatusBadge(NamedTuple):
    """A status badge: a `DisplayState`, a label of at most 16 characters, and optional detail text."""

    state: str
    label: str
    detail: str = ""
