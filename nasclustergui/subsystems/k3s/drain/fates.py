"""Work out what a drain means for each pod. The eviction API itself protects nothing but disruption budgets."""

from collections import Counter
from enum import StrEnum
from typing import NamedTuple

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.subsystems.k3s.dependents import describe_dependents
from nasclustergui.subsystems.k3s.diagnosis import diagnose_pod
from nasclustergui.subsystems.k3s.model import K3sState, Kind, KubeNode, ObjectRef, Pod, PodPhase
from nasclustergui.subsystems.k3s.replacements import NOT_CHECKED, ReplacementCheck
from nasclustergui.subsystems.k3s.scheduling import (
    SchedulerSimulation,
    describe_eviction_risk,
    is_static_or_daemon_pod,
    pinned_to_node_reason,
)


class DrainOptions(NamedTuple):
    """What a drain may do. The first two are those of `kubectl drain`.

    Attributes:
        force: Delete pods that have no owner.
        only_movable: Leave the pods that would block the drain or might not work elsewhere.
    """

    delete_emptydir_data: bool = False
    force: bool = False
    only_movable: bool = False


# Rolling maintenance does not ask about each node's pods, so nothing may be lost.
WITHOUT_LOSS = DrainOptions(only_movable=True)


class DrainOutcome(StrEnum):
    """What happens to a pod, from worst to best."""

    BLOCKS_DRAIN = "blocks"
    DELETED = "deleted"
    PENDING = "pending"
    STAYS_ON_NODE = "left"
    MOVES = "moves"
    IGNORED = "ignored"

    @property
    def label(self) -> str:
        return {
            DrainOutcome.BLOCKS_DRAIN: _("Blocks the drain"),
            DrainOutcome.DELETED: _("Deleted for good"),
            DrainOutcome.PENDING: _("Stops and waits"),
            DrainOutcome.STAYS_ON_NODE: _("Left on the node"),
            DrainOutcome.MOVES: _("Moves to another node"),
            DrainOutcome.IGNORED: _("Not affected"),
        }[self]


class PodDrainForecast(NamedTuple):
    """What a drain does to one pod. `has_outage` means that its work is interrupted although it moves."""

    pod: Pod
    outcome: DrainOutcome
    reason: str = ""
    has_outage: bool = False
    leaves_host_paths: bool = False

    @property
    def is_evicted(self) -> bool:
        return self.outcome in (DrainOutcome.DELETED, DrainOutcome.PENDING, DrainOutcome.MOVES)

    @property
    def loses_data(self) -> bool:
        return (
            self.outcome is DrainOutcome.DELETED
            or self.leaves_host_paths
            or (self.is_evicted and bool(self.pod.empty_dirs_with_data))
        )

    @property
    def severity(self) -> Severity:
        if self.outcome is DrainOutcome.BLOCKS_DRAIN or self.loses_data:
            return Severity.CRITICAL
        return (
            Severity.WARN
            if self.outcome in (DrainOutcome.PENDING, DrainOutcome.STAYS_ON_NODE) or self.has_outage
            else Severity.INFO
        )


def forecast_drain(
    state: K3sState, node: KubeNode, options: DrainOptions, replacements: ReplacementCheck = NOT_CHECKED
) -> list[PodDrainForecast]:
    """Return the fates of the node's unfinished pods, the worst first."""
    forecast = _DrainForecast(state, node, options, replacements)
    fates = [forecast.fate_of(pod) for pod in state.pods_on(node.name) if not pod.is_finished]
    return sorted(fates, key=lambda entry: list(DrainOutcome).index(entry.outcome))


def is_starting_elsewhere(pod: Pod, node_name: str) -> bool:
    return pod.node_name != node_name and not pod.terminating and diagnose_pod(pod).severity is Severity.BUSY


