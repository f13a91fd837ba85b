"""Validate the names, IDs and passwords of new accounts."""

import re
from collections.abc import Collection, Sequence

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.text import printable
from nasclustergui.subsystems.share.config.accounts import NON_SYSTEM_ID_RANGE
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.reserved import PROBE_ACCOUNT

FIRST_ID = 2000  # Leaves room for each node's own accounts
MAX_PASSWORD_BYTES = 127
MAX_FULL_NAME_LENGTH = 100


def validate_account_name(name: str) -> None:
    if not name:
        raise InvalidInput(_("Enter a name."), field="name")
    if not re.fullmatch(r"[a-z_][a-z0-9_.-]{0,31}", name) or name == PROBE_ACCOUNT:
        hint = _("Use up to 32 characters from a–z, 0–9, “.”, “_” and “-”, starting with a letter.")
        text = _("“{name}” cannot be the name of a user or group.").format(name=printable(name))
        raise InvalidInput(text, field="name", hint=hint)


def parse_full_name(text: str) -> str:
    """Return a person's name on one line. Raises InvalidInput."""
    name = " ".join(text.split())
    if len(name) > MAX_FULL_NAME_LENGTH or not name.isprintable():
        message = _("A full name has up to {n} printable characters.").format(n=MAX_FULL_NAME_LENGTH)
        raise InvalidInput(message, field="full_name")
    return name


def validate_password(password: Secret) -> None:
    if re.search(r"[\udc80-\udcff]", password):
        hint = _("Its file may be in Windows-1252 (ANSI). Save it as UTF-8.")
        raise InvalidInput(_("The password is not valid UTF-8."), field="password", hint=hint)
    if not password or not password.isprintable() or len(password.encode()) > MAX_PASSWORD_BYTES:
        text = _("A password must have 1 to {n} bytes and no control characters.")
        raise InvalidInput(text.format(n=MAX_PASSWORD_BYTES), field="password")


def choose_id(nodes: Sequence[ShareNode], requested: int | None, *, avoided: Collection[int] = ()) -> int:
    """Return the requested ID, or one that no node uses or maps to a domain, preferably above all used ones."""
    if requested is not None:
        if requested not in NON_SYSTEM_ID_RANGE:
            text = _("The ID must be between {first} and {last}.")
            raise InvalidInput(text.format(first=NON_SYSTEM_ID_RANGE[0], last=NON_SYSTEM_ID_RANGE[-1]), field="id")
        return requested
    used = {user.uid for node in nodes for user in node.users} | {group.gid for node in nodes for group in node.groups}
    mapped = {
        range(int(match[1]), int(match[2]) + 1)
        for node in nodes
        for name, value in node.global_parameters.items()
        if name.startswith("idmap") and (match := re.fullmatch(r"(\d+) *- *(\d+)", value))
    }
    start = max([FIRST_ID, *(number for number in used if number in NON_SYSTEM_ID_RANGE)])
    for candidates in (range(start, NON_SYSTEM_ID_RANGE.stop), NON_SYSTEM_ID_RANGE):
        for number in candidates:
            if number not in used and number not in avoided and not any(number in domain_ids for domain_ids in mapped):
                return number
    raise InvalidInput(_("No ID is free on all nodes."), field="id")
