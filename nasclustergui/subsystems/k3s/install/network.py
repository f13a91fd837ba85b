"""What K3s would do to a machine's network: the interface of the pod network, and the ports that pods take."""

from collections.abc import Iterator
from ipaddress import ip_address

from nasclustergui.core.ip_addresses import is_ip_address
from nasclustergui.core.port_redirects import PortRedirect
from nasclustergui.subsystems.k3s.install.model import InstallFacts, InstallTarget, InterfaceAddress
from nasclustergui.subsystems.k3s.model import Pod
from nasclustergui.subsystems.k3s.parse_selectors import HOSTNAME_LABEL
from nasclustergui.subsystems.k3s.redirects import pod_redirects
from nasclustergui.subsystems.k3s.selectors import NODE_NAME_FIELD

# Rules about these count as met: a daemon set ties each pod to its node by name, and the kubelet sets the labels.
_ASSUMED_TO_MATCH = (NODE_NAME_FIELD, "kubernetes.io/os", "kubernetes.io/arch", "kubernetes.io/instance-type")


def flannel_endpoint(facts: InstallFacts, target: InstallTarget) -> InterfaceAddress | None:
    """Choose the interface for the pod network, and return it with its first address, which Flannel uses.

    It is the one in the network that a running server uses for this, or else the one with the node's address.
    By itself, Flannel ignores `node-ip` and takes the interface of the default route.
    """
    addresses = target.interface_addresses
    candidates = [item for item in addresses if str(item.address.ip) == target.address]
    server_address = facts.running_cluster.flannel_address
    if is_ip_address(server_address):
        neighbours = [item for item in (*candidates, *addresses) if ip_address(server_address) in item.address.network]
        candidates = neighbours or candidates
    return next(item for item in addresses if item.interface == candidates[0].interface) if candidates else None


def expected_redirects(facts: InstallFacts, target: InstallTarget) -> Iterator[PortRedirect]:
    """Yield the ports that the cluster's pods could take on a machine once it has joined."""
    own_addresses = {"", target.address, *(str(item.address.ip) for item in target.interface_addresses)}
    for pod in facts.running_cluster.pods:
        if pod.owner is not None and not pod.is_static and _may_run_on(pod, target):
            yield from (redirect for redirect in pod_redirects(pod, target.name) if redirect.address in own_addresses)


def _may_run_on(pod: Pod, target: InstallTarget) -> bool:
    labels = {HOSTNAME_LABEL: target.host.kube_node_name}
    terms = pod.placement.node_affinity
    return not terms or any(
        all(rule.label.endswith(_ASSUMED_TO_MATCH) or rule.matches(labels) for rule in term.requirements)
        for term in terms
    )
