"""What K3s contributes to the status of the profile's nodes."""

from collections.abc import Collection, Iterator

from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.profile import Profile
from nasclustergui.machines.model import NodeState
from nasclustergui.subsystem import NodeComponent
from nasclustergui.subsystems.k3s.diagnosis import diagnose
from nasclustergui.subsystems.k3s.model import K3sState, KubeNode
from nasclustergui.subsystems.k3s.overview import pod_count_text
from nasclustergui.subsystems.k3s.scheduling import movable_pods

FAILURE_DETECTION_SECONDS = 60.0  # Kubernetes reports a dead node as ready for up to 50 s by default.


def node_components(state: K3sState, _profile: Profile) -> Iterator[NodeComponent]:
    for node in state.nodes:
        if not node.profile_node:
            continue
        diagnosis = diagnose(state, node)
        pods = pod_count_text(sum(not pod.is_finished for pod in state.pods_on(node.name)))
        component = NodeComponent(
            node=node.profile_node,
            name="K3s",
            icon="boxes",
            key="k3s",
            row_status=("drain", diagnosis.status_label, pods) if node.cordoned else ("ok", role_text(node), pods),
            outage_affects_users=node.is_server or node.is_etcd_member or bool(movable_pods(state, [node.name])),
            removal_blocker=_("{node} is in the K3s cluster: remove it there first.").format(node=node.profile_node),
        )
        if diagnosis.is_fault:
            component = component._replace(
                node_severity="warn",
                status_text=f"K3s: {diagnosis.status_label}",
                row_status=(diagnosis.display_state, diagnosis.status_label, pods),
                unresponsive=not node.is_ready,
            )
        yield component


def role_text(node: KubeNode) -> str:
    return _("Server") if node.is_server or node.is_etcd_member else _("Agent")


def online_nodes(state: K3sState) -> frozenset[str]:
    return frozenset(node.profile_node for node in state.nodes if node.profile_node and node.is_ready)


def is_serving(state: K3sState, node: NodeState) -> bool:
    is_past_detection = state.read_at > (node.last_seen_at or 0.0) + FAILURE_DETECTION_SECONDS
    return is_past_detection and node.name in online_nodes(state)


def outage_text(state: K3sState | None, node: NodeState, unreachable: Collection[str]) -> str:
    if state is None or node.name not in unreachable or (member := state.node_by_profile_name(node.name)) is None:
        return ""
    owners = [(state.workload_of(pod) or pod).ref.full_name for pod in movable_pods(state, [member.name])]
    return (
        _("The node has pods of these Kubernetes workloads: {names}.").format(names=summarize_names(owners))
        if owners
        else ""
    )
