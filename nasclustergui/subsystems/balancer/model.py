"""Frozen data types that describe load balancers and virtual IPs."""

import re
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field, fields
from enum import StrEnum
from operator import attrgetter
from typing import Any

from nasclustergui.core.port_redirects import PortRedirect
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.core.stored import stored_as
from nasclustergui.subsystems.balancer.following.model import (
    ADDED_SERVER_PREFIX,
    ServiceFollower,
    ServiceFollowerSettings,
)

DRIVER = "balancer"


class AdminState(StrEnum):
    """The states that HAProxy's `set server … state` accepts."""

    READY = "ready"
    DRAIN = "drain"  # no new clients
    MAINT = "maint"  # no traffic and no health checks


class ServerStatus(StrEnum):
    """The status of a backend server in HAProxy."""

    # The values appear in recordings and JSON output and must not change.
    UP = "up"
    DOWN = "down"
    DRAIN = "drain"  # keeps its sessions, gets no new ones
    MAINT = "maint"
    NOLB = "nolb"  # its health check asks for no new clients (http-check disable-on-404)
    UNCHECKED = "unchecked"  # has no health check, so it gets traffic whether or not it responds
    NOT_LOADED = "unread"  # in the configuration file, but not in the running HAProxy


SERVING_STATUSES = (ServerStatus.UP, ServerStatus.UNCHECKED)
# With this `priority_drop_on_failure`, a router enters the FAULT state and releases the virtual IP.
FAULT_PRIORITY_DROP = 255


@dataclass(frozen=True, kw_only=True)
class Traffic:
    """HAProxy's traffic counters, summed over all HAProxy nodes.

    Attributes:
        sessions, rate: Current sessions, and new sessions per second.
        errors: Failed server connections and aborted responses. This and the totals below count since HAProxy started.
        requests: Answered requests; sessions where HAProxy does not inspect the traffic.
        failed: Requests answered with 5xx.
        bytes_in, bytes_out: Bytes from and to clients.
        response: Milliseconds until a server responds or accepts the connection, averaged over the last 1024; 0 if
            none.
        queued, queue_peak: Requests that are waiting for a free connection, and the highest number so far.
        retries, redispatches: Connections retried on the same server, and on another one.
        limit: The maximum number of concurrent sessions; 0 for no limit.
    """

    sessions: int = 0
    rate: int = 0
    errors: int = 0
    requests: int = 0
    failed: int = 0
    bytes_in: int = 0
    bytes_out: int = 0
    response: float = 0.0
    queued: int = 0
    queue_peak: int = 0
    retries: int = 0
    redispatches: int = 0
    limit: int = 0

    @staticmethod
    def sum_counters(parts: Collection[Traffic]) -> dict[str, Any]:
        """Return the combined counters by field name. The response time is weighted by the number of requests."""
        totals = {counter.name: sum(map(attrgetter(counter.name), parts)) for counter in fields(Traffic)}
        total_response_time = sum(part.requests * part.response for part in parts)
        totals["response"] = total_response_time / max(totals["requests"], 1)
        totals["queue_peak"] = max((part.queue_peak for part in parts), default=0)
        return totals


