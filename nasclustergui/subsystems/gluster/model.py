"""Immutable state of a GlusterFS trusted storage pool.

`@stored_as` gives the names under which renamed fields are kept in recordings and JSON output.
"""

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, fields
from enum import StrEnum
from functools import cached_property
from operator import attrgetter
from typing import NamedTuple

from nasclustergui.core.gluster_switches import is_on
from nasclustergui.core.i18n import pgettext, retranslate
from nasclustergui.core.stored import stored_as
from nasclustergui.subsystems.gluster.boot_guard.model import SnapshotStore
from nasclustergui.subsystems.gluster.disk_replacement.model import BrickFault, fault_texts
from nasclustergui.subsystems.gluster.guard.model import BrickSuspicion, NodeGuard
from nasclustergui.subsystems.gluster.replicas.model import ReplicaVerification
from nasclustergui.subsystems.gluster.thin_pools.model import ThinPool, ThinStorage
from nasclustergui.subsystems.gluster.tls.model import NodeTls

MAX_DATA_BRICKS = 16  # per disperse set (EC_MAX_FRAGMENTS of the disperse translator)
LATENCY_OPTION = "diagnostics.latency-measurement"
HITS_OPTION = "diagnostics.count-fop-hits"


class VolumeType(StrEnum):
    """The type of a volume's sets. A volume with more than one set is also distributed."""

    DISTRIBUTE = "distribute"
    REPLICATE = "replicate"
    ARBITER = "arbiter"
    DISPERSE = "disperse"


REPLICATED_TYPES = frozenset({VolumeType.REPLICATE, VolumeType.ARBITER})
MANAGED_OPTION = "user.nascluster-access"  # marks a volume whose `auth.allow` the application maintains


class VolumeStatus(StrEnum):
    """The `statusStr` field of `volume info`."""

    CREATED = "Created"
    STARTED = "Started"
    STOPPED = "Stopped"


class PeerState(StrEnum):
    """A peer's membership state. `commands.peers` maps glusterd's state numbers to these values."""

    CONNECTED = "connected"
    DISCONNECTED = "disconnected"
    REJECTED = "rejected"
    JOINING = "joining"  # probed, but the handshake has not finished
    HALF_ACCEPTED = "half accepted"  # accepted by one side only; permanent if the two configurations differ
    LEAVING = "leaving"


class MissingChanges(StrEnum):
    """The kind of pending changes that a brick has not received yet."""

    # The values appear in recordings and must not change.
    NOTHING = ""
    DATA = "data"  # newer file contents
    # Directory entries: files that were created, renamed or deleted. As the worst case, it also stands for a brick of
    # a disperse set with outdated fragments, and for a brick that may be behind when an index is too long to inspect.
    ENTRY = "names"


class TaskKind(StrEnum):
    REBALANCE = "rebalance"
    FIX_LAYOUT = "fix-layout"
    REMOVE_BRICK = "remove-brick"


class TaskState(StrEnum):
    """glusterd's task states 0 to 4, plus STALE for a task that was interrupted by a node failure."""

    # The values appear in recordings and JSON output and must not change.
    NOT_STARTED = "not started"
    RUNNING = "in progress"
    STOPPED = "stopped"
    COMPLETED = "completed"
    FAILED = "failed"
    STALE = "stale"

    @property
    def label(self) -> str:
        """The translated name. JSON output uses the enum value instead."""
        labels = {
            TaskState.NOT_STARTED: pgettext("task", "not started"),
            TaskState.RUNNING: pgettext("task", "in progress"),
            TaskState.STOPPED: pgettext("task", "stopped"),
            TaskState.COMPLETED: pgettext("task", "completed"),
            TaskState.FAILED: pgettext("task", "failed"),
            TaskState.STALE: pgettext("task", "stale"),
        }
        return labels[self]


@dataclass(frozen=True)
class Peer:
    """A member of the trusted storage pool.

    Attributes:
        uuid: Its identity. Host names are not unique enough.
        hostnames: All names that GlusterFS knows it by. The queried node's "localhost" is resolved to its real names.
        node: Its name in the profile, or "" if it is not in the profile.
        connected: Whether the queried node is connected to it.
    """

    uuid: str
    hostnames: tuple[str, ...]
    node: str
    connected: bool
    state: PeerState

    @property
    def name(self) -> str:
        """The node name, or the first host name if the node is not in the profile."""
        return self.node or self.hostnames[0]


