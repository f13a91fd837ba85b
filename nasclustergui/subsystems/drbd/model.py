"""The state of DRBD. Each node reports its own view of a resource, and `Resource` compares these views.

All sizes are in bytes.
"""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from enum import StrEnum
from itertools import combinations

from nasclustergui.core.errors import NotFound
from nasclustergui.core.i18n import _
from nasclustergui.core.stored import stored_as
from nasclustergui.subsystems.drbd.config.model import ConfigError, HostConfig, ResourceConfig
from nasclustergui.subsystems.drbd.generations import DataRelation, GenerationIds, compare_generations

CLUSTER_FILE_SYSTEMS = ("gfs2", "ocfs2")  # Only these may be mounted on two primaries.


class ResourceRole(StrEnum):
    PRIMARY = "Primary"
    SECONDARY = "Secondary"
    UNKNOWN = "Unknown"


class DiskState(StrEnum):
    DISKLESS = "Diskless"
    ATTACHING = "Attaching"
    DETACHING = "Detaching"
    FAILED = "Failed"
    NEGOTIATING = "Negotiating"
    INCONSISTENT = "Inconsistent"
    OUTDATED = "Outdated"
    CONSISTENT = "Consistent"
    UP_TO_DATE = "UpToDate"
    UNKNOWN = "DUnknown"


class ConnectionState(StrEnum):
    """The state of a connection. The handshake and transient states such as NetworkFailure count as CONNECTING."""

    STANDALONE = "StandAlone"
    CONNECTING = "Connecting"
    CONNECTED = "Connected"


class Replication(StrEnum):
    """The replication state. States that prepare a resync, such as WFBitMapS, count as SYNC_SOURCE or SYNC_TARGET."""

    OFF = "Off"
    ESTABLISHED = "Established"
    SYNC_SOURCE = "SyncSource"
    SYNC_TARGET = "SyncTarget"
    PAUSED_SOURCE = "PausedSyncS"
    PAUSED_TARGET = "PausedSyncT"
    VERIFY_SOURCE = "VerifyS"
    VERIFY_TARGET = "VerifyT"
    AHEAD = "Ahead"
    BEHIND = "Behind"

    @property
    def is_sync_source(self) -> bool:
        return self in (Replication.SYNC_SOURCE, Replication.PAUSED_SOURCE, Replication.AHEAD)

    @property
    def is_sync_target(self) -> bool:
        return self in (Replication.SYNC_TARGET, Replication.PAUSED_TARGET, Replication.BEHIND)

    @property
    def is_resyncing(self) -> bool:
        return self.is_sync_source or self.is_sync_target

    @property
    def is_paused(self) -> bool:
        return self in (Replication.PAUSED_SOURCE, Replication.PAUSED_TARGET)

    @property
    def is_verifying(self) -> bool:
        return self in (Replication.VERIFY_SOURCE, Replication.VERIFY_TARGET)


class Presence(StrEnum):
    """Whether a resource runs on a node."""

    UP = "up"
    DOWN = "down"
    UNREADABLE = "unreadable"  # The node could not be read.
    NOT_IN_PROFILE = "unlisted"  # The host is not one of the profile's DRBD nodes.


class StartObstacle(StrEnum):
    NO_MODULE = "no-module"  # The running kernel has no DRBD module.
    NO_ADDRESS = "no-address"  # The node does not have its replication address.


class ClusterManager(StrEnum):
    """Software that controls a resource. The first two choose the primary; LINSTOR owns the configuration."""

    PACEMAKER = "Pacemaker"
    REACTOR = "drbd-reactor"
    LINSTOR = "LINSTOR"


@dataclass(frozen=True)
class Mount:
    """A mounted file system. `root` is "/" unless it is a bind mount of a subdirectory or a subvolume."""

    path: str
    file_system: str
    options: str = "rw"
    root: str = "/"
    is_read_only_in_fstab: bool = False

    @property
    def is_read_only(self) -> bool:
        return "ro" in self.options.split(",")

    @property
    def is_bind_mount(self) -> bool:
        return self.root != "/" and f"subvol={self.root}" not in self.options.split(",")