@stored_as(
    zero_weight_hosts="zero_weight_on",
    resolved_address="resolved",
    seconds_in_status="since",
    check_status="check",
    status="standing",
    differing_statuses="elsewhere",
)
@dataclass(frozen=True)
class BackendServer(Traffic):
    """A backend server, merged over all HAProxy nodes.

    Attributes:
        address: For example "10.0.0.11:8080" or "/run/app.sock".
        node: The node that has this address; "" if it is not in the profile.
        check_status: HAProxy's code for the last health check result ("L7STS 503", "L4CON"); "" if there is none.
        seconds_in_status: Seconds in the current status; None if unknown.
        weight: None if unknown.
        differing_statuses: The status on each HAProxy node that disagrees with the others.
        resolved_address: The address that the running HAProxy connects to; "" if it does not report one.
        zero_weight_hosts: The HAProxy nodes that give it weight 0 while others do not.
        downtime: Seconds that it has been down since HAProxy started.
        is_unresolved: Whether an HAProxy put it into MAINT because its host name cannot be resolved.
    """

    name: str
    address: str = ""
    node: str = ""
    status: ServerStatus = ServerStatus.NOT_LOADED
    check_status: str = ""
    seconds_in_status: float | None = None
    weight: int | None = None
    backup: bool = False
    differing_statuses: Mapping[str, ServerStatus] = field(default_factory=dict)
    resolved_address: str = ""
    zero_weight_hosts: tuple[str, ...] = ()
    downtime: int = 0
    is_unresolved: bool = False

    @property
    def is_serving(self) -> bool:
        """Whether it gets new clients, according to most HAProxy nodes."""
        return self.status in SERVING_STATUSES and self.weight != 0

    @property
    def is_discovered(self) -> bool:
        """Whether it exists only at runtime, as an instance of the service that its load balancer follows."""
        return self.name.startswith(ADDED_SERVER_PREFIX)

    @property
    def is_taken_out(self) -> bool:
        """Whether an administrator, or the server itself with NOLB, has asked that it gets no new clients."""
        return self.status in (ServerStatus.DRAIN, ServerStatus.NOLB, ServerStatus.MAINT)

    @property
    def all_statuses(self) -> set[ServerStatus]:
        """The statuses that it has on any HAProxy node."""
        return {self.status, *self.differing_statuses.values()}

    def status_on(self, host: str) -> ServerStatus:
        return self.differing_statuses.get(host, self.status)

    def is_serving_on(self, host: str) -> bool:
        """Return whether HAProxy on the given node sends it new clients."""
        has_weight = host not in self.zero_weight_hosts if self.zero_weight_hosts else self.weight != 0
        return has_weight and self.status_on(host) in SERVING_STATUSES


@dataclass(frozen=True)
class Balancer(Traffic):
    """A load balancer: a `listen` section, or a `backend` with the frontends that route to it.

    Attributes:
        name: The name of the section with the servers.
        frontend: The name of the section with the binds; the same as `name` for a `listen`.
        binds: For example "10.0.0.100:8080" or "*:443".
        path: A prefix such as "/api" if only requests below it are routed here.
        other_paths: Further prefixes that are routed here, such as "/b" for `path_beg /a /b`.
        mode: "http" or "tcp".
        balance: The algorithm; "" for HAProxy's default.
        line: The 1-based line number of its section; 0 if it exists only in the running HAProxy.
        downtime: Seconds without any available server since HAProxy started.
    """

    name: str
    frontend: str = ""
    binds: tuple[str, ...] = ()
    path: str = ""
    mode: str = "http"
    balance: str = ""
    servers: tuple[BackendServer, ...] = ()
    line: int = 0
    downtime: int = 0
    other_paths: tuple[str, ...] = ()

    @property
    def paths_text(self) -> str:
        """All path prefixes for display, such as "/a, /b"."""
        return ", ".join((self.path, *self.other_paths))

    @property
    def serving_servers(self) -> tuple[BackendServer, ...]:
        """The servers that get new clients."""
        return tuple(server for server in self.servers if server.is_serving)

    @property
    def unresolved_servers(self) -> tuple[BackendServer, ...]:
        """The servers whose host name cannot be resolved, without the spare slots of a `server-template`."""
        resolved_addresses = {server.address for server in self.servers if not server.is_unresolved}
        return tuple(server for server in self.servers if server.address not in resolved_addresses)

    @property
    def is_loaded(self) -> bool:
        """Whether it is loaded in a running HAProxy."""
        return any(server.status is not ServerStatus.NOT_LOADED for server in self.servers)

    @property
    def is_down(self) -> bool:
        """Whether it is loaded, but none of its servers gets clients."""
        return not self.serving_servers and self.is_loaded

    @property
    def address(self) -> str:
        """The address that clients use, such as "10.0.0.100:8080/api"."""
        return ", ".join(self.binds) + self.paths_text


