"""The data that the nodes exchange and store."""

from __future__ import annotations

import hashlib
import json
import os
import stat
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from nascluster_verify.attributes import matters_to_clients
from nascluster_verify.clock import CLOCK_MARGIN_SECONDS, earliest_possible

Mark = dict[str, Any]  # Why and since when a brick is suspect. Empty if it is not.
Verdict = dict[str, list[int]]  # The positions of the bricks that are right, for each aspect that differs

# Aspects
NAME = "name"
METADATA = "metadata"
CONTENT = "content"
ENTRIES = "entries"  # Those of a directory. No verdict has this aspect, but a heal can.

# Kinds of entries
MISSING = "missing"
FILE = "file"
DIRECTORY = "directory"
SYMLINK = "symlink"
SPECIAL = "special"
LINK_FILE = "link-file"  # Points to another set. GlusterFS creates and deletes these as needed.

UNREADABLE = "unreadable"  # In place of a checksum, and also of the kind if the entry itself cannot be read
MAX_FINDINGS = 2000
_KINDS = {stat.S_IFREG: FILE, stat.S_IFDIR: DIRECTORY, stat.S_IFLNK: SYMLINK}


class VerifyError(Exception):
    """A failure whose message is meant for the administrator."""


class SetBusy(VerifyError):
    """Another verification or repair holds the lock."""


class Copy(NamedTuple):
    """What one brick has under a path.

    Attributes:
        target: That of a symbolic link, or the type and number of a special file.
        attributes: A checksum of the extended attributes, which include POSIX and Windows ACLs.
        checksum: The SHA-256 of the content, or "" if it was not read.
        changed: Its ctime or, if it is missing, that of the nearest entry above it.
        is_blank: The content is empty or all zeros, which is what lost writes leave.
        is_damaged: The content is unreadable, or contradicts its bitrot signature.
        is_healing: GlusterFS has recorded a pending heal for it.
        is_parent_healing: The same for the entries of a directory above it.
        oldest_time: The earlier of its mtime and ctime.
        moved: If it is missing, the ctime of the file that the brick has under another name with that GFID, or 0.
        attribute_values: The compared attributes, as `encode_value` gives them. A report has only those that differ.
    """

    kind: str = MISSING
    gfid: str = ""
    target: str = ""
    owner: str = ""
    mode: int = 0
    attributes: str = ""
    size: int = 0
    checksum: str = ""
    modified: float = 0.0
    changed: float = 0.0
    is_blank: bool = False
    is_damaged: bool = False
    is_healing: bool = False
    is_parent_healing: bool = False
    oldest_time: float = 0.0
    moved: float = 0.0
    attribute_values: Mapping[str, str] = {}

    @property
    def exists(self) -> bool:
        return self.kind not in (MISSING, LINK_FILE)

    @property
    def identity(self) -> tuple[object, ...]:
        return (self.kind, self.gfid, self.target) if self.exists else ()

    @property
    def metadata(self) -> tuple[object, ...]:
        return (self.owner, self.mode, self.attributes) if self.exists else ()

    @property
    def content(self) -> tuple[object, ...]:
        return self.size, self.checksum


@dataclass
class Difference:
    """An entry whose copies differ.

    Attributes:
        verdict: An aspect has no bricks if the administrator must choose.
        explained: The positions of the bricks whose marks can explain it, because it is no older than they are.
    """

    path: str
    copies: list[Copy]
    verdict: Verdict
    explained: list[int] = field(default_factory=list)

    @property
    def is_minor(self) -> bool:
        """Whether the copies differ only in attributes that do not matter to clients."""
        names = differing_attributes(self.copies)
        return (
            list(self.verdict) == [METADATA]
            and len({(copy.owner, copy.mode) for copy in self.copies}) == 1
            and bool(names)
            and not any(map(matters_to_clients, names))
        )

    @property
    def is_decided(self) -> bool:
        return all(self.verdict.values())

    @property
    def good_copy_holders(self) -> set[tuple[int, ...]]:
        """The positions of the bricks that share a copy, for each copy that is or may be the right one."""
        if self.is_decided:
            return {tuple(positions) for positions in self.verdict.values()}
        values = compared_values(self.copies)
        return {
            tuple(position for position, value in enumerate(values) if value == values[index])
            for index, copy in enumerate(self.copies)
            if copy.exists and not copy.is_blank and copy.checksum != UNREADABLE
        }


@dataclass
class Scan:
    """One walk through the bricks of a set.

    Attributes:
        content_since: Files that changed since then are read. 0 reads all, and None reads none.
        rate: The limit for each brick in bytes per second, or 0.
        marks: Those of the bricks when it began, if it reads enough to clear them.
        cursor: The last path that was compared.
        is_catching_up: It is in the second pass, for what was moved during the first.
        unread_files: Files that could not be compared: those of a dispersed set, or in an unreadable directory.
    """

    started: float
    content_since: float | None
    rate: int
    marks: list[Mark] = field(default_factory=list)
    repairs_suspects: bool = False
    cursor: str = ""
    is_catching_up: bool = False
    entries: int = 0
    bytes_read: int = 0
    unread_files: int = 0