@dataclass(frozen=True)
class DiskFault:
    """Why a brick cannot use its disk. `description` says it in a sentence."""

    kind: BrickFault
    description: str

    @property
    def text(self) -> str:
        """The description in the user's language, also if it comes from an English recording."""
        return retranslate(self.description, fault_texts()[self.kind][0])


@stored_as(
    has_orphaned_process="lost", split_brain_count="split_brain", status_pending="awaited", missing_changes="lacks"
)
@dataclass(frozen=True)
class Brick:
    """A directory on a node that stores part of a volume.

    Fields that may be None are None when the value is unknown.

    Attributes:
        host: The host name as GlusterFS spells it.
        node: The node's name in the profile, or "" if unknown.
        online: Whether the brick process is running. None is never shown as online or offline.
        status_pending: Its status has not been read yet: the brick is new, or the first reading is still running.
        port: The port of its process; None while it is offline, like `pid`.
        has_orphaned_process: The process is running but glusterd reports it as offline, so new clients cannot connect.
        hung: glusterd reports it as online but it ignores pings. Clients cannot use it, so `online` is False.
        disk_fault: What is wrong with its disk. `online` is False then, even while its process still runs.
        size: The size of its file system in bytes. `free`, `inodes` and `inodes_free` also describe the file system.
        heal_pending: The number of entries pending heal that this brick lists.
        split_brain_count: The number of entries in split-brain.
        missing_changes: The kind of changes it is missing; None if only entry counts are available.
        suspicion: Why it may have lost writes that GlusterFS does not know of.
    """

    host: str
    path: str
    host_uuid: str = ""
    node: str = ""
    arbiter: bool = False
    online: bool | None = None
    status_pending: bool = False
    port: int | None = None
    pid: int | None = None
    has_orphaned_process: bool = False
    size: int | None = None
    free: int | None = None
    filesystem: str = ""
    device: str = ""
    inodes: int | None = None
    inodes_free: int | None = None
    heal_pending: int | None = None
    split_brain_count: int | None = None
    missing_changes: MissingChanges | None = None
    hung: bool = False
    disk_fault: DiskFault | None = None
    suspicion: BrickSuspicion | None = None

    @cached_property
    def name(self) -> str:
        """The name in the gluster CLI's notation, such as "node1:/bricks/d1/data"."""
        return f"{self.host}:{self.path}"

    @property
    def node_or_host(self) -> str:
        """The node name, or the host name if the node is not in the profile."""
        return self.node or self.host

    @property
    def runs_on_failed_disk(self) -> bool:
        """Whether its disk has failed, but GlusterFS has not stopped its process yet."""
        return self.disk_fault is not None and self.pid is not None

    @property
    def inodes_used(self) -> int | None:
        """The inodes in use on its file system, or None if unknown."""
        return None if self.inodes is None or self.inodes_free is None else self.inodes - self.inodes_free

    @property
    def used(self) -> int | None:
        """The bytes in use on its file system, or None if unknown."""
        return None if self.size is None or self.free is None else self.size - self.free

    @cached_property
    def file_system_id(self) -> tuple[str, str] | None:
        """The node and device of its file system, or None if unknown. Several bricks may share one."""
        return (self.host_uuid or self.host, self.device) if self.device and self.device != "tmpfs" else None


@stored_as(disconnected_bricks="missing")
@dataclass(frozen=True)
class PartlyConnectedClient:
    """A client that is not connected to all online bricks of a volume.

    Attributes:
        host: The node name, or else the host name or address.
        process: The mount point or program, or "" if unknown.
        disconnected_bricks: The names of the bricks it is not connected to.
    """

    host: str
    process: str
    disconnected_bricks: tuple[str, ...]

    @property
    def name(self) -> str:
        return f"{self.host} ({self.process})" if self.process else self.host


@dataclass(frozen=True)
class BlockedPort:
    """The port of a running brick on `node` that the node `tested_from` cannot reach, although it reaches glusterd."""

    node: str
    host: str
    port: int
    tested_from: str


@dataclass(frozen=True)
class ReachedQuota:
    """A directory that has reached its hard limit, which is in bytes or in files and directories."""

    path: str
    limit: int
    is_object_limit: bool = False


