"""Plan the deletion of an object."""

from collections.abc import Iterator

from nasclustergui.core.check_args import to_args
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.k3s.commands import DRIVER, kubectl_object_command, object_resource_path
from nasclustergui.subsystems.k3s.deletion.checks import ObjectDeleted
from nasclustergui.subsystems.k3s.model import (
    ConfigObject,
    Ingress,
    K3sState,
    Kind,
    KubeNode,
    KubeObject,
    KubeService,
    PersistentVolume,
    Pod,
    VolumeClaim,
    Workload,
)
from nasclustergui.subsystems.k3s.workloads.plans import claim_deletion_warning, host_path_warning

DELETION_SECONDS = 180.0
_SYSTEM_NAMESPACES = ("default", "kube-system", "kube-public", "kube-node-lease")


@rebuildable_from_fresh_state
def plan_delete(state: K3sState, key: str, cluster: str) -> Plan:
    item = state.require_object(key)
    _check_deletable(state, item)
    step = delete_step(state, item)
    return Plan(
        title=step.title,
        cluster=cluster,
        steps=(step,),
        consequences=sort_by_severity(_consequences(state, item)),
        confirmation_name=item.name,
        locked_resources=(object_resource_path(item.ref),),
        cancel_effect_text=_("Even if you cancel, a deletion that has started continues."),
        icon="trash-2",
    )


def delete_step(state: K3sState, item: KubeObject) -> Step:
    label = item.ref.kind_and_name
    is_deleted = ObjectDeleted(item.ref, item.uid)
    is_replaced = isinstance(item, Pod) and item.owner is not None and not item.empty_dirs_with_data
    description = _("{object} no longer exists").format(object=label)
    seconds = 0.0 if isinstance(item, Pod) and item.node_lost else DELETION_SECONDS  # No kubelet would confirm it.
    return Step(
        title=_("Delete {object}").format(object=label),
        node=state.queried_server,
        command=kubectl_object_command(item.ref, "delete", "--wait=false"),
        driver=DRIVER,
        risk=Risk.CAUTION if is_replaced else Risk.DESTRUCTIVE,
        undo_text=_("Cannot be undone"),
        driver_args=to_args(is_deleted),
        postconditions=(is_deleted.as_postcondition(description, timeout=seconds),),
    )


def _check_deletable(state: K3sState, item: KubeObject) -> None:
    users: list[str] = []
    match item:
        case KubeNode(is_ready=True):
            raise InvalidInput(
                _("{node} is running. Drain it and stop K3s on it first.").format(node=item.display_name)
            )
        case Pod(is_static=True):
            raise InvalidInput(_("The kubelet runs this pod from a file. Remove that file from the node instead."))
        case Pod(node_lost=True, terminating=True):
            raise InvalidInput(_lost_node_text(item))
        case KubeObject(kind=Kind.NAMESPACE) if item.name in _SYSTEM_NAMESPACES:
            raise InvalidInput(_("Kubernetes needs the namespace {name}.").format(name=item.name))
        case VolumeClaim():
            users = [pod.name for pod in state.pods_in(item.namespace) if item.name in pod.claims and pod.node_name]
        case PersistentVolume():
            users = [claim.ref.full_name for claim in state.claims if claim.volume == item.name]
    if users:  # Kubernetes would accept the deletion, and carry it out at an unexpected time.
        text = _("{object} is in use by {names}.")
        raise InvalidInput(text.format(object=item.ref.kind_and_name, names=summarize_names(users)))


def _lost_node_text(pod: Pod) -> str:
    return _("The pod stays listed until its node {node} is back or is deleted.").format(node=pod.node_name)


def _consequences(state: K3sState, item: KubeObject) -> Iterator[Consequence]:
    if item.owner is not None and not (isinstance(item, Pod) and item.is_finished):
        yield Consequence(Severity.INFO, _("{owner} may create a replacement").format(owner=item.owner.kind_and_name))
    match item:
        case Pod():
            yield from _pod_consequences(state, item)
        case Workload():
            if item.deletes_claims_when_deleted:
                yield claim_deletion_warning()
            yield from _stopped_pods(sum(not pod.is_finished for pod in state.pods_of(item)))
        case VolumeClaim():
            yield from _claim_consequences(state, item)
        case KubeService() | Ingress():
            yield Consequence(Severity.WARN, _("Clients can no longer connect through this service or ingress"))
        case ConfigObject():
            yield Consequence(
                Severity.WARN, _("The stored values are lost, and pods that need them can no longer start")
            )
        case KubeNode():
            text = _(
                "Make sure that the machine is off. Otherwise two instances of a pod may write to the same volume."
            )
            yield Consequence(Severity.WARN, _("The node's pods are started on other nodes"), text)
            if item.is_etcd_member:
                yield Consequence(Severity.CRITICAL, _("K3s also removes the node from the embedded etcd"))
        case KubeObject(kind=Kind.NAMESPACE):
            yield Consequence(Severity.CRITICAL, _("Everything in the namespace is deleted"))
            yield from _stopped_pods(sum(not pod.is_finished for pod in state.pods_in(item.name)))
            for claim in state.claims:
                if claim.namespace == item.name:
                    yield from _claim_consequences(state, claim)


def _stopped_pods(count: int) -> Iterator[Consequence]:
    if count:
        yield Consequence(Severity.WARN, ngettext("{n} pod is stopped", "{n} pods are stopped", count).format(n=count))


def _pod_consequences(state: K3sState, pod: Pod) -> Iterator[Consequence]:
    workload = state.workload_of(pod)
    if pod.owner is None:
        yield Consequence(Severity.CRITICAL, _("Nothing starts this pod again"))
    elif workload is not None and pod.is_serving and state.serving_count(workload) == 1:
        yield Consequence(
            Severity.WARN, _("It is the only ready pod of {object}").format(object=workload.ref.kind_and_name)
        )
    if pod.empty_dirs_with_data:
        yield Consequence(
            Severity.WARN, _("Pods that stop lose their emptyDir data"), ", ".join(pod.empty_dirs_with_data)
        )
    yield from host_path_warning(state, [pod])
    if pod.node_lost:
        yield Consequence(Severity.WARN, _("Node lost"), _lost_node_text(pod))
    for budget in state.disruption_budgets:
        if budget.covers(pod) and pod.is_serving and not budget.disruptions_allowed:
            yield Consequence(Severity.WARN, _("This violates the disruption budget {name}").format(name=budget.name))


def _claim_consequences(state: K3sState, claim: VolumeClaim) -> Iterator[Consequence]:
    volume = state.volume_of(claim.namespace, claim.name)
    if volume is not None and volume.reclaim_policy == "Retain":
        yield Consequence(Severity.INFO, _("The volume of claim {name} keeps its data").format(name=claim.name))
    elif claim.volume:
        yield Consequence(Severity.CRITICAL, _("All data of claim {name} is deleted").format(name=claim.name))
