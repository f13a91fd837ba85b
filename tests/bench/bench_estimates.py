"""Compare the time estimates at 30 % of real rebalances and heals in a lab with their actual durations."""

from collections.abc import Iterator

from tests.bench.measure import Figure
from tests.lab.cluster import Lab, take_down
from tests.lab.netns import on_hub
from tests.lab.requirements import unavailable_reason
from tests.lab.task_recorder import ExpansionSpec, Files, TaskRecorder
from tests.recorded.progress import Series, estimate_at, off_by, replay
from tests.tools.stale_labs import process_lab_name

NAME = process_lab_name("bench")
NODES = 4
DISKS = 2
GOAL = 1.5
POLL_INTERVAL = 3.0  # seconds, as in the application


def bricks(volume: str, disk: int, *nodes: int) -> tuple[str, ...]:
    """Return brick names such as "node1:/bricks/d1/volume"."""
    return tuple(f"node{n}:/bricks/d{disk}/{volume}" for n in nodes)


REBALANCES = (
    ExpansionSpec("spread", (), bricks("spread", 1, 1, 2), bricks("spread", 1, 3, 4), (Files(500, 4096, 4),)),
    ExpansionSpec(
        "pairs", ("replica", "2"), bricks("pairs", 2, 1, 2), bricks("pairs", 2, 3, 4), (Files(50, 4096, 20),)
    ),
)
HEAL_FILES = Files(500, 4096, 4)
LAB = True
TIMEOUT = 600  # seconds
TINY = {
    "NODES": 3,
    "DISKS": 1,
    "REBALANCES": (ExpansionSpec("spread", (), bricks("spread", 1, 1), bricks("spread", 1, 2), (Files(5, 4096, 1),)),),
    "HEAL_FILES": Files(5, 4096, 1),
}


def run() -> Iterator[Figure]:
    """Measure two rebalances and a heal of 1,000 to 2,000 small files each. Raises if no lab can run."""
    if reason := unavailable_reason():
        raise RuntimeError(reason)
    try:
        lab = Lab.up(nodes=NODES, name=NAME, disks=DISKS, disk_mb=500)
        with on_hub(lab.name):
            watcher = TaskRecorder(lab)
            try:
                yield from _figures(watcher)
            finally:
                watcher.close()
    finally:
        take_down(NAME)


def _figures(watcher: TaskRecorder) -> Iterator[Figure]:
    for growth in REBALANCES:
        yield _figure(watcher.grow(growth))
        watcher.remove(growth.name)
    three = bricks("three", 1, 1, 2, 3)
    yield _figure(watcher.heal("three", ("replica", "3"), three, 1, HEAL_FILES))
    watcher.remove("three")


def _figure(series: Series) -> Figure:
    found = estimate_at(series, replay(series, every=POLL_INTERVAL), 0.3)
    goal = f"≤ {GOAL} × too long or too short"
    if found is None:
        return Figure(series.what, "no estimate", goal, False, f"took {series.ended:.0f} s")
    estimated, true, (low, high) = found
    off = off_by(estimated, true)
    detail = (
        f"estimated {estimated:.0f} s ({low:.0f} to {high:.0f} s), took {true:.0f} s more, {series.ended:.0f} s in all"
    )
    title = f"{series.kind} at 30 %: {series.what.partition(': ')[2].partition(',')[0]}"
    return Figure(title, f"{off:.2f} ×", goal, off <= GOAL, detail)
