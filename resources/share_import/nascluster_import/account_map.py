"""Translate the source's users and groups by name. A number is never taken over."""

from __future__ import annotations

import json
import sys
from collections.abc import Iterable, Mapping
from functools import cache
from pathlib import Path

from nascluster_node.commands import run_command

from nascluster_import.derived_acl import AclRules, derive_permissions, restricted_sids, with_passage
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
from nascluster_import.windows_acl import DENY, UNIX_GROUP, UNIX_USER, WindowsAcl, pack_acl, unpack_acl

_LOOKUP_SCRIPT = Path(__file__).parent.parent / "accounts.py"
_PREFIXES = {NAMED_USER: "user:", NAMED_GROUP: "group:"}
_DOMAIN = "S-1-5-21-"
_BUILTIN = "S-1-5-32-"
_DOMAIN_USERS = "-513"


def _account_of(sid: str, *, with_builtin: bool) -> str:
    """Return "" for a SID that means the same everywhere, such as Everyone."""
    if not sid.startswith((_DOMAIN, UNIX_USER, UNIX_GROUP)):
        return sid if with_builtin and sid.startswith(_BUILTIN) else ""
    return sid.replace(UNIX_USER, "user:").replace(UNIX_GROUP, "group:")


def sid_of_account(account: str) -> str:
    return account.replace("user:", UNIX_USER).replace("group:", UNIX_GROUP)


def _domain_of(sid: str) -> str:
    return sid.rpartition("-")[0]


def accounts_in(permissions: Permissions) -> set[str]:
    """Return the accounts as user:UID, group:GID or SID."""
    entries = unpack_posix(permissions.access) + unpack_posix(permissions.default)
    accounts = set() if permissions.has_only_windows_acl else {f"user:{permissions.uid}", f"group:{permissions.gid}"}
    accounts.update(f"{_PREFIXES[entry.tag]}{entry.number}" for entry in entries if entry.tag in _PREFIXES)
    if permissions.windows:
        acl = unpack_acl(bytes.fromhex(permissions.windows))
        sids = (acl.owner, acl.group, *(entry.sid for entry in acl.entries))
        accounts.update(_account_of(sid, with_builtin=permissions.has_only_windows_acl) for sid in sids)
    return accounts - {""}


def _look_up(action: str, names: set[str]) -> dict[str, str]:
    if not names:
        return {}
    # Unlike -I, these options let the script find the library beside it.
    output = run_command(sys.executable, "-EsB", "-Xutf8", _LOOKUP_SCRIPT, action, *names).text
    return {name: value for name, value in json.loads(output.splitlines()[-1]).items() if value}


def _known_domains(accounts: Iterable[str]) -> set[str]:
    """Return those domains of these accounts that the cluster belongs to or trusts."""
    groups = {_domain_of(account) + _DOMAIN_USERS for account in accounts if account.startswith(_DOMAIN)}
    return set(map(_domain_of, _look_up("names", groups)))


def _names_on_cluster(sids: set[str]) -> dict[str, str]:
    names = _look_up("names", sids)
    groups = _look_up("sids", {f"@{name}" for name in names.values()})
    return {sid: f"@{name}" if f"@{name}" in groups else name for sid, name in names.items()}


@cache
def ids_of_sids(sids: frozenset[str]) -> tuple[dict[str, int], dict[str, int]]:
    """Return the IDs of those that are users of the cluster, and of those that are its groups."""
    names = _look_up("names", {sid for sid in sids if _account_of(sid, with_builtin=True)})
    # Samba puts the server's name before that of a local account, and does not say whether it is a group.
    forms = {form for name in names.values() for form in (name, name.rpartition("\\")[2])}
    candidates = forms | {f"@{form}" for form in forms}
    actual_sids = _look_up("sids", candidates)
    found: dict[str, dict[str, int]] = {"user": {}, "group": {}}
    for name, account in _look_up("ids", candidates).items():
        kind, _colon, number = account.partition(":")
        for sid in sids.intersection((actual_sids.get(name), sid_of_account(account))):
            found[kind][sid] = int(number)
    return found["user"], found["group"]


