"""What the nodes themselves tell about Consul's servers. None of it needs a leader or a token."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from nasclustergui.subsystems.consul.parse import host_of

DEFAULT_UNIT = "consul.service"


@dataclass(frozen=True)
class AgentHost:
    """A reachable node with Consul.

    Attributes:
        raft_directory: Set only for a running server.
        unit: The systemd unit whose main process the server is, or "".
        owner: The "UID:GID" of the Raft directory.
        peers: The Raft addresses in this server's own configuration.
        api_error: Why the running agent did not respond, or "".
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
        stopped = (host for host in self.hosts if not host.is_running)
        return tuple(host for host in stopped if not self.peers or any(map(host.has_address, self.peers)))

    @property
    def has_running_majority(self) -> bool:
        """Whether enough servers run by the configuration of each. One that autopilot removed has an older one."""
        running = {host.raft_address for host in self.survivors}
        return bool(running) and all(2 * len(running & set(host.peers)) > len(host.peers) for host in self.survivors)

    def name_of(self, raft_address: str) -> str:
        reachable = (host.node for host in self.hosts if host.has_address(raft_address))
        return next(reachable, self.node_names.get(host_of(raft_address), raft_address))
