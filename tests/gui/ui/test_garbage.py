"""The garbage collector runs only in the GUI thread, on its timer."""

import gc
import threading
import weakref
from collections.abc import Iterator

import pytest
from PySide6.QtCore import QObject
from pytestqt.qtbot import QtBot

from nasclustergui.ui import garbage
from nasclustergui.ui.garbage import GarbageCollector


class ReferenceCycle(QObject):
    """A reference cycle that only the garbage collector can free."""

    def __init__(self) -> None:
        super().__init__()
        self.me = self


@pytest.fixture
def collector(qtbot: QtBot) -> Iterator[GarbageCollector]:
    collector = GarbageCollector()
    collector.start()
    yield collector
    collector.stop()
    assert gc.isenabled()


def make_cycle() -> weakref.ref[ReferenceCycle]:
    return weakref.ref(ReferenceCycle())


def test_worker_threads_do_not_collect(collector: GarbageCollector) -> None:
    reference = make_cycle()

    def allocate() -> None:
        keep = [[i] for i in range(200_000)]
        del keep

    thread = threading.Thread(target=allocate)
    thread.start()
    thread.join()
    assert reference() is not None


def test_timer_collects_young_generation(collector: GarbageCollector, monkeypatch: pytest.MonkeyPatch) -> None:
    reference = make_cycle()
    monkeypatch.setattr(garbage, "_YOUNG_THRESHOLD", 0)
    collector._on_timer()
    assert reference() is None


@pytest.mark.extended
def test_few_new_objects_trigger_no_pass(collector: GarbageCollector) -> None:
    gc.collect()
    reference = make_cycle()
    collector._on_timer()
    assert reference() is not None


def test_full_pass_runs_eventually(collector: GarbageCollector) -> None:
    survivor = ReferenceCycle()
    reference = weakref.ref(survivor)
    gc.collect(0)
    gc.collect(1)  # It is now in the oldest generation
    del survivor
    collector._last_full_pass -= 1000
    collector._on_timer()
    assert reference() is None


def test_freeze_empties_the_generations(collector: GarbageCollector) -> None:
    survivors = [[number] for number in range(5000)]
    assert len(gc.get_objects()) > len(survivors)
    collector.freeze()
    assert gc.get_freeze_count() > len(survivors)
    assert len(gc.get_objects()) < 1000


def test_full_pass_frees_a_single_cycle(collector: GarbageCollector, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(garbage, "_FULL_PASS_INTERVAL", 0.0)
    reference = make_cycle()
    collector._on_timer()
    assert reference() is None