class AccountMap:
    """`targets` has the cluster's name for each account of the source, or "" if it is unmapped."""

    def __init__(
        self, names: Mapping[str, str], corrections: Mapping[str, str], *, needs_sids: bool, acl_rules: AclRules | None
    ) -> None:
        """`names` are the source's. `corrections` are keyed by those or by accounts. Raises RunFailed.

        `acl_rules` are those of a source that shows only Windows ACLs. There, an account without a Unix ID is unmapped.
        """
        self.corrected = {account for account, name in names.items() if account in corrections or name in corrections}
        self.targets = dict.fromkeys(names, "")
        self._names = names
        self._acl_rules = acl_rules
        self._own_domains = _known_domains(names) if acl_rules else set()
        self._numbers: dict[str, int] = {}
        self._sids: dict[str, str] = {}
        self._ids_by_sid: dict[str, dict[str, int]] = {"user": {}, "group": {}}
        wanted = {
            account: corrections.get(account, corrections.get(names[account], name))
            for account, name in self._default_targets().items()
        }
        ids = _look_up("ids", set(wanted.values()) - {""})
        sids = _look_up("sids", set(wanted.values()) - {""}) if needs_sids else {}
        for account, name in wanted.items():
            kind, _colon, number = ids.get(name, "").partition(":")
            is_usable = bool(number) or (name in sids and not acl_rules)
            if account.startswith(f"{kind}:") or (account.startswith("S-") and is_usable):
                self.targets[account] = name
                self._numbers[account] = int(number or 0)
                self._sids[account] = sids.get(name) or (UNIX_USER if kind == "user" else UNIX_GROUP) + number
                if number:
                    self._ids_by_sid[kind][self._sids[account]] = int(number)
            elif name and account in self.corrected:
                raise RunFailed(Cause.UNKNOWN_ACCOUNT, f"{names[account] or account}={name}")

    def _default_targets(self) -> dict[str, str]:
        """Only within one domain do groups such as BUILTIN\\Users have the same members on both sides."""
        if not self._own_domains:
            return {account: "" if account.startswith(_BUILTIN) else name for account, name in self._names.items()}
        unnamed = {sid for sid, name in self._names.items() if not name and _domain_of(sid) in self._own_domains}
        return {**self._names, **_names_on_cluster(unnamed)}

    def translate(self, permissions: Permissions, *, is_folder: bool) -> Permissions:
        """Give root what unmapped accounts own, and drop their entries. Raises Skipped if that lifts a denial."""
        if self._acl_rules:
            derived = self._derive_posix(unpack_acl(bytes.fromhex(permissions.windows)), self._acl_rules)
            return with_passage(derived) if is_folder and self._acl_rules is AclRules.WINDOWS else derived
        uid = self._numbers.get(f"user:{permissions.uid}", 0)
        gid = self._numbers.get(f"group:{permissions.gid}", 0)
        group_rights = permissions.mode >> 3
        for entry in unpack_posix(permissions.access):
            if entry.tag == OWNING_GROUP:
                group_rights &= entry.rights
        if permissions.mode & 7 & ~group_rights:
            self._require_decision(f"group:{permissions.gid}")
        windows = permissions.windows
        return permissions._replace(
            uid=uid,
            gid=gid,
            access=self._translate_posix(permissions.access),
            default=self._translate_posix(permissions.default),
            windows=windows and pack_acl(self._translate_windows(unpack_acl(bytes.fromhex(windows)))).hex(),
        )

    def _derive_posix(self, acl: WindowsAcl, rules: AclRules) -> Permissions:
        for sid in restricted_sids(acl, rules):
            if account := _account_of(sid, with_builtin=True):
                self._require_decision(account)
        ids = self._ids_by_sid
        return derive_permissions(self._translate_windows(acl), rules, ids["user"], ids["group"])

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
        """A SID of the cluster's domain stays even if nobody has it now, as the account may be restored."""
        account = _account_of(sid, with_builtin=bool(self._acl_rules))
        is_kept = not account or (_domain_of(sid) in self._own_domains and account not in self.corrected)
        return self._sids.get(account, sid if is_kept else "")

    def _translate_windows(self, acl: WindowsAcl) -> WindowsAcl:
        entries = []
        for entry in acl.entries:
            if sid := self._translate_sid(entry.sid):
                entries.append(entry._replace(sid=sid))
            elif entry.kind == DENY:
                self._require_decision(_account_of(entry.sid, with_builtin=bool(self._acl_rules)))
        owner = self._translate_sid(acl.owner) or f"{UNIX_USER}0"
        group = self._translate_sid(acl.group) or f"{UNIX_GROUP}0"
        return acl._replace(owner=owner, group=group, entries=tuple(entries))
