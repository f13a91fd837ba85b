"""Data types for the quotas of a volume."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum


class LimitStatus(StrEnum):
    BELOW = "below"
    SOFT_EXCEEDED = "soft"  # the soft limit is exceeded: gluster writes alerts to the brick logs
    FULL = "full"  # the hard limit is reached: writes fail
    UNKNOWN = "unknown"


@dataclass(frozen=True)
class QuotaLimit:
    """A size limit or an object limit on one directory.

    Attributes:
        hard, soft: In bytes or objects (files and directories). None if neither gluster nor a brick reported it.
        soft_percent: A percentage of the hard limit. None if the volume's default applies and is unknown.
        used, available: In the same unit as `hard`. None until usage has been counted.
        rounded: Whether the numbers come from gluster's rounded plain text output.
    """

    hard: int | None
    soft_percent: int | None
    soft: int | None
    used: int | None
    available: int | None
    soft_exceeded: bool
    hard_exceeded: bool
    rounded: bool = False

    @property
    def status(self) -> LimitStatus:
        """The status of the limit, which is unknown until usage has been counted."""
        if self.available is None:
            return LimitStatus.UNKNOWN
        if self.hard_exceeded or self.available <= 0:
            return LimitStatus.FULL
        return LimitStatus.SOFT_EXCEEDED if self.soft_exceeded else LimitStatus.BELOW

    @property
    def used_fraction(self) -> float | None:
        """The used fraction of the hard limit, which may exceed 1. None if unknown."""
        if self.used is None or self.hard is None:
            return None
        return self.used / self.hard if self.hard else 1.0


UNCOUNTED_LIMIT = QuotaLimit(
    hard=None, soft_percent=None, soft=None, used=None, available=None, soft_exceeded=False, hard_exceeded=False
)


@dataclass(frozen=True)
class DirectoryQuota:
    """A directory with a size limit, an object limit, or both. `path` starts with "/".

    Attributes:
        is_undercounted: Whether the usage of its size limit leaves out all but the first shard of each file.
    """

    path: str
    size_limit: QuotaLimit | None = None
    object_limit: QuotaLimit | None = None
    is_undercounted: bool = False

    @property
    def status(self) -> LimitStatus:
        """The worse status of the two limits. UNKNOWN ranks worse than BELOW."""
        statuses = [limit.status for limit in (self.size_limit, self.object_limit) if limit is not None]
        for status in (LimitStatus.FULL, LimitStatus.SOFT_EXCEEDED, LimitStatus.UNKNOWN):
            if status in statuses:
                return status
        return LimitStatus.UNKNOWN if self.is_undercounted else LimitStatus.BELOW


@dataclass(frozen=True)
class QuotaDaemons:
    """The quota processes on one node. None means that the node could not be queried."""

    quotad_running: bool | None = None
    crawling: bool | None = None  # Whether the existing files are still being counted.


@dataclass(frozen=True)
class VolumeQuota:
    """The quotas of a volume.

    Attributes:
        enabled: As reported by `volume info`.
        limits: Sorted by path.
        settings: Explicitly set values by subcommand, such as "alert-time".
        daemons: By profile node name.
        read_at: Unix time.
    """

    enabled: bool
    limits: tuple[DirectoryQuota, ...] = ()
    settings: Mapping[str, str] = field(default_factory=dict)
    daemons: Mapping[str, QuotaDaemons] = field(default_factory=dict)
    read_at: float = 0.0

    def for_path(self, path: str) -> DirectoryQuota | None:
        return next((limit for limit in self.limits if limit.path == path), None)


# subcommand → (option that holds the value, gluster's default)
QUOTA_SETTINGS: Mapping[str, tuple[str, str]] = {
    "default-soft-limit": ("features.default-soft-limit", "80%"),
    "soft-timeout": ("features.soft-timeout", "60"),
    "hard-timeout": ("features.hard-timeout", "5"),
    "alert-time": ("features.alert-time", "86400"),
}
