"""What the nodes themselves tell about Consul's servers. None of it needs a leader or a token."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from nasclustergui.core.ip_addresses import host_of

DEFAULT_UNIT = "consul.service"
_START_MARGIN = 600.0  # Seconds that may pass between the survey and the start.


@dataclass(frozen=True)
class ServerMetadata:
    """A server's server_metadata.json.

    Attributes:
        age: The seconds since the server last ran, or None if the file is damaged, as after a power loss.
        max_age: Its server_rejoin_age_max, in seconds.
    """

    path: str
    age: float | None
    max_age: float

    @property
    def prevents_start(self) -> bool:
        return self.age is None or self.age + _START_MARGIN > self.max_age


@dataclass(frozen=True)
class AgentHost:
    """A reachable node with Consul.

    Attributes:
        raft_directory: Set only for a running server.
        unit: The systemd unit whose main process the server is, or "".
        owner: The "UID:GID" of the Raft directory.
        peers: The Raft addresses in this server's own configuration.
        api_error: Why the running agent did not respond, or "".
        metadata: Set only for a server that is stopped or has not opened its Raft log.
    """

    node: str
    addresses: tuple[str, ...]
    is_running: bool = False
    raft_directory: str = ""
    unit: str = ""
    owner: str = ""
    node_id: str = ""
    leader: str = ""
    peers: tuple[str, ...] = ()
    api_error: str = ""
    metadata: ServerMetadata | None = None

    @property
    def refuses_to_start(self) -> bool:
        """Its process may exist nevertheless, and keep logging the refusal."""
        return self.metadata is not None and self.metadata.prevents_start

    def has_address(self, raft_address: str) -> bool:
        return host_of(raft_address) in self.addresses

    @property
    def raft_address(self) -> str:
        """Empty unless it is a running server that is in its own configuration. A new or wiped one is not."""
        return next(filter(self.has_address, self.peers), "")


@dataclass(frozen=True)
class QuorumSurvey:
    """The nodes with Consul, the errors of unreachable nodes, and the profile's node names by host."""

    hosts: tuple[AgentHost, ...]
    errors: Mapping[str, str] = field(default_factory=dict)
    node_names: Mapping[str, str] = field(default_factory=dict)

    @property
    def leader(self) -> str:
        return next((host.leader for host in self.hosts if host.leader), "")

    @property
    def peers(self) -> list[str]:
        """The Raft addresses that any running server knows."""
        return sorted({peer for host in self.hosts for peer in host.peers})

    @property
    def survivors(self) -> tuple[AgentHost, ...]:
        return tuple(host for host in self.hosts if host.raft_address)

    @property
    def missing_peers(self) -> list[str]:
        running = {host.raft_address for host in self.survivors}
        return [peer for peer in self.peers if peer not in running]

    @property
    def stopped_hosts(self) -> tuple[AgentHost, ...]:
        """The stopped servers or, if no server is left to tell which they are, all stopped agents."""
        stopped = (host for host in self.hosts if not host.is_running or host.refuses_to_start)
        return tuple(host for host in stopped if not self.peers or any(map(host.has_address, self.peers)))

    @property
    def outdated_hosts(self) -> tuple[AgentHost, ...]:
        """The servers that stopped so long before the others that they may have been removed from the cluster."""
        if self.peers:
            return ()
        ages = [
            (host, host.metadata.age, host.metadata.max_age)
            for host in self.stopped_hosts
            if host.metadata and host.metadata.age is not None
        ]
        shortest = min((age for _host, age, _max_age in ages), default=0.0)
        return tuple(host for host, age, max_age in ages if host.refuses_to_start and age - shortest > max_age)

    @property
    def has_running_majority(self) -> bool:
        """Whether enough servers run by the configuration of each. One that autopilot removed has an older one."""
        running = {host.raft_address for host in self.survivors}
        return bool(running) and all(2 * len(running & set(host.peers)) > len(host.peers) for host in self.survivors)

    def name_of(self, raft_address: str) -> str:
        reachable = (host.node for host in self.hosts if host.has_address(raft_address))
        return next(reachable, self.node_names.get(host_of(raft_address), raft_address))
