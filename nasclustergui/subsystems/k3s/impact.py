"""The impact of node failures on the control plane and the workloads."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace

from nasclustergui.core.i18n import _, join_sentences, ngettext, summarize_names
from nasclustergui.core.impact import FailureEffect, FailureScenario, Harm, quorum_breaking_sets
from nasclustergui.core.units import format_count
from nasclustergui.subsystems.k3s.control_plane import ControlPlane, control_plane
from nasclustergui.subsystems.k3s.dependents import describe_dependents
from nasclustergui.subsystems.k3s.model import K3sState, Kind, ObjectRef, Pod, group_by
from nasclustergui.subsystems.k3s.scheduling import (
    SchedulerSimulation,
    describe_host_path_risk,
    movable_pods,
    pinned_to_node_reason,
)

_SELF_HEALING_KINDS = (Kind.DEPLOYMENT, Kind.REPLICA_SET)  # They replace the pods of a failed node.
_PREDICTABLE_KINDS = (*_SELF_HEALING_KINDS, Kind.STATEFUL_SET, Kind.POD)


def impact(state: K3sState, scenario: FailureScenario) -> Iterator[FailureEffect]:
    """Yield the effects of a failure without a drain."""
    servers = control_plane(state)
    if servers.members & scenario.failed_nodes:
        yield _control_plane_effect(servers, scenario)
    if not (failing := kubernetes_names(state, scenario.failed_nodes)):
        return
    failure = _NodeFailure(state, scenario.offline_nodes)
    replicated_pod_count = 0
    for owner, pods in _serving_pods_by_owner(state).items():
        if affected := sum(pod.node_name in failing for pod in pods):
            if effect := failure.effect_on(owner, pods):
                yield effect
            else:
                replicated_pod_count += affected
    if replicated_pod_count:
        title = ngettext(
            "{n} pod would stop, but has replicas on other nodes",
            "{n} pods would stop, but have replicas on other nodes",
            replicated_pod_count,
        )
        yield FailureEffect(Harm.REDUCED_REDUNDANCY, title.format(n=format_count(replicated_pod_count)))
    yield from daemon_set_effects(state, failing, failure.offline)


def critical_node_sets(state: K3sState, losses: int) -> Iterator[frozenset[str]]:
    """Yield the sets of up to `losses` nodes whose joint failure would cause an outage."""
    servers = control_plane(state)
    api_servers = servers.api_servers & servers.online_servers
    yield from quorum_breaking_sets(api_servers, len(api_servers) - 1, losses)
    yield from quorum_breaking_sets(
        servers.etcd_members & servers.online_servers, servers.tolerated_etcd_failures(), losses
    )
    for workload in state.workloads:
        serving = [pod for pod in state.pods_of(workload) if pod.is_serving] if workload.kind == Kind.DAEMON_SET else []
        if 0 < len(serving) <= losses and describe_dependents(state, serving[0]):
            yield frozenset(state.node_display_name(pod.node_name) for pod in serving)
    scheduler = SchedulerSimulation(state, offline_nodes=())
    for owner, pods in _serving_pods_by_owner(state).items():
        needed = {pod.node_name for pod in pods}
        if len(needed) > losses or owner.kind not in _PREDICTABLE_KINDS:
            continue
        if owner.kind in _SELF_HEALING_KINDS:
            replaced = (pod for pod in pods if not pod.placement.stays_on_failed_node)
            needed.update(node.name for pod in replaced for node in scheduler.candidates(pod).nodes)
        if len(needed) <= losses:
            yield frozenset(map(state.node_display_name, needed))


def kubernetes_names(state: K3sState, display_names: Collection[str]) -> frozenset[str]:
    return frozenset(node.name for node in state.nodes if node.display_name in display_names)


def _control_plane_effect(servers: ControlPlane, scenario: FailureScenario) -> FailureEffect:
    spare = servers.tolerated_server_failures(scenario.offline_nodes)
    others = servers.online_servers - scenario.offline_nodes
    if spare >= 0:
        title = _("The K3s servers would keep quorum")
        if not servers.etcd_members:
            title = _("Another K3s server would remain; the external datastore is not checked")
        if spare:
            return FailureEffect(Harm.NONE, title)
        text = _("Until this server is back, the cluster cannot tolerate another server failure.")
        return FailureEffect(Harm.REDUCED_REDUNDANCY, title, text, surviving_nodes=others)
    advice = _("It takes three servers with embedded etcd to tolerate the failure of one.")
    if down := sorted(servers.members - others - scenario.failed_nodes):
        advice = _("Bring {nodes} back online first.").format(nodes=summarize_names(down))
    has_api_server = bool(others & servers.api_servers)
    title = _("The K3s servers would lose quorum") if has_api_server else _("The Kubernetes API would be unavailable")
    text = _("Pods on other nodes would keep running, but none would be rescheduled and no changes would be possible.")
    return FailureEffect(Harm.OUTAGE, title, text, advice, surviving_nodes=others)


def _serving_pods_by_owner(state: K3sState) -> Mapping[ObjectRef, Sequence[Pod]]:
    """Group the pods by their top workload or operator. A pod without an owner stands for itself."""

    def top_owner(pod: Pod) -> ObjectRef:
        workload = state.workload_of(pod)
        return workload.ref if workload else pod.owner or pod.ref

    return group_by((pod for pod in movable_pods(state, state.nodes_by_name) if pod.is_serving), top_owner)


def daemon_set_effects(state: K3sState, failing: frozenset[str], offline: frozenset[str]) -> Iterator[FailureEffect]:
    """Yield an effect for each daemon set that would lose its last ready pod."""
    for workload in state.workloads:
        if workload.kind == Kind.DAEMON_SET:
            hosts = {pod.node_name for pod in state.pods_of(workload) if pod.is_serving}
            if hosts & failing and hosts <= offline:
                title = _("{workload} would stop").format(workload=workload.ref.kind_and_name)
                dependents = describe_dependents(state, state.pods_of(workload)[0])
                text = join_sentences(_("The workload has no ready pod on another node."), dependents)
                yield FailureEffect(Harm.OUTAGE if dependents else Harm.DEGRADED, title, text)


class _NodeFailure:
    """Judges what the loss of some nodes means for each workload."""

    def __init__(self, state: K3sState, display_names: Collection[str]) -> None:
        self.offline = kubernetes_names(state, display_names)
        self._state = state
        self._scheduler = SchedulerSimulation(state, self.offline)
        self._has_api = control_plane(state).tolerated_server_failures(display_names) >= 0

    def effect_on(self, owner: ObjectRef, pods: Sequence[Pod]) -> FailureEffect | None:
        """Return None if other replicas keep serving and nothing is known to prevent replacements."""
        name = owner.kind_and_name
        if owner.kind in (Kind.JOB, Kind.CRON_JOB):
            text = _("The job starts again from the beginning, unless it has reached its backoff limit.")
            return FailureEffect(Harm.DEGRADED, _("{workload} would be interrupted").format(workload=name), text)
        obstacles = [self._obstacle(owner, pod) for pod in pods if pod.node_name in self.offline]
        obstacle = next(filter(None, obstacles), "")
        if len(obstacles) < len(pods):
            title = _("{workload} would run with fewer replicas").format(workload=name)
            return FailureEffect(Harm.DEGRADED, title, obstacle) if obstacle else None
        effect = self._effect_without_replicas(owner, pods, obstacles)
        return replace(effect, text=join_sentences(effect.text, describe_dependents(self._state, pods[0])))

    def _effect_without_replicas(
        self, owner: ObjectRef, pods: Sequence[Pod], obstacles: Sequence[str]
    ) -> FailureEffect:
        name = owner.kind_and_name
        is_predictable = owner.kind in _PREDICTABLE_KINDS
        if is_predictable and all(obstacles):
            advice = _("Run a replica on another node, or drain the node first and accept the downtime.")
            if pinned_to_node_reason(self._state, pods[0]):
                advice = _("Scale the workload to 0 first and accept the downtime.")
            return FailureEffect(Harm.OUTAGE, _("{workload} would stop").format(workload=name), obstacles[0], advice)
        if risk := describe_host_path_risk(self._state, pods[0]):
            title = _("{workload} might start on another node without its data").format(workload=name)
            advice = _(
                "Scale the workload to 0 first, or use a volume whose node affinity names the nodes that have the data."
            )
            return FailureEffect(Harm.UNKNOWN, title, risk, advice)
        advice = _("Drain the node first, or run a replica on another node.")
        if (
            uncertainty := self._uncertainty(pods)
            if is_predictable
            else _("The workload's own controller decides whether its pods are replaced.")
        ):
            title = _("It is unknown whether {workload} would start on another node").format(workload=name)
            return FailureEffect(Harm.UNKNOWN, title, uncertainty, advice)
        title = _("{workload} would be down until its pod is replaced").format(workload=name)
        text = _(
            "The workload has no ready pod on another node. "
            "Without a drain, Kubernetes replaces the pod after about 5 minutes by default."
        )
        return FailureEffect(Harm.DEGRADED, title, text, advice)

    def _obstacle(self, owner: ObjectRef, pod: Pod) -> str:
        if owner.kind == Kind.POD:
            return _("The pod has no controller, so nothing recreates it.")
        if obstacle := self._scheduler.unschedulable_reason(pod):
            return obstacle
        if owner.kind == Kind.STATEFUL_SET:
            return _("A stateful set does not replace a pod while its node is down.")
        if pod.placement.stays_on_failed_node:
            return _("The pod has a toleration for unreachable nodes, so it is not replaced.")
        return "" if self._has_api else _("Without the API, no pod is rescheduled.")

    def _uncertainty(self, pods: Sequence[Pod]) -> str:
        if any(pod.placement.has_unevaluated_rules for pod in pods):
            return _("This check does not evaluate pod affinity rules.")
        return "" if self._scheduler.has_room_for_all else _("The other nodes do not have room for all displaced pods.")
