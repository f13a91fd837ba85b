"""The state of one Consul datacenter. Nodes have Consul's names; `profile_node` is the name in the profile, or ""."""

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from functools import cached_property

from nasclustergui.core.store_kind import StoreKind
from nasclustergui.core.stored import stored_as
from nasclustergui.keyvalue.nodes.model import NodeRecords

SERF_CHECK = "serfHealth"
NODE_MAINTENANCE_CHECK = "_node_maintenance"
SERVICE_MAINTENANCE_PREFIX = "_service_maintenance:"
SERVER_SERVICE = "consul"  # The leader registers each server as an instance of this service.
DEFAULT_GOSSIP_PORT = 8301


class CheckStatus(StrEnum):
    """In increasing order of precedence. Without a leader, nothing is known to be passing."""

    PASSING = "passing"
    UNKNOWN = "unknown"
    WARNING = "warning"
    CRITICAL = "critical"
    MAINTENANCE = "maintenance"

    @property
    def is_failing(self) -> bool:
        return self in (CheckStatus.WARNING, CheckStatus.CRITICAL)


class MemberStatus(StrEnum):
    """An agent's status in the gossip pool. Autopilot turns a failed server into one that has left."""

    ALIVE = "alive"
    LEAVING = "leaving"
    LEFT = "left"
    FAILED = "failed"
    UNKNOWN = "unknown"


class AclResource(StrEnum):
    NODE = "node"
    SERVICE = "service"
    SESSION = "session"
    KEY = "key"
    OPERATOR = "operator"


@stored_as(restricted_resources="restricted")
@dataclass(frozen=True)
class TokenAccess:
    """What the token may read. Consul silently omits entries from lists of the `restricted_resources`.

    With `rights_unknown`, Consul cannot be asked, and all resources count as restricted.
    """

    acls_enabled: bool = False
    has_token: bool = False
    restricted_resources: tuple[AclResource, ...] = ()
    rights_unknown: bool = False

    def can_read_all(self, *resources: AclResource) -> bool:
        return not any(resource in self.restricted_resources for resource in resources)


@dataclass(frozen=True)
class ConsulCheck:
    """A health check of a service instance or, without `service_id`, of a node. Its `output` can be 5 minutes old."""

    node: str
    id: str
    name: str
    status: CheckStatus
    output: str = ""
    notes: str = ""
    type: str = ""
    service_id: str = ""
    service_name: str = ""

    @property
    def is_run_by_agent(self) -> bool:
        return self.id != SERF_CHECK and self.status is not CheckStatus.MAINTENANCE


def combined_status(checks: Iterable[ConsulCheck]) -> CheckStatus:
    return max((check.status for check in checks), key=list(CheckStatus).index, default=CheckStatus.PASSING)


def find_maintenance_check(checks: Iterable[ConsulCheck]) -> ConsulCheck | None:
    """Return the check that stands for maintenance mode. Its `notes` are the reason."""
    return next((check for check in checks if check.status is CheckStatus.MAINTENANCE), None)


@dataclass(frozen=True)
class ConsulInstance:
    """An instance of the service `name`. Its `status` combines its own `checks` with those of its node."""

    node: str
    id: str
    name: str
    address: str = ""
    port: int = 0
    tags: tuple[str, ...] = ()
    status: CheckStatus = CheckStatus.PASSING
    checks: tuple[ConsulCheck, ...] = ()

    @property
    def is_available(self) -> bool:
        """Whether Consul's DNS returns it by default."""
        return self.status in (CheckStatus.PASSING, CheckStatus.WARNING)

    @property
    def is_unchecked(self) -> bool:
        """Whether it passes only for lack of a check. The servers are checked through the gossip pool."""
        return self.status is CheckStatus.PASSING and not self.checks and self.name != SERVER_SERVICE