class _DrainForecast:
    def __init__(self, state: K3sState, node: KubeNode, options: DrainOptions, replacements: ReplacementCheck) -> None:
        self._state = state
        self._options = options
        self._replacements = replacements
        self._scheduler = SchedulerSimulation(state, offline_nodes=[node.name])
        self._starting = [pod for pod in state.pods if is_starting_elsewhere(pod, node.name)]
        self._spent_disruptions: Counter[ObjectRef] = Counter()  # by budget, for pods that do not come back

    def fate_of(self, pod: Pod) -> PodDrainForecast:
        if is_static_or_daemon_pod(pod):
            return PodDrainForecast(
                pod, DrainOutcome.IGNORED, _("Static pods and those of daemon sets belong to their node.")
            )
        if pod.terminating:
            return PodDrainForecast(pod, DrainOutcome.IGNORED, _("The pod is already terminating."))
        obstacle = (
            pinned_to_node_reason(self._state, pod)
            or self._replacement_obstacle(pod)
            or self._budget_obstacle(pod)
            or self._unconfirmed_loss(pod)
        )
        if obstacle:
            return PodDrainForecast(
                pod, DrainOutcome.STAYS_ON_NODE if self._options.only_movable else DrainOutcome.BLOCKS_DRAIN, obstacle
            )
        risk = describe_eviction_risk(self._state, pod)
        if risk and self._options.only_movable and pod.owner is not None:
            return PodDrainForecast(pod, DrainOutcome.STAYS_ON_NODE, self._scheduler.unschedulable_reason(pod) or risk)
        data_loss = _("Its emptyDir data is deleted.") if pod.empty_dirs_with_data else ""
        if pod.owner is None:
            stopped = PodDrainForecast(pod, DrainOutcome.DELETED, _no_owner_text())
        elif reason := self._why_not_replaced(pod):
            if self._options.only_movable:
                return PodDrainForecast(pod, DrainOutcome.STAYS_ON_NODE, reason)
            dependents = describe_dependents(self._state, pod) if self._outage(pod) else ""
            stopped = PodDrainForecast(pod, DrainOutcome.PENDING, join_sentences(reason, data_loss, dependents))
        else:
            outage = self._outage(pod)
            caveat = (
                _("Not all of the pod's scheduling rules were checked.") if pod.placement.has_unevaluated_rules else ""
            )
            return PodDrainForecast(
                pod,
                DrainOutcome.MOVES,
                reason=join_sentences(data_loss, risk, outage, caveat),
                has_outage=bool(outage),
                leaves_host_paths=bool(self._state.host_paths_of(pod)),
            )
        self._spent_disruptions.update(
            budget.ref for budget in self._state.disruption_budgets if pod.ready and budget.covers(pod)
        )
        return stopped

    def _replacement_obstacle(self, pod: Pod) -> str:
        return self._replacements.obstacle_for(pod) if pod.is_serving else ""

    def _budget_obstacle(self, pod: Pod) -> str:
        budgets = [budget for budget in self._state.disruption_budgets if budget.covers(pod)]
        if not budgets or pod.phase is PodPhase.PENDING:
            return ""
        if len(budgets) > 1:
            names = ", ".join(budget.name for budget in budgets)
            return _("Kubernetes cannot evict a pod that has several disruption budgets: {names}.").format(names=names)
        (budget,) = budgets
        if not pod.ready and (budget.always_evicts_unhealthy or budget.current_healthy >= budget.desired_healthy > 0):
            return ""
        allowed = budget.disruptions_allowed
        # The eviction waits for these, such as the replacements from an interrupted drain.
        if starting := sum(map(budget.covers, self._starting)):
            allowed = budget.current_healthy + starting - budget.desired_healthy
        if allowed > self._spent_disruptions[budget.ref]:
            return ""
        text = _("The disruption budget {name} requires {required} of {total} pods to be ready.")
        return text.format(name=budget.name, required=budget.desired_healthy, total=budget.expected_pods)

    def _unconfirmed_loss(self, pod: Pod) -> str:
        if pod.owner is None and not self._options.force:
            return _no_owner_text()
        if pod.empty_dirs_with_data and not self._options.delete_emptydir_data:
            return _("The pod would lose its emptyDir data: {names}.").format(names=", ".join(pod.empty_dirs_with_data))
        return ""

    def _why_not_replaced(self, pod: Pod) -> str:
        if pod.node_lost and pod.owner is not None and pod.owner.kind == Kind.STATEFUL_SET:
            return _("A stateful set replaces the pod only when the node is back or is deleted.")
        return self._scheduler.reserve_or_explain(pod)

    def _outage(self, pod: Pod) -> str:
        workload = self._state.workload_of(pod)
        if workload is None or not pod.is_serving:
            return ""
        if workload.is_batch:
            return _("The pod's job is interrupted, which counts as a failed attempt.")
        if any(budget.desired_healthy and budget.covers(pod) for budget in self._state.disruption_budgets):
            return ""
        if any(other.is_serving and other.node_name != pod.node_name for other in self._state.pods_of(workload)):
            return ""
        text = _("No replica is ready on another node, so clients may be interrupted.")
        return join_sentences(text, describe_dependents(self._state, pod))


def _no_owner_text() -> str:
    return _("The pod has no controller, so nothing would recreate it.")