@dataclass(frozen=True)
class QuotaEnforcement:
    """Where quotas stop writes to a volume.

    Attributes:
        nodes_without_daemon: The nodes whose quota daemon is not running, if the volume has any limit.
        read_error: Why no brick could be read, or "".
        is_inspected: False before the first reading, and in recordings of earlier releases.
    """

    reached_limits: tuple[ReachedQuota, ...] = ()
    nodes_without_daemon: tuple[str, ...] = ()
    read_error: str = ""
    is_inspected: bool = False


@dataclass(frozen=True)
class FailedSchedule:
    """A snapshot schedule whose last run failed on `node`."""

    period: str
    node: str
    message: str


@dataclass(frozen=True)
class StoppedSchedule:
    """A snapshot schedule whose timer is stopped or disabled on `nodes`."""

    period: str
    nodes: tuple[str, ...]
    runs_elsewhere: bool = False


@dataclass(frozen=True)
class ScrubFindings:
    """The files of a volume that the scrubber has marked as corrupted.

    Attributes:
        unreadable_count: How many of them have too few good copies or fragments online.
        bricks: The names of the bricks that hold the corrupted copies.
        read_error: Why no brick could be read, or "".
    """

    corrupted_count: int = 0
    unreadable_count: int = 0
    bricks: tuple[str, ...] = ()
    read_error: str = ""


@stored_as(run_time_seconds="seconds")
@dataclass(frozen=True)
class NodeProgress:
    """The progress of a rebalance or remove-brick on one node, from `… status --xml`.

    Attributes:
        files: Files moved.
        bytes: Bytes moved.
        lookups: Files scanned.
        failures: Files that could not be moved.
        skipped: Files skipped.
        run_time_seconds: Run time.
    """

    node: str
    host_uuid: str
    files: int
    bytes: int
    lookups: int
    failures: int
    skipped: int
    state: TaskState
    run_time_seconds: float


@stored_as(node_progress="nodes")
@dataclass(frozen=True)
class Task:
    """A background task that GlusterFS runs on a volume.

    Attributes:
        id: The task ID assigned by GlusterFS.
        node_progress: The progress per node; empty if only `volume status` was read.
        bricks: The bricks being removed, for remove-brick.
    """

    kind: TaskKind
    state: TaskState
    id: str = ""
    node_progress: tuple[NodeProgress, ...] = ()
    bricks: tuple[str, ...] = ()

    @property
    def files_not_migrated(self) -> int:
        return sum(node.failures + node.skipped for node in self.node_progress)


