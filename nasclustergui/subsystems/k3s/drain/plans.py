"""Plan cordoning and draining. `key` is the `ObjectRef.key` of the node."""

import json
from collections.abc import Iterator, Sequence

from nasclustergui.core.check import with_preconditions
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.plan import SHOW_STDIN, Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import Postcondition, verified_by_task_waiter
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.k3s.commands import DRIVER, kubectl_command, kubectl_object_command, object_resource_path
from nasclustergui.subsystems.k3s.drain.checks import NodeCordoned, PodsReplaceable
from nasclustergui.subsystems.k3s.drain.fates import (
    DrainOptions,
    DrainOutcome,
    PodDrainForecast,
    forecast_drain,
    is_starting_elsewhere,
)
from nasclustergui.subsystems.k3s.model import K3sState, KubeNode, group_by
from nasclustergui.subsystems.k3s.replacements import NOT_CHECKED, ReplacementCheck


class DrainBlocked(InvalidInput):
    """A pod cannot be evicted, or not without a loss that the user has yet to allow."""


@rebuildable_from_fresh_state
def plan_cordon(state: K3sState, key: str, cluster: str) -> Plan:
    node = require_node(state, key)
    if node.cordoned:
        raise AlreadyInEffect(_("{node} is already cordoned.").format(node=node.display_name))
    effect = Consequence(Severity.INFO, _("No new pods are scheduled on the node"), _("Existing pods keep running."))
    return _cordon_plan(state, node, cluster, effect, cordoned=True)


@rebuildable_from_fresh_state
def plan_uncordon(state: K3sState, key: str, cluster: str) -> Plan:
    node = require_node(state, key)
    if not node.cordoned:
        raise AlreadyInEffect(_("{node} is not cordoned.").format(node=node.display_name))
    effect = Consequence(
        Severity.INFO, _("The node accepts new pods again"), _("Pods that have moved do not move back.")
    )
    return _cordon_plan(state, node, cluster, effect, cordoned=False)


def _cordon_plan(state: K3sState, node: KubeNode, cluster: str, effect: Consequence, *, cordoned: bool) -> Plan:
    step = cordon_step(state, node, cordoned=cordoned)
    resources = (object_resource_path(node.ref),)
    icon = "ban" if cordoned else "play"
    return Plan(step.title, cluster, steps=(step,), consequences=(effect,), locked_resources=resources, icon=icon)


@rebuildable_from_fresh_state
def plan_drain(
    state: K3sState, key: str, options: DrainOptions, cluster: str, replacements: ReplacementCheck = NOT_CHECKED
) -> Plan:
    """Cordon the node, evict its pods and wait for their replacements. Raises DrainBlocked if a pod blocks that.

    Without `replacements`, the first step checks that the pods can be created again.
    """
    node = require_node(state, key)
    fates = forecast_drain(state, node, options, replacements)
    if blocking := [
        f"{entry.pod.ref.full_name}: {entry.reason}" for entry in fates if entry.outcome is DrainOutcome.BLOCKS_DRAIN
    ]:
        raise DrainBlocked(blocking[0], details="\n".join(blocking[1:]))
    steps = [] if node.cordoned else [cordon_step(state, node, cordoned=True)]
    evicted = [entry for entry in fates if entry.is_evicted]
    # Pods that move go first, because their replacements restore the disruption budget.
    steps += (
        _eviction_step(state, entry)
        for entry in sorted(evicted, key=lambda entry: entry.outcome is not DrainOutcome.MOVES)
    )
    if not steps:
        text = _("{node} is cordoned and has no pods to evict.").format(node=node.display_name)
        if left := [entry.pod.ref.full_name for entry in fates if entry.outcome is DrainOutcome.STAYS_ON_NODE]:
            text = join_sentences(text, _("Still on the node: {pods}.").format(pods=summarize_names(left)))
        raise AlreadyInEffect(text)
    if evicted and node.name not in replacements.node_names:
        evicted_uids = tuple(entry.pod.uid for entry in evicted)
        steps[0] = with_preconditions(steps[0], PodsReplaceable(node.name, evicted_uids))
    steps.append(_wait_step(state, node, fates, options))
    return Plan(
        title=_("Drain {node}").format(node=node.display_name),
        cluster=cluster,
        steps=tuple(steps),
        consequences=sort_by_severity(_consequences(node, fates)),
        undo_text=_("Uncordon the node. Pods that have moved do not move back."),
        confirmation_name=node.display_name,
        locked_resources=(DRIVER,),
        cancel_effect_text=_("If you cancel, the node stays cordoned, and no further pods are evicted."),
        icon="log-out",
    )


