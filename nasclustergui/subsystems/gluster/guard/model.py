"""What the brick guard reports. The values of the enums are shared with resources/gluster/nascluster_guard."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum

from nasclustergui.core.clock import is_playback
from nasclustergui.machines.programs.catalog import BRICK_GUARD

GUARD_VERSION = BRICK_GUARD.version
GUARD_UNIT = "nascluster-brick-guard.service"
(PROGRAM_DIRECTORY,) = BRICK_GUARD.paths
MARK_DIRECTORY = "/var/lib/nascluster/suspect-bricks"
AUTO_DELETE_OPTION = "user.nascluster-delete-snapshots"


class SuspicionReason(StrEnum):
    UNCLEAN_BOOT = "unclean-boot"
    WRITE_ERROR = "write-error"
    POOL_FULL = "pool-full"
    UNKNOWN = "unknown"  # The mark is damaged, or from a later release.


@dataclass(frozen=True)
class BrickSuspicion:
    """Why a brick may have lost writes that it acknowledged after the Unix time `since`."""

    reason: SuspicionReason
    since: float = 0.0

    @property
    def is_precaution(self) -> bool:
        return self.reason is SuspicionReason.UNCLEAN_BOOT


class PoolRestriction(StrEnum):
    NONE = "none"
    WRITE_THROUGH = "write_through"
    NO_NEW_DATA = "no_new_data"
    STOPPED = "stopped"


@dataclass(frozen=True)
class NodeGuard:
    """The brick guard of one node.

    Attributes:
        version: 0 if it is not installed.
        is_active: It runs, and starts at boot.
        is_expected: The application has set the node up.
        restrictions: By thin pool, as GROUP/POOL.
        suspicions: By brick path.
        read_error: Why the other fields are those of an earlier reading, or "".
        ctdb_locks: The path of CTDB's cluster lock within its volume, by volume. It is read with or without a guard.
    """

    version: int = 0
    is_active: bool = False
    is_expected: bool = False
    restrictions: Mapping[str, PoolRestriction] = field(default_factory=dict)
    suspicions: Mapping[str, BrickSuspicion] = field(default_factory=dict)
    read_error: str = ""
    ctdb_locks: Mapping[str, str] = field(default_factory=dict)

    @property
    def is_current(self) -> bool:
        """A recording may be older than this release's guard, so its version does not count there."""
        return self.is_active and (self.version >= GUARD_VERSION or is_playback())