@dataclass(frozen=True)
class SyncProgress:
    """The progress of a resync or an online verification."""

    fraction: float
    bytes_per_second: int | None = None
    seconds_left: int | None = None
    is_stalled: bool = False

    @property
    def seconds_left_range(self) -> tuple[float, float, float] | None:
        return (self.seconds_left / 2, self.seconds_left, self.seconds_left * 2) if self.seconds_left else None


@stored_as(is_diskless_client="is_client", disk_state="disk")
@dataclass(frozen=True)
class Volume:
    """A DRBD device on one node.

    Attributes:
        holders: The block devices on top of it, such as logical volumes.
        is_diskless_client: Whether it is diskless on purpose (DRBD 9).
        is_open: Whether DRBD reports it as open. DRBD 8.4 never does.
        file_system_errors: How many errors a mounted ext4 has recorded since its last check.
    """

    number: int
    minor: int
    disk_state: DiskState
    size: int = 0
    backing_disk: str = ""
    mounts: tuple[Mount, ...] = ()
    holders: tuple[str, ...] = ()
    is_diskless_client: bool = False
    has_quorum: bool = True
    is_open: bool = False
    file_system_errors: int = 0

    @property
    def main_mount(self) -> Mount | None:
        """A mount of the whole file system, preferably a writable one."""
        whole = (mount for mount in self.mounts if not mount.is_bind_mount)
        return min(whole, key=lambda mount: mount.is_read_only, default=None)

    @property
    def device(self) -> str:
        return f"/dev/drbd{self.minor}"

    @property
    def has_lost_disk(self) -> bool:
        return self.disk_state in (DiskState.DISKLESS, DiskState.FAILED) and not self.is_diskless_client


@stored_as(out_of_sync_bytes="out_of_sync", disk_state="disk")
@dataclass(frozen=True)
class PeerVolume:
    """What a node knows about the replication of one volume to one peer.

    Attributes:
        disk_state: The peer's disk state.
        paused_by: Who paused the resync: "user" (on this node), "peer" or "dependency".
        own_generations: This node's generation identifiers. They are read only while replication is off.
        is_diskless_client: Whether this node expects the peer to have no disk, or None if DRBD does not say.
        is_tiebreaker: Whether the peer, if it is a diskless client, may break a tie for quorum (DRBD 9.3).
    """

    number: int
    replication: Replication
    disk_state: DiskState
    out_of_sync_bytes: int = 0
    paused_by: tuple[str, ...] = ()
    progress: SyncProgress | None = None
    own_generations: GenerationIds | None = None
    is_diskless_client: bool | None = None
    is_tiebreaker: bool = True

    @property
    def is_paused_by_user(self) -> bool:
        return "user" in self.paused_by


def slowest_progress(volumes: Iterable[PeerVolume]) -> SyncProgress | None:
    running = (volume.progress for volume in volumes if volume.progress)
    return min(running, key=lambda progress: progress.fraction, default=None)


@dataclass(frozen=True)
class Handshake:
    """Why the latest attempt to connect to one peer failed, if it did. See `KernelHistory`."""

    authentication_failed: bool = False
    split_brain: bool = False
    error: str = ""


@dataclass(frozen=True)
class Peer:
    """A node's connection to another node.

    Attributes:
        node: The name of the other node's `Replica`, whose role is `role`.
        allows_remote_read: If not, DRBD 9 neither reads from the peer nor counts it for quorum.
        may_be_member: False if DRBD 9 has established that the peer is not even connected through other nodes.
    """

    node: str
    connection: ConnectionState
    role: ResourceRole = ResourceRole.UNKNOWN
    volumes: tuple[PeerVolume, ...] = ()
    connection_name: str = ""
    node_id: int | None = None
    allows_remote_read: bool = True
    may_be_member: bool = True
    last_handshake: Handshake | None = None

    @property
    def is_connected(self) -> bool:
        return self.connection is ConnectionState.CONNECTED

    @property
    def out_of_sync_bytes(self) -> int:
        return sum(volume.out_of_sync_bytes for volume in self.volumes)

    def volume(self, number: int) -> PeerVolume:
        """Return the replication of a volume. That of a volume that is not configured is off."""
        missing = PeerVolume(number, Replication.OFF, DiskState.UNKNOWN)
        return next((volume for volume in self.volumes if volume.number == number), missing)


