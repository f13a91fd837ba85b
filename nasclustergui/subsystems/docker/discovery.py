"""Discover the nodes of a swarm from one of them, and report Docker engines that cannot be checked.

A `CoverageGap` is something on the nodes that the application cannot check, such as an engine that does not
respond.
"""

import json
from collections.abc import Iterator, Mapping
from typing import Any

from nasclustergui.core.errors import CommandFailed, ServiceDown, UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import host_of
from nasclustergui.core.job import Job
from nasclustergui.machines.daemons.catalog import DOCKER
from nasclustergui.machines.daemons.coverage import (
    CoverageGap,
    DaemonInventory,
    missing_node_gap,
    unchecked_service_gap,
)
from nasclustergui.machines.daemons.detection import DetectedPeer, ServiceDetection
from nasclustergui.machines.daemons.model import NodeDaemons
from nasclustergui.remote.node import Node
from nasclustergui.subsystems.docker.model import DockerEngine, DockerState

SERVICES = (DOCKER,)


def rescheduled_containers(state: DockerState) -> Iterator[str]:
    """Yield the IDs of containers that are swarm tasks. The swarm's own check covers what happens to them."""
    for engine in state.engines:
        yield from (container.id for container in engine.containers if container.service)


def find_gaps(state: DockerState | None, inventory: DaemonInventory) -> Iterator[CoverageGap]:
    """Report engines that cannot be reached, swarms without a manager in the profile, and missing swarm nodes."""
    if state is None:
        return
    engines = {engine.node: engine for engine in state.engines}
    for node, daemons in inventory.nodes_running(DOCKER):
        engine = engines.get(node)
        if engine is None or all(daemon.in_container for daemon in daemons):
            continue
        if engine.docker_missing:
            reason = _("dockerd is not responding on /var/run/docker.sock, so its containers are unknown.")
            yield unchecked_service_gap(
                DOCKER, node, reason, _("Check which socket it listens on, and that root can access it.")
            )
        elif _belongs_to_unread_swarm(engine, state):
            reason = _(
                "The node is a worker in a swarm that has no manager in the profile, so its services are unknown."
            )
            yield unchecked_service_gap(
                DOCKER, node, reason, _("Add the swarm's managers to the profile."), profile_can_fix=True
            )
    # An offline node of the profile may not be matched to its member, which would wrongly be reported as missing.
    if inventory.could_be_offline_nodes([member.profile_node for member in state.members]):
        return
    for member in state.members:
        if not member.profile_node and member.ready:
            yield missing_node_gap(
                DOCKER,
                member.name,
                _("Only the information that the Swarm managers report about these nodes is available."),
            )


def _belongs_to_unread_swarm(engine: DockerEngine, state: DockerState) -> bool:
    """Return whether the engine is a worker of a swarm that no profile node manages.

    Unresponsive managers are reported as problems instead.
    """
    if not engine.is_usable or engine.local_node_state != "active" or engine.is_manager:
        return False
    if state.queried_manager:
        return engine.swarm_node_id not in state.members_by_id
    return not any(other.is_manager or other.error for other in state.engines)


def detect(node: Node, scan: NodeDaemons, job: Job) -> ServiceDetection:
    """Query the engine for its swarm. A worker knows the managers, and a manager knows all nodes."""
    from nasclustergui.remote.docker.client import NodeDockerClient

    docker = NodeDockerClient(node)
    try:
        swarm = json.loads(docker.request("/info", job)).get("Swarm") or {}
        neighbours = [DetectedPeer((host_of(manager["Addr"]),)) for manager in swarm.get("RemoteManagers") or ()]
        if swarm.get("ControlAvailable"):
            try:
                neighbours += map(_neighbour, json.loads(docker.request("/nodes", job)))
            except CommandFailed, ServiceDown:  # without a leader, only the managers are known
                job.raise_if_cancelled()
    except (KeyError, TypeError, ValueError, AttributeError) as error:
        text = _("{node}: Docker returned an unexpected response.").format(node=node.name)
        raise UnexpectedOutput(text, details=repr(error)) from error
    role = "manager" if swarm.get("ControlAvailable") else "worker"
    settings = {"swarm_role": role} if swarm.get("LocalNodeState") == "active" else {}
    return ServiceDetection(peers=tuple(neighbours), settings=settings)


def _neighbour(member: Mapping[str, Any]) -> DetectedPeer:
    """Convert a swarm node. A manager's status address may be 0.0.0.0, so its manager address is preferred."""
    status = member.get("Status") or {}
    address = host_of((member.get("ManagerStatus") or {}).get("Addr", "")) or status.get("Addr", "")
    return DetectedPeer((address,), is_current_member=status.get("State") == "ready")
