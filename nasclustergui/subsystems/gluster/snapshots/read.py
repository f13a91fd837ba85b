"""Build, run and parse the `snapshot` commands of the gluster CLI.

Based on GlusterFS 10.3. `info`, `list` and displaying the `config` take no lock; `status` does.
"""

from nasclustergui.core.command import Command
from nasclustergui.core.errors import CommandFailed, UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.boot_guard.read import read_stores_of_peers
from nasclustergui.subsystems.gluster.commands import CHANGE_TIMEOUT, STATUS_TIMEOUT, gluster
from nasclustergui.subsystems.gluster.commands.document import Element
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse, translate_parse_errors, xml_or_raise
from nasclustergui.subsystems.gluster.commands.values import find_all, optional_text, required_integer, required_text
from nasclustergui.subsystems.gluster.pool import Pool, parse_timestamp
from nasclustergui.subsystems.gluster.snapshots.model import (
    Snapshot,
    SnapshotBrick,
    SnapshotConfig,
    SnapshotInventory,
    SnapshotLimits,
)

SNAPSHOT_TIMEOUT = 180  # seconds; every brick's file system is frozen and snapshotted


def snapshot_command(*words: str, timeout: int = CHANGE_TIMEOUT) -> Command:
    return gluster("snapshot", *words, timeout=timeout, locks_glusterd=True)


def create_command(name: str, volume: str, description: str = "") -> Command:
    """Build the command that creates a snapshot without gluster's timestamp suffix.

    Gluster rejects an empty description.
    """
    words = ("description", description) if description else ()
    return snapshot_command("create", name, volume, "no-timestamp", *words, timeout=SNAPSHOT_TIMEOUT)


def parse_info(response: GlusterResponse) -> tuple[Snapshot, ...]:
    root = xml_or_raise(response)
    with translate_parse_errors(response):
        info = next(find_all(root, "snapInfo"))
        snapshots = tuple(_parse_snapshot(entry) for entry in find_all(info, "snapshots/snapshot"))
        if required_integer(info, "count") != len(snapshots):
            raise ValueError(_("the snapshot count does not match the list"))
        return snapshots


def _parse_snapshot(entry: Element) -> Snapshot:
    snap_volume = next(find_all(entry, "snapVolume"))
    return Snapshot(
        name=optional_text(entry, "name"),  # gluster 10 accepts snapshots without a name
        uuid=required_text(entry, "uuid"),
        volume=required_text(next(find_all(snap_volume, "originVolume")), "name"),
        active=required_text(snap_volume, "status") == "Started",
        created_at=parse_timestamp(optional_text(entry, "createTime")),
        description=optional_text(entry, "description"),
        storage_id=optional_text(snap_volume, "name"),
    )


def parse_config(response: GlusterResponse) -> SnapshotConfig:
    """Parse the limits. After a failed restore, glusterd lists a volume twice; it is counted once."""
    root = xml_or_raise(response)
    with translate_parse_errors(response):
        pool = next(find_all(next(find_all(root, "snapConfig")), "systemConfig"))
        return SnapshotConfig(
            hard_limit=required_integer(pool, "hardLimit"),
            soft_percent=int(required_text(pool, "softLimit").removesuffix("%")),
            auto_delete=required_text(pool, "autoDelete") == "enable",
            activate_on_create=required_text(pool, "activateOnCreate") == "enable",
            limits_by_volume={
                required_text(entry, "name"): SnapshotLimits(
                    required_integer(entry, "hardLimit"), required_integer(entry, "effectiveHardLimit")
                )
                for entry in root.findall("snapConfig/volumeConfig/volume")
            },
        )


def parse_status(response: GlusterResponse) -> tuple[SnapshotBrick, ...]:
    """Parse the bricks of the requested snapshots. A snapshot that does not exist has none."""
    root = xml_or_raise(response)
    with translate_parse_errors(response):
        return tuple(
            SnapshotBrick(
                required_text(brick, "path"),
                required_text(brick, "brick_running") == "Yes",
                _text_unless_na(brick, "data_percentage"),
                _text_unless_na(brick, "lvSize"),
            )
            for brick in root.findall("snapStatus/snapshots/snapshot/volume/brick")
        )


def _text_unless_na(brick: Element, name: str) -> str:
    value = optional_text(brick, name)
    return "" if value.startswith("N/A") else value


def read_inventory(pool: Pool, job: Job) -> SnapshotInventory:
    """Read all snapshots and the limits. Takes no glusterd lock. Raises the same errors as `Pool.query`."""
    snapshots = pool.query(gluster("snapshot", "info"), parse_info, job)
    return SnapshotInventory(snapshots, pool.query(gluster("snapshot", "config"), parse_config, job))


def read_bricks(pool: Pool, snapshot: str, job: Job) -> tuple[SnapshotBrick, ...]:
    """Read the bricks of a snapshot. Takes the lock. Raises the same errors as `Pool.query`."""
    command = gluster("snapshot", "status", snapshot, timeout=STATUS_TIMEOUT, locks_glusterd=True)
    return pool.query(command, parse_status, job)


def read_verified_bricks(pool: Pool, snapshot: str, job: Job) -> tuple[SnapshotBrick, ...]:
    """Like `read_bricks`, but ask the nodes too. GlusterFS reports a lost brick as running, or gives no status."""
    stored = [
        brick for store in read_stores_of_peers(pool, job) for brick in store.bricks if brick.snapshot == snapshot
    ]
    lost = {
        brick.name: SnapshotBrick(brick.name, running=False, lost=True) for brick in stored if not brick.is_readable
    }
    try:
        reported = {brick.name: brick for brick in read_bricks(pool, snapshot, job)}
    except CommandFailed, UnexpectedOutput:
        if not lost:
            raise
        reported = {}
    for brick in stored:
        reported.setdefault(brick.name, SnapshotBrick(brick.name, running=None))
    return tuple((reported | lost).values())