class VerificationOutcome(StrEnum):
    """From the least to the most conclusive. The values appear in JSON output."""

    RUNNING = "running"
    INTERRUPTED = "interrupted"  # The connection or a disk was lost.
    STOPPED = "stopped"  # It reached a stop sector.
    SKIPPED_BLOCKS = "skipped-blocks"  # DRBD 9 leaves out blocks that are being written.
    SKIPPED_NODES = "skipped-nodes"  # DRBD 9 verifies each connection by itself.
    COMPLETE = "complete"


@dataclass(frozen=True)
class Verification:
    """The last online verification of one volume.

    Attributes:
        at: When it ended, or started if it is running, as Unix time on the node's clock.
        has_differences: Whether it, or an earlier one, found differences that no resync has overwritten since.
        differing_ranges: The offset and length of the first of them.
        connection_name: The connection over which it ran (DRBD 9), or "" if it stands for all.
    """

    volume: int
    outcome: VerificationOutcome
    at: float
    has_differences: bool = False
    differing_ranges: tuple[tuple[int, int], ...] = ()
    connection_name: str = ""


def _combine_verifications(by_node: Mapping[str, Verification], copies: set[str]) -> Verification:
    """Return the least conclusive result for a volume, with the differences that any of them has found."""
    order = list(VerificationOutcome)
    results = by_node.values()
    least_conclusive = min(results, key=lambda result: (order.index(result.outcome), -result.at))
    if least_conclusive.outcome is VerificationOutcome.COMPLETE and not copies.issubset(by_node):
        least_conclusive = replace(least_conclusive, outcome=VerificationOutcome.SKIPPED_NODES)
    return replace(
        least_conclusive,
        has_differences=any(result.has_differences for result in results),
        differing_ranges=tuple(sorted({found for result in results for found in result.differing_ranges})),
        connection_name="",
    )


@stored_as(handshake_error="refusal")
@dataclass(frozen=True)
class KernelHistory:
    """What the kernel log says about a resource since the node booted.

    Attributes:
        promoted_at: When the node last became primary, as Unix time on its own clock, like `demoted_at`.
        authentication_failed: Whether the latest attempt to connect failed for that reason, like `split_brain`.
        handshake_error: The message with which that attempt was refused because sizes or settings do not match, or "".
    """

    promoted_at: float | None = None
    demoted_at: float | None = None
    authentication_failed: bool = False
    split_brain: bool = False
    handshake_error: str = ""
    verifications: tuple[Verification, ...] = ()


@dataclass(frozen=True)
class QuorumPolicy:
    """How one node of DRBD 9 decides on quorum.

    Attributes:
        votes: The option `quorum`: "majority", "all" or a number.
        minimum_redundancy: The option `quorum-minimum-redundancy`, which can also be "off".
        release: The version of the kernel module, such as (9, 2, 14).
    """

    votes: str
    minimum_redundancy: str
    release: tuple[int, ...]


