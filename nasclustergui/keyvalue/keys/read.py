"""Reads the key tree one level and one page at a time. Values are read only when they are needed."""

import time
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import NamedTuple

from nasclustergui.core.errors import InvalidInput, NotFound, StoreError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.masking import is_secret_name, mask_secret_patterns
from nasclustergui.core.os_errors import os_error_text
from nasclustergui.core.units import format_size
from nasclustergui.keyvalue.keys.values import MAX_VALUE_BYTES
from nasclustergui.keyvalue.keyspace import KeyRange, KeySpace, prefix_range
from nasclustergui.local import files
from nasclustergui.remote.keyvalue.types import (
    KeyValue,
    Listing,
    decode_escaping_invalid,
    escape_unprintable,
    prefix_end,
)

FIRST_PAGE_SIZE = 128  # keys; slightly more than fit on a screen
MAX_PAGE_SIZE = 25_000  # keys; few large pages, since etcd scans the rest of the range for each
_PAGE_BYTES = 2 << 20  # approximate size of the values in one reply
_PAGE_DIVISOR = 3  # read a third of the remainder per page, which costs about as much as the scan
_PARTIAL_PAGE_DELAY = 0.5  # seconds after which a partial page is returned


def read_children(
    store: KeySpace,
    prefix: bytes,
    spans: Sequence[KeyRange],
    job: Job,
    *,
    start: bytes = b"",
    min_entries: int = FIRST_PAGE_SIZE,
) -> ChildrenPage:
    """Read about `min_entries` entries directly under `prefix`, beginning at `start`.

    Folders larger than a page are skipped over, so ten folders of 10,000 keys cost ten short pages. Small folders are
    read through, because each extra page makes etcd scan the rest of the level again.
    """
    level = _LevelBuilder(prefix, max(start, prefix))
    for span in spans:
        part = prefix_range(prefix).intersect(span)
        part = part.intersect(KeyRange(level.start, end=None)) if part else None
        if part is None:
            continue
        if (next_start := _scan_range(store, span=part, level=level, min_entries=min_entries, job=job)) is not None:
            return ChildrenPage(tuple(level.entries), level.start, next_start, level.revision)
    return ChildrenPage(tuple(level.entries), level.start, next_start=None, revision=level.revision)


class _LevelBuilder:
    """The entries of one tree level collected so far."""

    def __init__(self, prefix: bytes, start: bytes) -> None:
        self.prefix = prefix
        self.start = start
        self.entries: list[TreeEntry] = []
        self.revision = 0
        self.deadline = time.monotonic() + _PARTIAL_PAGE_DELAY


