"""Example plans that add a service to a cluster."""

from collections.abc import Iterator

from nasclustergui.cluster.add_service.model import ServiceFacts, ServiceNodeFacts
from nasclustergui.cluster.add_service.plans import plan_add_service
from nasclustergui.cluster.packages.model import InstallationFacts, NodePackages
from nasclustergui.cluster.packages.plans import plan_install_packages
from nasclustergui.core.missing_packages import MissingPackages
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.machines.firewall.model import FirewallFacts, FirewallKind
from nasclustergui.machines.packages import PackageFacts, PackageManager

PROFILE = Profile(name="office", nodes=(NodeProfile("node1", "10.0.0.1"), NodeProfile("node2", "10.0.0.2")))
FRESH_NODES = tuple(
    ServiceNodeFacts(node.name, node.host, PackageFacts(PackageManager.APT, {}), FirewallFacts(FirewallKind.UFW))
    for node in PROFILE.nodes
)


def examples() -> Iterator[Plan]:
    request = MissingPackages.named("lvm2", "glusterfs-geo-replication")
    node = NodePackages(request.packages, PackageFacts(PackageManager.APT, {"glusterfs-common": "10.3-5"}))
    yield plan_install_packages(InstallationFacts("office", request, {"node1": node}, unread_nodes=("node2",)))
    for service in ("haproxy", "keepalived", "docker"):
        yield plan_add_service(ServiceFacts(PROFILE, service, ("node1", "node2"), FRESH_NODES))
