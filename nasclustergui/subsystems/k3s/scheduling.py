"""Predict whether a pod's replacement would find a node."""

from collections import Counter
from collections.abc import Callable, Collection, Iterator, Sequence
from functools import cached_property, partial
from typing import NamedTuple

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.k3s.model import K3sState, Kind, KubeNode, Pod, Workload
from nasclustergui.subsystems.k3s.selectors import SpreadConstraint, Taint

_CORDONED = Taint("node.kubernetes.io/unschedulable")


class Resources(NamedTuple):
    cpu: float
    memory: float
    pods: int

    @classmethod
    def requested_by(cls, pods: Sequence[Pod]) -> Resources:
        active = [pod for pod in pods if not pod.is_finished]
        return cls(sum(pod.cpu_request for pod in active), sum(pod.memory_request for pod in active), len(active))

    def covers(self, needed: Resources) -> bool:
        return self.cpu >= needed.cpu and self.memory >= needed.memory and self.pods >= needed.pods


class Candidates(NamedTuple):
    """The nodes that can run a pod, or why there is none."""

    nodes: Sequence[KubeNode]
    unschedulable_reason: str = ""


def is_static_or_daemon_pod(pod: Pod) -> bool:
    """Return whether the pod is never moved, because it is static or part of a daemon set."""
    return pod.is_static or (pod.owner is not None and pod.owner.kind == Kind.DAEMON_SET)


def movable_pods(state: K3sState, node_names: Collection[str]) -> list[Pod]:
    pods = (pod for name in sorted(node_names) for pod in state.pods_on(name))
    return [pod for pod in pods if not (is_static_or_daemon_pod(pod) or pod.is_finished or pod.terminating)]


def pinned_to_node_reason(state: K3sState, pod: Pod) -> str:
    """Return why the pod's replacement starts on the same node even if that is cordoned, or ""."""
    owner = state.objects.get(pod.owner) if pod.owner else None
    if isinstance(owner, Workload) and owner.node_name and owner.node_name == pod.node_name:
        return _("The pod template sets nodeName, so the replacement pod starts on the same node.")
    return ""


def describe_host_path_risk(state: K3sState, pod: Pod) -> str:
    """Return which data the pod may not find on another node, or ""."""
    if paths := state.host_paths_of(pod):
        text = _("The pod's hostPath data in {paths} is missing on other nodes, unless it is on shared storage.")
        return text.format(paths=", ".join(paths))
    return ""


def describe_eviction_risk(state: K3sState, pod: Pod) -> str:
    """Return what could go wrong in a drain although another node fits the pod, or ""."""
    if risk := describe_host_path_risk(state, pod):
        return risk
    if pod.placement.tolerates(_CORDONED):
        return _("The pod tolerates cordoned nodes, so its replacement may start on the same node.")
    return ""


