"""Tells Prometheus which of this node's bricks run, and how many files wait for a heal there: the node exporter reads
the file that this writes.

GlusterFS isn't asked: that takes the cluster's lock, and what an administrator does meanwhile fails. Written by
NAS Cluster GUI, which starts it by nascluster-bricks.timer.
"""

from __future__ import annotations

import json
import os
import re
import subprocess
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from urllib.parse import quote

KNOWN, RUN = Path("/var/lib/glusterd"), Path("/run/gluster/vols")
FIGURES = Path("/var/lib/prometheus/node-exporter/nascluster-bricks.prom")
BLOCK_DEVICES = Path("/sys/block")
SUSPECT_BRICKS = Path("/var/lib/nascluster/suspect-bricks")
SCHEDULE_RESULTS = Path("/var/lib/nasclustergui")
VERIFICATION_REPORTS = Path("/var/lib/nascluster/verify")


def fields(file: Path) -> dict[str, str]:
    """A file of glusterd: a line "NAME=VALUE" for each."""
    lines = file.read_text("utf-8", "surrogateescape").splitlines()
    return {name: value for name, _equals, value in (line.partition("=") for line in lines)}


def bricks() -> Iterator[tuple[str, bool, str]]:
    """Labels, whether it runs, and its path; of each brick here whose volume wasn't stopped on purpose."""
    if not (KNOWN / "glusterd.info").exists():
        return  # GlusterFS was never started here
    node = fields(KNOWN / "glusterd.info")["UUID"]
    for info in sorted(KNOWN.glob("vols/*/info")):
        volume, name = fields(info), info.parent.name
        size = int(volume["sub_count"]) or 1  # bricks of a set
        for n in range(int(volume["count"])) if volume["status"] == "1" else ():
            brick = fields(info.parent / "bricks" / volume[f"brick-{n}"])
            if brick["uuid"] == node:
                labels = {"volume": name, "set": str(n // size + 1), "brick": f"{brick['hostname']}:{brick['path']}"}
                said = ",".join(f'{label}="{escaped(value)}"' for label, value in labels.items())
                yield f"{{{said}}}", runs(name, brick["hostname"], brick["path"]), brick["path"]


def runs(volume: str, host: str, path: str) -> bool:
    """Whether its process has the brick open. The number alone may be another process's by now."""
    with suppress(OSError):
        pid = (RUN / volume / f"{host}-{path[1:].replace('/', '-')}.pid").read_text().strip()
        opened = {target(f"/proc/{pid}/fd/{one}") for one in os.listdir(f"/proc/{pid}/fd")}
        return path in opened or os.path.realpath(path) in opened
    return False


def waiting(path: str) -> int | None:
    """Files that others of its set lack, or have an old copy of: each has a link there. None: nobody can tell."""
    with suppress(OSError):
        return sum(not name.startswith("xattrop-") for name in os.listdir(f"{path}/.glusterfs/indices/xattrop"))
    return None


def is_suspect(path: str) -> bool:
    return os.path.exists(SUSPECT_BRICKS / f"{quote(os.fsencode(path), safe='')}.json")


def thin_pool_metrics() -> Iterator[str]:
    """Yield the usage of each LVM thin pool. The kernel is asked without a flush, which hangs on a full pool."""
    if not any(map(is_thin_pool, BLOCK_DEVICES.glob("dm-*"))):
        return
    argv = ("dmsetup", "status", "--noflush", "--target", "thin-pool")
    output = subprocess.run(argv, capture_output=True, text=True, timeout=20, check=False).stdout
    for group, pool, status in re.findall(
        r"^((?:[^-\s]|--)+)-(\S+)-tpool: \d+ \d+ thin-pool (.*)", output, re.MULTILINE
    ):
        labels = f'{{pool="{group}/{pool}"}}'.replace("--", "-")
        is_writable = " rw " in status and "needs_check" not in status
        yield f"nascluster_thin_pool_writable{labels} {is_writable:d}\n"
        if usage := re.search(r"(?P<metadata>\d+/\d+) (?P<data>\d+/\d+)", status):
            for kind, fraction in usage.groupdict().items():
                used, total = map(int, fraction.split("/"))
                yield f"nascluster_thin_pool_{kind}_percent{labels} {100 * used / total:.2f}\n"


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
                labels = f'volume="{name["volume"]}",period="{name["period"]}",outcome="{run["outcome"]}"'
                yield f"nascluster_snapshot_run_seconds{{{labels}}} {run['time']}\n"


def target(link: str) -> str:
    """Nothing of a file that was closed meanwhile."""
    with suppress(OSError):
        return os.readlink(link)
    return ""


def difference_metrics() -> Iterator[str]:
    """Yield how many entries differ in the sets of this node. Reports about former bricks do not count."""
    reports = []
    for path in VERIFICATION_REPORTS.glob("*.report"):
        with suppress(OSError, ValueError), path.open() as file:
            reports.append(json.loads(file.readline()))
    for info in sorted(KNOWN.glob("vols/*/info")) if reports else ():
        volume = fields(info)
        members = (fields(info.parent / "bricks" / volume[f"brick-{n}"]) for n in range(int(volume["count"])))
        ids = [f"{brick['uuid']}:{brick['path']}" for brick in members]
        size = int(volume["sub_count"]) or 1
        sets = [ids[start : start + size] for start in range(0, len(ids), size)]
        own = (report for report in reports if report["volume_id"] == volume["volume-id"])
        if current := [report for report in own if report["bricks"] in sets]:
            count = sum(report["difference_count"] for report in current)
            yield f'nascluster_replica_differences{{volume="{escaped(info.parent.name)}"}} {count}\n'


def escaped(text: str) -> str:
    text = text.encode("utf-8", "surrogateescape").decode("utf-8", "replace")
    return text.replace("\\", "\\\\").replace('"', '\\"')


def main() -> None:
    """The exporter never sees half a file; where this fails, or a disk hangs, the old one stays: its age is told."""
    found, new = list(bricks()), FIGURES.with_suffix(".new")
    lines = [f"gluster_brick_up{labels} {up:d}\n" for labels, up, _path in found]
    pending = {labels: waiting(path) for labels, _up, path in found}
    lines += [f"gluster_volume_heal_count{labels} {files}\n" for labels, files in pending.items() if files is not None]
    lines += [f"nascluster_brick_suspect{labels} 1\n" for labels, _up, path in found if is_suspect(path)]
    if found:
        lines += sorted(thin_pool_metrics())
    lines += schedule_metrics()
    lines += difference_metrics()
    new.write_text("".join(lines), "utf-8")
    new.replace(FIGURES)


if __name__ == "__main__":
    main()
