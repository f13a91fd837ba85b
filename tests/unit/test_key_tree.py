"""The tree of keys: pages and events, in whatever order they come."""

from __future__ import annotations

import random
from typing import Any

from nasclustergui.core.job import Job
from nasclustergui.remote.etcd.types import EventKind, WatchEvent
from nasclustergui.subsystems.etcd.features.keys.read import WHOLE, children
from nasclustergui.subsystems.etcd.page.sections.keys.nodes import Entry, Kind
from nasclustergui.subsystems.etcd.page.sections.keys.tree import KeyTree
from tests.unit.range_client import OnlyClient, RangeClient

JOB = Job("test", quiet=True)


class Rows:
    """A listener that keeps its own list by what it is told alone."""

    def __init__(self) -> None:
        self.tree = KeyTree(self)
        self.rows: list[Entry] = []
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


def test_pages_and_events_in_any_order_lead_to_what_the_store_holds() -> None:
    """Pages are read at one moment and handed over at a later one, with events in between; the rows end up right."""
    rng = random.Random(7)
    for _round in range(30):
        client = RangeClient({bytes(rng.choice(b"ab/") for _ in range(rng.randint(1, 5))): b"" for _ in range(40)})
        listener = Rows()
        tree = listener.tree
        store: Any = OnlyClient(client)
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
                tree.take_events(events[:3])
                del events[:3]
            elif what < 0.9:
                folders = [tree.root, *(entry for entry in tree.rows if entry.folder)]
                folder = rng.choice(folders)
                tree.open(folder)
                if folder.after is not None and not folder.loading:
                    folder.loading = True
                    late.append((folder, children(store, folder.path, (WHOLE,), JOB, start=folder.after, want=1)))
            elif late:
                tree.take_page(*late.pop(0))
            assert listener.rows == tree.rows
            assert tree.rows == sorted(tree.rows, key=lambda entry: entry.rank)
        for folder, page in late:
            tree.take_page(folder, page)
        tree.take_events(events)
        tree.fade(now=1e12)
        shown = {entry.path for entry in tree.rows if entry.kind is Kind.KEY}
        open_folders = [tree.root, *(e for e in tree.rows if e.folder and e.open)]
        wanted = {
            child.path
            for folder in open_folders
            for child in children(store, folder.path, (WHOLE,), JOB, want=10_000).children
            if not child.folder and folder.has_read(child.path)
        }
        assert shown == wanted
