"""Query a datacenter."""

import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from http import HTTPStatus

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import NotFound
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import host_of
from nasclustergui.core.job import Job
from nasclustergui.remote.consul.client import PROBE_TIMEOUT, ConsulClient, QueryParameters, combined_error
from nasclustergui.remote.consul.errors import AgentUnavailable, ConsulError, NoLeader
from nasclustergui.remote.consul.kv_format import translate_parse_errors
from nasclustergui.subsystems.consul import parse
from nasclustergui.subsystems.consul.access import read_token_access
from nasclustergui.subsystems.consul.catalog import CatalogReader
from nasclustergui.subsystems.consul.model import AclResource, ConsulCheck, ConsulState, MemberStatus
from nasclustergui.subsystems.consul.parse import JsonObject


class DatacenterReader:
    """Reads the agents' own datacenter, or another one through them. It knows nothing of the profile's nodes."""

    def __init__(
        self,
        client: ConsulClient,
        datacenter: str = "",
        clock: Callable[[], float] = time.monotonic,
        find_agent_at: Callable[[str, Job], str] = lambda _host, _job: "",
    ) -> None:
        """`find_agent_at` returns the name of the client's agent that has an IP address, or ""."""
        self._client = client
        self._find_agent_at = find_agent_at
        self._datacenter = datacenter
        self._catalog = CatalogReader(clock)

    def read(self, job: Job) -> ConsulState:
        """Raises NasError or Cancelled. A datacenter without a leader still has a state."""
        with translate_parse_errors():
            agent_name, leader = select_agent(self._client, job)
            try:
                return self._read(agent_name, leader, job)
            except NoLeader, AgentUnavailable:  # The leader or the agent was lost halfway, or they are cut off.
                if leader and (leaders_agent := self._find_agent_at(host_of(leader), job)):
                    self._client.current_agent = leaders_agent
                agent_name, leader = select_agent(self._client, job)
                return self._read(agent_name, leader, job)

    def _read(self, agent_name: str, leader: str, job: Job) -> ConsulState:
        agent = self._client.for_node(agent_name)
        members = agent.get("/v1/agent/members", job) or []
        wan_members = agent.get("/v1/agent/members", job, {"wan": 1}) or []
        names = agent.get("/v1/catalog/datacenters", job)  # Nearest first.
        local_name = next((member["Tags"]["dc"] for member in members), None) or names[0]
        remote_name = "" if self._datacenter == local_name else self._datacenter
        if remote_name:
            _require_datacenter(remote_name, names)
            members = parse.members_of_datacenter(wan_members, remote_name)
            leader = agent.get("/v1/status/leader", job, {"dc": remote_name})
        query = {"dc": remote_name, "stale": not leader}
        access = read_token_access(agent, job, remote_name)
        cached = self._catalog.read(agent, job, query, access)
        if cached.is_filtered_by_acls and access.can_read_all(AclResource.NODE, AclResource.SERVICE):
            access = replace(
                access, restricted_resources=(AclResource.NODE, AclResource.SERVICE, *access.restricted_resources)
            )
        is_operator = access.can_read_all(AclResource.OPERATOR)
        servers = parse.parse_servers(
            members=members,
            raft_peers=_read_raft_peers(agent, job, query, is_operator=is_operator),
            autopilot=_read_autopilot(agent, job, query) if leader and is_operator else (),
            leader=leader,
        )
        if members and access.can_read_all(AclResource.NODE):  # A restarted agent has never heard of a dead peer.
            servers = [
                replace(server, status=MemberStatus.FAILED) if server.status is MemberStatus.UNKNOWN else server
                for server in servers
            ]
        return ConsulState(
            datacenter=remote_name or local_name,
            queried_agent=agent_name,
            is_remote_datacenter=bool(remote_name),
            has_leader=bool(leader),
            bootstrap_expect=parse.parse_bootstrap_expect(members),
            token_access=access,
            datacenters=tuple(parse.parse_datacenter(name, wan_members) for name in sorted({local_name, *names})),
            servers=tuple(servers),
            nodes=parse.merge_nodes(members, cached.catalog),
            instances=cached.catalog.instances,
            sessions=tuple(map(parse.parse_session, agent.get("/v1/session/list", job, query) or ())),
            read_at=wall_time(),
        )


