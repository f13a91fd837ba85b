"""Predict where tasks can run, following the rules of Docker's scheduler."""

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass
from ipaddress import ip_address, ip_network

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import format_count, format_decimal, format_size
from nasclustergui.subsystems.docker.flags import parse_seconds
from nasclustergui.subsystems.docker.model import DockerState, ServiceSpec, SwarmNode, SwarmService, SwarmTask

MAX_LISTED_REASONS = 4  # nodes for which the reason is spelled out
# kernel name → name in image manifests
_ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64", "armv7l": "arm", "i686": "386"}


@dataclass(frozen=True)
class TaskMove:
    """The rescheduling of a service's tasks.

    If there are no `target_nodes`, `reason` says why no node is eligible.
    """

    service: str
    count: int
    target_nodes: tuple[str, ...]
    reason: str


def ineligibility_reason(spec: ServiceSpec, member: SwarmNode, state: DockerState) -> str:
    """Return why no task of the service can run on the node, or "". Resources used by its own tasks count as free."""
    return ineligibility_reason_with_tasks(
        spec, member, (service.spec for service, _task in state.tasks_on(member.id) if service.name != spec.name)
    )


def ineligibility_reason_with_tasks(spec: ServiceSpec, member: SwarmNode, assigned: Iterable[ServiceSpec]) -> str:
    """Like `ineligibility_reason`, given the spec of each task that is already on the node."""
    name = member.name
    if not member.ready:
        return _("{node} is down.").format(node=name)
    if member.availability != "active":
        drained = member.availability == "drain"
        return (_("{node} is drained.") if drained else _("{node} does not accept new tasks.")).format(node=name)
    if violated := next(
        (constraint for constraint in spec["constraint"] if not satisfies_constraint(constraint, member)), ""
    ):
        return _("{node} does not satisfy “{constraint}”.").format(constraint=violated, node=name)
    for resource in spec["generic-resource"]:
        kind = resource.partition("=")[0]
        if kind not in member.generic_resources:
            return _("{node} has no resource “{kind}”.").format(node=name, kind=kind)
    if not spec.competes_for_capacity:
        return ""
    reserved = spec.reserved_resources
    max_per_node = int(spec.value("replicas-max-per-node"))
    neighbours = [*assigned]
    if max_per_node and sum(neighbour.name == spec.name for neighbour in neighbours) >= max_per_node:
        return _("{node} already runs the maximum number of tasks of {service}.").format(node=name, service=spec.name)
    free_cpus = member.cpus - sum(neighbour.reserved_resources.cpus for neighbour in neighbours)
    free_memory = member.memory - sum(neighbour.reserved_resources.memory for neighbour in neighbours)
    if reserved.cpus > free_cpus + 1e-9:
        text = _("{node} has {free} CPUs free, but {required} are needed.")
        return text.format(
            node=name, free=format_decimal(max(free_cpus, 0), 2), required=format_decimal(reserved.cpus, 2)
        )
    if reserved.memory > free_memory:
        text = _("{node} has {free} of memory free, but {required} is needed.")
        return text.format(node=name, free=format_size(max(free_memory, 0)), required=format_size(reserved.memory))
    for neighbour in neighbours:
        for port, protocol in neighbour.host_ports:
            if (port, protocol) in spec.host_ports:
                text = _("Port {port} on {node} is in use by {service}.")
                return text.format(port=port, node=name, service=neighbour.name)
    return ""


def summarize_reasons(reasons: Sequence[str]) -> str:
    """Join the first few nodes' reasons for being ineligible, and count the others."""
    listed = " ".join(reasons[:MAX_LISTED_REASONS])
    unlisted = len(reasons) - MAX_LISTED_REASONS
    if unlisted <= 0:
        return listed
    text = ngettext("{n} other node is not eligible either.", "{n} other nodes are not eligible either.", unlisted)
    return f"{listed} {text.format(n=format_count(unlisted))}"


def satisfies_constraint(constraint: str, member: SwarmNode) -> bool:
    """Return whether the node satisfies a constraint.

    Only label names are case-sensitive. An unknown key never matches, whatever the operator.
    """
    must_equal = "==" in constraint
    key, _operator, value = map(str.strip, constraint.partition("==" if must_equal else "!="))
    system, _slash, architecture = member.platform.partition("/")
    attributes = {
        "node.id": member.id,
        "node.hostname": member.hostname,
        "node.role": "manager" if member.is_manager else "worker",
        "node.platform.os": system,
        "node.platform.arch": architecture,
    }
    if key.lower() == "node.ip":
        try:
            return (ip_address(member.address) in ip_network(value)) is must_equal
        except ValueError:
            return False
    for prefix, labels in (("node.labels.", member.labels), ("engine.labels.", member.engine_labels)):
        if key.lower().startswith(prefix):
            attributes[key.lower()] = dict(labels).get(key[len(prefix) :], "")
    return key.lower() in attributes and (attributes[key.lower()].lower() == value.lower()) is must_equal


