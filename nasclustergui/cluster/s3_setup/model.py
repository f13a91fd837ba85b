"""What the S3 setup is asked for, and the facts from which it is planned."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from nasclustergui.cluster.add_service.model import ServiceFacts, ServiceNodeFacts
from nasclustergui.core.profile import Profile
from nasclustergui.local.server_certificate import ServerCertificate
from nasclustergui.subsystems.balancer.model import BalancerState
from nasclustergui.subsystems.ceph.gateways.model import DEFAULT_GATEWAY_PORT, HTTPS_PORT, S3Settings
from nasclustergui.subsystems.ceph.gateways.read import GatewayNodeFacts
from nasclustergui.subsystems.ceph.model import CephState


@dataclass(frozen=True)
class S3SetupSpec:
    """The desired S3 endpoint.

    Attributes:
        nodes: The nodes that get a gateway. Those that have one keep it.
        virtual_ip: Such as "10.0.0.100" or "10.0.0.100/24". It is ignored without `has_balancer`, and so is `port`.
        certificate: Without `uses_cluster_ca`, the user's new certificate, or None to keep the current one.
        renew: Whether the cluster's CA issues a certificate even though the current one would do.
    """

    nodes: tuple[str, ...]
    virtual_ip: str = ""
    has_balancer: bool = True
    port: int = HTTPS_PORT
    gateway_port: int = DEFAULT_GATEWAY_PORT
    dns_name: str = ""
    uses_cluster_ca: bool = True
    certificate: ServerCertificate | None = None
    renew: bool = False


@dataclass(frozen=True)
class S3Facts:
    """What was found in the cluster.

    Attributes:
        gateway_nodes: By name, the Ceph nodes that could be read. `node_errors` has the others.
        keepalived: The addresses and firewalls of all readable nodes, and what they have of HAProxy and keepalived.
        balancer: The state of the HAProxy nodes or, if the profile has none, of the Ceph nodes.
        frontend_setting: The gateways' `rgw_frontends` in Ceph's configuration database.
        ca_certificate: That of the cluster's CA; "" if this workstation does not have the CA.
        endpoint_error: Why the recorded endpoint does not answer, if it does not.
    """

    ceph: CephState
    gateway_nodes: Mapping[str, GatewayNodeFacts]
    keepalived: ServiceFacts
    balancer: BalancerState
    node_errors: Mapping[str, str] = field(default_factory=dict)
    frontend_setting: str = ""
    ca_certificate: str = ""
    endpoint_error: str = ""

    @property
    def profile(self) -> Profile:
        return self.keepalived.profile

    @property
    def settings(self) -> S3Settings | None:
        return self.ceph.gateway_service.settings

    @property
    def machines(self) -> dict[str, ServiceNodeFacts]:
        return {node.name: node for node in self.keepalived.nodes}
