"""Recognize a login through an address that keepalived, CTDB or Pacemaker may move to another node."""

from __future__ import annotations

import re
from collections.abc import Sequence

_INTERFACE_LINE = re.compile(
    r"\d+: (?P<interface>\S+)\s+(?P<family>inet6?) (?P<address>[0-9a-f.:]+)/(?P<prefix>\d+) (?P<flags>.*)"
)
_HOST_PREFIXES = {"inet": "32", "inet6": "128"}


def find_primary_address(login_address: str, interface_lines: Sequence[str]) -> str:
    """Return the primary address of the interface to which `login_address` was added, or "" if it was not added.

    Args:
        login_address: The address at which the machine accepted the SSH connection.
        interface_lines: The output of `ip -o addr`.
    """
    entries = [entry for line in interface_lines if (entry := _INTERFACE_LINE.fullmatch(line))]
    login = next((entry for entry in entries if entry["address"] == login_address), None)
    if login is None or not _is_additional(login):
        return ""
    siblings = (entry for entry in entries if entry.group("interface", "family") == login.group("interface", "family"))
    return next((entry["address"] for entry in siblings if not _is_additional(entry)), "")


def _is_additional(entry: re.Match[str]) -> bool:
    flags = entry["flags"].split()
    return "dynamic" not in flags and ("secondary" in flags or entry["prefix"] == _HOST_PREFIXES[entry["family"]])
