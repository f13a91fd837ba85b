"""Decide what in a tree has narrower permissions than its top folder had, and what a change takes away from that.

Such a file or folder keeps its own ACL, and so does all within it. Nobody gains a right there. Only the `limited`
trustees, whose rights were reduced at the top, lose some: they keep no more than the top folder now passes on.
"""

import stat
from collections.abc import Callable, Iterable
from functools import reduce
from operator import and_, or_

from acl_entries import DEFAULT, FILES, FOLDERS, INHERIT_ONLY, INHERITED, PROTECTED, Acl, Entry, entry

Rights = dict[str, int]  # By trustee

OTHER = "other:"


def union(rights: Iterable[int]) -> int:
    return reduce(or_, rights, 0)


def posix_rights(acl: Acl, flags: int) -> Rights:
    """Return what the mask leaves to each trustee but the owner. The owning group goes by its ID."""
    entries = {item["trustee"]: item["rights"] for item in acl["entries"] if item["flags"] == flags}
    mask = entries.pop("mask:", 7)
    entries.pop("user:", None)
    rights: Rights = {}
    for trustee, bits in entries.items():
        name = acl["group"] if trustee == "group:" else trustee
        rights[name] = rights.get(name, 0) | (bits if trustee == OTHER else bits & mask)
    return rights


def passed_on_rights(acl: Acl) -> Rights:
    return posix_rights(acl, DEFAULT) or posix_rights(acl, 0)


def routes_of(trustee: str, rights: Rights) -> list[str]:
    """Return the entries that may apply to a trustee without its own."""
    return [name for name in rights if name == OTHER or (trustee.startswith("user:") and name.startswith("group:"))]


def least_rights(trustee: str, rights: Rights) -> int:
    return rights.get(trustee, rights[OTHER])


def most_rights(trustee: str, rights: Rights) -> int:
    return rights.get(trustee, union(rights[name] for name in routes_of(trustee, rights)))


def reduced_trustees(old: Rights, new: Rights) -> set[str]:
    return {name for name in (*old, *new) if name not in new or most_rights(name, old) & ~new[name]}


class PosixNarrowing:
    READ_WRITE = 6

    def __init__(self, before: Acl, after: Acl, limited: set[str]) -> None:
        self.before = passed_on_rights(before)
        self.after = passed_on_rights(after)
        self.limited = limited

    @staticmethod
    def find_limited(before: Acl, after: Acl) -> set[str]:
        at_top = reduced_trustees(posix_rights(before, 0), posix_rights(after, 0))
        return at_top | reduced_trustees(passed_on_rights(before), passed_on_rights(after))

    def is_narrower(self, own: Acl, mode: int) -> bool:
        """The right to pass through a folder counts only with a right to read or write."""
        for rights in (posix_rights(own, 0), passed_on_rights(own)):
            for name in {*self.before, *rights} - {own["owner"]}:
                had = most_rights(name, self.before)
                relevant = 7 if stat.S_ISDIR(mode) and had & self.READ_WRITE else self.READ_WRITE
                if had & relevant & ~least_rights(name, rights):
                    return True
        return False

    def limit(self, parent: Acl, own: Acl, mode: int) -> Acl:
        entries: list[Entry] = []
        for flags in (0, DEFAULT):
            present = [item for item in own["entries"] if item["flags"] == flags]
            rights = posix_rights(own, flags)
            limited = rights and self.limit_rights(rights, parent, own, mode)
            entries += present if limited == rights else self.build_entries(own, present[0], limited)
        return {**own, "entries": entries}

    def limit_rights(self, rights: Rights, parent: Acl, own: Acl, mode: int) -> Rights:
        after = self.after
        relevant = 7 if stat.S_ISDIR(mode) else self.READ_WRITE
        result = {name: bits & after.get(name, 0) if name in self.limited else bits for name, bits in rights.items()}
        if self.limited and not posix_rights(parent, 0)[OTHER]:  # Otherwise, they would stay in as “others”.
            result[OTHER] &= after[OTHER]
        everyones = reduce(and_, rights.values())
        if everyones & ~result[OTHER]:  # Those whom the folder above admits had these rights as “others”.
            admitted = {**posix_rights(parent, 0), parent["owner"]: 7}
            for name in admitted.keys() - {own["owner"], "user:0", OTHER}:
                if bits := everyones & admitted[name] & (after.get(name, 0) if name in self.limited else 7):
                    result[name] = result.get(name, 0) | bits
        for name in self.limited.intersection(after) - result.keys():
            routes = [route for route in routes_of(name, result) if route in after or not after[name]]
            if union(result[route] for route in routes) & ~after[name]:
                result[name] = after[name] & everyones
        for name in self.limited.intersection(rights) - after.keys() - {own["group"]}:
            # An entry that has held its trustee back stays, without rights.
            if not union(result[route] for route in routes_of(name, result)) & ~rights[name] & relevant:
                del result[name]
        return result

    def build_entries(self, own: Acl, owner_entry: Entry, rights: Rights) -> list[Entry]:
        flags = owner_entry["flags"]
        named = {name: bits for name, bits in rights.items() if name not in (own["group"], OTHER)}

        def named_entries(kind: str) -> list[Entry]:
            names = sorted((name for name in named if name.startswith(kind)), key=lambda name: int(name[len(kind) :]))
            return [entry(name, named[name], flags) for name in names]

        group = rights[own["group"]]
        mask = union((group, *named.values())) or 4  # Linux ignores an ACL with an empty mask.
        return [
            owner_entry,
            *named_entries("user:"),
            entry("group:", group, flags),
            *named_entries("group:"),
            *([entry("mask:", mask, flags)] if named else []),
            entry(OTHER, rights[OTHER], flags),
        ]


