"""Copy the cluster's configuration, as this node has it, next to the volumes.

The copy has secrets. It exists only in the private tmpfs of the run, and in the encrypted repository.
"""

from __future__ import annotations

import os
import shutil
import sqlite3
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import closing, contextmanager
from pathlib import Path

from nascluster_node import failover, glusterd
from nascluster_node.files import replace_file, write_json

from nascluster_backup import system
from nascluster_backup.errors import BackupError, Cause
from nascluster_backup.etcd_snapshot import save_etcd_snapshot
from nascluster_backup.job import Job
from nascluster_backup.quotas import read_quotas

DIRECTORY = system.SOURCE_ROOT / "configuration"
_PATHS = (
    "/etc/ctdb",
    "/etc/default/etcd",
    "/etc/drbd.d",
    "/etc/fstab",
    "/etc/ganesha",
    "/etc/glusterfs",
    "/etc/haproxy",
    "/etc/hosts",
    "/etc/keepalived",
    "/etc/samba",
    str(failover.DEFINITIONS),
    str(glusterd.STORE),
)
_UNITS = Path("/etc/systemd/system")
_CHANGE_LOG = Path("/var/log/samba/nascluster-changes/changes.db")
_GLUSTER_LISTINGS = {"volumes.txt": ("gluster", "--mode=script", "volume", "info")}
_LISTINGS = {
    "shares.txt": ("net", "conf", "list"),
    "smbpasswd": ("pdbedit", "--list", "--smbpasswd-style"),
    "users.txt": ("getent", "passwd"),
    "groups.txt": ("getent", "group"),
}
_SMB_SERVER_LISTINGS = {
    "smb-users.txt": ("pdbedit", "--list", "--verbose"),
    "server-sid.txt": ("net", "getlocalsid"),
    "share-permissions.txt": ("sharesec", "--view-all"),
}
# These fail until Samba has given out its first ID.
_ALLOCATION_LISTINGS = {
    "next-rid.txt": ("dbwrap_tool", "--persistent", "/var/lib/samba/private/passdb.tdb", "fetch", "NEXT_RID", "uint32"),
    "id-mapping.txt": ("net", "idmap", "dump"),
}


def collect_configuration(job: Job, warn: Callable[[BackupError], None]) -> list[int]:
    """Fill DIRECTORY, and return the sizes of its files."""
    shutil.rmtree(DIRECTORY, ignore_errors=True)
    DIRECTORY.mkdir(mode=0o700, parents=True)
    (DIRECTORY / "files").mkdir()
    shutil.copy(job.directory / "job.json", DIRECTORY)
    # Relative to /, where it runs. The cp of uutils would try to copy an absolute path onto itself.
    paths = sorted(os.path.relpath(path, "/") for path in {*_PATHS, *job.configuration_paths} if os.path.exists(path))
    with _optional_part("cp", warn):
        system.run_program(
            "cp", "--archive", "--parents", f"--target-directory={DIRECTORY}/files", "--", *paths, timeout=60
        )
    if any(node.uuid for node in job.nodes):
        _save_listings(_GLUSTER_LISTINGS, warn)
    _save_listings(_LISTINGS, warn)
    if any(file.exists() and file.stat().st_size for file in (DIRECTORY / "smbpasswd", DIRECTORY / "shares.txt")):
        _save_listings(_SMB_SERVER_LISTINGS, warn)
        _save_listings(_ALLOCATION_LISTINGS, warn=lambda _error: None)
    with _optional_part("quota", warn):
        write_json(DIRECTORY / "quotas.json", list(read_quotas(job)), mode=system.FILE_MODE)
    with _optional_part("systemd", warn):
        write_json(DIRECTORY / "snapshot-schedules.json", list(_snapshot_schedules()), mode=system.FILE_MODE)
    with _optional_part(_CHANGE_LOG.name, warn):
        _save_change_log()
    with _optional_part("etcd", warn):
        save_etcd_snapshot(DIRECTORY / "etcd.db")
    return [path.stat().st_size for path in DIRECTORY.rglob("*") if not path.is_symlink() and path.is_file()]


def _save_listings(listings: Mapping[str, Sequence[str]], warn: Callable[[BackupError], None]) -> None:
    for name, argv in listings.items():
        if shutil.which(argv[0], path=system.ENVIRONMENT["PATH"]):
            with _optional_part(argv[0], warn):
                listing = system.run_program(*argv, timeout=60, prints_secrets=True)
                replace_file(DIRECTORY / name, listing, mode=system.FILE_MODE)


def _snapshot_schedules() -> Iterator[str]:
    """Yield the two units of each enabled schedule of GlusterFS. Those of failover volumes are in shares.txt."""
    for link in sorted(_UNITS.glob("timers.target.wants/nasclustergui-snapshot-*.timer")):
        units = (_UNITS / f"{link.stem}{suffix}" for suffix in (".service", ".timer"))
        yield "".join(unit.read_text() for unit in units if unit.exists())


def _save_change_log() -> None:
    """Each SMB node has the entries of all."""
    if not _CHANGE_LOG.exists():
        return
    target = DIRECTORY / _CHANGE_LOG.name
    try:
        with closing(sqlite3.connect(_CHANGE_LOG, timeout=120)) as source, closing(sqlite3.connect(target)) as copy:
            source.backup(copy)
    except sqlite3.Error as error:
        target.unlink(missing_ok=True)
        raise OSError(str(error)) from error


def count_staged_directories() -> int:
    """Count the directories of a snapshot that are not on a volume: /volumes, and those of the configuration."""
    return 1 + sum(1 for _directory in os.walk(DIRECTORY))


@contextmanager
def _optional_part(subject: str, warn: Callable[[BackupError], None]) -> Iterator[None]:
    """Turn a failure into a warning, so that the volumes are still saved."""
    try:
        yield
    except (BackupError, OSError) as error:
        detail = error.detail if isinstance(error, BackupError) else str(error)
        warn(BackupError(Cause.CONFIGURATION_INCOMPLETE, detail, subject=subject))
