"""Benchmarks the key tree with 100,000 keys in a lab etcd (three members, TLS, users) against `etcdctl get
--prefix`.
"""

import statistics
import time
from collections.abc import Callable, Iterator
from dataclasses import replace

from PySide6.QtCore import QElapsedTimer, Qt, QTimer
from PySide6.QtWidgets import QApplication

from nasclustergui.core.command import Secret
from nasclustergui.core.profile import EtcdProfile
from nasclustergui.keyvalue.keys.view.items import TreeItem
from nasclustergui.keyvalue.keys.view.section import KeysSection
from nasclustergui.local.credentials import Credentials
from nasclustergui.local.profiles import load_profile
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.remote.keyvalue.types import Put
from nasclustergui.subsystems.etcd.subsystem import ETCD
from nasclustergui.ui.garbage import GarbageCollector
from tests.bench.measure import Figure, multiple
from tests.lab.app import App
from tests.lab.cluster import Lab, take_down
from tests.lab.netns import on_hub
from tests.lab.requirements import unavailable_reason
from tests.lab.services.etcd import etcdctl
from tests.tools.stale_labs import process_lab_name

NAME = process_lab_name("bench")
NODES = 3
KEYS = 100_000
KEYS_PER_TXN = 128  # etcd's limit
# All keys on one level, and half as many in folders of 100
FLAT = "/cluster/bench/flat/"
DEEP = "/cluster/bench/deep/"
ROUNDS = 3
LAB = True
TINY = {"NODES": 1, "KEYS": 400, "ROUNDS": 1}


class LabCredentials(Credentials):
    """Credentials that supply the etcd users' passwords."""

    def __init__(self, passwords: dict[str, str]) -> None:
        self._passwords = passwords

    def etcd_password(self, user: str, _cluster: str) -> Secret:
        return Secret(self._passwords[user])


def run() -> Iterator[Figure]:
    """Fill etcd, open the tree and scroll to its end. Raises RuntimeError if no lab can run."""
    if reason := unavailable_reason():
        raise RuntimeError(reason)
    try:
        lab = Lab.up(nodes=NODES, name=NAME, disks=1, disk_mb=300, etcd_auth=True)
        with on_hub(lab.name):
            fill(load_profile(lab.profile_path).etcd, lab.credentials["etcd"])
            yield from _figures(lab)
    finally:
        take_down(NAME)


