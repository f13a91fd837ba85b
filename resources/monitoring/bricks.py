# nascluster-collectors 10
"""Report which of this node's bricks run, and their pending heals, in a file that the node exporter reads.

GlusterFS is not asked: that takes the cluster's lock, and an administrator's command would fail meanwhile.
Written by NAS Cluster GUI, which starts it with nascluster-bricks.timer.
"""

from __future__ import annotations

import json
import os
import re
import sys
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from urllib.parse import quote

sys.path.insert(0, str(Path(__file__).parent))

from nascluster_node import glusterd
from nascluster_node.commands import run_command
from nascluster_node.metrics import format_sample, write_metrics
from nascluster_node.names import BRICK_METADATA

BLOCK_DEVICES = Path("/sys/block")
SUSPECT_BRICKS = Path("/var/lib/nascluster/suspect-bricks")
SCHEDULE_RESULTS = Path("/var/lib/nasclustergui")
VERIFICATION_REPORTS = Path("/var/lib/nascluster/verify")


def started_bricks() -> Iterator[tuple[glusterd.StoredVolume, glusterd.StoredBrick, int]]:
    """Yield this node's bricks of started volumes, each with the number of its set. A damaged record raises."""
    if not (glusterd.STORE / "glusterd.info").exists():
        return  # GlusterFS was never started here.
    own_uuid = glusterd.read_fields(glusterd.STORE / "glusterd.info")["UUID"]
    for name in glusterd.read_volume_names():
        if glusterd.read_volume_settings(name)["status"] == "1":
            volume = glusterd.read_volume(name)
            for number, bricks in enumerate(volume.brick_sets, start=1):
                yield from ((volume, brick, number) for brick in bricks if brick.peer == own_uuid)


def brick_metrics(
    volume: glusterd.StoredVolume, brick: glusterd.StoredBrick, set_number: int, pid: str
) -> Iterator[str]:
    labels = {"volume": brick.volume, "set": str(set_number), "brick": brick.name}
    yield format_sample("gluster_brick_up", labels, bool(pid))
    if not int(volume.settings.get("disperse_count", 0)):
        yield format_sample("nascluster_brick_copies", labels, not brick.is_arbiter)
    if (count := count_pending_heals(brick.path)) is not None:
        yield format_sample("gluster_volume_heal_count", labels, count)
    if is_suspect(brick.path):
        yield format_sample("nascluster_brick_suspect", labels, 1)


def running_pid(brick: glusterd.StoredBrick) -> str:
    """Return the PID if that process has the brick open, or "". Another process may have the PID by now."""
    with suppress(OSError):
        pid = brick.pid_file.read_text().strip()
        opened = {link_target(f"/proc/{pid}/fd/{number}") for number in os.listdir(f"/proc/{pid}/fd")}
        if brick.path in opened or os.path.realpath(brick.path) in opened:
            return pid
    return ""


def link_target(link: str) -> str:
    with suppress(OSError):  # The file was closed meanwhile.
        return os.readlink(link)
    return ""


def count_pending_heals(path: str) -> int | None:
    """Return how many files other bricks of the set lack or have an old copy of, or None if that is unknown."""
    with suppress(OSError):
        return sum(not name.startswith("xattrop-") for name in os.listdir(f"{path}/{BRICK_METADATA}/indices/xattrop"))
    return None


def is_suspect(path: str) -> bool:
    return os.path.exists(SUSPECT_BRICKS / f"{quote(os.fsencode(path), safe='')}.json")


def thin_pool_metrics() -> Iterator[str]:
    """Yield the usage of each LVM thin pool. The kernel is asked without a flush, which hangs on a full pool."""
    if not any(map(is_thin_pool, BLOCK_DEVICES.glob("dm-*"))):
        return
    output = run_command("dmsetup", "status", "--noflush", "--target", "thin-pool", timeout=20, check=False).text
    for group, pool, status in re.findall(
        r"^((?:[^-\s]|--)+)-(\S+)-tpool: \d+ \d+ thin-pool (.*)", output, re.MULTILINE
    ):
        labels = {"pool": f"{group}/{pool}".replace("--", "-")}
        is_writable = " rw " in status and "needs_check" not in status
        yield format_sample("nascluster_thin_pool_writable", labels, is_writable)
        if usage := re.search(r"(?P<metadata>\d+/\d+) (?P<data>\d+/\d+)", status):
            for kind, fraction in usage.groupdict().items():
                used, total = map(int, fraction.split("/"))
                yield format_sample(f"nascluster_thin_pool_{kind}_percent", labels, round(100 * used / total, 2))


def is_thin_pool(device: Path) -> bool:
    with suppress(OSError):  # A snapshot was deleted meanwhile.
        return (device / "dm/uuid").read_text().strip().endswith("-tpool")
    return False


def schedule_metrics() -> Iterator[str]:
    """Yield the time of each snapshot schedule's last run, unless it left the snapshot to another node."""
    for file in sorted(SCHEDULE_RESULTS.glob("*.result")):
        with suppress(OSError):  # The schedule was removed meanwhile.
            name = re.fullmatch(r"nasclustergui-snapshot-(?P<volume>[\w-]+)-(?P<period>\w+)", file.stem)
            run = re.match(r"(?P<time>\d+)\n(?P<outcome>taken|failed)\n", file.read_text("utf-8", "replace"))
            if name and run:
                labels = {**name.groupdict(), "outcome": run["outcome"]}
                yield format_sample("nascluster_snapshot_run_seconds", labels, int(run["time"]))


def difference_metrics() -> Iterator[str]:
    """Yield when this node's sets were verified, and how many entries differ. Former bricks do not count."""
    reports = []
    for path in VERIFICATION_REPORTS.glob("*.report"):
        with suppress(OSError, ValueError), path.open() as file:
            reports.append(json.loads(file.readline()))
    for volume in map(glusterd.read_volume, glusterd.read_volume_names()) if reports else ():
        sets = [[f"{brick.peer}:{brick.path}" for brick in bricks] for bricks in volume.brick_sets]
        own = (report for report in reports if report["volume_id"] == volume.settings["volume-id"])
        if current := [report for report in own if report["bricks"] in sets]:
            count = sum(report["difference_count"] for report in current)
            yield format_sample("nascluster_replica_differences", {"volume": volume.name}, count)
        for number, bricks in enumerate(sets, start=1):
            if times := [report.get("fully_verified") or 0 for report in current if report["bricks"] == bricks]:
                labels = {"volume": volume.name, "set": str(number)}
                yield format_sample("nascluster_replica_verified_seconds", labels, int(max(times)))


def main() -> None:
    """If this fails or a disk hangs, the old file stays, and an alert reports its age."""
    samples: list[str] = []
    for volume, brick, set_number in started_bricks():
        samples += brick_metrics(volume, brick, set_number, running_pid(brick))
    if samples:
        samples += thin_pool_metrics()
    write_metrics("bricks", [*samples, *schedule_metrics(), *difference_metrics()])


if __name__ == "__main__":
    main()
