"""Back up the copies that lose a split-brain resolution, on their own node and outside the bricks."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse, unexpected_output_error
from nasclustergui.subsystems.gluster.pool import Pool, checked_script_output, query_in_parallel
from nasclustergui.subsystems.gluster.split_brain.model import BrickCopy, FileType

BACKUP_DIR = "/var/lib/nasclustergui/split-brain"
RESERVED_FRACTION = 0.05  # fraction of the file system that must remain free

BACKUP_SCRIPT = load_script("gluster", "split_brain_backup.sh")

FREE_SPACE_SCRIPT = """folder=$1
while [ ! -d "$folder" ]; do folder=$(dirname -- "$folder"); done
df -P -k -- "$folder" | tail -n 1"""


@dataclass(frozen=True)
class BackupSpace:
    """The size and free space, in bytes, of the file system that holds the backups on a node, and its mount point."""

    size: int
    free: int
    mount: str


def required_bytes(copies: Sequence[BrickCopy]) -> int:
    """Return the total size of the files among these copies. Directory contents are unknown and not counted."""
    return sum(copy.size for copy in copies if copy.type is FileType.FILE)


def has_enough_space(space: BackupSpace | None, copies: Sequence[BrickCopy]) -> bool:
    """Return whether the copies are known to fit while leaving the reserve free. Directories are assumed to fit."""
    return space is not None and required_bytes(copies) <= space.free - int(space.size * RESERVED_FRACTION)


def read_backup_space(pool: Pool, nodes: Sequence[str], job: Job) -> Mapping[str, BackupSpace | None]:
    """Return the backup space on each node, or None where it is unknown. Raises Cancelled."""
    command = shell(FREE_SPACE_SCRIPT, BACKUP_DIR, timeout=10.0)
    results, _errors = query_in_parallel(nodes, lambda node: pool.query_node(node, command, parse_backup_space, job))
    return {node: results.get(node) for node in nodes}


def parse_backup_space(response: GlusterResponse) -> BackupSpace:
    """Parse one line of `df -P -k`. Raises CommandFailed or UnexpectedOutput."""
    fields = checked_script_output(response).split()
    try:
        _device, total_kib, _used, free_kib, _percent, mount, *_rest = fields
        return BackupSpace(size=int(total_kib) * 1024, free=int(free_kib) * 1024, mount=mount)
    except ValueError as error:
        raise unexpected_output_error(response, _("the output is not in df's format")) from error


def backup_command(brick_path: str, folder: str, copies: Sequence[BrickCopy]) -> Command:
    """Return the command that backs up these copies from the brick at `brick_path`, or fails if any can't be copied.

    Each file is stored as `folder`/GFID/NAME, and `folder`/LIST records the original paths.
    """
    args = [arg for copy in copies for arg in (copy.gfid, copy.path or f"/{copy.gfid}")]
    return shell(BACKUP_SCRIPT, brick_path, folder, *args, timeout=None)
