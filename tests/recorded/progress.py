"""Loads and replays the progress of rebalances and heals recorded on a real pool (`gluster_series/`).

Each file is a JSON object with these keys:

    kind     "rebalance" or "heal"
    what     a description of the operation
    volume   the volume
    ended    the duration in seconds
    samples  a list of {"at": seconds, "pending": entries} for a heal, or for a rebalance of
             {"at": seconds, "nodes": [[id, name, files, bytes, lookups, failures, skipped, state, seconds], ...]}
"""

import json
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from nasclustergui.subsystems.gluster.estimate import BacklogMeter, ProgressEstimate
from nasclustergui.subsystems.gluster.model import (
    Brick,
    NodeProgress,
    Task,
    TaskKind,
    TaskState,
    Volume,
    VolumeStatus,
    VolumeType,
)
from nasclustergui.subsystems.gluster.rebalance.meter import RebalanceMeter, create_rebalance_meter

FOLDER = Path(__file__).parent / "gluster_series"
BRICK = ("host", "path", "host_uuid", "arbiter", "size", "free", "inodes", "inodes_free")


@dataclass(frozen=True)
class Sample:
    """One reading, `at` seconds after the first. A rebalance has a `task`; a heal has `pending` entries."""

    at: float
    task: Task | None = None
    pending: int = 0


@dataclass(frozen=True)
class Series:
    """The recorded progress of one rebalance or heal.

    Attributes:
        kind: "rebalance" or "heal".
        what: A short description.
        volume: The volume at the first reading.
        ended: When it was seen to have ended, in seconds after the first reading.
    """

    kind: str
    what: str
    volume: Volume
    samples: tuple[Sample, ...]
    ended: float

    def save(self, path: Path) -> None:
        """Write the series as JSON."""
        data = {
            "kind": self.kind,
            "what": self.what,
            "volume": _volume_data(self.volume),
            "samples": [_sample_data(sample) for sample in self.samples],
            "ended": round(self.ended, 2),
        }
        text = json.dumps(data, indent=None, separators=(",", ":"))
        path.write_text(text.replace('{"at"', '\n{"at"').replace('],"ended"', '],\n"ended"') + "\n")


@dataclass(frozen=True)
class Point:
    """An estimate, `at` seconds after the first reading."""

    at: float
    estimate: ProgressEstimate


def load(path: Path) -> Series:
    """Load a series from its file."""
    data = json.loads(path.read_text())
    samples = tuple(_sample(item) for item in data["samples"])
    return Series(data["kind"], data["what"], _volume(data["volume"]), samples, float(data["ended"]))


def all_series() -> list[Path]:
    """Return the paths of all recorded series."""
    return sorted(FOLDER.glob("*.json"))


def replay(series: Series, after: float = 0.0, every: float = 0.0) -> list[Point]:
    """Feed the readings to a meter and return its estimates.

    Args:
        after: Skip this many seconds, as if the application was started in the middle.
        every: The minimum interval between readings.
    """
    meter: RebalanceMeter | BacklogMeter = (
        BacklogMeter() if series.kind == "heal" else create_rebalance_meter(series.volume)
    )
    points: list[Point] = []
    for sample in series.samples:
        if sample.at < after or (points and sample.at - points[-1].at < every):
            continue
        if isinstance(meter, BacklogMeter):
            points.append(Point(sample.at, meter.add(sample.at, sample.pending)))
        elif sample.task is not None:
            points.append(Point(sample.at, meter.add(sample.at, sample.task)))
    return points


def estimate_at(series: Series, points: list[Point], share: float) -> tuple[float, float, tuple[float, float]] | None:
    """Return the first estimate after the fraction `share` of the total time, or None if there is none.

    The result is (estimated, true, (low, high)) in remaining seconds.
    """
    began = series.samples[0].at
    for point in points:
        if point.at - began >= share * (series.ended - began) and point.estimate.seconds_left_range is not None:
            low, likely, high = point.estimate.seconds_left_range
            return likely, series.ended - point.at, (low, high)
    return None


def off_by(estimated: float, true: float) -> float:
    """Return the factor by which the estimate was too long or too short; at least 1."""
    return max(estimated / true, true / estimated) if estimated > 0 and true > 0 else float("inf")


def _volume_data(volume: Volume) -> dict[str, Any]:
    return {
        "name": volume.name,
        "type": volume.type.value,
        "replica": volume.replica,
        "arbiter": volume.arbiter,
        "disperse": volume.disperse,
        "redundancy": volume.redundancy,
        "bricks": [{name: getattr(brick, name) for name in BRICK} for brick in volume.bricks],
    }


def _volume(data: dict[str, Any]) -> Volume:
    counts = {name: data[name] for name in ("replica", "arbiter", "disperse", "redundancy")}
    bricks = tuple(Brick(**brick, online=True) for brick in data["bricks"])
    return Volume(data["name"], "id", VolumeType(data["type"]), VolumeStatus.STARTED, bricks, **counts)


def _sample_data(sample: Sample) -> dict[str, Any]:
    at = round(sample.at, 2)
    if sample.task is None:
        return {"at": at, "pending": sample.pending}
    rows = [
        [n.host_uuid, n.node, n.files, n.bytes, n.lookups, n.failures, n.skipped, n.state.value, n.run_time_seconds]
        for n in sample.task.node_progress
    ]
    return {"at": at, "state": sample.task.state.value, "nodes": rows}


def _sample(data: dict[str, Any]) -> Sample:
    if "nodes" not in data:
        return Sample(float(data["at"]), None, int(data["pending"]))
    nodes = tuple(
        NodeProgress(
            node=name,
            host_uuid=uuid,
            files=files,
            bytes=size,
            lookups=lookups,
            failures=failures,
            skipped=skipped,
            state=TaskState(state),
            run_time_seconds=seconds,
        )
        for uuid, name, files, size, lookups, failures, skipped, state, seconds in data["nodes"]
    )
    return Sample(float(data["at"]), Task(TaskKind.REBALANCE, TaskState(data["state"]), "id", nodes))