@stored_as(kernel_log_history="history", io_suspended_reason="suspended", host_config="host")
@dataclass(frozen=True)
class Replica:
    """A resource on one node, as that node sees it. It has a role, volumes and peers only while it is up.

    Attributes:
        node: The name in the profile, or the host name if the node is unlisted.
        config: The resource in this node's files, if they define it.
        host_config: The section of the configuration that describes this node.
        io_suspended_reason: Why I/O is frozen, such as "fencing" or "quorum", or "".
        has_mixed_roles: Whether only some volumes are primary, as after a role change of DRBD 8.4 that failed halfway.
        start_obstacle: What keeps it from being brought up, if it is down.
        quorum_policy: None if quorum is off, as it always is in DRBD 8.4.
        auto_promotes: Whether opening a device for writing promotes the node, and closing it demotes it (DRBD 9).
        forces_io_failures: Whether all I/O fails until the devices are closed, after a forced demotion (DRBD 9).
        running_managers: The managers that run on this node and can promote the resource there.
        boot_managers: The managers that bring the resource up on this node when they start.
    """

    node: str
    presence: Presence
    role: ResourceRole = ResourceRole.UNKNOWN
    volumes: tuple[Volume, ...] = ()
    peers: tuple[Peer, ...] = ()
    config: ResourceConfig | None = None
    host_config: HostConfig | None = None
    io_suspended_reason: str = ""
    starts_at_boot: bool = False
    kernel_log_history: KernelHistory = KernelHistory()
    has_mixed_roles: bool = False
    start_obstacle: StartObstacle | None = None
    quorum_policy: QuorumPolicy | None = None
    auto_promotes: bool = False
    forces_io_failures: bool = False
    running_managers: tuple[ClusterManager, ...] = ()
    boot_managers: tuple[ClusterManager, ...] = ()

    @property
    def is_up(self) -> bool:
        return self.presence is Presence.UP

    @property
    def is_state_known(self) -> bool:
        return self.presence in (Presence.UP, Presence.DOWN)

    @property
    def is_primary(self) -> bool:
        return self.role is ResourceRole.PRIMARY

    @property
    def is_diskless_client(self) -> bool:
        """Whether the node has no disks on purpose."""
        if self.volumes:
            return all(volume.is_diskless_client for volume in self.volumes)
        configured = self.host_config.volumes if self.host_config else ()
        return bool(configured) and not any(volume.disk for volume in configured)

    @property
    def disks_report_up_to_date(self) -> bool:
        """Whether its disks report UpToDate, as a stale, disconnected node does; see `Resource.has_newest_data`."""
        return bool(self.volumes) and all(volume.disk_state is DiskState.UP_TO_DATE for volume in self.volumes)

    @property
    def mounts(self) -> tuple[Mount, ...]:
        return tuple(mount for volume in self.volumes for mount in volume.mounts)

    @property
    def holders(self) -> tuple[str, ...]:
        return tuple(holder for volume in self.volumes for holder in volume.holders)

    @property
    def mounts_and_holders(self) -> tuple[str, ...]:
        """The mount points and block devices on top of the resource."""
        return (*(mount.path for mount in self.mounts), *self.holders)

    @property
    def has_connection(self) -> bool:
        return any(peer.is_connected for peer in self.peers)

    @property
    def is_in_use(self) -> bool:
        return bool(self.mounts_and_holders) or any(volume.is_open for volume in self.volumes)

    @property
    def peer_volumes(self) -> tuple[PeerVolume, ...]:
        return tuple(volume for peer in self.peers for volume in peer.volumes)

    @property
    def has_quorum(self) -> bool:
        return all(volume.has_quorum for volume in self.volumes)

    @property
    def differing_bytes(self) -> int:
        """What a verification found to differ from connected peers, although all these disks are UpToDate."""
        up_to_date = {volume.number for volume in self.volumes if volume.disk_state is DiskState.UP_TO_DATE}
        return sum(
            volume.out_of_sync_bytes
            for volume in self.peer_volumes
            if volume.replication is Replication.ESTABLISHED or volume.replication.is_verifying
            if volume.disk_state is DiskState.UP_TO_DATE and volume.number in up_to_date
        )

    @property
    def volumes_marked_without_writes(self) -> set[int]:
        """The volumes with marked blocks for a disconnected peer that neither its writes nor a crash explain."""
        if self.is_primary:
            return set()
        return {
            volume.number
            for volume in self.peer_volumes
            if volume.out_of_sync_bytes and volume.own_generations and volume.own_generations.is_unchanged
        }

    def peer(self, node: str) -> Peer:
        """Return the connection to a node. One that is not configured is StandAlone."""
        return next((peer for peer in self.peers if peer.node == node), Peer(node, ConnectionState.STANDALONE))

    def last_handshake(self, node: str) -> Handshake:
        history = self.kernel_log_history
        with_any_peer = Handshake(history.authentication_failed, history.split_brain, history.handshake_error)
        return self.peer(node).last_handshake or with_any_peer

    def is_promoted_by(self, mount: Mount) -> bool:
        return self.auto_promotes and not mount.is_read_only

    def generations_towards(self, node: str) -> dict[int, GenerationIds]:
        """Return this node's generation identifiers for a disconnected peer, by volume number."""
        return {volume.number: volume.own_generations for volume in self.peer(node).volumes if volume.own_generations}

    def relations_to(self, other: Replica) -> set[DataRelation]:
        """Compare the volumes of two disconnected nodes. The result is empty if the identifiers are unknown."""
        own = self.generations_towards(other.node)
        theirs = other.generations_towards(self.node)
        return {compare_generations(own[number], theirs[number]) for number in own.keys() & theirs.keys()}

    def is_unrelated_to(self, other: Replica) -> bool:
        """Return whether the data of a volume has no common history, so that neither node has a copy of the other's."""
        return DataRelation.UNRELATED in self.relations_to(other)

    def has_split_brain_with(self, other: Replica) -> bool:
        if self.peer(other.node).is_connected or other.peer(self.node).is_connected:
            return False
        relations = self.relations_to(other)
        if DataRelation.UNRELATED in relations:
            return False
        both_write = all(
            side.is_primary and side.disks_report_up_to_date and not side.io_suspended_reason for side in (self, other)
        )
        return DataRelation.DIVERGED in relations or (both_write and not relations)

    def lacks_volumes_of(self, other: Replica) -> bool:
        """Return whether the resource is up here without a volume for which the other node has data."""
        with_data = {volume.number for volume in other.volumes if volume.disk_state is DiskState.UP_TO_DATE}
        return self.is_up and not with_data.issubset(volume.number for volume in self.volumes)

    def is_stale_according_to(self, other: Replica) -> bool:
        """Return whether a connected peer denies that a disk is UpToDate, and so may send it no writes."""
        their_view = other.peer(self.node)
        claimed = {volume.number for volume in self.volumes if volume.disk_state is DiskState.UP_TO_DATE}
        denied = {volume.number for volume in their_view.volumes if volume.disk_state is not DiskState.UP_TO_DATE}
        return their_view.is_connected and bool(claimed & denied)

    def is_behind(self, other: Replica) -> bool:
        """Return whether the other node has newer data, according to either of them."""
        if self.lacks_volumes_of(other) or (not self.is_primary and self.is_stale_according_to(other)):
            return True
        their_view = other.peer(self.node)
        if any(volume.replication.is_sync_source for volume in their_view.volumes):
            return True
        if any(volume.replication.is_sync_target for volume in self.peer(other.node).volumes):
            return True
        if relations := self.relations_to(other):
            return DataRelation.BEHIND in relations
        has_written = other.is_primary or their_view.out_of_sync_bytes > self.peer(other.node).out_of_sync_bytes
        return not their_view.is_connected and not self.is_primary and other.disks_report_up_to_date and has_written


