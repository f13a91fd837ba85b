"""A restore compared with plain restic into the same volume (wall time), and the browser with a very large folder."""

import time
from collections.abc import Callable, Iterator
from contextlib import closing
from functools import partial
from statistics import median

from nasclustergui.cluster.file_server.restore.dialogs.browser import RestoreBrowser
from nasclustergui.cluster.file_server.restore.driver import register_restore_driver
from nasclustergui.cluster.file_server.restore.model import BrowserPosition, FileRestoreSpec, RestoreLocation
from nasclustergui.cluster.file_server.restore.read import RestoreReader
from nasclustergui.core.job import Job
from nasclustergui.local import profiles
from nasclustergui.session.session import Session
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from tests.bench.measure import Figure, application, lateness, multiple
from tests.lab.backup_runner import LabJob, create_volume, disk_target, install_runner
from tests.lab.cluster import Lab
from tests.lab.netns import on_hub
from tests.lab.requirements import unavailable_reason
from tests.tools.stale_labs import process_lab_name

SMALL_FILES = 2000
LARGE_MIB = 100
LISTED_FILES = 100_000
ROUNDS = 3
LAB = True
TIMEOUT = 1800
TINY = {"SMALL_FILES": 10, "LARGE_MIB": 1, "LISTED_FILES": 100, "ROUNDS": 1}
LOCATION = RestoreLocation.of_volume("data")
# The backup is made from a local folder, because creating so many files on GlusterFS would take far longer.
_BACK_UP = """set -e
mkdir -p /run/nascluster-backup/private/source/volumes/data
mount -t tmpfs tmpfs /run/nascluster-backup/private/source/volumes/data
cd /run/nascluster-backup/private/source/volumes/data
mkdir mixed many
head -c {small_files}0000 /dev/urandom | split -b 10000 - mixed/
head -c {large_mib}M /dev/urandom >mixed/large
seq -f many/%g {listed_files} | xargs touch
cd ../..
mount {device} /media
restic -r /media/{job} -p /etc/nasclustergui/backup/{job}/password backup --host nascluster --tag good volumes/data
umount /media"""


def run() -> Iterator[Figure]:
    if reason := unavailable_reason():
        raise RuntimeError(reason)
    with Lab.up(nodes=3, name=process_lab_name("bench"), disks=1, disk_mb=2048, etcd=False) as lab:
        install_runner(lab)
        create_volume(lab, "data", "replica 3 " + " ".join(f"node{n}:/bricks/d1/data" for n in lab.spec.numbers))
        disk = disk_target(lab, size_mb=512)
        backup = LabJob(lab, disk, "data")
        amounts = dict(small_files=SMALL_FILES, large_mib=LARGE_MIB, listed_files=LISTED_FILES)
        lab.sh(1, _BACK_UP.format(job=backup.name, device=disk["device"], **amounts), timeout=TIMEOUT)
        with on_hub(lab.name), closing(Session(profiles.load_profile(lab.profile_path))) as session:
            session.nodes.connect_all(wait=60)
            yield _listing(session)
            yield _restore(session, backup)


def _restore(session: Session, backup: LabJob) -> Figure:
    register_restore_driver(session)
    reader = RestoreReader(session)
    job = Job("restore")
    (point,) = reader.backups(LOCATION, *reader.backup_jobs(LOCATION, job), job)
    ours = []
    plain = []
    for number in range(ROUNDS):
        options = ("--include=/volumes/data/mixed", f"--target=/mnt/data/plain{number}")
        plain.append(_seconds(partial(backup.restic, "restore", point.id, *options)))
        plan = reader.plan(FileRestoreSpec(LOCATION, point, ("mixed",)), job)
        ours.append(_seconds(partial(session.executor.run, plan, job)))
    detail = ", ".join(f"{own:.1f} s / {other:.1f} s" for own, other in zip(ours, plain, strict=True))
    return multiple("Restore: running the plan / plain restic", median(ours), median(plain), 1.1, detail)


def _seconds(action: Callable[[], object]) -> float:
    started = time.monotonic()
    action()
    return time.monotonic() - started


def _listing(session: Session) -> Figure:
    application()
    with closing(JobRunner()) as jobs:
        reader = BackgroundReader(jobs, partial(RestoreReader, session))
        browser = RestoreBrowser(reader, [LOCATION], BrowserPosition(LOCATION, folder="many"), session.profile)
        browser.show()
        lateness(0.2)  # The first paint
        started = time.monotonic()
        delays = []
        while browser.files.stack.current_view_name() == "loading":
            delays.append(lateness(0.5))
        seconds = time.monotonic() - started
        delays.append(lateness(0.5))
        assert browser.files.tree.tree_model.item_count(), browser.loader.errors
        browser.reject()
    longest = max(delays, key=lambda delay: delay.max)
    title = f"Restore: longest GUI pause, listing {LISTED_FILES:,} files"
    return Figure(title, f"{longest.max:.0f} ms", detail=f"{longest}; shown after {seconds:.1f} s")
