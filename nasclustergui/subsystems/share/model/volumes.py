"""The volumes of the pool, and their mounts on a node."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum

from nasclustergui.core.share_volume import FailoverShareVolume, GlusterShareVolume, ShareVolume


class MountOrigin(StrEnum):
    """What configures a mount. SERVICE is the application's own unit, and FAILOVER a failover volume's agent."""

    SERVICE = "service"
    FSTAB = "fstab"
    FAILOVER = "failover"
    OTHER = "other"


@dataclass(frozen=True)
class VolumeMount:
    """A volume, or its `directory`, that is mounted at `path`, or is configured to be."""

    volume: str
    path: str
    is_mounted: bool = True
    directory: str = ""
    origin: MountOrigin = MountOrigin.OTHER

    @property
    def share_volume(self) -> ShareVolume:
        return (FailoverShareVolume if self.origin is MountOrigin.FAILOVER else GlusterShareVolume)(self.volume)

    def contains(self, path: str) -> bool:
        return f"{path}/".startswith(f"{self.path}/")


@dataclass(frozen=True)
class PoolVolume:
    """A volume of the node's GlusterFS pool.

    Attributes:
        serves_snapshots: Its option `features.uss`.
        write_restrictions: The enabled options that keep root from writing, such as "features.read-only".
        lacks_previous_versions: Whether it is known to have no activated, scheduled snapshot.
        lacks_snapshot_support: Whether a brick on this node rules out snapshots. A poll does not find that out.
        retains_writes: Whether a probe's file would outlast it: in the trash, as WORM or through geo-replication.
        resolves_groups: Its option `server.manage-gids`.
        risky_cache_options: The options with which a client can miss a change by another.
        caches_lookups: Whether there is such an option. Older recordings have only this.
        lacks_upcalls: Whether `features.cache-invalidation` is off, on which the clients' caches rely.
        ignores_upcalls: Whether `performance.cache-invalidation` is off, so that a mount keeps outdated data.
        access_options: The options that decide who can mount it, as far as they are set. None if they were not read.
        uuid: Its ID in GlusterFS, under which its usage scans are kept.
    """

    name: str
    is_started: bool = True
    serves_snapshots: bool = False
    caches_lookups: bool = False
    write_restrictions: tuple[str, ...] = ()
    lacks_previous_versions: bool = False
    lacks_snapshot_support: bool = False
    retains_writes: bool = False
    resolves_groups: bool = False
    is_sharded: bool = False
    risky_cache_options: tuple[str, ...] = ()
    lacks_upcalls: bool = False
    ignores_upcalls: bool = False
    access_options: Mapping[str, str] | None = field(default=None, hash=False)
    uuid: str = ""
