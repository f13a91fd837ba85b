"""Test the connections between the servers. Autopilot sees only those that the leader opens."""

import time
from collections.abc import Collection
from functools import partial

from nasclustergui.core.errors import NasError
from nasclustergui.core.ip_addresses import host_of
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.machines.connections import Socket, find_unreachable
from nasclustergui.remote.consul.client import ConsulClient
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.consul.model import BlockedPort, ConsulServer, ConsulState

CHECK_INTERVAL = 60.0
RECHECK_INTERVAL = 10.0  # While a port is blocked.


class ServerPortCheck:
    """Runs now and then, and whenever a server's status or the agent that can be read has changed."""

    def __init__(self, client: ConsulClient, cluster: Cluster) -> None:
        self._client = client
        self._cluster = cluster
        self._blocked: tuple[BlockedPort, ...] = ()
        self._checked_situation: object = None
        self._next_check = 0.0

    def expire(self) -> None:
        self._next_check = 0.0

    def find_blocked_ports(self, state: ConsulState, job: Job) -> tuple[BlockedPort, ...]:
        situation = (state.servers, state.queried_agent)
        if situation != self._checked_situation or time.monotonic() >= self._next_check:
            self._blocked = self._check(state, self._cluster.nodes.online_names(), job)
            self._checked_situation = situation
            self._next_check = time.monotonic() + (RECHECK_INTERVAL if self._blocked else CHECK_INTERVAL)
        return self._blocked

    def _check(self, state: ConsulState, online: Collection[str], job: Job) -> tuple[BlockedPort, ...]:
        sources = [server for server in state.servers if server.profile_node in online]
        outsiders = [server for server in state.healthy_voters() if not server.profile_node]
        targets = {socket: server for server in (*sources, *outsiders) for socket in _sockets_to_test(server)}
        tasks = {
            source.profile_node: partial(find_unreachable, self._cluster.nodes[source.profile_node], sockets)
            for source in sources
            if (sockets := [socket for socket, target in targets.items() if target != source])
        }
        answers = {name: answer for name, answer in gather_outcomes(tasks, job).items() if isinstance(answer, list)}
        blocked = []
        for (host, port), target in targets.items():
            cut_off = tuple(name for name, unreachable in answers.items() if (host, port) in unreachable)
            if cut_off and self._is_running(target, job):
                blocked.append(BlockedPort(target.display_name, port, cut_off))
        return tuple(blocked)

    def _is_running(self, server: ConsulServer, job: Job) -> bool:
        """A server that has stopped is reported as such."""
        try:
            if server.profile_node:
                self._client.for_node(server.profile_node).read_leader_address(job)
        except NasError:
            return False
        return True


def _sockets_to_test(server: ConsulServer) -> list[Socket]:
    ports = (server.port,) if server.is_healthy_voter else (server.port, server.gossip_port)
    return [(host_of(server.address), port) for port in ports]
