"""A copy that a repair has saved. The field names and values are those of the nodes' lists."""

from dataclasses import dataclass
from enum import StrEnum


class CopyChange(StrEnum):
    REMOVED = "removed"
    REPLACED = "replaced"
    METADATA = "metadata"


class RepairOrigin(StrEnum):
    AUTOMATIC = "automatic"
    MANUAL = "manual"
    UNKNOWN = "unknown"  # An earlier version of the program, which kept no list


@dataclass(frozen=True)
class ReplacedCopy:
    """What a brick had under a path before a repair.

    Attributes:
        id: Identifies it on its brick.
        file: Where it is kept, relative to the brick's folder of replaced copies.
        is_complete: It is all that a client saw: not just metadata, an arbiter's empty file, or one of its shards.
        restored_as: The path under which it was put back, or "".
    """

    id: str
    path: str
    brick: str = ""
    file: str = ""
    kind: str = "file"
    change: CopyChange = CopyChange.REMOVED
    origin: RepairOrigin = RepairOrigin.UNKNOWN
    time: float = 0.0
    size: int = 0
    owner: str = ""
    mode: int = 0
    is_complete: bool = True
    is_acknowledged: bool = False
    restored_as: str = ""

    def contains(self, other: ReplacedCopy) -> bool:
        """Return whether this is a removed directory, and the other copy was in it."""
        return (
            self.kind == "directory"
            and self.is_complete
            and other.brick == self.brick
            and other.path.startswith(f"{self.path}/")
            and other.file.partition("/")[0] == self.file.partition("/")[0]
        )