def fill(profile: EtcdProfile, passwords: dict[str, str]) -> None:
    """Write the flat and the nested keys, with values of 64 bytes."""
    client = EtcdClient(replace(profile, user="root"), Secret(passwords["root"]))
    flat = [f"{FLAT}key-{n:06}" for n in range(KEYS)]
    deep = [f"{DEEP}{n // 100:03}/key-{n % 100:02}" for n in range(KEYS // 2)]
    names = [*flat, *deep]
    for at in range(0, len(names), KEYS_PER_TXN):
        client.txn([], [Put(name, b"v" * 64) for name in names[at : at + KEYS_PER_TXN]])
    client.close()


def _figures(lab: Lab) -> Iterator[Figure]:
    app = App(lab.profile_path, LabCredentials(lab.credentials["etcd"]))
    garbage = GarbageCollector(app.frame)  # as in the application
    garbage.start()
    try:
        app.wait(lambda: app.controller.state.state_of(ETCD) is not None, "etcd to be read")
        first = _timed(app, lambda: _open(app), lambda: bool(_section(app).model.tree.rows))
        section = _section(app)
        yield _first_rows_figure("the page", first, lab)
        folders = KEYS // 2 // 100
        yield from _measure_level(app, section, lab, prefix=FLAT, rows=KEYS, what=f"{KEYS:,} keys on one level")
        yield from _measure_level(app, section, lab, prefix=DEEP, rows=folders, what=f"{folders} folders of 100 keys")
    finally:
        garbage.stop()
        app.close()


def _first_rows_figure(what: str, seconds: float, lab: Lab) -> Figure:
    """Compare the time to the first rows with the time that etcdctl needs to list all keys."""
    peer = _etcdctl(lab, "/cluster/bench/", "--keys-only")
    return multiple(
        f"{what}: first rows / etcdctl listing all keys", seconds, peer, 1, f"{seconds:.2f} s / {peer:.2f} s"
    )


def _measure_level(app: App, section: KeysSection, lab: Lab, prefix: str, rows: int, what: str) -> Iterator[Figure]:
    folder = _folder(app, section, prefix)
    first = _timed(app, lambda: section._toggle(folder), lambda: bool(folder.children))
    yield _first_rows_figure(what, first, lab)
    pauses: list[tuple[float, float]] = []
    whole = _timed(app, lambda: None, lambda: _scroll_to_end(section, folder), pauses)
    assert len(folder.children or ()) == rows, len(folder.children or ())
    bare = _etcdctl(lab, prefix, "--keys-only")
    values = _etcdctl(lab, prefix)
    took = first + whole
    detail = f"{took:.2f} s with every row in the tree; etcdctl {values:.2f} s"
    yield multiple(f"{what}: scrolled to the end, beside etcdctl get --prefix", took, values, 3, detail)
    yield Figure(f"{what}: the same beside --keys-only", f"{took / bare:.2f} ×", detail=f"etcdctl {bare:.2f} s")
    longest = max(wall for wall, _cpu in pauses)
    work = max(cpu for _wall, cpu in pauses)
    detail = f"{1000 * longest:.0f} ms on the clock, the machine's other work included; {len(pauses)} turns of its loop"
    title = f"{what}: longest work of the window's thread between two turns"
    yield Figure(title, f"{1000 * work:.0f} ms", "≤ 50 ms", work <= 0.05, detail)
    section._toggle(folder)


def _section(app: App) -> KeysSection:
    section = app.workspace.services["etcd"].section("keys")
    assert isinstance(section, KeysSection)
    return section


def _open(app: App) -> None:
    app.frame.show_page("config")


def _folder(app: App, section: KeysSection, prefix: str) -> TreeItem:
    section.select(prefix)
    app.wait(lambda: section.model.tree.folder(prefix.encode()) is not None, prefix)
    found = section.model.tree.folder(prefix.encode())
    assert found is not None
    app.wait(lambda: section.table.current() is found, f"{prefix} to be chosen")
    return found


def _scroll_to_end(section: KeysSection, folder: TreeItem) -> bool:
    bar = section.table.verticalScrollBar()
    bar.setValue(bar.maximum())
    return folder.next_page_start is None


def _timed(
    app: App,
    begin: Callable[[], object],
    until: Callable[[], bool],
    pauses: list[tuple[float, float]] | None = None,
) -> float:
    """Return the seconds until the condition holds and the table is painted.

    `pauses` collects the wall time and CPU time between iterations of the event loop.
    """
    clock = QElapsedTimer()
    probe = QTimer()
    last = time.perf_counter()
    last_cpu = time.thread_time()

    def tick() -> None:
        nonlocal last, last_cpu
        now = time.perf_counter()
        cpu = time.thread_time()
        if pauses is not None:
            pauses.append((now - last, cpu - last_cpu))
        last = now
        last_cpu = cpu

    probe.setTimerType(Qt.TimerType.PreciseTimer)
    probe.timeout.connect(tick)
    probe.start(2)
    clock.start()
    begin()
    while not until():
        QApplication.processEvents()
        time.sleep(0.0005)
    tick()  # the last turn, which may be the only one
    _section(app).table.viewport().grab()
    took = clock.nsecsElapsed() / 1e9
    probe.stop()
    return took


def _etcdctl(lab: Lab, prefix: str, *options: str) -> float:
    """Return the median time that etcdctl needs for the same range, including its startup."""
    times = []
    for _round in range(ROUNDS):
        began = time.monotonic()
        etcdctl(lab.spec, "get", "--prefix", *options, "--", prefix, certificate="nasadmin")
        times.append(time.monotonic() - began)
    return statistics.median(times)
