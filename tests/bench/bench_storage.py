"""The storage page with 30 volumes of 12 bricks: updating one changed volume against rebuilding the tree.

The figures are CPU milliseconds of the GUI thread including painting. Both get freshly created state objects.
"""

import statistics
import time
from collections.abc import Callable, Iterator
from dataclasses import replace

from nasclustergui.subsystems.gluster.assemble import reuse_unchanged
from nasclustergui.subsystems.gluster.model import (
    Brick,
    GlusterState,
    Peer,
    PeerState,
    Volume,
    VolumeStatus,
    VolumeType,
)
from nasclustergui.subsystems.gluster.page import StoragePage
from tests.bench.measure import Figure, application, fraction

VOLUMES = 30
BRICKS = 12
NODES = 12
REPEATS = 15
OPENED = ("volume00", "volume01")
GIB = 2**30
TINY = {"VOLUMES": 3, "BRICKS": 3, "REPEATS": 1}


def state(turn: int, moves: bool = False) -> GlusterState:
    """Return a healthy pool in which one volume per turn has less free space or, with `moves`, a pending heal."""
    chosen = turn % VOLUMES
    volumes = tuple(_volume(number, turn if number == chosen else 0, moves) for number in range(VOLUMES))
    peers = tuple(Peer(f"uuid{n}", (f"node{n}",), f"node{n}", True, PeerState.CONNECTED) for n in range(1, NODES + 1))
    now = 1_795_000_000.0 + turn
    return GlusterState(volumes, peers, version="10.3", queried_node="node1", read_at=now, status_read_at=now)


def _volume(number: int, turn: int, moves: bool) -> Volume:
    bricks = tuple(_brick(number, slot, turn, moves) for slot in range(BRICKS))
    name = f"volume{number:02}"
    return Volume(name, f"id{number}", VolumeType.REPLICATE, VolumeStatus.STARTED, bricks, replica=3)


def _brick(number: int, slot: int, turn: int, moves: bool) -> Brick:
    node = f"node{slot + 1}"
    return Brick(
        node,
        f"/bricks/d{number}/volume{number:02}",
        host_uuid=f"uuid{slot + 1}",
        node=node,
        online=True,
        port=49152 + number,
        pid=1000 + 100 * number + slot,
        size=4000 * GIB,
        free=(2000 + 10 * number) * GIB - turn * GIB,
        inodes=10**8,
        inodes_free=9 * 10**7,
        heal_pending=turn if slot == 0 and moves else 0,
    )


def rebuild(page: StoragePage, new: GlusterState) -> None:
    """Rebuild the whole tree and restore the expanded rows, as a page without row keys would."""
    key = page.tree.current_key()
    place = page.tree.verticalScrollBar().value()
    page.row_cache.clear()
    page.tree.update_rows([])
    page.set_state(new)
    for name in OPENED:
        page.tree.expand_key(name)
    page.tree.select_key(key, scroll=False)
    page.tree.verticalScrollBar().setValue(place)


def measure(
    page: StoragePage, show: Callable[[StoragePage, GlusterState], None], first: int, moves: bool = False
) -> float:
    """Return the median time per update. Unchanged volumes are reused beforehand, as the manager's thread does."""
    app = application()
    old = state(first - 1, moves)
    times = []
    for turn in range(first, first + REPEATS):
        new = state(turn, moves)
        new = replace(new, volumes=reuse_unchanged(old.volumes, new.volumes))
        began = time.thread_time()
        show(page, new)
        app.processEvents()
        times.append(1000 * (time.thread_time() - began))
        old = new
    return statistics.median(times)


def run() -> Iterator[Figure]:
    """Measure a refresh as a fraction of a rebuild, with two volumes expanded."""
    app = application()
    page = StoragePage("bench")
    page.resize(1200, 820)
    page.show()
    page.set_state(state(0))
    for name in OPENED:
        page.tree.expand_key(name)
    app.processEvents()
    measure(page, StoragePage.set_state, 1)
    size = f"{VOLUMES} volumes × {BRICKS} bricks, painted"
    for first, moves, what in ((100, False, "other numbers"), (300, True, "another order")):
        ours = measure(page, StoragePage.set_state, first, moves)
        whole = measure(page, rebuild, first + 100, moves)
        title = f"storage page: refresh / rebuilding the tree, {what}"
        yield fraction(title, ours, whole, 4, f"{ours:.2f} ms / {whole:.2f} ms for {size}")
