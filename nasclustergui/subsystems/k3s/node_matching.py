"""Find the machine of each Kubernetes node in the profile, and notice early when it has failed."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from functools import partial

from nasclustergui.core.command import Command
from nasclustergui.core.errors import CommandTimeout, NasError, Unreachable
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.machines.addresses import NODE_ADDRESSES_SCRIPT
from nasclustergui.remote.kubernetes.client import KubernetesClient
from nasclustergui.remote.node import run_checked
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.k3s.model import KubeNode

PROBE_TIMEOUT = 3.0
_ADDRESSES = Command(
    ("sh", "-c", NODE_ADDRESSES_SCRIPT),
    timeout=PROBE_TIMEOUT,
    needs_root=False,
    include_in_recording=False,
    read_only=True,
)


def match_nodes(nodes: Sequence[KubeNode], addresses: Mapping[str, Collection[str]]) -> dict[str, str]:
    """Map Kubernetes' node names to profile nodes, given the addresses and host names of each profile node.

    A renamed machine leaves its old node object behind, so a ready node has priority.
    """
    matches: dict[str, str] = {}
    for node in sorted(nodes, key=lambda node: not node.is_ready):
        identifiers = {node.name, *node.addresses}
        owners = [name for name, known in addresses.items() if not identifiers.isdisjoint(known)]
        if len(owners) == 1 and owners[0] not in matches.values():
            matches[node.name] = owners[0]
    return matches


def kubelet_responds(node: KubeNode, client: KubernetesClient, job: Job) -> bool:
    try:
        client.request("GET", f"{node.ref.api_path}/proxy/healthz", job, accept="*/*", timeout_seconds=PROBE_TIMEOUT)
    except NasError:
        return False
    return True


class NodeMatcher:
    """Sets `profile_node` and `unreachable` of Kubernetes nodes."""

    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster
        self._own_addresses: dict[str, list[str]] = {}

    def annotate(self, nodes: Sequence[KubeNode], client: KubernetesClient, job: Job) -> tuple[KubeNode, ...]:
        matches = self._match(nodes, job)
        matched = [replace(node, profile_node=matches.get(node.name, "")) for node in nodes]
        probes = {
            node.name: partial(self._probe, node, client)
            for node in matched
            if node.is_ready
            and node.profile_node
            and self._cluster.nodes[node.profile_node].link.current_transport() is None
        }
        results = gather_outcomes(probes, job)
        return tuple(
            replace(node, unreachable=isinstance(results.get(node.name), Unreachable | CommandTimeout))
            for node in matched
        )

    def _match(self, nodes: Sequence[KubeNode], job: Job) -> dict[str, str]:
        """Match by the profile's hosts, then by the addresses that the machines report, and last by name."""
        matches = match_nodes(nodes, self._known_addresses())
        if len(matches) == len(nodes):
            return matches
        unasked = self._known_addresses().keys() - matches.values() - self._own_addresses.keys()
        gather_outcomes({name: partial(self._read_addresses, name) for name in unasked}, job)
        matches = match_nodes(nodes, self._known_addresses())
        names = {name: [name.lower()] for name in self._known_addresses().keys() - matches.values()}
        return matches | match_nodes([node for node in nodes if node.name not in matches], names)

    def _known_addresses(self) -> dict[str, list[str]]:
        return {
            node.name: [node.host.lower(), *self._own_addresses.get(node.name, ())]
            for node in self._cluster.profile.nodes
            if node.name in self._cluster.nodes
        }

    def _read_addresses(self, profile_node: str, job: Job) -> None:
        self._own_addresses[profile_node] = self._cluster.nodes[profile_node].run(_ADDRESSES, job).stdout.split()

    def _probe(self, node: KubeNode, client: KubernetesClient, job: Job) -> None:
        """Raise a NodeError if neither the kubelet nor SSH responds."""
        if not kubelet_responds(node, client, job):
            run_checked(self._cluster.nodes[node.profile_node], _ADDRESSES, job)
