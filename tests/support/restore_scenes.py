"""Sample restore points and files."""

from dataclasses import replace
from types import SimpleNamespace

from nasclustergui.cluster.file_server.restore.model import (
    CurrentState,
    EntryKind,
    FileEntry,
    FileListing,
    FileRestoreSpec,
    FileVersion,
    LocationKind,
    RestoreLocation,
    RestorePoint,
    RestorePreview,
    VersionHistory,
)
from nasclustergui.cluster.file_server.restore.plans import plan_restore_files
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.gluster.snapshots.model import Snapshot

TIME = 1795452000
SHARE = RestoreLocation(LocationKind.SHARE, "web", "data", "web")
SNAPSHOT = RestorePoint("web-2", "data", TIME, "node1", snapshot=Snapshot("web-2", "2", "data", active=True))
INACTIVE = RestorePoint("web-1", "data", TIME - 3600, "node1", snapshot=Snapshot("web-1", "1", "data", active=False))
BACKUP = RestorePoint("ab" * 32, "data", TIME - 86400, "node2", job="web", folders=("web",))
FOLDER = FileEntry("web/2026\udcff", EntryKind.FOLDER, 0, TIME - 9000, 0o770, 0, 0, CurrentState.DELETED)
FILE = FileEntry("web/web-1.txt", EntryKind.FILE, 48_000, TIME - 7000, 0o660, 0, 0, CurrentState.CHANGED)
PREVIEW = RestorePreview(files=3, folders=1, size=48_000, free=10**9, destinations=(FOLDER.path,))
OVERWRITING = replace(PREVIEW, replaced=2, replaced_newer=1, replaced_examples=(FILE.path,), merged_folders=1)


class SampleReader:
    """Stands in for `RestoreReader`, and remembers what it was asked."""

    def __init__(self) -> None:
        self.listed: list[tuple[RestorePoint, str, str]] = []
        self.specs: list[FileRestoreSpec] = []

    def snapshots(self, location, job):
        return [SNAPSHOT, INACTIVE]

    def backup_jobs(self, location, job):
        return [SimpleNamespace(name=BACKUP.job)]

    def backups(self, location, status, job):
        return [BACKUP]

    def listing(self, point, path, job, *, search="", limit=0):
        self.listed.append((point, path, search))
        return FileListing((FOLDER, FILE), 2) if path == SHARE.directory else FileListing((), 0)

    def versions(self, points, path, job):
        older = FILE._replace(size=100, modified=TIME - 90_000)
        return VersionHistory((FileVersion(FILE, (SNAPSHOT,)), FileVersion(older, (BACKUP,))), (INACTIVE,))

    def plan(self, spec, job) -> Plan:
        self.specs.append(spec)
        return plan_restore_files(spec, OVERWRITING if spec.overwrite else PREVIEW, "lab")