@dataclass(frozen=True)
class Frontend:
    """A `frontend`, or the client side of a `listen`, summed over all HAProxy nodes.

    Attributes:
        status: "OPEN", "FULL", "PAUSED" or "STOP"; "" if no running HAProxy has loaded it.
        sessions, rate: Current sessions, and new sessions per second.
        limit: The maximum number of concurrent sessions.
        requests, denied, request_errors: Totals since HAProxy started.
    """

    name: str
    binds: tuple[str, ...] = ()
    mode: str = ""
    status: str = ""
    sessions: int = 0
    limit: int = 0
    rate: int = 0
    requests: int = 0
    denied: int = 0
    request_errors: int = 0
    bytes_in: int = 0
    bytes_out: int = 0


@dataclass(frozen=True)
class Certificate:
    """A TLS certificate on a node. `expires` is a Unix time."""

    node: str
    path: str
    expires: float
    subject: str = ""


@stored_as(expires_at="ends")
@dataclass(frozen=True)
class PendingConfig:
    """A new configuration that is rolled back automatically unless it is confirmed.

    Attributes:
        title: A description of the change.
        since, expires_at: Unix times, by the clock of the HAProxy node.
    """

    title: str
    since: float
    expires_at: float


@stored_as(idle_percent="idle", session_rate="request_rate")
@dataclass(frozen=True)
class HaproxyLoad:
    """The load of one HAProxy process.

    Attributes:
        session_rate: New sessions per second, summed over its backends. The name is part of the JSON output.
        maxconn: Its connection limit.
        idle_percent: Its idle time in percent.
    """

    session_rate: int
    connections: int
    maxconn: int
    connection_rate: int
    idle_percent: int


@stored_as(
    service_followers="followers",
    listening_addresses="listening",
    lacks_admin_socket="read_only",
    config_files="files",
    needs_reload="stale",
    raw_config="text",
    pending_config="trial",
    rollback_message="reverted",
)
@dataclass(frozen=True)
class HaproxyNode:
    """A node that runs HAProxy.

    Attributes:
        version: For example "2.6.12"; "" if HAProxy is not installed.
        running: Whether the systemd service is active.
        uptime: In seconds.
        error: A sentence that says why the node could not be read.
        raw_config: The configuration; b"" if it could not be read. If HAProxy loads several files, each
            file after the first
            begins with a line ".file PATH".
        needs_reload: Whether the file was modified after HAProxy loaded it.
        pending_config: The configuration that is pending confirmation, if any.
        rollback_message: Why the node automatically rolled back the last unconfirmed configuration; "" if it did not.
        load: None if HAProxy is not running.
        config_files: The paths that HAProxy loads, in order.
        variables: The environment variables that addresses in the files refer to.
        lacks_admin_socket: Whether none of its stats sockets has `level admin`.
        listening_addresses: The TCP addresses on which any process of the node listens; up to a minute old.
        service_followers: The programs that keep load balancers in step with registered services.
        is_hung: Whether HAProxy accepts a connection to its stats socket, but does not reply.
        open_frontends: The frontends that accept clients, which excludes paused ones.
    """

    node: str
    version: str = ""
    running: bool = False
    uptime: float | None = None
    error: str = ""
    raw_config: bytes = field(default=b"", repr=False)
    needs_reload: bool = False
    pending_config: PendingConfig | None = None
    rollback_message: str = ""
    load: HaproxyLoad | None = None
    config_files: tuple[str, ...] = ()
    variables: Mapping[str, str] = field(default_factory=dict, repr=False)
    lacks_admin_socket: bool = False
    listening_addresses: tuple[str, ...] = field(default=(), repr=False)
    service_followers: tuple[ServiceFollower, ...] = ()
    is_hung: bool = False
    open_frontends: tuple[str, ...] = field(default=(), repr=False)

    def service_follower(self, balancer: str) -> ServiceFollower | None:
        return next((follower for follower in self.service_followers if follower.balancer == balancer), None)


