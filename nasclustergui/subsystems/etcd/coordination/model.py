"""Leases, locks, elections, service registrations and heartbeats as read from etcd."""

import math
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from datetime import datetime
from typing import NamedTuple

from nasclustergui.core.errors import NasError
from nasclustergui.keyvalue.grouping import group_entries
from nasclustergui.remote.etcd.leases import LeaseInfo
from nasclustergui.remote.keyvalue.types import KeyValue

NODES_PREFIX = b"/cluster/nodes/"
SERVICES_PREFIX = b"/cluster/services/"


@dataclass(frozen=True)
class Contender:
    """A holder or waiter of a lock or election: a key NAME/LEASE, as in etcd's `concurrency` package."""

    key: bytes
    lease: int  # the key expires with this lease
    create_revision: int  # the lowest in a queue is the holder or leader
    value: bytes = b""  # b"" for a lock; the candidate's value in an election
    remaining_ttl: int | None = None  # remaining TTL in seconds, None if unknown
    granted_ttl: int | None = None  # granted TTL in seconds, None if unknown


@dataclass(frozen=True)
class ContenderQueue:
    """A lock or election with its contenders in order. `error` is set if the order could not be read."""

    name: str
    contenders: tuple[Contender, ...]
    error: str = ""

    @property
    def is_election(self) -> bool:
        """Whether this is an election. The only difference from a lock is that candidates have a value."""
        return any(contender.value for contender in self.contenders)

    @property
    def owner(self) -> Contender | None:
        """The lock holder or leader, or None if the order is unknown."""
        return self.contenders[0] if self.contenders and not self.error else None


@dataclass(frozen=True)
class ServiceRegistration:
    """The fields under `/cluster/services/NAME/`. If `leased`, the registration expires with its owner."""

    name: str
    fields: Mapping[str, str] = field(default_factory=dict)
    leased: bool = False


@dataclass(frozen=True)
class NodeHeartbeat:
    """A node's registration under `/cluster/nodes/NAME/`."""

    node: str
    ip: str = ""
    role: str = ""
    status: str = ""
    timestamp: str = ""  # the value of `last_heartbeat`, as the node wrote it
    revision: int = 0  # revision of that key; changes with each heartbeat
    lease: int = 0  # the lease of its keys, 0 for none
    remaining_ttl: int | None = None  # remaining TTL in seconds, None if unknown
    granted_ttl: int | None = None  # granted TTL in seconds, None if unknown


@dataclass(frozen=True)
class CoordinationState:
    """All coordination data at one point in time."""

    read_at: float  # Unix time
    leases: tuple[LeaseInfo, ...] = ()  # sorted by ID
    contender_queues: tuple[ContenderQueue, ...] = ()
    services: tuple[ServiceRegistration, ...] = ()
    heartbeats: tuple[NodeHeartbeat, ...] = ()
    leases_error: NasError | None = None
    services_error: NasError | None = None
    heartbeats_error: NasError | None = None
    omitted_lease_count: int = 0  # number of leases beyond the limit that were not read
    only_readable_leases: bool = False  # only leases of keys that this user may read are listed


def lock_or_election_name(key: bytes, lease: int) -> bytes:
    """Return the name of the lock or election that the key belongs to, or b"" if it is not such a key."""
    name, slash, suffix = key.rpartition(b"/")
    return name if slash and suffix.lstrip(b"0") == f"{lease:x}".encode() else b""


def parse_services(items: Iterable[KeyValue]) -> tuple[ServiceRegistration, ...]:
    """Parse the keys under SERVICES_PREFIX, sorted by name."""
    services = []
    for name, keys in group_entries(items, SERVICES_PREFIX).items():
        fields = {entry: kv.text for entry, kv in keys.items()}
        services.append(ServiceRegistration(name, fields, leased=any(kv.lease for kv in keys.values())))
    return tuple(services)


def parse_heartbeats(items: Iterable[KeyValue], leases: Mapping[int, LeaseInfo]) -> tuple[NodeHeartbeat, ...]:
    """Parse the keys under NODES_PREFIX, sorted by name. `leases` provides their TTLs."""
    nodes = group_entries(items, NODES_PREFIX).items()
    return tuple(_parse_heartbeat(name, keys, leases) for name, keys in nodes if set(keys) != {"replaced_by"})


