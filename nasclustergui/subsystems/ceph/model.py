"""The state of a Ceph cluster.

Sizes are in bytes. A `node` is a name from the profile, or "" if the daemon's host could not be matched to one.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from functools import cached_property

from nasclustergui.core.failover_volumes import CRUSH_WEIGHT_BYTES
from nasclustergui.core.profile import CephProfile
from nasclustergui.core.stored import stored_as
from nasclustergui.subsystems.ceph.cephfs.model import BlocklistEntry, CephFsInventory
from nasclustergui.subsystems.ceph.crush_rule import CrushRule
from nasclustergui.subsystems.ceph.gateways.model import GatewayService
from nasclustergui.subsystems.ceph.s3.model import ObjectStore
from nasclustergui.subsystems.ceph.safeguards.model import NodeSafeguards

DRIVER = "ceph"  # The `Step.driver` of Ceph's plan steps
_RECOVERING_STATES = frozenset({"peering", "activating", "recovering", "recovery_wait", "backfilling", "backfill_wait"})
_STUCK_STATES = frozenset(
    {
        "down",
        "incomplete",
        "inconsistent",
        "recovery_toofull",
        "recovery_unfound",
        "backfill_toofull",
        "backfill_unfound",
    }
)


class HealthStatus(StrEnum):
    OK = "HEALTH_OK"
    WARNING = "HEALTH_WARN"
    ERROR = "HEALTH_ERR"


@dataclass(frozen=True)
class HealthCheck:
    """A failing health check, such as OSD_DOWN, with Ceph's own summary and details."""

    code: str
    status: HealthStatus
    summary: str
    details: tuple[str, ...] = ()
    muted: bool = False


@dataclass(frozen=True)
class Listener:
    """An address at which a daemon accepts connections. `uses_tls` applies to gateways."""

    host: str
    port: int
    uses_tls: bool = False


@dataclass(frozen=True)
class Monitor:
    name: str
    node: str = ""
    address: str = ""
    in_quorum: bool = True
    is_leader: bool = False
    listeners: tuple[Listener, ...] = ()


class DaemonKind(StrEnum):
    MANAGER = "mgr"
    METADATA_SERVER = "mds"
    GATEWAY = "rgw"


@stored_as(file_system_or_zone="serves")
@dataclass(frozen=True)
class ServiceDaemon:
    """A running manager, metadata server or object gateway. Ceph does not list stopped ones.

    Attributes:
        status: "active", "standby", or another state of a metadata server, such as "replay".
        file_system_or_zone: The file system of a metadata server, or the zone of a gateway.
        rank: The rank that a metadata server holds, or follows in standby-replay.
        fails_on_bcrypt: Whether a manager can load no module, because all import a bcrypt that is built with PyO3.
    """

    kind: DaemonKind
    name: str
    node: str = ""
    status: str = "active"
    file_system_or_zone: str = ""
    listeners: tuple[Listener, ...] = ()
    rank: int | None = None
    fails_on_bcrypt: bool = False

    @property
    def is_standby(self) -> bool:
        return self.status.startswith("standby")

    @property
    def full_name(self) -> str:
        return f"{self.kind}.{self.name}"


@stored_as(active_rank_count="active_ranks", rank_count="ranks")
@dataclass(frozen=True)
class CephFileSystem:
    """A CephFS file system. It is available while each of its ranks has an active metadata server.

    Attributes:
        pool_ids: The metadata pool, then the data pools.
        max_mds: The wanted number of ranks.
        is_joinable: False after `ceph fs fail`, which keeps standbys from taking over.
    """

    name: str
    pool_ids: tuple[int, ...] = ()
    rank_count: int = 1
    active_rank_count: int = 1
    id: int = 0
    max_mds: int = 1
    is_joinable: bool = True
    damaged_ranks: tuple[int, ...] = ()
    allows_snapshots: bool = True
    allows_standby_replay: bool = False

    @property
    def is_available(self) -> bool:
        return 0 < self.rank_count <= self.active_rank_count


