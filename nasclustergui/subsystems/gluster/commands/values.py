"""Typed access to XML elements. A missing or invalid value raises a ValueError that names the element."""

from collections.abc import Iterator

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.commands.document import Element

UNSET_VALUES = frozenset({"", "-", "N/A", "-1"})


def required_text(parent: Element, name: str) -> str:
    """Return the text of a required, non-empty child."""
    value = (parent.findtext(name) or "").strip()
    if not value:
        raise ValueError(_("<{parent}> has no <{name}>").format(parent=parent.tag, name=name))
    return value


def optional_text(parent: Element, name: str, default: str = "") -> str:
    """Return the text of an optional child."""
    return (parent.findtext(name) or default).strip()


def required_integer(parent: Element, name: str) -> int:
    """Return the integer value of a required child."""
    return _parse_integer(required_text(parent, name), name)


def optional_integer(parent: Element, name: str) -> int | None:
    """Return the integer value of a child, or None if it is missing, "N/A", "-" or -1."""
    value = optional_text(parent, name)
    return None if value in UNSET_VALUES else _parse_integer(value, name)


def integer_or(parent: Element, name: str, default: int) -> int:
    """Return the integer value of a child, or `default` if it is missing."""
    value = optional_integer(parent, name)
    return default if value is None else value


def find_all(parent: Element, path: str) -> Iterator[Element]:
    """Return the elements at `path`, whose first component is required."""
    head = path.split("/", 1)[0]
    if parent.find(head) is None:
        raise ValueError(_("<{parent}> has no <{name}>").format(parent=parent.tag, name=head))
    return iter(parent.findall(path))


def _parse_integer(value: str, name: str) -> int:
    try:
        return int(value)
    except ValueError:
        raise ValueError(
            _("<{name}> is “{value}”, which is not a number").format(name=name, value=value[:40])
        ) from None
