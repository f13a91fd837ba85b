"""Find the GlusterFS bricks on a machine's disks, whether they are mounted or not. Nothing is written."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from uuid import UUID

from nasclustergui.core.command import Result
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import require_tagged_lines, shell, unexpected_output_error
from nasclustergui.remote.node import Node

SAMPLE_SIZE = 64  # as in resources/disks/describe_bricks.pl
_SAMPLE_SECONDS = 15  # for the files of each brick
_TIMEOUT = 900.0
_DESCRIBE_PATHS = (
    'script=$1 seconds=$2; shift 2; for path do perl -e "$script" "$path" "$path" 0 "$seconds" || exit; done'
)


@dataclass(frozen=True)
class BrickDirectory:
    """A directory with a volume ID, and what tells which of the volume's bricks it is.

    Attributes:
        relative_path: Its path within the file system, such as "/data".
        hash_range: That of its top directory, which all bricks of a set share.
        last_active_at: The Unix time of the latest sign that it was in service.
        last_synced_at: The Unix time of the latest change that is not pending heal, so that its whole set received it.
        sample: The lowest GFIDs of its files.
        synced_sample: The lowest GFIDs of those that are not pending heal.
    """

    volume_id: str
    relative_path: str = ""
    hash_range: str = ""
    last_active_at: int = 0
    last_synced_at: int = 0
    sample: frozenset[str] = frozenset()
    synced_sample: frozenset[str] = frozenset()

    @property
    def is_blank(self) -> bool:
        """Whether it has no trace of service besides its volume ID: it was never started, or has lost `.glusterfs`."""
        return not (self.last_active_at or self.sample)


@dataclass(frozen=True)
class DataFilesystem:
    """An XFS or ext4 file system on `device`, which is the whole `disk` or lies on it. `mount_point` may be ""."""

    device: str
    disk: str
    type: str
    uuid: str
    mount_point: str = ""
    bricks: tuple[BrickDirectory, ...] = ()


@dataclass(frozen=True)
class BrickSearch:
    """What was found on a machine's disks.

    Attributes:
        inactive_lvm: The physical volumes that cannot be searched until LVM is installed and has activated them.
        prepared_lvm: Those of them that the application once prepared for bricks.
        unreadable: The devices whose file system could not be searched.
    """

    filesystems: tuple[DataFilesystem, ...] = ()
    inactive_lvm: tuple[str, ...] = ()
    prepared_lvm: tuple[str, ...] = ()
    unreadable: tuple[str, ...] = ()


def search_bricks(node: Node, job: Job, *, with_samples: bool = True) -> BrickSearch:
    """Search all disks of the node. It needs no package that a fresh system lacks. Raises NasError."""
    seconds = _SAMPLE_SECONDS if with_samples else 0
    command = shell(load_compact_script("disks", "find_bricks.sh"), _describe_script(), str(seconds), timeout=_TIMEOUT)
    result = node.run(command, job)
    tags = require_tagged_lines(node.name, result)
    bricks = list(_parse_bricks(node.name, result))
    filesystems = {}
    for line in tags.get("filesystem", ()):
        match line.split():
            case [device, disk, kind, uuid, *mount_point]:
                own_bricks = {brick.relative_path: brick for label, brick in bricks if label == device}
                filesystems[device] = DataFilesystem(
                    device, disk, kind, uuid, mount_point="".join(mount_point), bricks=tuple(own_bricks.values())
                )
    return BrickSearch(
        filesystems=tuple(filesystems.values()),
        inactive_lvm=tuple(tags.get("inactive", ())),
        prepared_lvm=tuple(tags.get("prepared", ())),
        unreadable=tuple(tags.get("unreadable", ())),
    )


def read_brick_directories(node: Node, paths: Sequence[str], job: Job) -> Mapping[str, BrickDirectory]:
    """Describe those of the paths that are bricks. Raises NasError."""
    command = shell(f"{_DESCRIBE_PATHS}; echo @end", _describe_script(), str(_SAMPLE_SECONDS), *paths, timeout=_TIMEOUT)
    return dict(_parse_bricks(node.name, node.run(command, job)))


def _describe_script() -> str:
    return load_compact_script("disks", "describe_bricks.pl")


def _parse_bricks(node: str, result: Result) -> Iterator[tuple[str, BrickDirectory]]:
    for line in require_tagged_lines(node, result).get("brick", ()):
        try:
            label, relative_path, hash_range, last_active, last_synced, sample, synced, volume_id = line.split("\t")
            brick = BrickDirectory(
                volume_id=str(UUID(volume_id)),
                relative_path=relative_path,
                hash_range=hash_range,
                last_active_at=int(last_active),
                last_synced_at=int(last_synced),
                sample=frozenset(sample.split()),
                synced_sample=frozenset(synced.split()),
            )
        except ValueError as error:
            raise unexpected_output_error(node, result) from error
        yield label, brick
