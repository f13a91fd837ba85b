"""Tests of the key tree with pages and events in random order."""

import random
from typing import Any

from nasclustergui.core.job import Job
from nasclustergui.keyvalue.keys.read import read_children
from nasclustergui.keyvalue.keys.view.items import ItemKind, TreeItem
from nasclustergui.keyvalue.keys.view.tree import KeyTree
from nasclustergui.keyvalue.keyspace import ALL_KEYS
from nasclustergui.remote.keyvalue.types import EventKind, WatchEvent
from nasclustergui.subsystems.etcd.keyspace import EtcdKeySpace
from tests.support.etcd_range_client import RangeClient

JOB = Job("test", unlisted=True)


class MirrorListener:
    """A listener that mirrors the rows using only the tree's notifications."""

    def __init__(self) -> None:
        self.tree = KeyTree(self)
        self.rows: list[TreeItem] = []
        self._pending: tuple[int, int] = (0, 0)

    def inserting(self, first: int, count: int) -> None:
        self._pending = (first, count)

    def inserted(self) -> None:
        first, count = self._pending
        self.rows[first:first] = self.tree.rows[first : first + count]

    def removing(self, first: int, count: int) -> None:
        del self.rows[first : first + count]

    def removed(self) -> None:
        pass

    def changed(self, row: int) -> None:
        assert 0 <= row < len(self.tree.rows)


def test_tree_matches_the_store_for_any_order_of_pages_and_events() -> None:
    """Pages are applied some time after they were read, with events in between, and the rows still match the store."""
    rng = random.Random(7)
    for _round in range(30):
        client = RangeClient({bytes(rng.choice(b"ab/") for _ in range(rng.randint(1, 5))): b"" for _ in range(40)})
        listener = MirrorListener()
        tree = listener.tree
        store: Any = EtcdKeySpace(client)
        events: list[WatchEvent] = []
        late: list[Any] = []
        for _step in range(120):
            what = rng.random()
            if what < 0.35:
                key = bytes(rng.choice(b"ab/") for _ in range(rng.randint(1, 5)))
                events.append(WatchEvent(EventKind.PUT, client.put(key, b"x")))
            elif what < 0.55 and client.kvs:
                events.append(WatchEvent(EventKind.DELETE, client.delete(rng.choice(list(client.kvs)))))
            elif what < 0.75:
                tree.apply_events(events[:3])
                del events[:3]
            elif what < 0.9:
                folders = [tree.root, *(entry for entry in tree.rows if entry.is_folder)]
                folder = rng.choice(folders)
                tree.expand(folder)
                if folder.next_page_start is not None and not folder.loading:
                    folder.loading = True
                    late.append(
                        (
                            folder,
                            read_children(
                                store, folder.path, (ALL_KEYS,), JOB, start=folder.next_page_start, min_entries=1
                            ),
                        )
                    )
            elif late:
                tree.apply_page(*late.pop(0))
            assert listener.rows == tree.rows
            assert tree.rows == sorted(tree.rows, key=lambda entry: entry.rank)
        for folder, page in late:
            tree.apply_page(folder, page)
        tree.apply_events(events)
        tree.expire_highlights(now=1e12)
        shown = {entry.path for entry in tree.rows if entry.kind is ItemKind.KEY}
        open_folders = [tree.root, *(e for e in tree.rows if e.is_folder and e.expanded)]
        wanted = {
            child.path
            for folder in open_folders
            for child in read_children(store, folder.path, (ALL_KEYS,), JOB, min_entries=10_000).children
            if not child.is_folder and folder.has_loaded(child.path)
        }
        assert shown == wanted
