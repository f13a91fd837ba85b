"""The queries with which the restore browser reads the demo's snapshots and backups."""

import posixpath
from collections.abc import Iterator
from contextlib import suppress

from nasclustergui.cluster.file_server.restore.model import (
    EntryKind,
    FileRestoreSpec,
    LocationKind,
    RestoreLocation,
    RestorePoint,
)
from nasclustergui.cluster.file_server.restore.read import RestoreReader
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.job import Job
from nasclustergui.session.session import Session
from tests.demo.office.names import PROJECTS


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