def select_agent(client: ConsulClient, job: Job) -> tuple[str, str]:
    """Return the first agent that knows a leader, with the leader's address, or else the first that responds."""
    errors: list[ConsulError] = []
    leaderless = []
    for name in client.agent_names():
        try:
            leader = client.for_node(name).read_leader_address(job)
        except AgentUnavailable as error:
            errors.append(error)
            continue
        if leader:
            client.current_agent = name
            return name, leader
        leaderless.append(name)
    if not leaderless:
        raise combined_error(errors)
    client.current_agent = leaderless[0]
    return leaderless[0], ""


def read_locks(client: ConsulClient, job: Job, datacenter: str = "") -> Mapping[str, Sequence[str]]:
    """Return the locked keys by session ID. Consul cannot select them, so this transfers all keys."""
    query = {"dc": datacenter, "recurse": True, "stale": not client.read_leader_address(job)}
    response = client.request("GET", "/v1/kv/", job, query=query, allowed_statuses=(HTTPStatus.NOT_FOUND,))
    locks: dict[str, list[str]] = {}
    with translate_parse_errors():
        for entry in response.json() if response.status == HTTPStatus.OK else ():
            if session_id := entry.get("Session"):
                locks.setdefault(session_id, []).append(entry["Key"])
    return locks


def read_agent_checks(agent: ConsulClient, job: Job, *, only_failing: bool = False) -> list[ConsulCheck]:
    """Return an agent's own checks, whose output is newer than the catalog's."""
    query = {"filter": 'Status != "passing"'} if only_failing else None
    with translate_parse_errors():
        entries = agent.request("GET", "/v1/agent/checks", job, query=query, timeout_seconds=PROBE_TIMEOUT).json()
        return [parse.parse_check(entry) for entry in entries.values()]


def read_agent_service_ids(agent: ConsulClient, job: Job) -> set[str]:
    with translate_parse_errors():
        return set(agent.request("GET", "/v1/agent/services", job, timeout_seconds=PROBE_TIMEOUT).json())


def read_catalog_service_ids(agent: ConsulClient, node: str, job: Job) -> set[str]:
    with translate_parse_errors():
        entry = agent.request("GET", f"/v1/catalog/node/{node}", job, timeout_seconds=PROBE_TIMEOUT).json()
        return set((entry or {}).get("Services") or ())


def read_raft_indexes(client: ConsulClient, job: Job) -> dict[str, int]:
    """Return the index of the last entry that each server has stored, by its address. They can be 2 s old."""
    with translate_parse_errors():
        return {server["Address"]: int(server["LastIndex"]) for server in _read_autopilot(client, job, {})}


def _require_datacenter(name: str, known: Sequence[str]) -> None:
    if name not in known:
        hint = _("Known datacenters: {names}.").format(names=", ".join(known))
        raise NotFound(_("There is no datacenter “{name}”.").format(name=name), hint=hint)


def _read_raft_peers(agent: ConsulClient, job: Job, query: QueryParameters, *, is_operator: bool) -> list[JsonObject]:
    if is_operator:
        return list(agent.get("/v1/operator/raft/configuration", job, query)["Servers"] or ())
    return [{"Address": address, "Voter": True} for address in agent.get("/v1/status/peers", job, query) or ()]


def _read_autopilot(agent: ConsulClient, job: Job, query: QueryParameters) -> list[JsonObject]:
    """The status is 429 if a server is unhealthy."""
    path = "/v1/operator/autopilot/health"
    response = agent.request("GET", path, job, query=query, allowed_statuses=(HTTPStatus.TOO_MANY_REQUESTS,))
    return list(response.json()["Servers"] or ())