class SchedulerSimulation:
    """Applies the scheduler's hard rules as far as `Placement` has them. `offline_nodes` are Kubernetes' node names."""

    def __init__(self, state: K3sState, offline_nodes: Collection[str]) -> None:
        self._state = state
        self._offline = offline_nodes
        self._nodes = [
            node for node in state.nodes if node.is_ready and not node.cordoned and node.name not in offline_nodes
        ]
        self._free = {node.name: self._free_resources(node) for node in self._nodes}
        self._reserved: dict[str, list[Pod]] = {node.name: [] for node in self._nodes}

    def unschedulable_reason(self, pod: Pod) -> str:
        """Return why no remaining node can run this pod alone, or "" if one can."""
        return self.candidates(pod).unschedulable_reason

    def reserve_or_explain(self, pod: Pod) -> str:
        """Like `unschedulable_reason`, but also take the room that the pod needs from the pods that follow."""
        nodes, obstacle = self.candidates(pod)
        if nodes:
            name = max((node.name for node in nodes), key=lambda name: self._free[name])
            free = self._free[name]
            self._free[name] = Resources(free.cpu - pod.cpu_request, free.memory - pod.memory_request, free.pods - 1)
            self._reserved[name].append(pod)
        return obstacle

    def candidates(self, pod: Pod) -> Candidates:
        nodes = self._nodes
        if not nodes:
            return Candidates(nodes, _("No other node is ready and uncordoned."))
        for accepts, reason in self._rules(pod):
            nodes = list(filter(accepts, nodes))
            if not nodes:
                return Candidates(nodes, reason)
        return Candidates(nodes)

    @cached_property
    def has_room_for_all(self) -> bool:
        """Whether the remaining nodes together have what the pods of the offline nodes request."""
        free = self._free.values()
        total = Resources(
            cpu=sum(node.cpu for node in free),
            memory=sum(node.memory for node in free),
            pods=sum(node.pods for node in free),
        )
        return total.covers(Resources.requested_by(movable_pods(self._state, self._offline)))

    def _rules(self, pod: Pod) -> Iterator[tuple[Callable[[KubeNode], bool], str]]:
        if obstacle := pinned_to_node_reason(self._state, pod):
            yield _is_among({pod.node_name}), obstacle
        for claim in pod.claims:
            if (names := self._state.nodes_for_claim(pod.namespace, claim)) is not None:
                yield _is_among(names), _("The volume of claim {name} is on no other node.").format(name=claim)
        yield partial(_matches_affinity, pod), _("No other node matches the pod's node selector or affinity.")
        yield lambda node: _tolerates(pod, node), _("The other nodes have taints that the pod does not tolerate.")
        occupied = self._nodes_with_conflicts(pod)
        yield (
            lambda node: node.name not in occupied,
            _("The pod's anti-affinity or host ports rule out the other nodes."),
        )
        needed = Resources.requested_by([pod])
        yield (
            lambda node: self._free[node.name].covers(needed),
            _("No other node can satisfy the pod's resource requests."),
        )
        for resource in pod.extended_requests:
            yield (
                partial(self._has_enough, resource, pod),
                _("No other node has enough {resource}.").format(resource=resource),
            )
        for constraint in pod.placement.spread_constraints:
            allowed = self._nodes_within_skew(pod, constraint)
            yield _is_among(allowed), _("The pod's topology spread constraints rule out the other nodes.")

    def _has_enough(self, resource: str, pod: Pod, node: KubeNode) -> bool:
        pods = (pod, *self._state.pods_on(node.name), *self._reserved[node.name])
        needed = sum(other.extended_requests.get(resource, 0) for other in pods if not other.is_finished)
        return needed <= node.extended_resources.get(resource, 0)

    def _nodes_within_skew(self, pod: Pod, constraint: SpreadConstraint) -> set[str]:
        """Return the nodes that can take the pod within maxSkew. A drained node still counts, with zero pods."""
        domains = {
            node.name: node.labels[constraint.topology_label]
            for node in self._state.nodes
            if constraint.topology_label in node.labels and _matches_affinity(pod, node)
        }
        counts = Counter(
            domains.get(other.node_name)
            for other in self._state.pods_matching(pod.namespace, constraint.selector)
            if not (other.ref == pod.ref or other.is_finished or other.terminating or other.node_name in self._offline)
        )
        counts.update(
            domains.get(name)
            for name, reserved in self._reserved.items()
            for other in reserved
            if other.namespace == pod.namespace and constraint.selector.matches(other.labels)
        )
        fewest = min((counts[domain] for domain in domains.values()), default=0)
        return {name for name, domain in domains.items() if counts[domain] - fewest < constraint.max_skew}

    def _nodes_with_conflicts(self, pod: Pod) -> set[str]:
        state = self._state
        conflicting_pods = [
            other for term in pod.placement.anti_affinity for other in state.pods_matching(pod.namespace, term)
        ]
        if ports := set(pod.placement.host_ports):
            conflicting_pods += (other for other in state.pods if ports.intersection(other.placement.host_ports))
        return {other.node_name for other in conflicting_pods if not other.is_finished}

    def _free_resources(self, node: KubeNode) -> Resources:
        used = Resources.requested_by(self._state.pods_on(node.name))
        return Resources(
            cpu=max(0.0, node.allocatable_cpu - used.cpu),
            memory=max(0.0, node.allocatable_memory - used.memory),
            pods=max(0, node.max_pods - used.pods),
        )


def _is_among(names: Collection[str]) -> Callable[[KubeNode], bool]:
    return lambda node: node.name in names


def _matches_affinity(pod: Pod, node: KubeNode) -> bool:
    terms = pod.placement.node_affinity
    return not terms or any(term.matches_node(node.name, node.labels) for term in terms)


def _tolerates(pod: Pod, node: KubeNode) -> bool:
    taints = (taint for taint in node.taints if taint.effect != "PreferNoSchedule")
    return all(map(pod.placement.tolerates, taints))
