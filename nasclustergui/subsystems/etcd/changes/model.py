"""Key histories, comparisons of a prefix at two revisions, and import previews."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.core.job import Job
from nasclustergui.core.stored import stored_as
from nasclustergui.remote.etcd.txn import unchanged
from nasclustergui.remote.etcd.types import Compare, CompareTarget, Delete, Keyed, KeyValue, Put, printable, to_bytes
from nasclustergui.subsystems.etcd.changes.archive import KeyArchive
from nasclustergui.subsystems.etcd.keys.schema import validation_error
from nasclustergui.subsystems.etcd.store import Store


@stored_as(generation="life")
@dataclass(frozen=True, slots=True)
class KeyVersion:
    """One version of a key, valid from `revision` onwards."""

    revision: int  # the store revision of this change
    value: bytes | None  # None for a deletion
    number: int  # 1 for the initial value, 0 for a deletion
    generation: int  # 1 for the latest generation of the key; each deletion ends one
    lease: int = 0  # 0 for none

    @property
    def deleted(self) -> bool:
        return self.value is None


@stored_as(compact_revision="compacted", has_older_versions="more")
@dataclass(frozen=True)
class KeyHistory(Keyed):
    """The versions of a key that etcd still has."""

    key: bytes
    versions: tuple[KeyVersion, ...]  # newest first
    revision: int  # the store revision at the time of reading
    # the oldest available revision if earlier ones were compacted; 0 if the history is complete
    compact_revision: int = 0
    has_older_versions: bool = False  # older versions exist but were not read

    @property
    def exists(self) -> bool:
        return bool(self.versions) and not self.versions[0].deleted

    @property
    def current(self) -> KeyVersion | None:
        """The current version, or None if the key does not exist."""
        return self.versions[0] if self.exists else None

    def version_at(self, revision: int) -> KeyVersion | None:
        """Return the version at a store revision, or None if it predates the known history."""
        return next((version for version in self.versions if version.revision <= revision), None)

    def version_before(self, version: KeyVersion) -> KeyVersion | None:
        """Return the version that the given one replaced."""
        index = self.versions.index(version)
        return self.versions[index + 1] if index + 1 < len(self.versions) else None


class DifferenceKind(StrEnum):
    ADDED = "added"
    CHANGED = "changed"
    REMOVED = "removed"


@dataclass(frozen=True, slots=True)
class KeyDifference(Keyed):
    """A key that differs between two revisions. A side is None if the key did not exist."""

    key: bytes
    before: KeyValue | None
    after: KeyValue | None

    @property
    def kind(self) -> DifferenceKind:
        if self.before is None:
            return DifferenceKind.ADDED
        return DifferenceKind.REMOVED if self.after is None else DifferenceKind.CHANGED


@dataclass(frozen=True)
class PrefixComparison:
    """The differences of a prefix between revisions `from_revision` and `to_revision`.

    Attributes:
        is_current: Whether `to_revision` is the current revision.
        unchanged_count: The number of keys that are equal.
    """

    prefix: bytes
    from_revision: int
    to_revision: int
    is_current: bool
    differences: tuple[KeyDifference, ...]
    unchanged_count: int


def diff_keys(before: Iterable[KeyValue], after: Iterable[KeyValue]) -> tuple[tuple[KeyDifference, ...], int]:
    """Return the differences sorted by key, and the number of equal keys. Only values are compared."""
    old = {kv.key: kv for kv in before}
    new = {kv.key: kv for kv in after}
    result = []
    for key in sorted(old.keys() | new.keys()):
        a = old.get(key)
        b = new.get(key)
        if a is None or b is None or a.value != b.value:
            result.append(KeyDifference(key, a, b))
    return tuple(result), len(old.keys() & new.keys()) - sum(d.kind is DifferenceKind.CHANGED for d in result)


@dataclass(frozen=True)
class ImportPreview:
    """An import file compared with the keys in etcd."""

    archive: KeyArchive
    revision: int  # the store revision that the import's conditions refer to
    entries: tuple[KeyDifference, ...]  # sorted by key; REMOVED means that the key is only in etcd
    unchanged_count: int  # number of equal keys
    existing_count: int  # number of keys under the prefix in etcd
    # keys of the file that have a lease in etcd; a process maintains them, so the import skips them
    leased_keys: tuple[bytes, ...] = ()
    invalid_values: tuple[tuple[bytes, str], ...] = ()  # (key, reason) for values that fail the schema

    def entries_of_kind(self, kind: DifferenceKind) -> tuple[KeyDifference, ...]:
        return tuple(entry for entry in self.entries if entry.kind is kind)

    def edits(self, delete_extra: bool) -> Iterator[KeyEdit]:
        """Yield the edits that import the file. With `delete_extra`, keys that are not in the file are deleted."""
        for entry in self.entries:
            if entry.after is not None:
                yield write_edit(entry.key, entry.after.value, entry.before)
            elif delete_extra and entry.before is not None:
                yield delete_edit(entry.before)


def read_import_preview(store: Store, archive: KeyArchive, job: Job) -> ImportPreview:
    """Compare the archive with the current keys. Raises StoreError or Cancelled."""
    listing = store.client.get_prefix(archive.prefix, job=job)
    return preview_import(archive, listing.items, listing.revision)


def preview_import(archive: KeyArchive, current: tuple[KeyValue, ...], revision: int) -> ImportPreview:
    """Compare the archive with the `current` keys under its prefix.

    In each entry, `before` is etcd and `after` the file.
    """
    current_by_key = {kv.key: kv for kv in current}
    archived_keys = {kv.key for kv in archive.keys} | {kv.key for kv in archive.leased}
    entries: list[KeyDifference] = []
    leased_keys: list[bytes] = []
    unchanged = 0
    for kv in archive.keys:
        if (old := current_by_key.get(kv.key)) is not None and old.value == kv.value:
            unchanged += 1
        elif old is not None and old.lease:
            leased_keys.append(kv.key)
        else:
            entries.append(KeyDifference(kv.key, old, kv))
    entries += [KeyDifference(kv.key, kv, after=None) for kv in current if kv.key not in archived_keys and not kv.lease]
    entries.sort(key=lambda entry: entry.key)
    invalid = tuple(
        (entry.key, reason)
        for entry in entries
        if entry.after is not None and (reason := validation_error(entry.key, entry.after.value))
    )
    return ImportPreview(
        archive=archive,
        revision=revision,
        entries=tuple(entries),
        unchanged_count=unchanged,
        existing_count=len(current),
        leased_keys=tuple(leased_keys),
        invalid_values=invalid,
    )


MAX_TXN_OPERATIONS = 128  # etcd's default for --max-txn-ops
MAX_TXN_BYTES = 1 << 20  # etcd's limit is 1.5 MiB per request


@dataclass(frozen=True, slots=True)
class KeyEdit:
    """A write or deletion of one key, with its precondition."""

    condition: Compare
    operation: Put | Delete

    @property
    def name(self) -> str:
        return printable(self.operation.key)

    @property
    def request_size(self) -> int:
        """The approximate size in a request."""
        value = self.operation.value if isinstance(self.operation, Put) else b""
        return 2 * len(to_bytes(self.operation.key)) + len(to_bytes(value)) + 32


def write_edit(key: bytes, value: bytes, current: KeyValue | None) -> KeyEdit:
    """Return an edit that writes the key if it still matches `current` (None: absent). The lease is kept."""
    return KeyEdit(
        unchanged(key, current.mod_revision if current else 0), Put(key, value, current.lease if current else 0)
    )


def delete_edit(current: KeyValue) -> KeyEdit:
    """Return an edit that deletes the key if it is unchanged.

    Leased keys such as heartbeats are rewritten constantly, so only their creation revision is compared.
    """
    if current.lease:
        return KeyEdit(
            Compare(current.key, CompareTarget.CREATE_REVISION, current.create_revision), Delete(current.key)
        )
    return KeyEdit(unchanged(current.key, current.mod_revision), Delete(current.key))


def split_into_batches(edits: Iterable[KeyEdit]) -> Iterator[tuple[KeyEdit, ...]]:
    """Split the edits, in order, into batches that each fit into one transaction."""
    batch: list[KeyEdit] = []
    batch_bytes = 0
    for edit in edits:
        if batch and (len(batch) >= MAX_TXN_OPERATIONS or batch_bytes + edit.request_size > MAX_TXN_BYTES):
            yield tuple(batch)
            batch = []
            batch_bytes = 0
        batch.append(edit)
        batch_bytes += edit.request_size
    if batch:
        yield tuple(batch)
