"""Evaluate `hosts allow` and `hosts deny` for an address, as Samba's lib/util/access.c does."""

import re
from collections.abc import Sequence
from fnmatch import fnmatchcase
from ipaddress import ip_address, ip_network

_ADDRESS_PATTERN = re.compile(r"all|except|[0-9.*?]+(/[0-9.]+)?|[0-9a-f]*:[0-9a-f:.*?]*(/\d+)?", re.IGNORECASE)


def admits_address(allow: Sequence[str], deny: Sequence[str], address: str) -> bool | None:
    """Return whether a client at the address may connect, or None if that depends on host names or netgroups."""
    if not all(map(_ADDRESS_PATTERN.fullmatch, (*allow, *deny))):
        return None
    if _list_matches(allow, address):
        return True
    return not _list_matches(deny, address) if deny else not allow


def _list_matches(entries: Sequence[str], address: str) -> bool:
    keywords = [entry.upper() for entry in entries]
    end = keywords.index("EXCEPT") if "EXCEPT" in keywords else len(entries)
    is_listed = any(_entry_matches(entry, address) for entry in entries[:end])
    return is_listed and not _list_matches(entries[end + 1 :], address)


def _entry_matches(entry: str, address: str) -> bool:
    if entry.upper() == "ALL":
        return True
    if entry.endswith("."):
        return address.startswith(entry)
    if "/" not in entry:
        return fnmatchcase(address.lower(), entry.lower())
    try:
        return ip_address(address) in ip_network(entry, strict=False)
    except ValueError:
        return False
