"""Find the servers and agents of a K3s cluster, and report Kubernetes nodes that are not checked."""

from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from typing import TYPE_CHECKING
from urllib.parse import urlsplit

from nasclustergui.core.command import Command
from nasclustergui.core.errors import CommandFailed, CommandTimeout, ServiceDown
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeService, with_service_nodes
from nasclustergui.machines.daemons.catalog import KUBERNETES
from nasclustergui.machines.daemons.coverage import (
    CoverageGap,
    DaemonInventory,
    missing_node_gap,
    unchecked_service_gap,
    with_container_note,
)
from nasclustergui.machines.daemons.detection import DetectedPeer, ProfileProposal, ServiceDetection
from nasclustergui.machines.daemons.model import Daemon, NodeDaemons

if TYPE_CHECKING:
    from nasclustergui.remote.node import Node
    from nasclustergui.subsystems.k3s.model import K3sState

SERVICES = (KUBERNETES,)
_AGENT_FILES = ("/etc/rancher/k3s/config.yaml", "/etc/systemd/system/k3s-agent.service.env")
# Prints only the server's URL: the same files hold the token.
_SERVER_URLS = Command(
    ("sed", "-nE", r"s,^(server:|K3S_URL=).*(https://[][[:alnum:].:-]+).*,\2,p", *_AGENT_FILES),
    include_in_recording=False,
)


def rescheduled_containers(state: K3sState) -> Iterator[str]:
    """Yield the IDs of the containers of workloads. This subsystem's own check covers what happens to them."""
    return (container.id for pod in state.pods if pod.owner for container in pod.containers if container.id)


def find_gaps(state: K3sState | None, inventory: DaemonInventory) -> Iterator[CoverageGap]:
    servers = inventory.profile.k3s.nodes
    for node, daemons in inventory.nodes_running(KUBERNETES):
        if node in servers or (state is not None and state.node_by_profile_name(node)):
            continue
        advice = _("Check it with its own tools before a reboot.")
        if not _is_k3s(daemons):
            yield unchecked_service_gap(KUBERNETES, node, with_container_note(_only_k3s_text(), daemons), advice)
        elif not servers:
            reason = _("The cluster profile lists no K3s servers.")
            advice = _("Add the K3s servers to the profile.")
            yield unchecked_service_gap(KUBERNETES, node, reason, advice, profile_can_fix=True)
        elif state is not None:  # Otherwise the failed reading is reported.
            yield unchecked_service_gap(
                KUBERNETES, node, _("The node does not belong to the profile's K3s cluster."), advice
            )
    if state is None or inventory.could_be_offline_nodes([member.profile_node for member in state.nodes]):
        return
    for member in state.nodes:
        if not member.profile_node and member.is_ready:
            reason = _("Only the information that Kubernetes reports about such nodes is available.")
            yield missing_node_gap(KUBERNETES, member.name, reason)


def detect(node: Node, scan: NodeDaemons, job: Job) -> ServiceDetection:
    """Return the node's role and the nodes that it knows: all for a server, and only its server for an agent."""
    from nasclustergui.remote.kubernetes.client import KubernetesClient
    from nasclustergui.remote.kubernetes.kubeconfig import KUBECONFIG
    from nasclustergui.subsystems.k3s.model import Kind
    from nasclustergui.subsystems.k3s.read import API_COLLECTIONS

    if not _is_k3s(scan.daemons_of(KUBERNETES.id)):
        return ServiceDetection()
    if node.run(Command(("test", "-e", KUBECONFIG), include_in_recording=False), job).status:
        return ServiceDetection(tuple(_joined_servers(node, job)), settings={"role": "agent"})
    try:
        client = KubernetesClient(node)
        members = API_COLLECTIONS[Kind.NODE].read(client, job)
        # Kubernetes has no cluster ID, but this namespace lasts as long as the cluster.
        namespaces = API_COLLECTIONS[Kind.NAMESPACE].read(client, job)
    except ServiceDown, CommandFailed, CommandTimeout:  # A server that is down is still a server.
        return ServiceDetection(settings={"role": "server"})
    cluster_id = next((namespace.uid for namespace in namespaces if namespace.name == "kube-system"), "")
    neighbours = tuple(DetectedPeer(member.addresses, is_current_member=member.is_ready) for member in members)
    return ServiceDetection(neighbours, settings={"role": "server", "cluster": cluster_id})


def _joined_servers(node: Node, job: Job) -> Iterator[DetectedPeer]:
    for url in node.run(_SERVER_URLS, job).stdout.split():
        with suppress(ValueError):
            yield DetectedPeer((urlsplit(url).hostname or "",), is_current_member=False)


def extend_profile(inventory: DaemonInventory, detections: Mapping[str, ServiceDetection]) -> ProfileProposal:
    """Offer the servers of one cluster: the one in the profile, or else the first that was found."""
    profile = inventory.profile
    known = profile.k3s.nodes
    cluster_ids = {
        node: detection.settings.get("cluster", "")
        for node, detection in detections.items()
        if detection.settings.get("role") == "server"
    }
    servers = known or tuple(cluster_ids)
    chosen = next((cluster_ids[node] for node in servers if cluster_ids.get(node)), "")
    new = [node for node, cluster_id in cluster_ids.items() if cluster_id == chosen and node not in known]
    notes = []
    if others := [node for node in cluster_ids if node not in (*known, *new)]:
        note = _("These K3s servers do not respond or belong to another cluster, and are not added: {nodes}.")
        notes.append(note.format(nodes=", ".join(others)))
    if not all(_is_k3s(daemons) for _node, daemons in inventory.nodes_running(KUBERNETES)):
        notes.append(_only_k3s_text())
    additions = (_("K3s servers: {nodes}").format(nodes=", ".join(new)),) if new else ()
    return ProfileProposal(with_service_nodes(profile, NodeService.K3S, (*known, *new)), additions, tuple(notes))


def _is_k3s(daemons: Iterable[Daemon]) -> bool:
    on_host = (daemon for daemon in daemons if not daemon.in_container)
    return any(daemon.process_name.startswith("k3s") or daemon.unit.startswith("k3s") for daemon in on_host)


def _only_k3s_text() -> str:
    return _("The application can check Kubernetes only if it is K3s and runs directly on the nodes.")
