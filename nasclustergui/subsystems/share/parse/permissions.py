"""Parse the permissions of shares and of their top folders."""

import re
from collections.abc import Mapping
from functools import reduce
from operator import or_
from typing import Any

from nasclustergui.subsystems.share.model.permissions import MASK, OTHER, OWNER, OWNING_GROUP, Acl, AclEntry

_SECTION = re.compile(r"^\[(.*)\]\n((?:.+\n)+)", re.MULTILINE)
_ENTRY = re.compile(r"ACL:(S-[\d-]+):(ALLOWED|DENIED)/0x0/(READ|CHANGE|FULL|0x[0-9a-fA-F]+|[RWXDPO]*)$", re.MULTILINE)
_MASK_NAMES = {"READ": 0x1200A9, "CHANGE": 0x1301FF, "FULL": 0x1F01FF}
_MASK_LETTERS = {"R": 0x120089, "W": 0x120116, "X": 0x1200A0, "D": 0x10000, "P": 0x40000, "O": 0x80000}
_POSIX_TAGS = {0x1: OWNER, 0x2: "user:{}", 0x4: OWNING_GROUP, 0x8: "group:{}", 0x10: MASK, 0x20: OTHER}


def parse_share_acls(text: str) -> dict[str, tuple[AclEntry, ...]]:
    """Parse `sharesec --view-all`. A share is left out if one of its entries is not understood."""
    acls = {}
    for name, body in _SECTION.findall(text):
        entries = [
            AclEntry(sid, _parse_mask(mask), is_denial=kind == "DENIED") for sid, kind, mask in _ENTRY.findall(body)
        ]
        if entries and len(entries) == body.count("ACL:"):
            acls[name] = tuple(entries)
    return acls


def _parse_mask(text: str) -> int:
    if text.startswith("0x"):
        return int(text, 16)
    return _MASK_NAMES.get(text) or reduce(or_, (_MASK_LETTERS[letter] for letter in text), 0)


def parse_folder_acl(folder: Mapping[str, Any]) -> Acl:
    """Parse an entry in the output of folder_acls.py."""
    mode = folder["mode"]
    entries = tuple(AclEntry(_POSIX_TAGS[tag].format(number), rights) for tag, rights, number in folder["acl"])
    from_mode = (AclEntry(OWNER, mode >> 6 & 7), AclEntry(OWNING_GROUP, mode >> 3 & 7), AclEntry(OTHER, mode & 7))
    return Acl(f"user:{folder['uid']}", f"group:{folder['gid']}", control=mode & 0o7000, entries=entries or from_mode)
