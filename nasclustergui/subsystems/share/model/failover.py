"""Failover volumes, as their agents on the nodes report them."""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from enum import StrEnum

from nasclustergui.core.failover_volumes import FULL_BELOW_BYTES
from nasclustergui.core.share_volume import FailoverShareVolume, ShareVolume
from nasclustergui.subsystems.share.model.failover_reports import RescueReport, ScrubReport

DEFINITIONS = "/etc/nascluster-volumes"
DEFINITION_FORMAT = 1


def failover_mount_point(name: str) -> str:
    return FailoverShareVolume(name).mount_point


def snapshot_directory(volume: str, subvolume: str) -> str:
    """Return the directory whose entries are the subvolume's snapshots, as `nascluster_node.failover` does."""
    return f"{failover_mount_point(volume)}/.snaps/" + (f"shares/{subvolume}" if subvolume else "volume")


def agent_unit(name: str) -> str:
    return f"nascluster-volume@{name}.service"


def is_exhausted(available: int, size: int) -> bool:
    """Return whether btrfs refuses writes to a volume, or to a share with a size limit."""
    return available < min(FULL_BELOW_BYTES, size / 20)


class AgentPhase(StrEnum):
    """The phases of resources/failover/nascluster_volume/status.py, and SILENT for an agent that reports nothing."""

    SILENT = "silent"
    STANDBY = "standby"
    WAITING = "waiting"
    MOUNTING = "mounting"
    MOUNTED = "mounted"
    HUNG = "hung"
    FAILED = "failed"
    RELEASING = "releasing"
    STUCK = "stuck"


@dataclass(frozen=True)
class VolumeDefinition:
    """What every node stores about a volume. `address` is the floating address that the volume follows."""

    name: str
    address: str


@dataclass(frozen=True)
class VolumeSpace:
    """The file system's bytes. `available` is what clients see."""

    size: int
    used: int
    available: int
    metadata_available: int


@dataclass(frozen=True)
class PoolSpace:
    """Ceph's bytes, counting one of the three copies."""

    stored: int
    available: int


@dataclass(frozen=True)
class SubvolumeSnapshot:
    """`name` is LABEL_TIME, such as "auto-daily_20270131-020000", and `created_at` a Unix time.

    `size` is the most that it holds of data which no later snapshot or present file has, or None if that is unknown.
    """

    name: str
    created_at: float
    size: int | None = None

    @property
    def label(self) -> str:
        return self.name.partition("_")[0]


@dataclass(frozen=True)
class SubvolumeQuota:
    """In bytes. `limit` is 0 for none. While btrfs's accounting is inconsistent, `used` is wrong."""

    limit: int
    used: int
    is_enforced: bool = True


@dataclass(frozen=True)
class SubvolumeContents:
    """In bytes. `overwritten` are the parts of files that were replaced, and that btrfs frees only with the rest."""

    files: int
    bins: int
    overwritten: int


@dataclass(frozen=True)
class Subvolume:
    """A top-level directory with snapshots and a limit of its own, or with the name "" the rest of the volume.

    Attributes:
        snapshots: The oldest comes first.
        quota: None while the volume's quotas are off.
        current_periods: The schedule periods, such as "daily", whose latest snapshot is not overdue.
        schedule_error: Why the last run of its snapshot schedules has failed.
        copies_on_write: False if its top folder has the attribute C, which new files inherit.
        contents: It is measured only while the volume or its size limit is nearly full.
        thinned_count: How many snapshots were deleted for lack of space, if the last one was within a day.
    """

    name: str
    snapshots: tuple[SubvolumeSnapshot, ...] = ()
    quota: SubvolumeQuota | None = None
    current_periods: tuple[str, ...] = ()
    schedule_error: str = ""
    copies_on_write: bool = True
    contents: SubvolumeContents | None = None
    thinned_count: int = 0

    @property
    def snapshot_bytes(self) -> int:
        """Of those whose size is known."""
        return sum(snapshot.size or 0 for snapshot in self.snapshots)

    @property
    def limit(self) -> int:
        return self.quota.limit if self.quota else 0


@dataclass(frozen=True)
class SubvolumeReport:
    """What one node says about the subvolumes of one volume.

    Attributes:
        program_version: That of its program for snapshots and limits, or 0 unless that is installed and runs.
        subvolumes: None unless it holds the volume.
        limit_error: Why it cannot bring the limits back into force.
        error: Why it cannot be read. The other fields then say nothing.
        is_recounting: Whether a lapse of the limits would be recent, as after the deletion of snapshots.
        is_empty: Whether the volume is known to hold no file of its users.
    """

    program_version: int = 0
    subvolumes: tuple[Subvolume, ...] | None = None
    limit_error: str = ""
    error: str = ""
    is_recounting: bool = False
    is_empty: bool = False


