"""The entries of ACLs, as the application's model/permissions.py describes them."""

from typing import Any

Acl = dict[str, Any]
Entry = dict[str, Any]

FILES, FOLDERS, NO_PROPAGATE, INHERIT_ONLY, INHERITED = 1, 2, 4, 8, 16
DEFAULT = FILES | FOLDERS | INHERIT_ONLY
PROTECTED = 0x1000


def entry(trustee: str, rights: int, flags: int = 0, is_denial: bool = False) -> Entry:
    return {"trustee": trustee, "rights": rights, "flags": flags, "is_denial": is_denial}