@dataclass
class Report:
    """The progress and findings of a set. Each of its bricks has a copy, and the highest `sequence` counts.

    Attributes:
        bricks: Each as PEER-UUID:PATH.
        scans: The unfinished ones. The last runs first.
        paused: "user", "limit" (too many differences) or "".
        requested: When the last manual or scheduled scan began.
        fully_verified: When the last finished scan of all content began.
        seen_marks: The marks for which a scan has been started.
        covered_marks: The marks for which one has finished.
        skipped: Paths that were changing or pending heal at every attempt.
        rules: Identifies the rules by which the differences were found. Those of other rules are compared again.
        compared_stamps: Those of the bricks' heal indexes at the last comparison after a heal.
        woken_stamps: The same at the last time that the self-heal daemons were woken.
        comparing: The path that such a comparison has reached, if it has run for a while.
        refill_rounds: How many such comparisons in a row have had to refill directories.
    """

    volume_id: str
    bricks: list[str]
    version: int = 1
    sequence: int = 0
    updated: float = 0.0
    scans: list[Scan] = field(default_factory=list)
    paused: str = ""
    requested: float = 0.0
    last_scan: Scan | None = None
    fully_verified: float | None = None
    seen_marks: list[Mark] = field(default_factory=list)
    covered_marks: list[Mark] = field(default_factory=list)
    repaired_count: int = 0
    differences: dict[str, Difference] = field(default_factory=dict)
    skipped: set[str] = field(default_factory=set)
    rules: str = ""
    compared_stamps: list[str] = field(default_factory=list)
    woken_stamps: list[str] = field(default_factory=list)
    comparing: str = ""
    refill_rounds: int = 0

    @property
    def major_differences(self) -> list[Difference]:
        return [difference for difference in self.differences.values() if not difference.is_minor]

    @property
    def revision(self) -> str:
        """Identifies the findings, so that a repair acts only on those that were shown."""
        findings = [
            (path, difference.verdict, compared_values(difference.copies))
            for path, difference in sorted(self.differences.items())
        ]
        return hashlib.sha256(json.dumps(findings).encode()).hexdigest()[:16]

    def to_text(self) -> str:
        """Return two lines of JSON: a summary, which the application polls, and the findings."""
        summary = dict(vars(self), revision=self.revision)
        major = self.major_differences
        summary["difference_count"] = len(major)
        summary["minor_count"] = len(summary.pop("differences")) - len(major)
        summary["unreadable_count"] = sum(has_unreadable_copy(item.copies) for item in major)
        summary["good_copy_holders"] = sorted({holders for item in major for holders in item.good_copy_holders})
        summary["skipped_count"] = len(summary.pop("skipped"))
        differences = [
            dict(vars(difference), copies=[copy._asdict() for copy in difference.copies], is_minor=difference.is_minor)
            for _path, difference in sorted(self.differences.items())
        ]
        findings = {"differences": differences, "skipped": sorted(self.skipped)}
        return f"{json.dumps(summary, default=vars)}\n{json.dumps(findings)}\n"

    @classmethod
    def from_text(cls, text: str) -> Report:
        summary, findings = map(json.loads, text.splitlines())
        if summary["version"] != cls.version:
            raise VerifyError("The report is from a newer version of this program.")
        report = cls(**known_fields(cls, summary))
        report.scans = [Scan(**scan) for scan in summary["scans"]]
        report.last_scan = summary["last_scan"] and Scan(**summary["last_scan"])
        report.skipped = set(findings["skipped"])
        for item in findings["differences"]:
            copies = [Copy(**copy) for copy in item["copies"]]
            report.differences[item["path"]] = Difference(
                item["path"], copies, item["verdict"], item.get("explained", [])
            )
        return report


def known_fields(record_type: Any, values: Mapping[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in values.items() if name in record_type.__dataclass_fields__}


def kind_of(status: os.stat_result) -> str:
    return _KINDS.get(stat.S_IFMT(status.st_mode), SPECIAL)


def has_unreadable_copy(copies: list[Copy]) -> bool:
    return any(copy.checksum == UNREADABLE for copy in copies)


def differing_attributes(copies: list[Copy]) -> set[str]:
    attributes = [copy.attribute_values for copy in copies if copy.exists and copy.kind != UNREADABLE]
    names = {name for values in attributes for name in values}
    return {name for name in names if len({values.get(name) for values in attributes}) > 1}


def compared_values(copies: list[Copy]) -> list[object]:
    return [(copy.identity, copy.metadata, copy.content) for copy in copies]


def is_pending_heal(copies: list[Copy]) -> bool:
    names_differ = len({copy.identity for copy in copies}) > 1
    return any(copy.is_healing or (names_differ and copy.is_parent_healing) for copy in copies)


def suspect_since(marks: list[Mark]) -> float:
    """Return the time from which any of the bricks may have lost writes, or infinity."""
    times = (max(0.0, earliest_possible(float(mark.get("since", 0))) - CLOCK_MARGIN_SECONDS) for mark in marks if mark)
    return min(times, default=float("inf"))


def walk_order(path: str) -> str:
    """Return a sort key that puts the entries of a directory right after it."""
    return path.replace("/", "\0")