@dataclass(frozen=True)
class Osd:
    """An object storage daemon. Its statistics are None while it is down or no manager reports them.

    Attributes:
        host: Its host bucket in the CRUSH map; likewise `rack`.
        reweight: The override weight, from 0 to 1.
        devices: Its disks, such as "/dev/sdb".
        flags: Flags such as "noout", "nearfull" or "full" that are set for this OSD itself.
        inherited_flags: Those of its device class and of all CRUSH buckets above it.
        disk_id: Ceph's name of its only disk, "VENDOR_MODEL_SERIAL". Like `devices` and `disk_size`, it is from the
            OSD's last start.
        listeners: Its addresses for clients. `cluster_listeners` are those for other OSDs.
    """

    id: int
    node: str = ""
    host: str = ""
    rack: str = ""
    is_up: bool = True
    is_in: bool = True
    crush_weight: float = 0.0
    reweight: float = 1.0
    device_class: str = ""
    devices: tuple[str, ...] = ()
    flags: frozenset[str] = frozenset()
    inherited_flags: frozenset[str] = frozenset()
    uuid: str = ""
    size: int | None = None
    used: int | None = None
    pg_count: int | None = None
    latency_ms: int | None = None
    listeners: tuple[Listener, ...] = ()
    cluster_listeners: tuple[Listener, ...] = ()
    disk_id: str = ""
    disk_size: int = 0

    @property
    def name(self) -> str:
        return f"osd.{self.id}"

    @property
    def capacity(self) -> int:
        """Its size, which is also known while it is down."""
        return self.size or self.disk_size or round(self.crush_weight * CRUSH_WEIGHT_BYTES)

    @property
    def is_unused(self) -> bool:
        """Whether it is down, but Ceph's health status ignores that."""
        return not self.is_up and (not self.is_in or "new" in self.flags)

    @property
    def used_fraction(self) -> float | None:
        return self.used / self.size if self.used is not None and self.size else None


@dataclass(frozen=True)
class Pool:
    """A RADOS pool.

    Attributes:
        size: The number of replicas, or k + m of an erasure-coded pool.
        min_size: How many of them a placement group needs to serve I/O.
        data_chunks: k of an erasure-coded pool; 1 for a replicated one.
        pg_num: The target number of placement groups.
        flags: Such as "full", "nodelete" or "ec_overwrites".
        quota_bytes: 0 if there is no quota; likewise `quota_objects`.
        stored: The users' data, without replicas.
        max_available: How much more of it fits before the first OSD is full.
        is_tiered: Whether it is a cache tier or has one.
        has_snapshots: Whether there are snapshots of the whole pool.
    """

    id: int
    name: str
    size: int = 3
    min_size: int = 2
    is_erasure_coded: bool = False
    data_chunks: int = 1
    erasure_code_profile: str = ""
    pg_num: int = 0
    autoscale_mode: str = ""
    applications: tuple[str, ...] = ()
    flags: frozenset[str] = frozenset()
    quota_bytes: int = 0
    quota_objects: int = 0
    stored: int | None = None
    objects: int | None = None
    max_available: int | None = None
    crush_rule: str = ""
    is_tiered: bool = False
    has_snapshots: bool = False

    @property
    def is_full(self) -> bool:
        return "full" in self.flags

    @property
    def available_bytes(self) -> int | None:
        """How much clients can still store, given the replicas, the fullest OSD and the quota."""
        if self.is_full:
            return 0
        if self.max_available is None or not self.quota_bytes:
            return self.max_available
        return min(self.max_available, max(0, self.quota_bytes - (self.stored or 0)))

    @property
    def capacity(self) -> int | None:
        return None if self.stored is None or self.available_bytes is None else self.stored + self.available_bytes

    @property
    def used_fraction(self) -> float | None:
        return self.stored / self.capacity if self.stored is not None and self.capacity else None

    @property
    def can_hold_images(self) -> bool:
        """Whether RBD images can be created in it. An erasure-coded pool can only be their data pool."""
        return "rbd" in self.applications and not self.is_erasure_coded

    @property
    def may_hold_rbd_data(self) -> bool:
        """Whether RBD could be using it. RBD also works in a pool with no application, or with a custom one."""
        has_other_use = self.is_internal or not {"cephfs", "rgw"}.isdisjoint(self.applications)
        return "rbd" in self.applications or not has_other_use

    @property
    def is_internal(self) -> bool:
        """Whether it is the manager's own pool."""
        return self.name in (".mgr", "device_health_metrics")


@dataclass(frozen=True)
class PlacementGroups:
    """The placement groups (PGs) of a pool that have the same states and the same acting set of OSDs."""

    pool_id: int
    states: frozenset[str]
    acting: frozenset[int]
    count: int = 1

    @property
    def is_active(self) -> bool:
        return "active" in self.states and "stale" not in self.states

    @property
    def is_clean(self) -> bool:
        return self.is_active and "clean" in self.states

    @property
    def is_stuck(self) -> bool:
        """Whether they will not become healthy without an administrator."""
        return not self.states.isdisjoint(_STUCK_STATES)

    @property
    def is_recovering(self) -> bool:
        return not self.is_stuck and not self.states.isdisjoint(_RECOVERING_STATES)

    @property
    def state_name(self) -> str:
        return "+".join(sorted(self.states))


