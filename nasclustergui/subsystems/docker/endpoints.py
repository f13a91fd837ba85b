"""The published TCP ports of services and standalone containers, and why the routing mesh may fail."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from ipaddress import ip_address
from typing import TYPE_CHECKING

from nasclustergui.core.command import Command, Result
from nasclustergui.core.events import Action, Problem, Severity, Urgency
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.port_probes import (
    NO_PROBE_LABEL,
    UNKNOWN_PROTOCOL_PROBE,
    limit_probes,
    opted_out_reason,
    port_arguments,
    reason_not_to_probe,
)
from nasclustergui.core.probes import Endpoint, EndpointStatus, Probe, ProbeSite
from nasclustergui.core.profile import Profile
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.docker.flags import PublishedPort
from nasclustergui.subsystems.docker.health import service_problems
from nasclustergui.subsystems.docker.model import Container, DockerEngine, DockerState, PortBinding, SwarmService

if TYPE_CHECKING:
    from nasclustergui.subsystems.docker.manager import DockerManager

IPVS_PROBLEM_KEY = "docker/ipvs"
_HAS_IPVS = Command(("test", "-e", "/proc/net/ip_vs"), needs_root=False, include_in_recording=False, read_only=True)


def endpoints(state: DockerState, _profile: Profile) -> list[Endpoint]:
    containers = {container.id: (engine, container) for engine in state.engines for container in engine.containers}
    found: list[Endpoint] = []
    for service in state.services:
        if service.desired_task_count and not service.spec.is_job:
            running = [
                containers[task.container_id] for task in service.running_tasks if task.container_id in containers
            ]
            ports = (port for port in service.published_ports if port.protocol == "tcp")
            found += (_service_endpoint(state, service, port, running) for port in ports)
    for engine in state.engines:
        for container in engine.standalone_containers if engine.is_usable else ():
            if container.state == "running" and not container.is_starting:
                found += (_container_endpoint(engine, container, binding) for binding in container.tcp_bindings)
    return limit_probes(found)


def _service_endpoint(
    state: DockerState, service: SwarmService, port: PublishedPort, running: Sequence[tuple[DockerEngine, Container]]
) -> Endpoint:
    number = port.published or port.target
    problems = list(service_problems(state, service))
    members = filter(None, (state.members_by_id.get(task.node_id) for task in service.running_tasks))
    endpoint = Endpoint(
        key=f"docker/service/{service.name}/{port.published}:{port.target}",
        kind=_("Swarm port"),
        name=f"{service.name}:{number}",
        nodes=tuple(member.profile_node for member in members),
        explained_by=tuple(problem.key for problem in problems),
        open_action_id=f"docker.service:{service.name}",
    )
    if f"{NO_PROBE_LABEL}=false" in service.spec["label"]:
        return replace(endpoint, unchecked_reason=opted_out_reason())
    if reason := reason_not_to_probe(port.published, port.target):
        return replace(endpoint, unchecked_reason=reason)
    target = _("Port {port} of service {service}").format(port=number, service=service.name)
    probes = []
    if port.mode == "host":
        probes = [
            _port_probe(endpoint, target, engine, binding)
            for engine, container in running
            for binding in container.tcp_bindings
            if engine.is_usable and binding.target == port.target and port.published in (0, binding.published)
        ]
    elif port.published and (service.running_tasks or any(item.severity is Severity.CRITICAL for item in problems)):
        binding = PortBinding(address="", published=port.published, target=port.target)
        advice = _("Check the service's log, and that UDP port 4789 is open between the nodes.")
        for engine in _routing_mesh_engines(state):
            probe = _port_probe(endpoint, target, engine, binding)
            probes.append(replace(probe, is_lasting=True, explained_by=(IPVS_PROBLEM_KEY,), advice=advice))
    return replace(endpoint, probes=tuple(probes), unchecked_reason="" if probes else _("No task is running."))


def _routing_mesh_engines(state: DockerState) -> Iterator[DockerEngine]:
    for member in state.members:
        engine = state.engine(member.profile_node)
        if engine is not None and engine.is_usable and member.ready and member.availability != "drain":
            yield engine


def _container_endpoint(engine: DockerEngine, container: Container, binding: PortBinding) -> Endpoint:
    name = f"{engine.node}/{container.name}"
    endpoint = Endpoint(
        key=f"docker/container/{name}/{binding.address}:{binding.published}",
        kind=_("Container port"),
        name=f"{name}:{binding.published}",
        explained_by=(f"docker/engine/{name}",) if container.fails_health_check else (),
        open_action_id=f"docker.container:{name}",
    )
    if (
        reason := reason_not_to_probe(binding.published, binding.target)
        if container.allows_probes
        else opted_out_reason()
    ):
        return replace(endpoint, unchecked_reason=reason)
    target = _("Port {port} of container {name}").format(port=binding.published, name=container.name)
    return replace(endpoint, probes=(_port_probe(endpoint, target, engine, binding),))


def _port_probe(endpoint: Endpoint, target: str, engine: DockerEngine, binding: PortBinding) -> Probe:
    """Probe at the bound address, or the node's address in the swarm. Without either, the node probes itself."""
    host = binding.address or engine.address or "127.0.0.1"
    is_local = ip_address(host).is_loopback
    advice = _("Check the container's log, and that it listens on port {port} on all of its addresses.")
    return Probe(
        UNKNOWN_PROTOCOL_PROBE,
        target,
        port_arguments(host, binding.published, binding.target),
        site=ProbeSite.NODE if is_local else ProbeSite.NETWORK,
        node=engine.node,
        service=endpoint.key,
        advice=advice.format(port=binding.target),
    )


def diagnose(
    _state: DockerState, _manager: DockerManager, cluster: Cluster, statuses: Sequence[EndpointStatus], job: Job
) -> Iterator[Problem]:
    """Report the nodes on which the routing mesh fails for lack of IPVS. Docker only logs that."""
    failed = (result.probe for status in statuses for result in status.failed_results)
    nodes = sorted({probe.node for probe in failed if IPVS_PROBLEM_KEY in probe.explained_by})
    results = gather_outcomes({node: partial(cluster.nodes[node].run, _HAS_IPVS) for node in nodes}, job)
    if lacking := [node for node, result in results.items() if isinstance(result, Result) and result.status == 1]:
        affected = (
            status.endpoint.name
            for status in statuses
            if any(IPVS_PROBLEM_KEY in result.probe.explained_by for result in status.failed_results)
        )
        yield ipvs_problem(lacking, affected)


def ipvs_problem(nodes: Sequence[str], ports: Iterable[str]) -> Problem:
    text = _("The kernel has no IPVS, so clients cannot reach these ports: {ports}.")
    return Problem(
        key=IPVS_PROBLEM_KEY,
        severity=Severity.CRITICAL,
        title=_("The swarm's routing mesh does not work on {nodes}").format(nodes=summarize_names(nodes)),
        text=text.format(ports=summarize_names(ports)),
        advice=(_("Load the kernel module ip_vs and restart Docker, or publish the ports with mode=host."),),
        action=Action("terminal.open", nodes[0], _("Open terminal")),
        subject=nodes[0],
        urgency=Urgency.SERVICE_OUTAGE,
    )
