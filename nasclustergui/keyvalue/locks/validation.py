"""Checks the names of locks and elections, and the values of candidates."""

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.text import printable


def validate_name(name: str) -> str:
    """Return the lock or election name if it is also valid for the store's own tools. Raises InvalidInput."""
    if not name.strip() or name.endswith("/") or any(not char.isprintable() for char in name):
        text = _("“{name}” is not a valid name for a lock or an election.").format(name=printable(name))
        hint = _("Use a name such as /cluster/locks/backup, without a trailing “/”.")
        raise InvalidInput(text, field="name", hint=hint)
    if name.startswith("-"):
        raise InvalidInput(_("A name cannot begin with “-”."), field="name")
    return name


def validate_value(value: str) -> str:
    if not value:
        raise InvalidInput(
            _("A candidate needs a value, which other clients see while it is the leader."), field="value"
        )
    return value
