"""The settings and status of the followers on the HAProxy nodes."""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.core.store_kind import StoreKind

ADDED_SERVER_PREFIX = "discovered-"  # Must match resources/services/haproxy_backend.py


class FollowerStatus(StrEnum):
    OK = "ok"
    STARTING = "starting"
    STOPPED = "stopped"
    STORE_FAILED = "store-failed"
    NO_INSTANCES = "no-instances"
    HAPROXY_FAILED = "haproxy-failed"


@dataclass(frozen=True)
class FollowSettings:
    """The content of a follower's settings file. `server_options` are those of the servers that it adds."""

    service: str
    store: StoreKind
    server_options: str = ""


@dataclass(frozen=True)
class Follower:
    """The follower of one load balancer on one node.

    Attributes:
        settings: None if its settings file is damaged.
        details: The error of the store or of HAProxy.
        excluded: The servers that it has taken out, because they are not healthy instances.
    """

    balancer: str
    node: str
    settings: FollowSettings | None = None
    status: FollowerStatus = FollowerStatus.STOPPED
    details: str = ""
    excluded: tuple[str, ...] = ()


@dataclass(frozen=True)
class FollowerPrerequisites:
    """What the HAProxy nodes lack for a follower.

    Attributes:
        uses_heartbeat_role: Whether a node logs in to etcd with the heartbeat's role, which needs another permission.
    """

    without_python: tuple[str, ...] = ()
    without_etcd_login: tuple[str, ...] = ()
    without_consul_login: tuple[str, ...] = ()
    uses_heartbeat_role: bool = False
