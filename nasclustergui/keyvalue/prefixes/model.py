"""Differences between sets of keys, import previews, and the edits that apply them."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from enum import StrEnum

from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.keyvalue.keys.schema import validation_error
from nasclustergui.keyvalue.keyspace import KeySpace
from nasclustergui.keyvalue.location import ETCD_LOCATION, StoreIdentity
from nasclustergui.keyvalue.prefixes.archive import KeyArchive
from nasclustergui.keyvalue.store_marker import is_bookkeeping_key
from nasclustergui.remote.keyvalue.txn import compare_mod_revision
from nasclustergui.remote.keyvalue.types import (
    Compare,
    CompareTarget,
    Delete,
    Keyed,
    KeyValue,
    Put,
    printable,
    to_bytes,
)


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
    """An import file compared with the keys in the store."""

    archive: KeyArchive
    revision: int  # the store revision that the import's conditions refer to
    differences: tuple[KeyDifference, ...]  # sorted by key; REMOVED means that the key is only in the store
    unchanged_count: int  # number of equal keys
    existing_count: int  # number of keys under the prefix in the store
    # keys of the file that have a lease in the store; a process maintains them, so the import skips them
    leased_keys: tuple[bytes, ...] = ()
    invalid_values: tuple[tuple[bytes, str], ...] = ()  # (key, reason) for values that fail the schema
    store: StoreIdentity = ETCD_LOCATION

    def differences_of_kind(self, kind: DifferenceKind) -> tuple[KeyDifference, ...]:
        return tuple(entry for entry in self.differences if entry.kind is kind)

    def leased_keys_text(self) -> str:
        """Name the keys that differ from the file but cannot be imported, or return ""."""
        if not self.leased_keys:
            return ""
        names = summarize_names(map(printable, self.leased_keys))
        return _("These keys differ, but are leased or locked in {store}: {keys}.").format(
            store=self.store.label, keys=names
        )

    def edits(self, delete_extra: bool) -> Iterator[KeyEdit]:
        """Yield the edits that import the file. With `delete_extra`, keys that are not in the file are deleted."""
        for entry in self.differences:
            if entry.after is not None:
                yield write_edit(entry.key, entry.after.value, entry.before, flags=entry.after.flags)
            elif delete_extra and entry.before is not None:
                yield delete_edit(entry.before)


def read_import_preview(store: KeySpace, archive: KeyArchive, job: Job) -> ImportPreview:
    """Compare the archive with the current keys. Raises StoreError or Cancelled."""
    listing = store.read_prefix(archive.prefix, job)
    return preview_import(archive, listing.items, listing.revision, store.location)


def preview_import(
    archive: KeyArchive, current: tuple[KeyValue, ...], revision: int, store: StoreIdentity
) -> ImportPreview:
    """Compare the archive with the `current` keys under its prefix.

    In each entry, `before` is the store and `after` the file.
    """
    current_by_key = {kv.key: kv for kv in current}
    archived_keys = {kv.key for kv in archive.unleased_keys} | {kv.key for kv in archive.leased_keys}
    entries: list[KeyDifference] = []
    leased_keys: list[bytes] = []
    unchanged = 0
    for archived in archive.unleased_keys:
        kv = archived if store.is_consul else replace(archived, flags=0)  # etcd has no flags
        if (old := current_by_key.get(kv.key)) is not None and (old.value, old.flags) == (kv.value, kv.flags):
            unchanged += 1
        elif old is not None and old.lease:
            leased_keys.append(kv.key)
        else:
            entries.append(KeyDifference(kv.key, old, kv))
    entries += [KeyDifference(kv.key, kv, after=None) for kv in current if kv.key not in archived_keys and not kv.lease]
    entries = sorted((entry for entry in entries if not is_bookkeeping_key(entry.key)), key=lambda entry: entry.key)
    invalid = tuple(
        (entry.key, reason)
        for entry in entries
        if entry.after is not None and (reason := _rejection_reason(entry.after, store))
    )
    return ImportPreview(
        archive=archive,
        revision=revision,
        differences=tuple(entries),
        unchanged_count=unchanged,
        existing_count=len(current),
        leased_keys=tuple(leased_keys),
        invalid_values=invalid,
        store=store,
    )


def _rejection_reason(kv: KeyValue, store: StoreIdentity) -> str:
    return store.rejection_reason(kv.key, kv.value) or validation_error(kv.key, kv.value)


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


def write_edit(key: bytes, value: bytes, current: KeyValue | None, *, flags: int = 0) -> KeyEdit:
    """Return an edit that writes the key if it still matches `current` (None: absent). The lease is kept."""
    return KeyEdit(
        compare_mod_revision(key, current.mod_revision if current else 0),
        Put(key, value, current.lease if current else 0, flags),
    )


def delete_edit(current: KeyValue) -> KeyEdit:
    """Return an edit that deletes the key if it is unchanged.

    Leased keys such as heartbeats are rewritten constantly, so only their creation revision is compared.
    """
    if current.lease:
        return KeyEdit(
            Compare(current.key, CompareTarget.CREATE_REVISION, current.create_revision), Delete(current.key)
        )
    return KeyEdit(compare_mod_revision(current.key, current.mod_revision), Delete(current.key))


def split_into_batches(edits: Iterable[KeyEdit], store: StoreKind = StoreKind.ETCD) -> Iterator[tuple[KeyEdit, ...]]:
    """Split the edits, in order, into batches that each fit into one transaction."""
    batch: list[KeyEdit] = []
    batch_bytes = 0
    for edit in edits:
        if batch and (len(batch) >= store.max_txn_edits or batch_bytes + edit.request_size > store.max_txn_bytes):
            yield tuple(batch)
            batch = []
            batch_bytes = 0
        batch.append(edit)
        batch_bytes += edit.request_size
    if batch:
        yield tuple(batch)
