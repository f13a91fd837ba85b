"""File systems and unformatted disks that could hold a brick."""

from collections.abc import Iterable
from dataclasses import dataclass

MOUNTED_BY_GLUSTERD = ("/run/gluster/snaps/", "/var/run/gluster/snaps/")  # active or restored snapshots, and clones
THIN_DATA_WARN_PERCENT = 90  # A prepared brick alone can fill 85 % of its thin pool.
THIN_METADATA_WARN_PERCENT = 80
# Mount options that mean read-only. Since Linux 6.15, ext4 shows the second one instead of “ro” after an error.
READ_ONLY_OPTIONS = frozenset({"ro", "emergency_ro"})


@dataclass(frozen=True)
class Disk:
    """A mounted file system or an unformatted disk on a node.

    Attributes:
        device: For example "/dev/sdb1".
        mount: The mount point, or "" for an unformatted disk.
        filesystem: For example "xfs", or "" if there is none.
        size: The size in bytes.
        free: The free space in bytes.
        rack: The node's failure domain, or "" if none is set.
        kind: "SSD", "HDD", or "" if unknown.
        used_by_volumes: The volumes that have bricks on it.
        unusable_reason: A clause on why it cannot hold a brick, or "".
        warning: A clause on why it is a poor choice, such as "it holds the operating system".
        planned_mount: For a blank disk, where it will be mounted once it is prepared; otherwise "".
    """

    node: str
    device: str
    mount: str
    filesystem: str
    size: int
    free: int
    rack: str = ""
    kind: str = ""
    used_by_volumes: tuple[str, ...] = ()
    unusable_reason: str = ""
    warning: str = ""
    planned_mount: str = ""

    @property
    def key(self) -> str:
        """An identifier that is unique in the cluster. A blank disk keeps it when it is prepared."""
        return f"{self.node}:{self.mount or self.planned_mount or self.device}"

    @property
    def label(self) -> str:
        """The last path component of the mount point or device."""
        return (self.mount or self.device).rstrip("/").rsplit("/", 1)[-1] or "/"

    @property
    def usable(self) -> bool:
        return not self.unusable_reason

    @property
    def is_blank(self) -> bool:
        return bool(self.planned_mount)

    def path_of(self, directory: str) -> str:
        """Return the absolute path of a directory on this disk."""
        return f"{(self.mount or self.planned_mount).rstrip('/')}/{directory}"


def find_mount_point(path: str, mounts: Iterable[str]) -> str | None:
    """Return the longest mount point that contains the path, or None."""
    candidates = [mount for mount in mounts if mount and (path == mount or path.startswith(mount.rstrip("/") + "/"))]
    return max(candidates, key=len, default=None)