@stored_as(external_managers="managers")
@dataclass(frozen=True)
class Resource:
    """A resource with all its nodes.

    Attributes:
        name: Unique in the cluster. If independent groups of nodes use one name, it is qualified, as in "r0@node3".
        secrets_differ: Whether the nodes' files have different shared secrets for some connection.
        pairs_with_equal_secrets: The pairs of nodes, in the order of `replicas`, that this does not affect.
    """

    name: str
    replicas: tuple[Replica, ...]
    external_managers: tuple[ClusterManager, ...] = ()
    secrets_differ: bool = False
    pairs_with_equal_secrets: tuple[tuple[str, str], ...] = ()

    @property
    def drbd_name(self) -> str:
        """The name for commands on the nodes."""
        return self.name.partition("@")[0]

    @property
    def nodes(self) -> tuple[str, ...]:
        return tuple(replica.node for replica in self.replicas)

    @property
    def config(self) -> ResourceConfig | None:
        """The configuration on the first node that has one."""
        return next((replica.config for replica in self.replicas if replica.config), None)

    @property
    def incompatible_options(self) -> list[str]:
        """The options that differ between the nodes' files, although DRBD requires them to be equal."""
        names: set[str] = set()
        for first, second in combinations(self.replicas, 2):
            if first.config and second.config:
                own = first.config.handshake_options(first.host_config, second.host_config)
                theirs = second.config.handshake_options(second.host_config, first.host_config)
                names |= {name for name in own if own[name] != theirs[name]}
        return sorted(names)

    @property
    def up_replicas(self) -> tuple[Replica, ...]:
        return tuple(replica for replica in self.replicas if replica.is_up)

    @property
    def primaries(self) -> tuple[Replica, ...]:
        """The nodes that are primary, including those that were not read but are reported as such by a peer."""
        peers = (peer for replica in self.replicas for peer in replica.peers)
        reported = {peer.node for peer in peers if peer.role is ResourceRole.PRIMARY}
        return tuple(
            replica
            for replica in self.replicas
            if replica.is_primary or (not replica.is_state_known and replica.node in reported)
        )

    @property
    def external_role_manager(self) -> ClusterManager | None:
        """The software that promotes and demotes this resource."""
        return next((manager for manager in self.external_managers if manager is not ClusterManager.LINSTOR), None)

    @property
    def size(self) -> int:
        return max((sum(volume.size for volume in replica.volumes) for replica in self.replicas), default=0)

    @property
    def peer_volumes(self) -> tuple[PeerVolume, ...]:
        return tuple(volume for replica in self.replicas for volume in replica.peer_volumes)

    @property
    def out_of_sync_bytes(self) -> int:
        return max((peer.out_of_sync_bytes for replica in self.replicas for peer in replica.peers), default=0)

    @property
    def is_verifying(self) -> bool:
        return any(volume.replication.is_verifying for volume in self.peer_volumes)

    @property
    def verifications(self) -> tuple[Verification, ...]:
        """The result for each volume, combined from the last verification in which each of its copies took part."""
        logged = ((item, replica) for replica in self.replicas for item in replica.kernel_log_history.verifications)
        latest: dict[int, dict[str, Verification]] = {}
        for item, replica in sorted(logged, key=lambda entry: entry[0].at):
            peers = [peer.node for peer in replica.peers if peer.connection_name == item.connection_name]
            nodes = (replica.node, *peers) if item.connection_name else self.nodes
            latest.setdefault(item.volume, {}).update(dict.fromkeys(nodes, item))
        copies = {replica.node for replica in self.replicas if not replica.is_diskless_client}
        return tuple(_combine_verifications(latest[volume], copies) for volume in sorted(latest))

    @property
    def incomplete_verifications(self) -> tuple[Verification, ...]:
        """The last verifications that have ended before they had compared all blocks."""
        if self.is_verifying:
            return ()
        return tuple(item for item in self.verifications if item.outcome is not VerificationOutcome.COMPLETE)

    @property
    def differing_bytes(self) -> int:
        """What a verification has found to differ between connected nodes."""
        return max((replica.differing_bytes for replica in self.replicas), default=0)

    @property
    def has_differences(self) -> bool:
        """Whether a verification has found differences that are not overwritten yet, even if a node is now missing."""
        if self.differing_bytes:
            return True
        marked = {volume.number for volume in self.peer_volumes if volume.out_of_sync_bytes}
        overwritten = {volume.number for volume in self.peer_volumes if volume.replication.is_resyncing}
        for replica in self.replicas:
            overwritten |= {volume.number for volume in replica.volumes if volume.disk_state is DiskState.INCONSISTENT}
        found = {verification.volume for verification in self.verifications if verification.has_differences}
        for replica in self.replicas:
            found |= replica.volumes_marked_without_writes
        return bool(found & (marked - overwritten))

    @property
    def has_same_generation(self) -> bool:
        """Whether all nodes are disconnected and known to have the same data generation, so that none resyncs."""
        return all(
            first.relations_to(second) == {DataRelation.SAME} for first, second in combinations(self.replicas, 2)
        )

    @property
    def split_brain_pairs(self) -> tuple[tuple[Replica, Replica], ...]:
        pairs = combinations(self.up_replicas, 2)
        return tuple((first, second) for first, second in pairs if first.has_split_brain_with(second))

    @property
    def unrelated_data_pairs(self) -> tuple[tuple[Replica, Replica], ...]:
        pairs = combinations(self.up_replicas, 2)
        return tuple((first, second) for first, second in pairs if first.is_unrelated_to(second))

    @property
    def replicas_with_newest_data(self) -> tuple[Replica, ...]:
        return tuple(replica for replica in self.replicas if self.has_newest_data(replica))

    @property
    def has_valid_data(self) -> bool:
        """Whether each volume is UpToDate on some node."""
        return any(replica.volumes for replica in self.replicas) and not self.volumes_without_valid_data

    @property
    def never_synced_volumes(self) -> tuple[int, ...]:
        """The numbers of the volumes that are Inconsistent on every node with disks, as after their creation."""
        inconsistent = [
            {volume.number for volume in replica.volumes if volume.disk_state is DiskState.INCONSISTENT}
            for replica in self.replicas
            if not replica.is_diskless_client
        ]
        return tuple(sorted(set.intersection(*inconsistent))) if inconsistent else ()

    @property
    def volumes_without_valid_data(self) -> tuple[int, ...]:
        """The numbers of the volumes that are UpToDate on no node."""
        disks = {(volume.number, volume.disk_state) for replica in self.replicas for volume in replica.volumes}
        disks |= {(volume.number, volume.disk_state) for volume in self.peer_volumes}
        return tuple(sorted({number for number, _disk in disks if (number, DiskState.UP_TO_DATE) not in disks}))

    def resyncs_to(self, target: Replica) -> tuple[PeerVolume, ...]:
        """Return the resyncs to a node, as it and its sources report them."""
        sent = (volume for source in self.replicas for volume in source.peer(target.node).volumes)
        return (
            *(volume for volume in target.peer_volumes if volume.replication.is_sync_target),
            *(volume for volume in sent if volume.replication.is_sync_source),
        )

    def has_newest_data(self, replica: Replica) -> bool:
        """Return whether the node's disks are up to date, and no node that was read has newer data."""
        return replica.disks_report_up_to_date and not any(
            replica.is_behind(other) for other in self.replicas_except(replica.node)
        )

    def sync_source_for(self, replica: Replica) -> Replica | None:
        """Return a peer from which a new disk of the replica would get the newest data."""
        for other in self.replicas_with_newest_data:
            connection = other.peer(replica.node).connection
            # Whether a node that is down has newer data is unknown, so only a primary counts as its source.
            awaits_node = not replica.is_up and other.is_primary and connection is ConnectionState.CONNECTING
            if connection is ConnectionState.CONNECTED or awaits_node:
                return other
        return None

    def replicas_except(self, node: str) -> tuple[Replica, ...]:
        return tuple(replica for replica in self.replicas if replica.node != node)

    def replica(self, node: str) -> Replica:
        """Return the resource on this node. Raises NotFound."""
        for replica in self.replicas:
            if replica.node == node:
                return replica
        text = _("{node} is not a node of resource {resource}.").format(node=node, resource=self.name)
        raise NotFound(text, field="node", hint=_("Its nodes are {nodes}.").format(nodes=", ".join(self.nodes)))