def require_node(state: K3sState, key: str) -> KubeNode:
    node = state.require_object(key)
    if not isinstance(node, KubeNode):
        raise InvalidInput(_("This command does not apply to the kind “{kind}”.").format(kind=node.kind))
    return node


def cordon_step(state: K3sState, node: KubeNode, *, cordoned: bool) -> Step:
    return Step(
        title=(_("Cordon {node}") if cordoned else _("Uncordon {node}")).format(node=node.display_name),
        undo_title=(_("Uncordon {node}") if cordoned else _("Cordon {node}")).format(node=node.display_name),
        node=state.queried_server,
        command=kubectl_object_command(node.ref, "cordon" if cordoned else "uncordon"),
        driver=DRIVER,
        undo_command=kubectl_object_command(node.ref, "uncordon" if cordoned else "cordon"),
        undo_text=_("Can be undone"),
        postconditions=(_cordon_condition(node, cordoned=cordoned),),
        undo_postconditions=(_cordon_condition(node, cordoned=not cordoned),),
    )


def _cordon_condition(node: KubeNode, *, cordoned: bool) -> Postcondition:
    description = _("{node} is cordoned") if cordoned else _("{node} accepts new pods")
    return NodeCordoned(node.ref, cordoned).as_postcondition(description.format(node=node.display_name))


def _eviction_step(state: K3sState, entry: PodDrainForecast) -> Step:
    pod = entry.pod
    eviction = {
        "apiVersion": "policy/v1",
        "kind": "Eviction",
        "metadata": {"name": pod.name},
        "deleteOptions": {"preconditions": {"uid": pod.uid}},
    }
    content = f"{json.dumps(eviction)}\n".encode()
    return Step(
        title=_("Evict {pod}").format(pod=pod.ref.full_name),
        node=state.queried_server,
        command=kubectl_command("create", "--raw", f"{pod.ref.api_path}/eviction", "--filename=-", stdin=content),
        driver=DRIVER,
        risk=Risk.DESTRUCTIVE if entry.loses_data else Risk.CAUTION,
        undo_text=entry.outcome.label,
        driver_args=SHOW_STDIN,
    )


def _expected_ready_pods(state: K3sState, node: KubeNode, fates: Sequence[PodDrainForecast]) -> dict[str, int]:
    """Return, by workload key, how many pods must be ready when the drain is complete."""
    ready: dict[str, int] = {}
    for entry in fates:
        workload = state.workload_of(entry.pod)
        if entry.is_evicted and workload is not None and not workload.is_batch:
            if workload.ref.key not in ready:
                pods = state.pods_of(workload)
                ready[workload.ref.key] = sum(pod.is_serving or is_starting_elsewhere(pod, node.name) for pod in pods)
            if entry.pod.is_serving:
                ready[workload.ref.key] -= 1
            if entry.outcome is DrainOutcome.MOVES and (entry.pod.is_serving or entry.pod.node_lost):
                ready[workload.ref.key] += 1
    return ready


def _wait_step(state: K3sState, node: KubeNode, fates: Sequence[PodDrainForecast], options: DrainOptions) -> Step:
    ready = _expected_ready_pods(state, node, fates)
    args = {
        "node": node.name,
        "evicted": " ".join(entry.pod.uid for entry in fates if entry.is_evicted),
        "ready": json.dumps(list(ready.items())),
        "completely": json.dumps(not options.only_movable),
    }
    if pending := [entry.pod.ref.full_name for entry in fates if entry.outcome is DrainOutcome.PENDING]:
        args["pending"] = " ".join(pending)
    conditions = [verified_by_task_waiter(_("The pods that move are ready on other nodes"))]
    if node.is_ready:
        conditions.append(verified_by_task_waiter(_("The evicted pods have stopped")))
    return Step(
        title=_("Wait for the pods to leave {node}").format(node=node.display_name),
        node=state.queried_server,
        command=kubectl_command("get", "pods", "--all-namespaces", f"--field-selector=spec.nodeName={node.name}"),
        driver=DRIVER,
        background_task="drained",
        driver_args=args,
        postconditions=tuple(conditions),
    )


def _consequences(node: KubeNode, fates: Sequence[PodDrainForecast]) -> Iterator[Consequence]:
    if not node.is_ready:
        title = _("{node} is not ready").format(node=node.display_name)
        yield Consequence(Severity.WARN, title, _("Evicted pods may keep running there until it is back."))
    for (fate, reason), entries in group_by(fates, lambda entry: (entry.outcome, entry.reason)).items():
        names = summarize_names((entry.pod.ref.full_name for entry in entries), limit=12)
        yield Consequence(entries[0].severity, f"{fate.label}: {names}", reason)