def _parse_heartbeat(name: str, keys: Mapping[str, KeyValue], leases: Mapping[int, LeaseInfo]) -> NodeHeartbeat:
    texts = {entry: keys[entry].text for entry in ("ip", "role", "status") if entry in keys}
    heartbeat = keys.get("last_heartbeat", KeyValue(b"", b""))
    lease = next((kv.lease for kv in (heartbeat, *keys.values()) if kv.lease), 0)
    lease_info = leases.get(lease)
    return NodeHeartbeat(
        name,
        **texts,
        timestamp=heartbeat.text,
        revision=heartbeat.mod_revision,
        lease=lease,
        remaining_ttl=lease_info.remaining_ttl if lease_info else None,
        granted_ttl=lease_info.granted_ttl if lease_info else None,
    )


@dataclass(frozen=True)
class HeartbeatAge:
    """The age of a node's last heartbeat. All values are in seconds."""

    seconds_since_change: float | None = None  # since the application saw it change; None until it has seen a change
    min_age_seconds: float = 0.0  # how long the same heartbeat has been observed: a lower bound
    # according to the node's timestamp; negative if its clock is ahead, None if unparsable
    timestamp_age: float | None = None
    clock_offset: float | None = None  # offset of the node's clock at the last change; None if unknown
    # the lease's TTL; since the lease is alive, an older timestamp only indicates clock skew
    limit: float | None = None

    @property
    def estimated_seconds(self) -> float | None:
        """The best estimate of the age, or None. The node's timestamp is used only if it is plausible."""
        if self.seconds_since_change is not None:
            return self.seconds_since_change
        limit = self.limit if self.limit is not None else math.inf
        if self.timestamp_age is not None and 0 <= self.timestamp_age <= limit:
            return max(self.min_age_seconds, self.timestamp_age)
        return self.min_age_seconds if self.min_age_seconds > limit else None


@dataclass
class _Observation:
    revision: int
    seen_at: float
    change_seen: bool = False
    clock_offset: float | None = None


class HeartbeatTracker:
    """Tracks when each heartbeat was seen to change. Call `update` every few seconds."""

    def __init__(self) -> None:
        self._seen: dict[str, _Observation] = {}

    def update(self, heartbeats: Iterable[NodeHeartbeat], monotonic: float, unix_time: float) -> None:
        """Record the current heartbeats, given this workstation's monotonic time and Unix time."""
        observations: dict[str, _Observation] = {}
        for heartbeat in heartbeats:
            before = self._seen.get(heartbeat.node)
            if before is not None and before.seen_at > monotonic:  # playback jumped back in time
                before = None
            if before is not None and before.revision == heartbeat.revision:
                observations[heartbeat.node] = before
                continue
            timestamp = parse_timestamp(heartbeat.timestamp)
            clock_offset = timestamp - unix_time if before is not None and timestamp is not None else None
            observations[heartbeat.node] = _Observation(
                heartbeat.revision, seen_at=monotonic, change_seen=before is not None, clock_offset=clock_offset
            )
        self._seen = observations

    def age(self, heartbeat: NodeHeartbeat, monotonic: float, unix_time: float) -> HeartbeatAge:
        seen = self._seen.get(heartbeat.node)
        timestamp = parse_timestamp(heartbeat.timestamp)
        timestamp_age = unix_time - timestamp if timestamp is not None else None
        if seen is None:
            return HeartbeatAge(timestamp_age=timestamp_age, limit=heartbeat.granted_ttl)
        unchanged = monotonic - seen.seen_at
        return HeartbeatAge(
            seconds_since_change=unchanged if seen.change_seen else None,
            min_age_seconds=unchanged,
            timestamp_age=timestamp_age,
            clock_offset=seen.clock_offset,
            limit=heartbeat.granted_ttl,
        )


def parse_timestamp(text: str) -> float | None:
    """Parse an ISO 8601 time with an offset, such as "2026-01-01T00:00:00Z", or a number of seconds, as Unix time."""
    try:
        if text.replace(".", "", 1).isdecimal() and text.isascii():
            return float(text)
        parsed = datetime.fromisoformat(text.strip())
    except ValueError:
        return None
    return parsed.timestamp() if parsed.tzinfo is not None else None


class QueueEntry(NamedTuple):
    """The contender behind a row of the lock table."""

    queue: ContenderQueue
    contender: Contender
    held_by_this_app: bool