@stored_as(
    partly_connected_clients="partial_clients",
    peak_heal_backlog="heal_peak",
    heal_seconds_left="heal_left",
    thin_arbiter_online="thin_arbiter_up",
)
@dataclass(frozen=True)
class Volume:
    """A volume from `volume info`, combined with the brick status from `volume status`.

    Attributes:
        bricks: In `volume info` order. Consecutive groups of `set_size` bricks form the sets.
        replica: Bricks per replica set including the arbiter; 1 if not replicated.
        arbiter: Arbiter bricks per set (0 or 1).
        thin_arbiter: "host:/path" of the thin arbiter of a replica 2 volume, or "". It belongs to no set.
        thin_arbiter_node: The thin arbiter's node name, or "" if it is not in the profile.
        thin_arbiter_online: Whether the thin arbiter is online; None if unknown.
        disperse: Bricks per disperse set; 0 if not dispersed.
        redundancy: How many bricks of a disperse set may fail; 0 if not dispersed.
        options: The options that were set explicitly. Defaults are not included.
        peak_heal_backlog: The largest heal backlog since it was last empty; 0 while it is empty.
        heal_seconds_left: The estimated remaining heal time in seconds as (low, likely, high); None if unknown.
        shd_online: Whether the self-heal daemon is running, by node name (or host name), where known.
    """

    name: str
    uuid: str
    type: VolumeType
    status: VolumeStatus
    bricks: tuple[Brick, ...]
    replica: int = 1
    arbiter: int = 0
    thin_arbiter: str = ""
    disperse: int = 0
    redundancy: int = 0
    transport: str = "tcp"
    options: Mapping[str, str] = field(default_factory=dict)
    tasks: tuple[Task, ...] = ()
    shd_online: Mapping[str, bool] = field(default_factory=dict)
    snapshot_count: int = 0
    peak_heal_backlog: int = 0
    heal_seconds_left: tuple[float, float, float] | None = None
    thin_arbiter_node: str = ""
    thin_arbiter_online: bool | None = None
    partly_connected_clients: tuple[PartlyConnectedClient, ...] = ()
    quota: QuotaEnforcement = QuotaEnforcement()
    differing_directories: tuple[str, ...] = ()  # Those of a sample whose attributes differ between sets
    scrub: ScrubFindings = ScrubFindings()
    thin_storage: ThinStorage = field(default_factory=ThinStorage)
    failed_schedules: tuple[FailedSchedule, ...] = ()
    stopped_schedules: tuple[StoppedSchedule, ...] = ()
    schedule_errors: Mapping[str, str] = field(default_factory=dict)  # By node whose schedules cannot be read
    verification: ReplicaVerification = field(default_factory=ReplicaVerification)

    @property
    def is_geo_replicated(self) -> bool:
        """Whether it has, or has had, a geo-replication session."""
        return is_on(self.options.get("geo-replication.indexing", ""))

    @property
    def set_size(self) -> int:
        """The number of bricks per set; 1 for a plain distributed volume."""
        return self.disperse or self.replica or 1

    @cached_property
    def brick_sets(self) -> tuple[tuple[Brick, ...], ...]:
        """The subvolumes: groups of bricks that hold the same files or their fragments."""
        size = self.set_size
        return tuple(self.bricks[i : i + size] for i in range(0, len(self.bricks), size))

    @property
    def data_bricks_per_set(self) -> int:
        """The capacity of a set, in multiples of one brick."""
        return self.disperse - self.redundancy if self.disperse else 1

    def resolve_brick_name(self, typed: str) -> str:
        """Return GlusterFS's name for a brick that may be given with its node's name in the profile."""
        names = {f"{brick.node}:{brick.path}": brick.name for brick in self.bricks if brick.node}
        names |= {brick.name: brick.name for brick in self.bricks}
        return names.get(typed.rstrip("/"), typed)

    def brick_set_of(self, brick: str) -> tuple[Brick, ...]:
        """Return the set that contains the named brick, or () if there is none."""
        return next(
            (brick_set for brick_set in self.brick_sets if any(member.name == brick for member in brick_set)), ()
        )

    @cached_property
    def suspect_bricks(self) -> tuple[Brick, ...]:
        return tuple(brick for brick in self.bricks if brick.suspicion)

    @property
    def active_task(self) -> Task | None:
        """The task that blocks brick changes: a running or stale one, or else an unfinished brick removal."""
        running = (task for task in self.tasks if task.state in (TaskState.RUNNING, TaskState.STALE))
        removals = (task for task in self.tasks if task.kind is TaskKind.REMOVE_BRICK)
        return next(running, None) or next(removals, None)

    @cached_property
    def heal_pending(self) -> int | None:
        """The number of entries pending heal, or None if no set has reported any count.

        Every good brick of a set lists the same entries, so only the largest count of each set is added up.
        """
        per_set = [
            [brick.heal_pending for brick in brick_set if brick.heal_pending is not None]
            for brick_set in self.brick_sets
        ]
        known = [max(counts) for counts in per_set if counts]
        return sum(known) if known else None

    @property
    def is_backlog_known(self) -> bool:
        """Whether enough bricks were counted to trust `heal_pending`."""
        return all(self.is_set_backlog_known(brick_set) for brick_set in self.brick_sets)

    def is_set_backlog_known(self, brick_set: Sequence[Brick]) -> bool:
        """Return whether enough bricks of the set were counted. A brick that is behind lists nothing itself.

        Any replica may be the only good one. In a disperse set, at most `redundancy` bricks can be behind.
        """
        required = self.redundancy + 1 if self.disperse else self.set_size
        return sum(brick.heal_pending is not None for brick in brick_set) >= required

    @property
    def is_healed(self) -> bool:
        """Whether all bricks are online and no heals are pending."""
        return self.heal_pending == 0 and self.is_backlog_known and all(brick.online for brick in self.bricks)

    @cached_property
    def split_brain_count(self) -> int:
        """The number of entries known to be in split-brain. The bricks of a set list the same ones."""
        return sum(max(brick.split_brain_count or 0 for brick in brick_set) for brick_set in self.brick_sets)

    @cached_property
    def usable_bytes(self) -> int | None:
        """The usable capacity in bytes, or None if the size of any set is unknown."""
        return self._total("size")

    @cached_property
    def available_bytes(self) -> int | None:
        """The free space in bytes, or None if the free space of any set is unknown.

        This is also the real capacity of a planned volume, because a new file system reserves part of its size.
        """
        return self._total("free")

    @property
    def unreported_bricks(self) -> tuple[Brick, ...]:
        """The bricks of a started volume whose status or size is unknown."""
        started = self.status is VolumeStatus.STARTED
        return tuple(
            brick
            for brick in self.bricks
            if started and (brick.online is None or (brick.size is None and not brick.arbiter))
        )

    def total_of_known_sets(self, attribute: str) -> int | None:
        """Return the total "size" or "free" of those sets for which it is known, or None if there are none."""
        return self._total(attribute, skip_unknown=True)

    def apportioned_total(self, attribute: str, volume_counts: Mapping[tuple[str, str], int]) -> int | None:
        """Return the total "size" or "free" if each file system is split evenly among that many volumes."""
        return self._total(attribute, volume_counts=volume_counts)

    @cached_property
    def bricks_per_file_system(self) -> Mapping[tuple[str, str], int]:
        """How many of its bricks are on each known file system."""
        return Counter(brick.file_system_id for brick in self.bricks if brick.file_system_id)

    @cached_property
    def key_ignoring_free_space(self) -> tuple[object, ...]:
        """A value that is equal for volumes that differ at most in the free bytes and inodes of their bricks."""
        return _volume_values(self), *map(_brick_values, self.bricks)

    def _total(
        self, attribute: str, skip_unknown: bool = False, volume_counts: Mapping[tuple[str, str], int] = {}
    ) -> int | None:
        """Sum an attribute over all sets. Bricks that share a file system split it evenly, as in GlusterFS itself."""
        total = 0
        any_known = False
        for brick_set in self.brick_sets:
            known = []
            for brick in brick_set:
                value = getattr(brick, attribute)
                if brick.arbiter or value is None:
                    continue
                if file_system := brick.file_system_id:
                    value //= self.bricks_per_file_system[file_system] * volume_counts.get(file_system, 1)
                known.append(value)
            if not known and skip_unknown:
                continue
            if not known:
                return None
            any_known = True
            total += min(known) * self.data_bricks_per_set
        return total if any_known or not skip_unknown else None