def windows_rights(
    acl: Acl, *, is_denial: bool = False, applies: Callable[[int], bool] = lambda _flags: True
) -> Rights:
    rights: Rights = {}
    for item in acl["entries"]:
        if item["is_denial"] == is_denial and applies(item["flags"]):
            rights[item["trustee"]] = rights.get(item["trustee"], 0) | item["rights"]
    return rights


def is_effective(flags: int) -> bool:
    return not flags & INHERIT_ONLY


def is_inheritable(flags: int) -> bool:
    return bool(flags & (FILES | FOLDERS))


class WindowsNarrowing:
    READ_WRITE = 3
    EVERYONE = ("S-1-1-0", "S-1-5-11")
    CREATORS = ("S-1-3-0", "S-1-3-1")

    def __init__(self, before: Acl, after: Acl, limited: set[str]) -> None:
        self.before = before
        self.allowed = windows_rights(after, applies=is_inheritable)
        self.denied = windows_rights(after, is_denial=True, applies=is_inheritable)
        self.limited = limited

    @staticmethod
    def find_limited(before: Acl, after: Acl) -> set[str]:
        """A new denial counts as "!" and its trustee."""
        limited: set[str] = set()
        for applies in (is_effective, is_inheritable):
            old, new = (windows_rights(acl, applies=applies) for acl in (before, after))
            limited.update(name for name in old if old[name] & ~new.get(name, 0))
            old, new = (windows_rights(acl, is_denial=True, applies=applies) for acl in (before, after))
            limited.update(f"!{name}" for name in new if new[name] & ~old.get(name, 0))
        return limited

    def is_narrower(self, own: Acl, mode: int) -> bool:
        """To turn off inheritance is to ask for permissions of one's own."""
        if own["control"] & PROTECTED or not own["entries"]:
            return True
        if all(item["flags"] & INHERITED for item in own["entries"]):
            return False
        denied_before = windows_rights(self.before, is_denial=True)
        if any(bits & ~denied_before.get(name, 0) for name, bits in windows_rights(own, is_denial=True).items()):
            return True
        rights = windows_rights(own, applies=is_effective)
        everyones = union(rights.get(name, 0) for name in self.EVERYONE)
        return any(
            bits & self.READ_WRITE & ~(rights.get(name, 0) | everyones)
            for name, bits in windows_rights(self.before).items()
            if name not in (*self.CREATORS, self.before["owner"])
        )

    def limit(self, parent: Acl, own: Acl, mode: int) -> Acl:
        flags = FILES | FOLDERS if stat.S_ISDIR(mode) else 0
        denied = windows_rights(own, is_denial=True, applies=is_effective)
        denials = [
            entry(name, bits, flags, is_denial=True)
            for name, bits in self.denied.items()
            if f"!{name}" in self.limited and bits & ~denied.get(name, 0)
        ]
        kept = [item if item["is_denial"] else self.limit_entry(item) for item in own["entries"]]
        kept = [item for item in kept if item["rights"]]
        had, has = (windows_rights({"entries": each}, applies=is_effective) for each in (own["entries"], kept))
        lost = union(had.get(name, 0) & ~has.get(name, 0) for name in self.EVERYONE)
        # Those whom the folder above admits had these rights as everyone.
        granted = [
            self.limit_entry(entry(name, bits & lost))
            for name, bits in windows_rights(parent, applies=is_effective).items()
            if name not in self.EVERYONE and bits & lost & ~has.get(name, 0)
        ]
        return {**own, "entries": [*denials, *kept, *(item for item in granted if item["rights"])]}

    def limit_entry(self, item: Entry) -> Entry:
        if item["trustee"] not in self.limited:
            return item
        return {**item, "rights": item["rights"] & self.allowed.get(item["trustee"], 0)}