def _scan_range(store: KeySpace, span: KeyRange, level: _LevelBuilder, min_entries: int, job: Job) -> bytes | None:
    """Read the range page by page. Return the key to continue at if reading stopped early, else None."""
    start_key = span.start
    limit = FIRST_PAGE_SIZE if min_entries <= FIRST_PAGE_SIZE else MAX_PAGE_SIZE // _PAGE_DIVISOR
    while True:
        page = store.read_page(start_key, span.end, limit=limit, keys_only=True, job=job)
        level.revision = min(level.revision or page.revision, page.revision)
        before = len(level.entries)
        for kv in page.items:
            path, folder = child_of(level.prefix, kv.key)
            if not level.entries or level.entries[-1].path != path or level.entries[-1].is_folder != folder:
                level.entries.append(TreeEntry(path, folder, None if folder else kv))
        if not page.more:
            return None
        start_key = level.entries[-1].next_key
        if start_key == b"\0" or (span.end is not None and start_key >= span.end):
            return None
        if len(level.entries) >= min_entries or time.monotonic() > level.deadline:
            return start_key
        single_entry = len(level.entries) - before <= 1
        rest = page.total - len(page.items)
        limit = min(MAX_PAGE_SIZE, 2 * limit if single_entry else max(FIRST_PAGE_SIZE, rest // _PAGE_DIVISOR))


def count_prefixes(
    store: KeySpace, prefixes: Sequence[bytes], spans: Sequence[KeyRange], job: Job
) -> dict[bytes, tuple[int, int]]:
    """Return {prefix: (number of readable keys, store revision)}."""
    return {prefix: count_keys(store, prefix_range(prefix), spans, job) for prefix in prefixes}


def count_keys(store: KeySpace, part: KeyRange, spans: Sequence[KeyRange], job: Job) -> tuple[int, int]:
    """Return the number of keys and the oldest store revision at which they were counted."""
    total = 0
    revision = 0
    for span in spans:
        if (readable := part.intersect(span)) is not None:
            page = store.read_page(readable.start, readable.end, count_only=True, job=job)
            total = total + page.total
            revision = min(revision or page.revision, page.revision)
    return total, revision


def list_keys(
    store: KeySpace, spans: Sequence[KeyRange], job: Job, *, with_values: bool = False, limit: int = 0
) -> tuple[list[KeyValue], bool]:
    """Return the keys in the ranges and whether `limit` (0: none) truncated them.

    A long list may span several revisions.
    """
    keys: list[KeyValue] = []
    for span in spans:
        if limit and len(keys) >= limit:
            return keys, True
        for page in read_pages(store, span, with_values, job, limit=limit - len(keys)):
            keys += page.items
            if page.more and len(keys) == limit:
                return keys, True
    return keys, False


def read_pages(
    store: KeySpace, span: KeyRange, with_values: bool, job: Job, limit: int = 0, max_page_size: int = MAX_PAGE_SIZE
) -> Iterator[Listing]:
    """Yield the range's keys, at most `limit` if it is positive, in pages that fit into a gRPC reply."""
    start_key = span.start
    page_size = FIRST_PAGE_SIZE if with_values else max_page_size
    while True:
        page, page_size = read_fitting_page(
            store,
            start_key,
            span.end,
            limit=min(limit, page_size) if limit > 0 else page_size,
            values=with_values,
            job=job,
        )
        yield page
        if not page.more:
            return
        start_key = page.items[-1].key + b"\0"
        limit = limit - len(page.items)
        if with_values:  # adapt the page size to the size of the values
            page_bytes = sum(len(kv.value) for kv in page.items)
            page_size = max(1, min(max_page_size, _PAGE_BYTES * len(page.items) // max(1, page_bytes)))


def read_fitting_page(
    store: KeySpace, start_key: bytes, end: bytes | None, limit: int, values: bool, job: Job
) -> tuple[Listing, int]:
    """Read a page, shrinking it until it fits into a gRPC reply. Return it with the limit that worked."""
    while True:
        try:
            return store.read_page(start_key, end, limit=limit, keys_only=not values, job=job), limit
        except StoreError as error:
            if limit == 1 or "larger than max" not in error.details:
                raise
            limit = max(1, limit // 8)


def read_key(store: KeySpace, key: bytes, job: Job) -> KeyDetails:
    """Read a key with its value and the remaining TTL of its lease."""
    kv = store.client.get(key, job=job)
    return KeyDetails(key, kv, store.remaining_ttl(kv.lease, job) if kv is not None and kv.lease else None)


def require_key(store: KeySpace, key: bytes, job: Job) -> KeyValue:
    """Read a key. Raises NotFound."""
    if (kv := store.client.get(key, job=job)) is None:
        raise no_such_key_error(key)
    return kv


def no_such_key_error(key: bytes) -> InvalidInput:
    return NotFound(_("The key {key} does not exist.").format(key=decode_escaping_invalid(key)), field="key")


def read_value_file(path: Path) -> bytes:
    """Read a file that is small enough to be a value. Raises InvalidInput."""
    content = files.read_file(path, MAX_VALUE_BYTES + 1)
    if len(content) > MAX_VALUE_BYTES:
        text = _("{file} is larger than {size}; a key-value store is designed for small values.")
        raise InvalidInput(text.format(file=path, size=format_size(MAX_VALUE_BYTES)), field="file")
    return content


def write_value_file(path: Path, content: bytes) -> None:
    """Write a value to a file. Raises InvalidInput."""
    try:
        path.write_bytes(content)
    except OSError as error:
        text = _("{file} could not be written: {reason}.").format(file=path, reason=os_error_text(error))
        raise InvalidInput(text, field="file") from error


MAX_SEARCH_HITS = 1000
MAX_SEARCH_BYTES = 64 << 20  # total size of the values that one search reads
_EXCERPT_CONTEXT = 30  # characters shown on each side of a match


class SearchHit(NamedTuple):
    """A matching key, without its value. `excerpt` shows the match in the value, or is "" if the name matched.

    `is_secret` is set if the excerpt may reveal a credential.
    """

    kv: KeyValue
    excerpt: str = ""
    is_secret: bool = False


class SearchProgress(NamedTuple):
    """The search results so far. `exceeded_limit` is "hits" or "bytes" if that stopped the search, else ""."""

    hits: tuple[SearchHit, ...] = ()
    scanned: int = 0
    total: int = 0
    exceeded_limit: str = ""
    done: bool = False


ProgressCallback = Callable[[SearchProgress], None]


def search_keys(
    store: KeySpace,
    text: str,
    spans: Sequence[KeyRange],
    job: Job,
    *,
    in_values: bool = False,
    on_progress: ProgressCallback = lambda _now: None,
) -> SearchProgress:
    """Find keys whose name, or with `in_values` whose value, contains `text`, ignoring case.

    `on_progress` is called in this thread after each page. Stops at `MAX_SEARCH_HITS` keys or `MAX_SEARCH_BYTES` of
    values.
    """
    needle = text.casefold()
    hits: list[SearchHit] = []
    scanned = bytes_read = 0
    total = sum(count_keys(store, span, spans, job)[0] for span in spans)
    for span in spans:
        for page in read_pages(store, span, in_values, job):
            hits += (hit for kv in page.items if (hit := _match(kv, needle, in_values)) is not None)
            scanned += len(page.items)
            bytes_read += sum(len(kv.value) for kv in page.items)
            limit_reached = ""
            if len(hits) >= MAX_SEARCH_HITS:
                limit_reached = "hits"
            elif bytes_read >= MAX_SEARCH_BYTES and page.more:
                limit_reached = "bytes"
            progress = SearchProgress(
                hits=tuple(hits[:MAX_SEARCH_HITS]),
                scanned=scanned,
                total=max(total, scanned),
                exceeded_limit=limit_reached,
                done=bool(limit_reached),
            )
            on_progress(progress)
            if limit_reached:
                return progress
    return SearchProgress(hits=tuple(hits), scanned=scanned, total=scanned, exceeded_limit="", done=True)


def _match(kv: KeyValue, needle: str, in_values: bool) -> SearchHit | None:
    without_value = KeyValue(
        key=kv.key,
        value=b"",
        create_revision=kv.create_revision,
        mod_revision=kv.mod_revision,
        version=kv.version,
        lease=kv.lease,
    )
    if needle in decode_escaping_invalid(kv.key).casefold():
        return SearchHit(without_value)
    if not in_values:
        return None
    value = decode_escaping_invalid(kv.value)
    position = value.casefold().find(needle)
    if position < 0:
        return None
    part = value[max(0, position - _EXCERPT_CONTEXT) : position + len(needle) + _EXCERPT_CONTEXT]
    is_secret = is_secret_name(decode_escaping_invalid(kv.key)) or mask_secret_patterns(value) != value
    return SearchHit(without_value, escape_unprintable(" ".join(part.split())), is_secret)


def child_of(prefix: bytes, key: bytes) -> tuple[bytes, bool]:
    """Return (path, is folder) for the entry directly under `prefix` that is or contains `key`.

    A folder's path includes the trailing "/". A "/" directly after the prefix is part of the name, which avoids
    nameless folders: "/cluster/" is one entry, and so is "a//b" under "a/".
    """
    slash = key.find(b"/", len(prefix) + 1)
    return (key[: slash + 1], True) if slash >= 0 else (key, False)


class TreeEntry(NamedTuple):
    """An entry of a tree level: a folder, or a key with its metadata but not its value."""

    path: bytes
    is_folder: bool
    kv: KeyValue | None = None

    @property
    def next_key(self) -> bytes:
        """The first key after this entry."""
        return prefix_end(self.path) if self.is_folder else self.path + b"\0"


class ChildrenPage(NamedTuple):
    """A page of a tree level, beginning at `start`, in byte order."""

    children: tuple[TreeEntry, ...]
    start: bytes
    next_start: bytes | None  # start of the next page, None on the last
    revision: int  # the data is at least as new as this store revision

    def split(self, count: int) -> tuple[ChildrenPage, ChildrenPage | None]:
        """Split off the first `count` entries. Return them and a page with the rest, if any."""
        if len(self.children) <= count:
            return self, None
        next_start = self.children[count - 1].next_key
        first = ChildrenPage(self.children[:count], self.start, next_start, self.revision)
        return first, ChildrenPage(self.children[count:], next_start, self.next_start, self.revision)


class KeyDetails(NamedTuple):
    """The result of reading one key, with the remaining TTL of its lease in seconds (None if absent or unknown)."""

    key: bytes
    kv: KeyValue | None
    remaining_ttl: int | None = None