_volume_values = attrgetter(*(item.name for item in fields(Volume) if item.name != "bricks"))
_brick_values = attrgetter(*(item.name for item in fields(Brick) if item.name not in ("free", "inodes_free")))


class VolumeTraffic(NamedTuple):
    """A volume's read and write throughput in bytes per second, and its brick latency in milliseconds."""

    read: float
    written: float
    latency: float | None


@stored_as(
    status_read_at="status_at",
    standalone_nodes="standalone",
    queried_node="asked",
    blocking_nodes="waits_for",
    hung_nodes="hung",
)
@dataclass(frozen=True)
class GlusterState:
    """The state of the pool, as read at one time.

    Attributes:
        version: The GlusterFS version of the queried node, or "" if unknown.
        versions: The GlusterFS version of each node, where known.
        queried_node: The name of the node that answered the query.
        read_at: Unix time of the last complete reading.
        status_read_at: When brick status, tasks and sizes were read. This is earlier than `read_at` if `volume status`
            failed or was not due.
        status_error: Why the brick status is stale or missing, as one sentence; "" if it is current.
        status_hint: What to do about `status_error`.
        blocking_nodes: Nodes that block every locking command because they are unreachable or their glusterd hangs.
        hung_nodes: The nodes of `blocking_nodes` that are reachable, so that only glusterd hangs.
        heal_errors: Why the heal backlog could not be read, by volume name.
        node_errors: Why the gluster CLI failed, for each node on which it was tried and failed.
        traffic: The traffic of the volumes that have profiling enabled.
        standalone_nodes: Nodes whose glusterd forms a pool of its own, as long as no larger pool exists.
        lost_peer_connections: Pairs of a node and a peer that it lists as disconnected, although the queried node is
            connected to both.
        stopped_heal_daemons: The nodes whose self-heal daemon is offline for some volume and is not just starting.
        nodes_without_glusterd: The nodes of disconnected peers that can be reached, but whose glusterd does not answer.
        cli_errors: Why the gluster CLI does not work, for the nodes of connected peers. Timeouts do not count.
        snapshot_stores: What the nodes with snapshots, and those without a running glusterd, have on their disks.
        guards: The brick guards of the peers that have been read, by node.
    """

    volumes: tuple[Volume, ...] = ()
    peers: tuple[Peer, ...] = ()
    version: str = ""
    queried_node: str = ""
    read_at: float = 0.0
    status_read_at: float = 0.0
    status_error: str = ""
    status_hint: str = ""
    blocking_nodes: tuple[str, ...] = ()
    hung_nodes: tuple[str, ...] = ()
    heal_errors: Mapping[str, str] = field(default_factory=dict)
    node_errors: Mapping[str, str] = field(default_factory=dict)
    versions: Mapping[str, str] = field(default_factory=dict)
    traffic: Mapping[str, VolumeTraffic] = field(default_factory=dict)
    standalone_nodes: tuple[str, ...] = ()
    lost_peer_connections: tuple[tuple[str, str], ...] = ()
    stopped_heal_daemons: tuple[str, ...] = ()
    blocked_ports: tuple[BlockedPort, ...] = ()
    nodes_without_glusterd: tuple[str, ...] = ()
    cli_errors: Mapping[str, str] = field(default_factory=dict)
    snapshot_stores: tuple[SnapshotStore, ...] = ()
    guards: Mapping[str, NodeGuard] = field(default_factory=dict)
    tls_nodes: Mapping[str, NodeTls] = field(default_factory=dict)  # The peers whose glusterd requires TLS

    def volume(self, name: str) -> Volume | None:
        return next((volume for volume in self.volumes if volume.name == name), None)

    def nodes_that_lost(self, snapshot: str) -> list[str]:
        """Return the nodes that are known to be unable to read their part of the snapshot."""
        return [store.node for store in self.snapshot_stores if store.has_lost(snapshot)]

    def peer_of_host(self, host: str) -> Peer | None:
        """Return the peer with this host name. Its bricks may use a name that `pool list` does not show."""
        named = next((peer for peer in self.peers if host in peer.hostnames), None)
        if named is not None:
            return named
        uuids = {brick.host_uuid for volume in self.volumes for brick in volume.bricks if brick.host == host}
        return next((peer for peer in self.peers if peer.uuid in uuids), None)

    def candidate_brick_hosts(self, node: str) -> tuple[str, ...]:
        """Return the disconnected, unidentified brick hosts that this node might be, if it matches no peer."""
        if any(peer.node == node for peer in self.peers):
            return ()
        unidentified_hosts = {
            name for peer in self.peers if not (peer.node or peer.connected) for name in peer.hostnames
        }
        return tuple(
            dict.fromkeys(
                brick.host for volume in self.volumes for brick in volume.bricks if brick.host in unidentified_hosts
            )
        )

    @property
    def thin_pools(self) -> tuple[ThinPool, ...]:
        """The thin pools of all started volumes, each one once."""
        return tuple({pool.label: pool for volume in self.volumes for pool in volume.thin_storage.pools}.values())

    @property
    def disconnected_peer_names(self) -> list[str]:
        return [peer.name for peer in self.peers if peer.state is PeerState.DISCONNECTED]

    @property
    def disconnected_uuids(self) -> frozenset[str]:
        """The UUIDs of the disconnected peers."""
        return frozenset(peer.uuid for peer in self.peers if peer.state is PeerState.DISCONNECTED)


def has_redundancy(volume: Volume) -> bool:
    """Return whether the volume has redundancy, without which there is nothing to heal from."""
    return volume.type in (VolumeType.REPLICATE, VolumeType.ARBITER, VolumeType.DISPERSE)


def is_quota_enabled(options: Mapping[str, str]) -> bool:
    return options.get("features.quota", "off") == "on"


def is_bitrot_enabled(volume: Volume) -> bool:
    """Return whether bitrot detection is enabled. Uses `volume info`, which needs no lock."""
    return volume.options.get("features.bitrot") == "on"


def is_profiled(volume: Volume) -> bool:
    """Return whether profiling is enabled on the volume."""
    return volume.options.get(LATENCY_OPTION) == "on" and volume.options.get(HITS_OPTION) == "on"
