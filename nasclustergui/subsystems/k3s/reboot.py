"""K3s's additional checks before a planned reboot, and what rolling maintenance waits for afterwards."""

from collections.abc import Iterator, Sequence

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.k3s.dependents import describe_dependents
from nasclustergui.subsystems.k3s.diagnosis import diagnose_pod
from nasclustergui.subsystems.k3s.drain.fates import WITHOUT_LOSS, DrainOutcome, forecast_drain
from nasclustergui.subsystems.k3s.hosts.datastore import check_datastores
from nasclustergui.subsystems.k3s.impact import kubernetes_names
from nasclustergui.subsystems.k3s.manager import K3sManager
from nasclustergui.subsystems.k3s.model import DisruptionBudget, K3sState, KubeNode, Pod, Workload, group_by
from nasclustergui.subsystems.k3s.node_matching import kubelet_responds
from nasclustergui.subsystems.k3s.remaining_servers import check_remaining_servers
from nasclustergui.subsystems.k3s.replacements import ReplacementCheck, check_replacements
from nasclustergui.subsystems.k3s.scheduling import SchedulerSimulation, describe_eviction_risk, movable_pods


def check_reboot(
    state: K3sState, manager: K3sManager, cluster: Cluster, nodes: frozenset[str], job: Job
) -> Iterator[FailureEffect]:
    """Yield the pods that could not be created again, and the effects on disruption budgets and emptyDir volumes."""
    yield from check_datastores(state, cluster.nodes, nodes, job)
    yield from check_remaining_servers(state, cluster, nodes, job)
    names = kubernetes_names(state, nodes)
    pods = movable_pods(state, names)
    yield from replacement_effects(state, check_replacements(manager, state, names, job))
    yield from stranded_component_effects(state, names)
    scheduler = SchedulerSimulation(state, names)
    for budget in state.disruption_budgets:
        covered = [pod for pod in pods if pod.is_serving and budget.covers(pod)]
        if len(covered) > budget.disruptions_allowed:
            yield _budget_effect(state, budget, covered, scheduler)
    if overlapping := [
        pod.ref.full_name for pod in pods if sum(budget.covers(pod) for budget in state.disruption_budgets) > 1
    ]:
        title = _("Several disruption budgets apply to {pods}").format(pods=summarize_names(overlapping))
        yield FailureEffect(
            Harm.UNKNOWN, title, _("Kubernetes refuses to evict such a pod."), _("Keep only one budget.")
        )
    if with_empty_dir := [pod.ref.full_name for pod in pods if pod.empty_dirs_with_data]:
        title = _("The emptyDir data of {pods} is lost if they are evicted").format(
            pods=summarize_names(with_empty_dir)
        )
        yield FailureEffect(
            Harm.DEGRADED, title, _("By default that happens when the node has been down for 5 minutes.")
        )


def stranded_component_effects(state: K3sState, node_names: frozenset[str]) -> Iterator[FailureEffect]:
    """Yield an outage for the DNS and for each ingress controller if maintenance would move none of its pods."""
    stranded = {
        entry.pod.ref: entry.reason
        for name in node_names
        for entry in forecast_drain(state, state.nodes_by_name[name], WITHOUT_LOSS)
        if entry.outcome is DrainOutcome.STAYS_ON_NODE
    }
    for workload in state.top_level_workloads:
        pods = [pod for pod in state.pods_of(workload) if pod.is_serving]
        if pods and all(pod.ref in stranded for pod in pods) and (dependents := describe_dependents(state, pods[0])):
            yield FailureEffect(
                Harm.OUTAGE,
                _("{workload} would go down with the node").format(workload=workload.ref.kind_and_name),
                join_sentences(dependents, _("Maintenance does not move it."), stranded[pods[0].ref]),
                _("Drain the node on the K3s page first, or run a replica on another node."),
            )


def replacement_effects(state: K3sState, check: ReplacementCheck) -> Iterator[FailureEffect]:
    """Yield one effect for each obstacle. It is an outage if a workload has no ready pod on another node."""
    serving = (pod for pod in movable_pods(state, check.node_names) if pod.is_serving and check.obstacle_for(pod))
    for obstacle, pods in group_by(serving, check.obstacle_for).items():
        workloads = {workload.ref: workload for workload in map(state.workload_of, pods) if workload}
        is_outage = any(
            not workload.is_batch
            and all(pod.node_name in check.node_names for pod in state.pods_of(workload) if pod.is_serving)
            for workload in workloads.values()
        )
        title = _("The pods of {workloads} would not be replaced")
        title = title.format(workloads=summarize_names(ref.kind_and_name for ref in workloads))
        advice = _("Fix this first, then repeat the check.")
        yield FailureEffect(Harm.OUTAGE if is_outage else Harm.DEGRADED, title, obstacle, advice)


def _budget_effect(
    state: K3sState, budget: DisruptionBudget, pods: Sequence[Pod], scheduler: SchedulerSimulation
) -> FailureEffect:
    name = budget.ref.full_name
    text = _("Ready pods required: {required}. Remaining on other nodes: {remaining}.")
    text = text.format(required=budget.desired_healthy, remaining=max(0, budget.current_healthy - len(pods)))
    immovable = sum(
        bool(pod.empty_dirs_with_data or describe_eviction_risk(state, pod) or scheduler.unschedulable_reason(pod))
        for pod in pods
    )
    if immovable < budget.disruptions_allowed:
        title = _("Disruption budget {name} is respected only if the node is drained first").format(name=name)
        return FailureEffect(Harm.DEGRADED, title, text, _("Rolling maintenance drains the node first."))
    return FailureEffect(
        Harm.OUTAGE,
        _("Disruption budget {name} would be violated").format(name=name),
        text,
        _("Add a replica on another node, or relax the budget."),
        temporary=any(budget.covers(pod) and diagnose_pod(pod).severity is Severity.BUSY for pod in state.pods),
    )


def pending_recovery(
    before: K3sState | None, state: K3sState, manager: K3sManager, _cluster: Cluster, node: str, job: Job
) -> Iterator[str]:
    """Name what is not back yet. The node is still cordoned, so pods that can only run there are not waited for."""
    if any(server.profile_node == node and server.error for server in state.api_servers):
        yield _("the K3s server")
    member = state.node_by_profile_name(node)
    member_before = before.node_by_profile_name(node) if before is not None else None
    if member is None or (member_before is not None and not member_before.is_ready):
        return
    # After a quick reboot, Kubernetes has never noticed that the node was gone.
    if not member.is_ready or not kubelet_responds(member, manager.find_ready_client(job), job):
        yield _("the kubelet")
    for workload in state.top_level_workloads:
        serving = state.serving_count(workload)
        expected = _expected_pods(before, state, workload, member)
        if serving < expected:
            text = _("{workload} ({ready} of {desired} pods)")
            yield text.format(workload=workload.ref.kind_and_name, ready=serving, desired=expected)


def _expected_pods(before: K3sState | None, state: K3sState, workload: Workload, node: KubeNode) -> int:
    if workload.is_batch:
        return 0
    pods = state.pods_of(workload)
    unscheduled = sum(not pod.node_name for pod in pods) if node.cordoned else 0
    possible = workload.desired_count - unscheduled
    if before is not None:
        return min(possible, before.serving_count(workload))
    return possible if any(pod.node_name == node.name for pod in pods) else 0