@stored_as(
    priority_drop_on_failure="failure_drop",
    has_config_mismatch="mismatched",
    holds_address="holds",
    base_priority="base",
)
@dataclass(frozen=True)
class VrrpRouter:
    """The VRRP router (keepalived) of one node for one virtual IP.

    Attributes:
        state: "master", "backup" or "fault"; "" if keepalived is not running.
        holds_address: Whether the virtual IP is on this node.
        priority, base_priority: The effective and the configured priority.
        instance: The name of its `vrrp_instance` on this node; "" if it is the name of the virtual IP.
        has_config_mismatch: Whether its router ID or addresses differ from those of the other nodes.
        nopreempt: Whether it takes over the virtual IP only from a node that has failed.
        priority_drop_on_failure: How far its priority drops when all tracked checks fail; 0 if it tracks
            nothing, or `FAULT_PRIORITY_DROP`.
    """

    node: str
    state: str = ""
    holds_address: bool = False
    priority: int = 0
    base_priority: int = 0
    instance: str = ""
    has_config_mismatch: bool = False
    nopreempt: bool = False
    priority_drop_on_failure: int = FAULT_PRIORITY_DROP


@dataclass(frozen=True)
class VirtualIp:
    """An IP address that fails over between nodes: a `vrrp_instance`.

    Attributes:
        addresses: For example "10.0.0.100/24".
        router_id: 1 to 255, unique in the network.
        interface: The network interface on the nodes.
    """

    name: str
    addresses: tuple[str, ...]
    router_id: int
    interface: str = ""
    routers: tuple[VrrpRouter, ...] = ()

    @property
    def standby_nodes(self) -> tuple[str, ...]:
        """The backup nodes that could take over the virtual IP and keep it."""
        backups = (router for router in self.routers if router.state == "backup" and not router.holds_address)
        return tuple(
            router.node
            for router in backups
            if router.priority >= router.base_priority and not router.has_config_mismatch
        )

    @property
    def ips(self) -> tuple[str, ...]:
        """The addresses without their prefix lengths."""
        return tuple(address.partition("/")[0] for address in self.addresses)

    def successor(self, without: Collection[str] = ()) -> VrrpRouter | None:
        """Return the standby that keepalived would elect if the holder and the nodes `without` were gone."""
        candidates = set(self.standby_nodes).difference(without)
        routers = (router for router in self.routers if router.node in candidates)
        return max(routers, key=lambda router: router.priority, default=None)

    def instance_on(self, node: str) -> str:
        """Return the name of its `vrrp_instance` on the given node."""
        return next((router.instance for router in self.routers if router.node == node), "") or self.name


@dataclass(frozen=True)
class ConfigError:
    """Why `service`, which is "HAProxy" or "keepalived", would reject its files at the next start."""

    node: str
    service: str
    reason: str


