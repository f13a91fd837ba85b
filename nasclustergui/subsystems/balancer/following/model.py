"""The settings and status of the followers on the HAProxy nodes."""

from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.core.store_kind import StoreKind
from nasclustergui.core.stored import stored_as

ADDED_SERVER_PREFIX = "discovered-"  # Must match resources/services/haproxy_backend.py


class FollowerStatus(StrEnum):
    OK = "ok"
    STARTING = "starting"
    STOPPED = "stopped"
    STORE_FAILED = "store-failed"
    NO_INSTANCES = "no-instances"
    UNRESOLVED = "unresolved"
    NONE_UP = "none-up"
    HAPROXY_FAILED = "haproxy-failed"


@dataclass(frozen=True)
class ServiceFollowerSettings:
    """The content of a follower's settings file.

    Attributes:
        store: Where the service is registered.
        server_options: Those of the servers that the follower adds.
        cluster_store: The store of the cluster's keys when the follower was set up.
    """

    service: str
    store: StoreKind
    server_options: str = ""
    cluster_store: StoreKind | None = None

    def uses_former_store(self, current: StoreKind | None) -> bool:
        """Return whether the cluster has since switched away from the store that the follower reads."""
        return self.store is self.cluster_store and current not in (None, self.store)


@stored_as(excluded_servers="excluded")
@dataclass(frozen=True)
class ServiceFollower:
    """The follower of one load balancer on one node.

    Attributes:
        settings: None if its settings file is damaged.
        details: The error of the store or of HAProxy.
        excluded_servers: The servers that it has taken out, because they are not healthy instances.
    """

    balancer: str
    node: str
    settings: ServiceFollowerSettings | None = None
    status: FollowerStatus = FollowerStatus.STOPPED
    details: str = ""
    excluded_servers: tuple[str, ...] = ()


@dataclass(frozen=True)
class FollowerPrerequisites:
    """What the HAProxy nodes lack for a follower.

    Attributes:
        uses_heartbeat_role: Whether a node logs in to etcd with the heartbeat's role, which needs another permission.
    """

    nodes_without_python: tuple[str, ...] = ()
    nodes_without_etcd_login: tuple[str, ...] = ()
    nodes_without_consul_login: tuple[str, ...] = ()
    uses_heartbeat_role: bool = False
    nodes_with_newer_agent: tuple[str, ...] = ()
