"""The demo's snapshots and backups, and the queries with which the restore browser reads them."""

from __future__ import annotations

import posixpath
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from nasclustergui.cluster.restore.model import EntryKind, FileRestoreSpec, LocationKind, RestoreLocation, RestorePoint
from nasclustergui.cluster.restore.read import RestoreReader
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.job import Job
from nasclustergui.session.session import Session
from tests.demo.office.commands import change
from tests.demo.office.names import BACKUP_DISK
from tests.demo.office.setup import ARCHIVE, LOST_FOLDER, PROJECTS, gluster, write_document
from tests.lab import disks
from tests.lab.backup_commands import password_option
from tests.lab.cluster import Lab
from tests.lab.paths import node_name

JOB = "office"
DISK_MB = 4096


def set_up_backups(lab: Lab, profile: Path) -> None:
    """Make two backups and two snapshots, between which a file changes. Then delete a folder."""
    device = disks.add_blank(lab.spec, 1, DISK_MB, BACKUP_DISK)
    lab.exec(1, "mkfs.ext4", "-q", "-L", "backup", device)
    uuid = lab.exec(1, "blkid", "-p", "-o", "value", "-s", "UUID", device).stdout.strip()
    target = (f"--target=disk:{uuid}/{JOB}", f"--node={node_name(1)}", password_option(lab, "not-in-the-recording"))
    change(profile, "backup", "create", JOB, f"--volume={ARCHIVE}", f"--volume={PROJECTS}", *target)
    for snapshot, size in (("before-update", 1_450_000), ("weekly", 1_520_000)):
        change(profile, "backup", "run", JOB)
        gluster(lab, "snapshot", "create", snapshot, PROJECTS, "no-timestamp")
        write_document(lab, PROJECTS, "town-hall/budget.ods", size)
    gluster(lab, "snapshot", "activate", "weekly")
    change(profile, "backup", "drill", JOB)
    lab.exec(1, "rm", "-r", f"/mnt/{PROJECTS}/{LOST_FOLDER}")


def browse_backups(session: Session, volume: str, job: Job, *, top: str = "") -> None:
    """List every folder below `top` at every restore point, find each file's versions, and preview each restore."""
    reader = RestoreReader(session)
    location = RestoreLocation.of_volume(volume)
    backups = [point for status in reader.backup_jobs(location, job) for point in reader.backups(location, status, job)]
    points = [point for point in (*backups, *reader.snapshots(location, job)) if point.is_readable]
    for point in points:
        for path, is_folder in _paths_below(reader, point, top, job):
            if not is_folder and point is points[0]:
                reader.versions(points, path, job)
            for spec in _restore_specs(point, path):
                with suppress(InvalidInput):  # The refusal is recorded too.
                    reader.preview(spec, job)


def _paths_below(reader: RestoreReader, point: RestorePoint, folder: str, job: Job) -> Iterator[tuple[str, bool]]:
    """Yield each path, and whether it is a folder."""
    yield folder, True
    for entry in reader.listing(point, folder, job).entries:
        if entry.kind is EntryKind.FOLDER:
            yield from _paths_below(reader, point, entry.path, job)
        else:
            yield entry.path, False


def _restore_specs(point: RestorePoint, path: str) -> Iterator[FileRestoreSpec]:
    """Yield the ways to restore a path. A top folder may be a share, whose copy is placed differently."""
    locations = [RestoreLocation.of_volume(point.volume)]
    if path and not posixpath.dirname(path) and point.volume == PROJECTS:
        locations.append(RestoreLocation(LocationKind.SHARE, path, point.volume, path))
    yield FileRestoreSpec(locations[0], point, (path,), overwrite=True)
    for location in locations:
        yield FileRestoreSpec(location, point, (path,), overwrite=False)