@stored_as(virtual_ips="addresses", keepalived_configs="vrrp", interface_addresses="links", vrrp_errors="vrrp_unknown")
@dataclass(frozen=True)
class BalancerState:
    """The state of all load balancers and virtual IPs at one point in time.

    Attributes:
        hosts: The HAProxy nodes, in profile order.
        keepalived_configs: Node → keepalived configuration (see `vrrp_source`); b"" if it has none.
        interface_addresses: Node → interface → the node's addresses on it, such as "10.0.0.11/24".
        vrrp_errors: Node → a sentence that says why its virtual IPs are unknown.
        certificates: The certificates that the running HAProxy processes use.
        cluster_store: The store of the cluster's keys, to notice followers that a switch has left behind.
        port_redirects: The ports that other services take in the packet filter. They are read only for plans.
        port_redirects_error: Why they could not be read.
    """

    hosts: tuple[HaproxyNode, ...] = ()
    balancers: tuple[Balancer, ...] = ()
    virtual_ips: tuple[VirtualIp, ...] = ()
    keepalived_configs: Mapping[str, bytes] = field(default_factory=dict, repr=False)
    interface_addresses: Mapping[str, Mapping[str, tuple[str, ...]]] = field(default_factory=dict, repr=False)
    vrrp_errors: Mapping[str, str] = field(default_factory=dict)
    frontends: tuple[Frontend, ...] = ()
    certificates: tuple[Certificate, ...] = ()
    cluster_store: StoreKind | None = None
    config_errors: tuple[ConfigError, ...] = ()
    port_redirects: tuple[PortRedirect, ...] = ()
    port_redirects_error: str = ""

    def host(self, node: str) -> HaproxyNode | None:
        return next((host for host in self.hosts if host.node == node), None)

    def haproxy_runs_on(self, node: str) -> bool:
        """Return whether HAProxy is known to be running on the given node."""
        return any(host.node == node and host.running and not host.error for host in self.hosts)

    def balancer(self, name: str) -> Balancer | None:
        return next((balancer for balancer in self.balancers if balancer.name == name), None)

    @property
    def service_followers(self) -> list[ServiceFollower]:
        return [follower for host in self.hosts for follower in host.service_followers]

    def service_follower_settings(self, balancer: str) -> ServiceFollowerSettings | None:
        """Return which service the load balancer follows, if any."""
        return next(
            (each.settings for each in self.service_followers if each.balancer == balancer and each.settings), None
        )

    def hosts_without_server(self, balancer: Balancer) -> tuple[str, ...]:
        """Return the nodes whose HAProxy runs the load balancer, but has no server to send its clients to."""
        return tuple(
            host.node
            for host in self.responding_hosts
            if host.running
            and not any(server.is_serving_on(host.node) for server in balancer.servers)
            and any(server.status_on(host.node) is not ServerStatus.NOT_LOADED for server in balancer.servers)
        )

    def clients_get_errors(self, balancer: Balancer) -> bool:
        """Return whether clients get an error for lack of a server. A node that only stands by has no clients."""
        routers = [router for vip in self.virtual_ips for router in vip.routers]
        holders = {router.node for router in routers if router.holds_address}
        standby_nodes = {router.node for router in routers} - holders
        return balancer.is_down or not standby_nodes.issuperset(self.hosts_without_server(balancer))

    def unassigned_ips(self, binds: Iterable[str]) -> tuple[str, ...]:
        """Return the bound IPv4 addresses that belong to no HAProxy node or virtual IP.

        The result is empty while any HAProxy node cannot be read.
        """
        links = [link_addresses for node in self.interface_addresses.values() for link_addresses in node.values()]
        assigned = {
            ip.partition("/")[0]
            for addresses in (*links, *(vip.addresses for vip in self.virtual_ips))
            for ip in addresses
        }
        all_known = bool(assigned) and self.interface_addresses.keys() >= {host.node for host in self.hosts}
        # Explicit IPv4 addresses, except for wildcard and loopback ones.
        ips = dict.fromkeys(re.findall(r"(?<![^\s])(?!0|127\.)[\d.]+(?=:)", " ".join(binds)))
        return tuple(ip for ip in ips if all_known and ip not in assigned)

    @property
    def responding_hosts(self) -> tuple[HaproxyNode, ...]:
        """The HAProxy nodes that responded."""
        return tuple(host for host in self.hosts if not host.error)

    @property
    def configurable_hosts(self) -> tuple[HaproxyNode, ...]:
        """The nodes that can be changed: they responded and have HAProxy installed."""
        return tuple(host for host in self.responding_hosts if host.version)

    @property
    def hosts_with_config_drift(self) -> tuple[HaproxyNode, ...]:
        """The usable nodes whose configuration differs from that of the first one."""
        return tuple(
            host for host in self.configurable_hosts if host.raw_config != self.configurable_hosts[0].raw_config
        )