@dataclass(frozen=True)
class VolumeAgent:
    """What one node says about one volume.

    Attributes:
        is_mounted: Whether the node's mount table has it, writable. This does not come from the agent.
        error: Why the phase is FAILED or STUCK.
        ceph_error: Why its last request to Ceph has failed.
        is_given_up: Whether the volume has failed on two nodes, so that no other one fetches it.
        limits_unwritten_data: Whether the kernel caps the clients' data that is only in memory.
        flushes_changes: False while its Samba runs without the library that flushes each change.
        size: The image's, or 0 if it is unknown.
        referred_shares: Those for which the node refers clients to the volume. This does not come from the agent.
        ignores_referrals: Whether its Samba was started without the files that have them.
    """

    definition: VolumeDefinition
    phase: AgentPhase = AgentPhase.SILENT
    is_mounted: bool = False
    error: str = ""
    ceph_error: str = ""
    is_given_up: bool = False
    limits_unwritten_data: bool = True
    flushes_changes: bool = True
    size: int = 0
    space: VolumeSpace | None = None
    pool: PoolSpace | None = None
    subvolume_report: SubvolumeReport | None = None
    scrub: ScrubReport | None = None
    rescue: RescueReport | None = None
    referred_shares: tuple[str, ...] = ()
    ignores_referrals: bool = False

    @property
    def is_serving(self) -> bool:
        """A mount outlives its agent."""
        return self.is_mounted and self.phase in (AgentPhase.MOUNTED, AgentPhase.SILENT)

    def with_rounded_space(self) -> VolumeAgent:
        """For comparisons: count the space in twentieths of the whole, and the room for metadata in powers of two."""
        space = self.space and VolumeSpace(
            size=self.space.size,
            used=20 * self.space.used // max(1, self.space.size),
            available=20 * self.space.available // max(1, self.space.size),
            metadata_available=self.space.metadata_available.bit_length(),
        )
        pool = self.pool and PoolSpace(
            stored=20 * self.pool.stored // max(1, self.pool.stored + self.pool.available),
            available=self.pool.available.bit_length(),
        )
        return replace(self, space=space, pool=pool)


@dataclass(frozen=True)
class FailoverVolume:
    """A volume across the nodes.

    Attributes:
        agents: By node. A node that cannot be read has a silent one, and one that lacks the definition has none.
        address_node: The node that has the volume's address, or "".
    """

    definition: VolumeDefinition
    agents: Mapping[str, VolumeAgent] = field(default_factory=dict, hash=False)
    address_node: str = ""

    @property
    def name(self) -> str:
        return self.definition.name

    @property
    def share_volume(self) -> ShareVolume:
        return FailoverShareVolume(self.name)

    @property
    def address(self) -> str:
        return self.definition.address

    @property
    def holder(self) -> str:
        """The node at which clients reach its files now, or ""."""
        agent = self.agents.get(self.address_node)
        return self.address_node if agent and agent.is_serving else ""

    @property
    def size(self) -> int:
        return max((agent.size for agent in self.agents.values()), default=0)

    @property
    def space(self) -> VolumeSpace | None:
        return self.agents[self.holder].space if self.holder else None

    @property
    def is_full(self) -> bool:
        return self.space is not None and is_exhausted(self.space.available, self.space.size)

    @property
    def subvolume_report(self) -> SubvolumeReport | None:
        return self.agents[self.holder].subvolume_report if self.holder else None

    @property
    def is_known_empty(self) -> bool:
        return self.subvolume_report is not None and self.subvolume_report.is_empty

    @property
    def subvolumes(self) -> dict[str, Subvolume] | None:
        """By name, or None if they are unknown."""
        report = self.subvolume_report
        if report is None or report.subvolumes is None:
            return None
        return {subvolume.name: subvolume for subvolume in report.subvolumes}

    @property
    def is_briefly_recounting(self) -> bool:
        """Whether btrfs counts the files again, as after each pruning, and has not been at it for long."""
        report = self.subvolume_report
        if report is None or report.limit_error or not report.is_recounting:
            return False
        return any(subvolume.quota and not subvolume.quota.is_enforced for subvolume in report.subvolumes or ())

    def subvolume_of(self, directory: str) -> Subvolume | None:
        """Return the subvolume that is the directory's top folder, or None if it is none or that is unknown."""
        return (self.subvolumes or {}).get(directory.partition("/")[0])

    @property
    def scrub(self) -> ScrubReport | None:
        return self.agents[self.holder].scrub if self.holder else None

    @property
    def pool(self) -> PoolSpace | None:
        current = (agent.pool for agent in self.agents.values() if agent.pool and not agent.ceph_error)
        return min(current, key=lambda pool: pool.available, default=None)

    @property
    def is_given_up(self) -> bool:
        return any(agent.is_given_up for agent in self.agents.values())


@dataclass(frozen=True)
class FailoverVolumeSpec:
    """A new volume.

    Attributes:
        size: In bytes.
        address: Its floating address. If empty, that of the other failover volumes.
        keeps_ceph_timeouts: Whether Ceph's timeouts stay as they are, even if its disks are fast.
    """

    name: str
    size: int
    address: str = ""
    keeps_ceph_timeouts: bool = False


def failover_volume_id(volume: str, cluster: str) -> str:
    return f"failover/{cluster}/{volume}"
