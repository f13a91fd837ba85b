"""The wall and CPU time of a backup job against plain restic, with the same volume and the same target disk."""

import time
from collections.abc import Iterator
from typing import NamedTuple

from tests.bench.measure import Figure, multiple
from tests.lab.backup_runner import LabJob, create_volume, disk_target, install_runner
from tests.lab.cluster import Lab
from tests.lab.requirements import unavailable_reason
from tests.tools.stale_labs import process_lab_name

NAME = process_lab_name("bench")
SMALL_FILES = 2000
LARGE_MB = 500
LAB = True
TIMEOUT = 1800
TINY = {"SMALL_FILES": 10, "LARGE_MB": 1}
FILL = """cd /mnt/data
head -c "$0"M /dev/urandom | split -b 100M - large
head -c "$(($1 * 4))"K /dev/urandom | split -a 4 -b 4K - docs/small"""
TIMES_FILE = "/run/restic-times"
TIMED_RESTIC = "/usr/local/bin/restic"  # comes before /usr/bin in the runner's search path
TIMED_RESTIC_SCRIPT = f"""#!/bin/bash
TIMEFORMAT='%U %S'
{{ time /usr/bin/restic "$@" 2>&3; }} 3>&2 2>>{TIMES_FILE}
"""


class Cost(NamedTuple):
    seconds: float
    restic_cpu_seconds: float
    restic_starts: int

    def __str__(self) -> str:
        return f"{self.seconds:.1f} s (restic: {self.restic_starts} ×, {self.restic_cpu_seconds:.1f} s of CPU time)"


def run() -> Iterator[Figure]:
    if reason := unavailable_reason():
        raise RuntimeError(reason)
    with Lab.up(nodes=1, name=NAME, disks=1, disk_mb=4096, etcd=False) as lab:
        install_runner(lab)
        create_volume(lab, "data", "node1:/bricks/d1/data")
        lab.exec(1, "sh", "-ec", FILL, str(LARGE_MB), str(SMALL_FILES), timeout=TIMEOUT)
        job = LabJob(lab, disk_target(lab, size_mb=4096), "data", use_snapshots=True)
        install_timed_restic(lab)
        restic = plain_restic(lab, job)
        for title in ("first", "unchanged", "slightly changed"):
            if title == "slightly changed":
                lab.sh(1, "date >> /mnt/data/docs/1.txt")
            lab.sh(1, "umount /mnt/data && mount -t glusterfs -o acl localhost:/data /mnt/data")  # an empty cache
            plain = measure(lab, *restic, "backup", "/mnt/data")
            ours = measure(lab, "nascluster-backup", "run", job.name)
            goal = 1.2 if title == "unchanged" else 1.1
            yield multiple(
                f"Backup: {title} run / plain restic", ours.seconds, plain.seconds, goal, f"{ours} / {plain}"
            )


def install_timed_restic(lab: Lab) -> None:
    lab.exec(1, "install", "/dev/stdin", TIMED_RESTIC, text=TIMED_RESTIC_SCRIPT)


def plain_restic(lab: Lab, job: LabJob) -> tuple[str, ...]:
    """Return the command for a copy of the job's empty repository, whose key costs the same to derive."""
    lab.exec(1, "mount", "--mkdir", job.target["device"], "/mnt/disk")
    lab.exec(1, "cp", "-a", f"/mnt/disk/{job.name}", "/mnt/disk/plain")
    return TIMED_RESTIC, "--repo=/mnt/disk/plain", f"--password-file=/etc/nasclustergui/backup/{job.name}/password"


def measure(lab: Lab, *argv: str) -> Cost:
    lab.exec(1, "rm", "-f", TIMES_FILE)
    started = time.monotonic()
    lab.exec(1, *argv, timeout=TIMEOUT)
    seconds = time.monotonic() - started
    times = lab.exec(1, "cat", TIMES_FILE).stdout
    return Cost(seconds, restic_cpu_seconds=sum(map(float, times.split())), restic_starts=len(times.splitlines()))
