"""Translate the source's users and groups by name. A number is never taken over."""

from __future__ import annotations

import json
import sys
from collections.abc import Mapping
from pathlib import Path

from nascluster_node.commands import run_command

from nascluster_import.model import Cause, Finding, RunFailed, Skipped
from nascluster_import.permissions import (
    MASK,
    NAMED_GROUP,
    NAMED_USER,
    OTHER,
    OWNING_GROUP,
    Permissions,
    PosixEntry,
    pack_posix,
    unpack_posix,
)
from nascluster_import.windows_acl import DENY, pack_acl, unpack_acl

_LOOKUP_SCRIPT = Path(__file__).parent.parent / "accounts.py"
_PREFIXES = {NAMED_USER: "user:", NAMED_GROUP: "group:"}
_UNIX_USER = "S-1-22-1-"
_UNIX_GROUP = "S-1-22-2-"


def _account_of(sid: str) -> str:
    """Return "" for a SID that means the same everywhere, such as Everyone."""
    if not sid.startswith(("S-1-5-21-", _UNIX_USER, _UNIX_GROUP)):
        return ""
    return sid.replace(_UNIX_USER, "user:").replace(_UNIX_GROUP, "group:")


def accounts_in(permissions: Permissions) -> set[str]:
    """Return the accounts as user:UID, group:GID or SID."""
    entries = unpack_posix(permissions.access) + unpack_posix(permissions.default)
    accounts = {f"user:{permissions.uid}", f"group:{permissions.gid}"}
    accounts.update(f"{_PREFIXES[entry.tag]}{entry.number}" for entry in entries if entry.tag in _PREFIXES)
    if permissions.windows:
        acl = unpack_acl(bytes.fromhex(permissions.windows))
        accounts.update(map(_account_of, (acl.owner, acl.group, *(entry.sid for entry in acl.entries))))
    return accounts - {""}


def _look_up(action: str, names: set[str]) -> dict[str, str]:
    if not names:
        return {}
    # Unlike -I, these options let the script find the library beside it.
    output = run_command(sys.executable, "-EsB", "-Xutf8", _LOOKUP_SCRIPT, action, *names).text
    return {name: value for name, value in json.loads(output.splitlines()[-1]).items() if value}


class AccountMap:
    """`targets` has the cluster's name for each account of the source, or "" if it is unmapped."""

    def __init__(self, names: Mapping[str, str], corrections: Mapping[str, str], *, needs_sids: bool) -> None:
        """`names` are the source's. `corrections` are keyed by those or by accounts. Raises RunFailed."""
        self.corrected = {account for account, name in names.items() if account in corrections or name in corrections}
        wanted = {account: corrections.get(account, corrections.get(name, name)) for account, name in names.items()}
        ids = _look_up("ids", set(wanted.values()) - {""})
        sids = _look_up("sids", set(wanted.values()) - {""}) if needs_sids else {}
        self.targets = dict.fromkeys(names, "")
        self._numbers: dict[str, int] = {}
        self._sids: dict[str, str] = {}
        for account, name in wanted.items():
            kind, _colon, number = ids.get(name, "").partition(":")
            if account.startswith(f"{kind}:") or (account.startswith("S-") and (number or name in sids)):
                self.targets[account] = name
                self._numbers[account] = int(number or 0)
                self._sids[account] = sids.get(name) or (_UNIX_USER if kind == "user" else _UNIX_GROUP) + number
            elif name and account in self.corrected:
                raise RunFailed(Cause.UNKNOWN_ACCOUNT, f"{names[account] or account}={name}")
        self._names = names

    def translate(self, permissions: Permissions) -> Permissions:
        """Give root what unmapped accounts own, and drop their entries. Raises Skipped if that lifts a denial."""
        uid = self._numbers.get(f"user:{permissions.uid}", 0)
        gid = self._numbers.get(f"group:{permissions.gid}", 0)
        group_rights = permissions.mode >> 3
        for entry in unpack_posix(permissions.access):
            if entry.tag == OWNING_GROUP:
                group_rights &= entry.rights
        if permissions.mode & 7 & ~group_rights:
            self._require_decision(f"group:{permissions.gid}")
        return permissions._replace(
            uid=uid,
            gid=gid,
            access=self._translate_posix(permissions.access),
            default=self._translate_posix(permissions.default),
            windows=permissions.windows and self._translate_windows(permissions.windows),
        )

    def _require_decision(self, denied: str) -> None:
        if not self.targets[denied] and denied not in self.corrected:
            raise Skipped(Finding.UNMAPPED_DENIAL, self._names[denied] or denied)

    def _translate_posix(self, acl: str) -> str:
        entries = unpack_posix(acl)
        by_tag = {entry.tag: entry.rights for entry in entries}
        rights: dict[tuple[int, int], int] = {}
        for entry in entries:
            number = entry.number
            if entry.tag in _PREFIXES:
                account = f"{_PREFIXES[entry.tag]}{number}"
                shuts_out_user = entry.tag == NAMED_USER and not entry.rights
                if shuts_out_user or by_tag[OTHER] & ~(entry.rights & by_tag[MASK]):
                    self._require_decision(account)
                if account not in self._numbers:
                    continue
                number = self._numbers[account]
            rights[entry.tag, number] = rights.get((entry.tag, number), 0) | entry.rights
        return pack_posix(PosixEntry(tag, value, number) for (tag, number), value in rights.items())

    def _translate_sid(self, sid: str) -> str:
        account = _account_of(sid)
        return self._sids.get(account, "") if account else sid

    def _translate_windows(self, attribute: str) -> str:
        acl = unpack_acl(bytes.fromhex(attribute))
        entries = []
        for entry in acl.entries:
            if sid := self._translate_sid(entry.sid):
                entries.append(entry._replace(sid=sid))
            elif entry.kind == DENY:
                self._require_decision(_account_of(entry.sid))
        owner = self._translate_sid(acl.owner) or f"{_UNIX_USER}0"
        group = self._translate_sid(acl.group) or f"{_UNIX_GROUP}0"
        return pack_acl(acl._replace(owner=owner, group=group, entries=tuple(entries))).hex()
