"""What is known about a share. The field names are those of `share summary --json`."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum

from nasclustergui.core.forecast import Trend
from nasclustergui.core.usage import EarlierScan
from nasclustergui.subsystems.gluster.usage.quota_sizes import QuotaSize

MAX_LISTED = 3  # Of open files and deletions


class SizeSource(StrEnum):
    QUOTA = "quota"
    SCAN = "scan"


@dataclass(frozen=True)
class CrowdedFolder:
    """`path` is from the top of the share, and `file_count` leaves out the subfolders."""

    path: str
    file_count: int


@dataclass(frozen=True)
class FolderScan:
    """What the last usage scan found in a share's folder.

    Attributes:
        is_exact: False if files may be missing or counted twice.
        fullest_folder: The folder with the most files, if any has many.
    """

    size: int
    scanned_at: float
    is_exact: bool = True
    earlier: EarlierScan | None = None
    fullest_folder: CrowdedFolder | None = None


@dataclass(frozen=True)
class FolderSizes:
    """What is known about the shares' folders besides the cluster's state, by their location."""

    scans: Mapping[str, FolderScan] = field(default_factory=dict)
    quotas: Mapping[str, QuotaSize] = field(default_factory=dict)
    read_at: float = 0.0


@dataclass(frozen=True)
class Trends:
    """In bytes per second, by name. What has too little history is missing."""

    shares: Mapping[str, Trend] = field(default_factory=dict)
    volumes: Mapping[str, Trend] = field(default_factory=dict)


@dataclass(frozen=True)
class ShareSize:
    """In bytes. `used` is None if it is unknown, and `limit` without one."""

    used: int | None = None
    limit: int | None = None
    source: SizeSource | None = None
    measured_at: float | None = None
    is_exact: bool = True

    @property
    def used_fraction(self) -> float | None:
        return self.used / self.limit if self.used is not None and self.limit else None


@dataclass(frozen=True)
class FullForecast:
    """The seconds until there is no space, as a low, a likely and a high estimate."""

    low_seconds: float
    likely_seconds: float
    high_seconds: float


@dataclass(frozen=True)
class Growth:
    """`bytes_per_day` is None if `observed_seconds` show no steady growth."""

    bytes_per_day: int | None
    observed_seconds: float
    full_in: FullForecast | None = None


@dataclass(frozen=True)
class VolumeSpace:
    """The volume of a share, in bytes. They are None if they are unknown or out of date."""

    name: str
    used: int | None = None
    total: int | None = None
    growth: Growth | None = None

    @property
    def free(self) -> int | None:
        return None if self.used is None or self.total is None else max(0, self.total - self.used)


@dataclass(frozen=True)
class ShareSpace:
    """`free` is what both the limit and the volume leave. `growth` is None with too little history."""

    size: ShareSize
    free: int | None = None
    growth: Growth | None = None
    volume: VolumeSpace | None = None


@dataclass(frozen=True)
class SharePeople:
    """Whom the share admits, by what they can do in its top folder. A domain's groups are not resolved.

    Attributes:
        refused: Those whom the folder's permissions keep out.
        unchecked: What could not be evaluated, so that the lists may be inexact.
    """

    writers: tuple[str, ...] = ()
    readers: tuple[str, ...] = ()
    refused: tuple[str, ...] = ()
    unchecked: tuple[str, ...] = ()
