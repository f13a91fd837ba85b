"""Survey the nodes for Consul's servers."""

from contextlib import suppress
from dataclasses import replace
from functools import partial

from nasclustergui.core.errors import NasError, UnexpectedOutput
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.resources import resource_text
from nasclustergui.core.secret import Secret
from nasclustergui.machines.addresses import NODE_ADDRESSES_SCRIPT
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.remote.consul.client import ConsulClient
from nasclustergui.remote.consul.errors import ConsulError
from nasclustergui.remote.node import Node
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.consul.recovery.model import DEFAULT_UNIT, AgentHost, QuorumSurvey
from nasclustergui.subsystems.consul.recovery.server_metadata import read_server_metadata


def survey_quorum(cluster: Cluster, client: ConsulClient, job: Job) -> QuorumSurvey:
    nodes = cluster.profile.nodes
    results = gather_outcomes({node.name: partial(_read_host, cluster.nodes[node.name], client) for node in nodes}, job)
    return QuorumSurvey(
        hosts=tuple(result for result in results.values() if isinstance(result, AgentHost)),
        errors={name: str(result) for name, result in results.items() if isinstance(result, NasError)},
        node_names={node.host: node.name for node in nodes},
    )


def read_peers(agent: ConsulClient, job: Job) -> tuple[str, ...]:
    """Return a server's own Raft configuration. No token is sent, since it may not be resolvable without a leader."""
    return tuple(agent.with_token(Secret("")).get("/v1/status/peers", job, {"stale": True}) or ())


def read_free_raft_bytes(node: Node, job: Job) -> int | None:
    """Return the space that is left for the Raft log of the node's server, or None if that is unknown."""
    sizes = [line.split() for line in _survey_node(node, job).get("free", ())]
    return min((int(size[0]) * int(size[1]) for size in sizes if len(size) == 2), default=None)


def _survey_node(node: Node, job: Job) -> dict[str, list[str]]:
    command = shell(resource_text("consul", "survey.sh"), DEFAULT_UNIT, NODE_ADDRESSES_SCRIPT).as_side_effect_free()
    return require_tagged_lines(node.name, node.run(command, job))


def _read_host(node: Node, client: ConsulClient, job: Job) -> AgentHost | None:
    tags = _survey_node(node, job)
    if "installed" not in tags and "running" not in tags:
        return None
    values = {tag: lines[0] for tag, lines in tags.items()}
    has_one_server = len(tags.get("raft", ())) == 1  # With two, it is unknown which of them serves the API.
    host = AgentHost(
        node=node.name,
        addresses=(node.host, *values["addresses"].split()),
        is_running="running" in tags,
        raft_directory=values.get("raft", ""),
        unit=values.get("unit", "") if has_one_server else "",
        owner=values.get("owner", ""),
        node_id=values.get("id", ""),
    )
    if host.is_running:
        host = _with_raft_view(host, client.for_node(node.name), job)
    if "installed" in tags and not host.raft_directory and (host.api_error or not host.is_running):
        with suppress(UnexpectedOutput):
            return replace(host, metadata=read_server_metadata(node, job))
    return host


def _with_raft_view(host: AgentHost, agent: ConsulClient, job: Job) -> AgentHost:
    try:
        return replace(
            host, leader=agent.read_leader_address(job), peers=read_peers(agent, job) if host.raft_directory else ()
        )
    except ConsulError as error:
        return replace(host, api_error=str(error))