@dataclass(frozen=True)
class DrbdNode:
    """One of the profile's DRBD nodes.

    Attributes:
        hostname: As in `uname -n`, which `on` sections must match.
        module_version: The version of the kernel module, or "" if it is not loaded.
        configs: All resources in its files, including those of other hosts.
        error: Why it could not be read. The other fields are then from the last reading, if any.
        lacks_module: Whether the module is neither loaded nor installed for the running kernel.
    """

    name: str
    hostname: str = ""
    addresses: tuple[str, ...] = ()
    module_version: str = ""
    has_utils: bool = False
    configs: tuple[ResourceConfig, ...] = ()
    config_errors: tuple[ConfigError, ...] = ()
    error: str = ""
    lacks_module: bool = False

    @property
    def is_version_9(self) -> bool:
        return bool(self.module_version) and not self.module_version.startswith("8.")

    def config(self, resource: str) -> ResourceConfig | None:
        return next((config for config in self.configs if config.name == resource), None)


@dataclass(frozen=True)
class DrbdState:
    nodes: tuple[DrbdNode, ...] = ()
    resources: tuple[Resource, ...] = ()
    read_at: float = 0.0

    def find_resource(self, name: str) -> Resource | None:
        return next((resource for resource in self.resources if resource.name == name), None)

    def resource(self, name: str) -> Resource:
        """Return the resource with this name. Raises NotFound."""
        if resource := self.find_resource(name):
            return resource
        raise NotFound(_("There is no DRBD resource “{name}”.").format(name=name), field="resource")

    def resources_on(self, node: str) -> tuple[Resource, ...]:
        return tuple(resource for resource in self.resources if node in resource.nodes)

    def node(self, name: str) -> DrbdNode:
        """Return the node with this name. Raises NotFound."""
        for node in self.nodes:
            if node.name == name:
                return node
        hint = _("Add it to the DRBD nodes in the cluster settings.")
        raise NotFound(_("{node} is not a DRBD node of this profile.").format(node=name), field="node", hint=hint)