@dataclass(frozen=True)
class ConsulService:
    name: str
    instances: tuple[ConsulInstance, ...]

    @property
    def tags(self) -> tuple[str, ...]:
        return tuple(sorted({tag for instance in self.instances for tag in instance.tags}))

    @property
    def available_instances(self) -> tuple[ConsulInstance, ...]:
        return tuple(instance for instance in self.instances if instance.is_available)

    @property
    def is_unchecked(self) -> bool:
        return all(instance.is_unchecked for instance in self.instances)

    @property
    def status(self) -> CheckStatus:
        """Critical only if no instance is left. Instances in maintenance do not count."""
        statuses = {instance.status for instance in self.instances} - {CheckStatus.MAINTENANCE}
        if not statuses:
            return CheckStatus.MAINTENANCE
        return statuses.pop() if len(statuses) == 1 else CheckStatus.WARNING


@dataclass(frozen=True)
class ConsulNode:
    """A member of the gossip pool or a node of the catalog. One that is only in the catalog has an unknown `status`."""

    name: str
    address: str
    status: MemberStatus = MemberStatus.UNKNOWN
    profile_node: str = ""
    is_server: bool = False
    version: str = ""
    checks: tuple[ConsulCheck, ...] = ()

    @property
    def display_name(self) -> str:
        return self.profile_node or self.name

    @property
    def is_alive(self) -> bool:
        return self.status is MemberStatus.ALIVE

    @property
    def is_down(self) -> bool:
        return self.status not in (MemberStatus.ALIVE, MemberStatus.UNKNOWN)


@dataclass(frozen=True)
class ConsulServer:
    """A server, also one that is no longer in the Raft configuration.

    Attributes:
        address: Its Raft address, such as "10.0.0.1:8300".
        id: Its node ID.
        in_raft: Whether it is in the Raft configuration.
        autopilot_healthy: Whether it keeps up with the leader, or None if autopilot cannot be read.
    """

    name: str
    address: str
    id: str = ""
    status: MemberStatus = MemberStatus.UNKNOWN
    profile_node: str = ""
    version: str = ""
    in_raft: bool = False
    is_voter: bool = False
    is_leader: bool = False
    autopilot_healthy: bool | None = None
    gossip_port: int = DEFAULT_GOSSIP_PORT

    @property
    def port(self) -> int:
        """The port for Raft and for forwarded requests."""
        return int(self.address.rpartition(":")[2])

    @property
    def display_name(self) -> str:
        return self.profile_node or self.name

    @property
    def is_alive(self) -> bool:
        return self.status is MemberStatus.ALIVE

    @property
    def is_healthy_voter(self) -> bool:
        return self.is_voter and self.is_alive and self.autopilot_healthy is not False


@dataclass(frozen=True)
class BlockedPort:
    """A TCP port of the running server `target` to which the servers `sources` cannot connect, by display names."""

    target: str
    port: int
    sources: tuple[str, ...]


@dataclass(frozen=True)
class ConsulSession:
    """A session.

    Attributes:
        ttl: A duration such as "15s", or "".
        behavior: What happens to its locked keys when it ends: "release" or "delete".
        locks: The keys that it holds, or None if they have not been read.
    """

    id: str
    name: str
    node: str
    ttl: str = ""
    behavior: str = "release"
    lock_delay_seconds: float = 0.0
    checks: tuple[str, ...] = ()
    locks: tuple[str, ...] | None = None


@stored_as(alive_server_count="alive_servers", server_count="servers")
@dataclass(frozen=True)
class Datacenter:
    """A datacenter and its servers in the WAN gossip pool. `server_count` is 0 if that pool cannot be read."""

    name: str
    server_count: int = 0
    alive_server_count: int = 0


