"""The settings and the workloads of a share benchmark."""

from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum

FILE_SIZE_MIB_RANGE = range(1, 16385)
SMALL_FILES_RANGE = range(10, 10_001)
ENTRIES_RANGE = range(10, 100_001)
_SMALL_FILE_BYTES = 16 * 1024
_METADATA_BYTES = 8 * 1024  # What a brick needs for each file besides its content


class ShareWorkload(StrEnum):
    """The values are those of resources/share/benchmark/share_benchmark.py."""

    LARGE_WRITE = "large-write"
    LARGE_READ = "large-read"
    RANDOM_WRITE = "random-write"
    SMALL_CREATE = "small-create"
    SMALL_READ = "small-read"
    LISTING = "listing"

    @property
    def is_sequential(self) -> bool:
        """Whether its rate is in bytes per second. Otherwise it is in writes or files per second."""
        return self in (ShareWorkload.LARGE_WRITE, ShareWorkload.LARGE_READ)


class BenchmarkPhase(StrEnum):
    """The key of a measurement in the job's result."""

    ONLY = "rates"
    BEFORE = "before"
    AFTER = "after"


ProtocolRates = Mapping[str, Mapping[str, float]]  # "smb" or "nfs" → workload → rate


@dataclass(frozen=True)
class ShareBenchmarkSettings:
    """How much to write.

    Attributes:
        node: The node that is both the client and the server. By default, the first that can be.
        entries: The number of files in the folder that is listed.
    """

    node: str = ""
    file_size_mib: int = 256
    small_files: int = 500
    entries: int = 10_000

    @property
    def needed_inodes(self) -> int:
        return self.entries + 2 * self.small_files  # The small files are created once for each protocol.

    @property
    def needed_bytes(self) -> int:
        content = self.file_size_mib * 2**20 + 2 * self.small_files * _SMALL_FILE_BYTES
        return content + self.needed_inodes * _METADATA_BYTES