@dataclass(frozen=True)
class Recovery:
    """The object copies that are missing or in the wrong place.

    `peak_objects` is the most that were seen pending since the recovery began.
    """

    degraded_objects: int = 0
    misplaced_objects: int = 0
    peak_objects: int = 0
    objects_per_second: int = 0
    bytes_per_second: int = 0

    @property
    def pending_objects(self) -> int:
        return self.degraded_objects + self.misplaced_objects

    @property
    def progress(self) -> float:
        return 1 - self.pending_objects / max(self.peak_objects, self.pending_objects, 1)

    @property
    def seconds_left_estimates(self) -> tuple[float, float, float] | None:
        """The remaining seconds at twice, exactly and half the current rate, or None while nothing is recovered."""
        if not self.objects_per_second or not self.pending_objects:
            return None
        seconds = self.pending_objects / self.objects_per_second
        return seconds / 2, seconds, seconds * 2


@stored_as(
    write_iops="write_operations",
    read_iops="read_operations",
    write_bytes_per_second="write_bytes",
    read_bytes_per_second="read_bytes",
)
@dataclass(frozen=True)
class ClientIo:
    """The clients' throughput per second."""

    read_bytes_per_second: int = 0
    write_bytes_per_second: int = 0
    read_iops: int = 0
    write_iops: int = 0


@dataclass(frozen=True)
class ImageSnapshot:
    name: str
    size: int = 0
    protected: bool = False


@dataclass(frozen=True)
class RbdImage:
    """An RBD image.

    Attributes:
        parent: For a clone, "POOL/IMAGE@SNAPSHOT".
        is_locked: Whether a client holds its lock.
        error: Why it cannot be opened. Only its pool and name are known then.
        data_pool: The separate pool for its data; "" if it has none, and None if that has not been read.
    """

    pool: str
    name: str
    id: str = ""
    size: int | None = None
    snapshots: tuple[ImageSnapshot, ...] = ()
    parent: str = ""
    is_locked: bool = False
    error: str = ""
    data_pool: str | None = None

    @property
    def effective_data_pool(self) -> str:
        return self.data_pool or self.pool

    @property
    def spec(self) -> str:
        return f"{self.pool}/{self.name}"


@dataclass(frozen=True)
class TrashedImage:
    pool: str
    name: str
    id: str
    deleted_at: str = ""  # As rbd prints it, in the node's time zone


@dataclass(frozen=True)
class ImageMapping:
    """An image ("POOL/IMAGE") or one of its snapshots, mapped to a block device by a node's kernel."""

    node: str
    spec: str
    device: str
    snapshot: str = ""


@stored_as(rbdmap_images="boot_images")
@dataclass(frozen=True)
class CephHost:
    """What a node of the profile reports about itself.

    Attributes:
        rbdmap_images: The "POOL/IMAGE" entries of /etc/ceph/rbdmap.
        gateway_units: The enabled systemd units of object gateways.
        error: Why the node could not be read. The other fields are then from the last time it could.
    """

    node: str
    hostname: str = ""
    addresses: tuple[str, ...] = ()
    mappings: tuple[ImageMapping, ...] = ()
    rbdmap_images: tuple[str, ...] = ()
    error: str = ""
    gateway_units: tuple[str, ...] = ()
    safeguards: NodeSafeguards = field(default_factory=NodeSafeguards)


@dataclass(frozen=True)
class KeyWithoutPools:
    """A client key without OSD capabilities. `is_for_storage` if its other capabilities are those for RBD or CephFS."""

    name: str
    is_for_storage: bool = False


