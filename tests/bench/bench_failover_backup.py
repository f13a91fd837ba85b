"""An unchanged backup of a failover volume against plain restic on its mount. The RBD client is a stand-in."""

from collections.abc import Iterator

from tests.bench.bench_backup import install_timed_restic, measure, plain_restic
from tests.bench.measure import Figure, multiple
from tests.lab.backup_runner import LabJob, disk_target, install_runner
from tests.lab.cluster import Lab
from tests.lab.failover_cluster import move_volume
from tests.lab.requirements import unavailable_reason
from tests.lab.services.failover_volume import MOUNT_POINT, VOLUME
from tests.lab.smb_cluster import run_app
from tests.tools.stale_labs import process_lab_name

NAME = process_lab_name("bench")
FOLDERS = 2000  # Of 100 empty files each, since an unchanged run reads no content
RUNS = 3
LAB = True
TIMEOUT = 1800
TINY = {"FOLDERS": 2, "RUNS": 1}
SHARE = "projects"
FILL = """import os, sys
for folder in range(int(sys.argv[2])):
    os.mkdir(f"{sys.argv[1]}/{folder}")
    for file in range(100):
        open(f"{sys.argv[1]}/{folder}/{file}", "x").close()"""


def run() -> Iterator[Figure]:
    if reason := unavailable_reason():
        raise RuntimeError(reason)
    with Lab.up(nodes=3, name=NAME, disks=1, etcd=False, shares=True, failover_volume=True, memory_mb=3072) as lab:
        install_runner(lab)
        move_volume(lab, 1)
        run_app(lab, "share", "create", SHARE, VOLUME, "--yes")
        lab.exec(1, "python3", "-c", FILL, f"{MOUNT_POINT}/{SHARE}", str(FOLDERS), timeout=TIMEOUT)
        job = LabJob(lab, disk_target(lab, size_mb=1024), f"{VOLUME}/{SHARE}", use_snapshots=True)
        install_timed_restic(lab)
        plain_backup = (*plain_restic(lab, job), "backup", f"{MOUNT_POINT}/{SHARE}")
        pairs = [
            (measure(lab, "nascluster-backup", "run", job.name), measure(lab, *plain_backup))
            for _run in range(1 + RUNS)
        ]
        ours, plain = sorted(pairs[1:], key=lambda pair: pair[0].seconds / pair[1].seconds)[RUNS // 2]
        title = "Backup of a failover volume: unchanged run / plain restic"
        yield multiple(title, ours.seconds, plain.seconds, 1.3, f"{ours} / {plain}")