@stored_as(
    own_lock_keys_by_session="own_sessions",
    split_brain_agents="split_agents",
    is_remote_datacenter="is_remote",
    token_access="access",
)
@dataclass(frozen=True)
class ConsulState:
    """One reading of a datacenter.

    Attributes:
        queried_agent: The profile node whose agent responded.
        is_remote_datacenter: Whether the requests were forwarded to another datacenter than the profile's.
        has_leader: If not, the instances, checks and sessions are the last that a server knew.
        bootstrap_expect: The number of servers with which the datacenter was set up, or 0.
        absent_agents: Nodes of the profile's Consul section that Consul does not know.
        split_brain_agents: Nodes of the profile that belong to a second cluster with a leader of its own.
        unsynced_agents: Nodes of the profile with failures that the catalog lacks. Those checks are the agent's.
        unlisted_services: The IDs of the instances that an agent has and the catalog lacks, by node of the profile.
        own_lock_keys_by_session: The key of each lock or leadership that this process has acquired, by session ID.
        node_records: The heartbeats, drains and maintenance of the cluster's nodes.
    """

    datacenter: str = ""
    queried_agent: str = ""
    is_remote_datacenter: bool = False
    has_leader: bool = False
    bootstrap_expect: int = 0
    token_access: TokenAccess = TokenAccess()
    datacenters: tuple[Datacenter, ...] = ()
    servers: tuple[ConsulServer, ...] = ()
    nodes: tuple[ConsulNode, ...] = ()
    absent_agents: tuple[str, ...] = ()
    split_brain_agents: tuple[str, ...] = ()
    unsynced_agents: tuple[str, ...] = ()
    unlisted_services: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    blocked_ports: tuple[BlockedPort, ...] = ()
    instances: tuple[ConsulInstance, ...] = ()
    sessions: tuple[ConsulSession, ...] = ()
    own_lock_keys_by_session: Mapping[str, str] = field(default_factory=dict)
    node_records: NodeRecords = field(default_factory=lambda: NodeRecords(StoreKind.CONSUL))
    read_at: float = 0.0

    @cached_property
    def services(self) -> Mapping[str, ConsulService]:
        by_name: dict[str, list[ConsulInstance]] = {}
        for instance in self.instances:
            by_name.setdefault(instance.name, []).append(instance)
        return {name: ConsulService(name, tuple(by_name[name])) for name in sorted(by_name)}

    @property
    def user_services(self) -> list[ConsulService]:
        """All services but the one that stands for the servers."""
        return [service for service in self.services.values() if service.name != SERVER_SERVICE]

    @cached_property
    def nodes_by_name(self) -> Mapping[str, ConsulNode]:
        return {node.name: node for node in self.nodes}

    @property
    def can_read_all_nodes(self) -> bool:
        return self.token_access.can_read_all(AclResource.NODE)

    def node_by_profile_name(self, profile_node: str) -> ConsulNode | None:
        return next((node for node in self.nodes if profile_node and node.profile_node == profile_node), None)

    def display_name(self, node: str) -> str:
        """Return the profile's name for one of Consul's node names, if it has one."""
        return self.nodes_by_name[node].display_name if node in self.nodes_by_name else node

    @property
    def checks(self) -> list[ConsulCheck]:
        node_checks = [check for node in self.nodes for check in node.checks]
        return node_checks + [check for instance in self.instances for check in instance.checks]

    def checks_affecting(self, instances: Collection[ConsulInstance]) -> list[ConsulCheck]:
        """Return the instances' own checks and those of their nodes."""
        names = {instance.node for instance in instances}
        node_checks = [check for node in self.nodes if node.name in names for check in node.checks]
        return [check for instance in instances for check in instance.checks] + node_checks

    @property
    def leader(self) -> ConsulServer | None:
        return next((server for server in self.servers if server.is_leader), None)

    @property
    def voters(self) -> list[ConsulServer]:
        return [server for server in self.servers if server.is_voter]

    @property
    def quorum_size(self) -> int:
        return len(self.voters) // 2 + 1

    @property
    def expected_server_count(self) -> int:
        return max(self.bootstrap_expect, len(self.servers))

    @property
    def all_voter_statuses_known(self) -> bool:
        """Whether the token may see the status of every voter."""
        return bool(self.voters) and all(voter.status is not MemberStatus.UNKNOWN for voter in self.voters)

    def healthy_voters(self, offline: Collection[str] = ()) -> list[ConsulServer]:
        """Return the healthy voters that are not on the `offline` nodes of the profile."""
        return [server for server in self.servers if server.is_healthy_voter and server.display_name not in offline]

    @property
    def failure_tolerance(self) -> int | None:
        """How many more servers may fail, or None if that is unknown."""
        if not self.has_leader:
            return 0
        return max(0, len(self.healthy_voters()) - self.quorum_size) if self.all_voter_statuses_known else None
