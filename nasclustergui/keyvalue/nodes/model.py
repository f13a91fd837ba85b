"""The records about nodes under /cluster/nodes/, in either store."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from nasclustergui.core.store_kind import StoreKind
from nasclustergui.core.stored import stored_as

NODES_PREFIX = "/cluster/nodes/"  # key prefix of node registrations, drains and maintenance markers


@dataclass(frozen=True)
class Registration:
    """The keys that a node writes to `/cluster/nodes/<name>/` under its lease. They expire with the lease."""

    name: str
    ip: str = ""
    role: str = ""
    status: str = ""
    last_heartbeat: str = ""
    replaced_by: str = ""  # written without a lease by `node replace`


@stored_as(pre_drain_settings="existing_settings", created_by="who", created_at="at", reason="why")
@dataclass(frozen=True)
class DrainMarker:
    """The marker `/cluster/nodes/<name>/drain`: no new work may be placed on the node, whether it is online or not."""

    node: str
    created_by: str = ""  # "user@host", "" if unknown
    created_at: float | None = None  # Unix time, None if unknown
    reason: str = ""  # free text, may be empty
    pre_drain_settings: tuple[str, ...] = ()  # what was set before the drain, and so stays set after it


@stored_as(nodes_on_old_store="stray_heartbeats")
@dataclass(frozen=True)
class NodeRecords:
    """One reading of the keys under `NODES_PREFIX`. Empty for a store that does not hold the cluster's keys.

    Attributes:
        has_leader: Whether the store has a leader, and so accepts writes.
        registrations: The nodes with a live lease, sorted by name. Also empty if they could not be read.
        expected_nodes: The profile's nodes, all of which should be registered.
        error: Why the keys could not be read, or "".
        hint: How to fix that error.
        login_refused: Whether the store rejected the login.
        last_roles: The role with which each node was last registered.
        drains: By node, as last read.
        pending_maintenance: By node, as last read. It has the format of a drain.
        nodes_on_old_store: The nodes that still register here although the cluster has switched to the other store.
    """

    store: StoreKind
    has_leader: bool = True
    registrations: tuple[Registration, ...] = ()
    expected_nodes: tuple[str, ...] = ()
    error: str = ""
    hint: str = ""
    login_refused: bool = False
    last_roles: Mapping[str, str] = field(default_factory=dict)
    drains: Mapping[str, DrainMarker] = field(default_factory=dict)
    pending_maintenance: Mapping[str, DrainMarker] = field(default_factory=dict)
    nodes_on_old_store: tuple[str, ...] = ()

    @property
    def registered_nodes(self) -> frozenset[str]:
        return frozenset(registration.name for registration in self.registrations)

    @property
    def unregistered_nodes(self) -> tuple[str, ...]:
        """The profile's nodes that send no heartbeat. Empty if that is unknown or no node is registered at all."""
        registered = self.registered_nodes
        if self.error or not registered:
            return ()
        return tuple(name for name in self.expected_nodes if name not in registered)
