"""The state of a directory that is to become a brick, and the warnings about it."""

from collections.abc import Sequence
from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import format_count
from nasclustergui.subsystems.gluster.model import Volume


class BrickPathState(StrEnum):
    """The state of a brick path. The values are those printed by the inspection script."""

    ABSENT = "absent"  # GlusterFS will create it
    EMPTY = "empty"
    FILES = "files"  # a non-empty directory without a volume ID
    LEFTOVER = "leftover"  # a former brick: it has trusted.glusterfs.volume-id or a .glusterfs directory
    INSIDE = "inside"  # a parent directory is marked as a brick
    MOUNT_POINT = "mount"  # a file system is mounted directly on it
    NO_PARENT = "no-parent"  # GlusterFS creates only the last path component
    NO_DIRECTORY = "no-directory"  # exists, but is not a directory


@dataclass(frozen=True)
class BrickPath:
    """The path of a new brick on one node.

    Attributes:
        node: The node's name in the profile.
        volume_id: The ID of the volume it was a brick of, as a lower-case UUID; "" if there is none.
        entry_count: Number of directory entries, excluding .glusterfs.
    """

    node: str
    path: str
    state: BrickPathState
    volume_id: str = ""
    entry_count: int = 0

    @property
    def has_old_content(self) -> bool:
        """Whether the directory has old content, which can be renamed out of the way."""
        return self.state in (BrickPathState.FILES, BrickPathState.LEFTOVER)

    @property
    def needs_force(self) -> bool:
        """Whether GlusterFS refuses the path without "force"."""
        return self.state in (BrickPathState.LEFTOVER, BrickPathState.MOUNT_POINT)


def describe_path_problem(brick_path: BrickPath, volumes: Sequence[Volume]) -> tuple[Severity, str] | None:
    """Return the severity and description of the path's problem, or None. `volumes` is used to name a former
    volume.
    """
    values = {"node": brick_path.node, "path": brick_path.path, "n": format_count(brick_path.entry_count)}
    match brick_path.state:
        case BrickPathState.LEFTOVER:
            return Severity.WARN, _leftover_text(brick_path, volumes)
        case BrickPathState.FILES:
            text = ngettext(
                "{path} on {node} is not empty: it contains {n} entry that clients would see",
                "{path} on {node} is not empty: it contains {n} entries that clients would see",
                brick_path.entry_count,
            )
            return Severity.WARN, text.format(**values)
        case BrickPathState.MOUNT_POINT:
            text = _(
                "{path} on {node} is itself a mount point: if the disk is not mounted, files would fill the system disk"
            )
            return Severity.WARN, text.format(**values)
        case BrickPathState.INSIDE:
            return Severity.CRITICAL, _("{path} on {node} is inside another volume's brick").format(**values)
        case BrickPathState.NO_PARENT:
            text = _("{path} on {node}: the parent directory does not exist and is not created automatically")
            return Severity.CRITICAL, text.format(**values)
        case BrickPathState.NO_DIRECTORY:
            return Severity.CRITICAL, _("{path} on {node} exists but is not a directory").format(**values)
    return None


def is_unusable(brick_path: BrickPath) -> bool:
    """Return whether the path can't be used at all, so that another directory is needed."""
    return brick_path.state in (BrickPathState.INSIDE, BrickPathState.NO_PARENT, BrickPathState.NO_DIRECTORY)


def _leftover_text(brick_path: BrickPath, volumes: Sequence[Volume]) -> str:
    name = next((volume.name for volume in volumes if volume.uuid == brick_path.volume_id), "")
    text = ngettext(
        "{path} on {node} was a brick of a deleted volume and still contains {n} entry",
        "{path} on {node} was a brick of a deleted volume and still contains {n} entries",
        brick_path.entry_count,
    )
    if name:
        text = ngettext(
            "{path} on {node} was a brick of volume {volume} and still contains {n} entry",
            "{path} on {node} was a brick of volume {volume} and still contains {n} entries",
            brick_path.entry_count,
        )
    return text.format(path=brick_path.path, node=brick_path.node, volume=name, n=format_count(brick_path.entry_count))