@dataclass(frozen=True)
class CephState:
    """One reading of the cluster.

    Attributes:
        profile: The profile's Ceph settings, from which commands are built.
        admin_node: The node that answered. Plans run their commands there.
        uses_cephadm: Whether cephadm's orchestrator manages the daemons.
        flags: The cluster-wide flags that were set by an administrator, such as "noout".
        bucket_flags: The flags of CRUSH buckets such as hosts, by bucket name.
        statistics_error: Why the manager's data is missing: placement groups, usage, recovery and client I/O.
        images_loaded: Whether the images have been listed yet. That happens in the background.
        image_errors: By pool, why its images could not be listed. `images` then has the last known ones.
        blocklisted_addresses: The IP addresses and networks all of whose clients are refused.
        unresponsive_pools: The names of the pools whose latest probe got no answer; likewise
            `unresponsive_file_systems`.
        blocklisted_clients: The refused clients, as after an eviction, and the refused hosts and ranges.
    """

    profile: CephProfile = field(default_factory=CephProfile)
    admin_node: str = ""
    fsid: str = ""
    versions: tuple[str, ...] = ()
    uses_cephadm: bool = False
    serves_metrics: bool = False
    health: HealthStatus = HealthStatus.OK
    checks: tuple[HealthCheck, ...] = ()
    flags: frozenset[str] = frozenset()
    bucket_flags: Mapping[str, frozenset[str]] = field(default_factory=dict)
    monitors: tuple[Monitor, ...] = ()
    daemons: tuple[ServiceDaemon, ...] = ()
    file_systems: tuple[CephFileSystem, ...] = ()
    osds: tuple[Osd, ...] = ()
    pools: tuple[Pool, ...] = ()
    placement_groups: tuple[PlacementGroups, ...] = ()
    recovery: Recovery = field(default_factory=Recovery)
    client_io: ClientIo = field(default_factory=ClientIo)
    statistics_error: str = ""
    hosts: tuple[CephHost, ...] = ()
    images: tuple[RbdImage, ...] = ()
    trash: tuple[TrashedImage, ...] = ()
    images_loaded: bool = False
    image_errors: Mapping[str, str] = field(default_factory=dict)
    read_at: float = 0.0
    crush_rules: tuple[CrushRule, ...] = ()
    blocklisted_addresses: tuple[str, ...] = ()
    unresponsive_pools: frozenset[str] = frozenset()
    keys_without_pools: tuple[KeyWithoutPools, ...] = ()
    gateway_service: GatewayService = field(default_factory=GatewayService)
    object_store: ObjectStore = field(default_factory=ObjectStore)
    cephfs: CephFsInventory = field(default_factory=CephFsInventory)
    unresponsive_file_systems: frozenset[str] = frozenset()
    blocklisted_clients: tuple[BlocklistEntry, ...] = ()

    def osd(self, osd_id: int) -> Osd | None:
        return next((osd for osd in self.osds if osd.id == osd_id), None)

    def pool(self, name: str) -> Pool | None:
        return next((pool for pool in self.pools if pool.name == name), None)

    def file_system(self, name: str) -> CephFileSystem | None:
        return next((file_system for file_system in self.file_systems if file_system.name == name), None)

    def pools_of(self, file_system: CephFileSystem) -> list[Pool]:
        return [pool for pool_id in file_system.pool_ids for pool in self.pools if pool.id == pool_id]

    def metadata_servers_of(self, file_system: str) -> list[ServiceDaemon]:
        """Return those that hold or follow one of its ranks. With "", return the standbys that any can use."""
        servers = self.daemons_of(DaemonKind.METADATA_SERVER)
        return [server for server in servers if server.file_system_or_zone == file_system]

    def rule_of(self, pool: Pool) -> CrushRule | None:
        return next((rule for rule in self.crush_rules if rule.name == pool.crush_rule), None)

    def image(self, spec: str) -> RbdImage | None:
        pool, _slash, name = spec.partition("/")
        return next((image for image in self.images if image.name == name and image.pool == pool), None)

    def daemons_of(self, kind: DaemonKind) -> tuple[ServiceDaemon, ...]:
        return tuple(daemon for daemon in self.daemons if daemon.kind is kind)

    def mappings_of(self, spec: str) -> tuple[ImageMapping, ...]:
        return self._mappings_by_spec.get(spec, ())

    def image_stale_reason(self, image: RbdImage) -> str:
        """Return why the image or one of its mappings is from an earlier listing, or "" if both are current."""
        mappings = self.mappings_of(image.spec)
        host_errors = [host.error for mapping in mappings for host in self.hosts if host.node == mapping.node]
        return self.image_errors.get(image.pool) or next(filter(None, host_errors), "")

    def placement_groups_of(self, pool: Pool) -> list[PlacementGroups]:
        return [groups for groups in self.placement_groups if groups.pool_id == pool.id]

    def node_with_address(self, ip: str) -> str:
        return next((host.node for host in self.hosts if ip in host.addresses), "")

    def flags_of(self, osd: Osd) -> frozenset[str]:
        """Return all flags that apply to an OSD, wherever they are set."""
        return self.flags | osd.inherited_flags | osd.flags

    def has_release_since(self, major: int) -> bool:
        """Return whether any daemon runs this major release or a later one."""
        numbers = (version.partition(".")[0] for version in self.versions)
        return any(number.isdecimal() and int(number) >= major for number in numbers)

    @cached_property
    def running_osd_ids(self) -> frozenset[int]:
        return frozenset(osd.id for osd in self.osds if osd.is_up)

    @property
    def is_paused(self) -> bool:
        return not self.flags.isdisjoint({"pauserd", "pausewr"})

    @property
    def quorum_size(self) -> int:
        """How many monitors a quorum needs."""
        return len(self.monitors) // 2 + 1

    @cached_property
    def _mappings_by_spec(self) -> dict[str, tuple[ImageMapping, ...]]:
        by_spec: dict[str, tuple[ImageMapping, ...]] = {}
        for host in self.hosts:
            for mapping in host.mappings:
                by_spec[mapping.spec] = (*by_spec.get(mapping.spec, ()), mapping)
        return by_spec