def runs_on_platform(service: SwarmService, member: SwarmNode) -> bool:
    """Return whether the service's image exists for the node's OS and architecture, as far as Docker knows."""
    system, _slash, architecture = member.platform.partition("/")
    architecture = _ARCHITECTURES.get(architecture, architecture)
    matching = {f"{system}/{architecture}", f"{system}/", f"/{architecture}", "/"}
    return not service.platforms or not matching.isdisjoint(service.platforms)


def why_not_restarted(service: SwarmService, task: SwarmTask, now: float) -> str:
    """Return why the restart policy does not allow replacing this task, or ""."""
    spec = service.spec
    if spec.value("restart-condition") == "none":
        return _("The service's restart condition is “none”, so the swarm does not start a new task.")
    max_attempts = int(spec.value("restart-max-attempts"))
    if not max_attempts:
        return ""
    window = parse_seconds(spec.value("restart-window"))
    slot = task.slot or task.node_id
    earlier = [item for item in service.tasks if (item.slot or item.node_id) == slot and item is not task]
    attempts = [
        item
        for item in earlier
        if item.spec_hash == task.spec_hash and (not window or now - item.state_changed_at < window)
    ]
    if len(attempts) < max_attempts:
        return ""
    return _("The service's restart policy allows no further attempts, so the swarm does not start a new task.")


def predict_moves(state: DockerState, lost_ids: Collection[str]) -> tuple[TaskMove, ...]:
    """Predict the rescheduling when the nodes with these IDs fail.

    Each task goes to the eligible node with the fewest tasks.
    """
    remaining = [member for member in state.members if member.id not in lost_ids]
    tasks_by_node: dict[str, list[ServiceSpec]] = {member.id: [] for member in remaining}
    for service in state.services:
        for task in service.tasks:
            if task.node_id in tasks_by_node and task.desired_state == "running":
                tasks_by_node[task.node_id].append(service.spec)
    return tuple(
        move
        for service in state.services
        for move in _service_moves(service, lost_ids, remaining, tasks_by_node, now=state.read_at)
    )


def _service_moves(
    service: SwarmService,
    lost_ids: Collection[str],
    remaining: list[SwarmNode],
    tasks_by_node: dict[str, list[ServiceSpec]],
    now: float,
) -> Iterator[TaskMove]:
    spec = service.spec
    targets: list[str] = []
    reason = ""
    leaving = [task for task in service.tasks if task.node_id in lost_ids and task.desired_state == "running"]
    if spec.is_global or not leaving:
        return
    refusals = [refusal for task in leaving if (refusal := why_not_restarted(service, task, now))]
    if refusals:
        yield TaskMove(service.name, len(refusals), target_nodes=(), reason=refusals[0])
    to_place = len(leaving) - len(refusals)
    no_image = _("The image does not exist for the platform of {node}.")
    wrong_platform = {
        item.id: no_image.format(node=item.name) for item in remaining if not runs_on_platform(service, item)
    }
    for placed_count in range(to_place):
        reasons = {
            member.id: wrong_platform.get(member.id)
            or ineligibility_reason_with_tasks(spec, member, tasks_by_node[member.id])
            for member in remaining
        }
        eligible = [member for member in remaining if not reasons[member.id]]
        if not eligible:
            reason = summarize_reasons([*reasons.values()]) or _("There is no other node.")
            yield TaskMove(service.name, to_place - placed_count, target_nodes=(), reason=reason)
            break
        best = min(eligible, key=lambda member: (tasks_by_node[member.id].count(spec), len(tasks_by_node[member.id])))
        tasks_by_node[best.id].append(spec)
        targets.append(best.name)
    if targets:
        yield TaskMove(service.name, len(targets), tuple(dict.fromkeys(targets)), reason="")


def is_unbalanced(state: DockerState, service: SwarmService) -> bool:
    """Return whether one node has at least two more tasks of the service than another eligible node."""
    tasks_per_node = Counter(task.node_id for task in service.running_tasks)
    eligible_counts = [
        tasks_per_node[member.id] for member in state.members if not ineligibility_reason(service.spec, member, state)
    ]
    replicated = service.spec.mode == "replicated"
    if not replicated or not eligible_counts:
        return False
    return max(tasks_per_node.values(), default=0) - min(eligible_counts) > 1
