"""Keeps a large listing current by reading only the folders whose index has changed."""

from bisect import bisect_left
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from operator import attrgetter

from nasclustergui.remote.consul.errors import ConsulError
from nasclustergui.remote.consul.kv_format import is_url_addressable, url_addressable_prefix
from nasclustergui.remote.consul.kv_requests import KeyRequests
from nasclustergui.remote.keyvalue.types import KeyValue, Listing, prefix_end

KEYS_PER_REQUEST = 100  # A further request costs about as much as transferring this many keys.
MAX_CHILDREN = 64
_MAX_ATTEMPTS = 3
_by_key = attrgetter("key")


class FolderReader:
    """Reads a prefix folder by folder. A folder's index is that of the last write or deletion anywhere inside it.

    Attributes:
        transferred_key_count: How many keys the last call of `wait_for_change` has transferred.
    """

    def __init__(self, requests: KeyRequests, prefix: bytes) -> None:
        self._requests = requests
        self._prefix = prefix
        self._folders: dict[bytes, Listing] = {}
        self.transferred_key_count = 0

    def wait_for_change(self, previous: Listing, wait: float) -> Listing:
        """List the keys once they have changed, or after `wait` seconds."""
        self.transferred_key_count = 0
        if not self._can_split(previous):
            self._folders.clear()
            return self._counted(self._requests.wait_for_change(self._prefix, previous, wait))
        self._requests.wait_for_index(self._prefix, previous.revision, wait)
        # Read again, because a restore ends the query with the result from before it.
        children = self._requests.read_children(self._prefix)
        if children.revision == previous.revision and children.items:
            return previous
        listing = None
        if children.revision < previous.revision:
            self._folders.clear()
        else:
            with suppress(ConsulError):  # A token may be allowed to list a prefix, but not each of its folders.
                listing = self._read_changed_folders(children, previous.items)
        return listing or self._counted(self._requests.read_prefix(self._prefix))

    def _read_changed_folders(self, children: Listing, known: Sequence[KeyValue]) -> Listing | None:
        """Return None if there are too many folders, or if the keys keep changing while they are read."""
        for _attempt in range(_MAX_ATTEMPTS):
            if not _is_worth_splitting(children, known):
                break
            listing = self._read_parts(self._prefix, children, known)
            children = self._requests.read_children(self._prefix)
            if children.revision == listing.revision:
                self._folders = {name: part for name, part in self._folders.items() if _within(listing.items, name)}
                return listing
        return None

    def _can_split(self, listing: Listing) -> bool:
        start = len(self._prefix)
        children = {item.key[start:].partition(b"/")[0] for item in listing.items}
        return url_addressable_prefix(self._prefix) == self._prefix and 0 < len(children) <= _max_children(
            listing.items
        )

    def _read_parts(self, folder: bytes, children: Listing, known: Sequence[KeyValue]) -> Listing:
        items: list[KeyValue] = []
        for child in children.items:
            if child.key.endswith(b"/") and child.key != folder:
                items += self._read_folder(child.key, _within(known, child.key)).items
            elif item := self._requests.read_key(child.key):
                items.append(item)
        return Listing(tuple(items), children.revision, total=len(items))

    def _read_folder(self, folder: bytes, known: Sequence[KeyValue]) -> Listing:
        """`known` are its keys at the previous reading, which tell how large it is."""
        if len(known) < KEYS_PER_REQUEST:
            return self._counted(self._requests.read_prefix(folder))
        index = self._requests.read_folder_index(folder)
        if folder not in self._folders or self._folders[folder].revision != index:
            children = self._counted(self._requests.read_children(folder))
            if _is_worth_splitting(children, known):
                listing = self._read_parts(folder, children, known)
            else:
                listing = self._counted(self._requests.read_prefix(folder))
            self._folders[folder] = replace(listing, revision=index)
        return self._folders[folder]

    def _counted(self, listing: Listing) -> Listing:
        self.transferred_key_count += len(listing.items)
        return listing


def _max_children(items: Sequence[KeyValue]) -> int:
    return min(MAX_CHILDREN, len(items) // KEYS_PER_REQUEST)


def _is_worth_splitting(children: Listing, known: Sequence[KeyValue]) -> bool:
    return 0 < len(children.items) <= _max_children(known) and all(
        is_url_addressable(child.key) for child in children.items
    )


def _within(items: Sequence[KeyValue], folder: bytes) -> Sequence[KeyValue]:
    return items[bisect_left(items, folder, key=_by_key) : bisect_left(items, prefix_end(folder), key=_by_key)]
