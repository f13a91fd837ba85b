"""Read what the plans for the gateways depend on."""

from collections.abc import Sequence
from dataclasses import dataclass, replace

from nasclustergui.core.failover_volumes import FAILOVER_POOL
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.probes import Probe
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.packages import PackageFacts, read_packages
from nasclustergui.machines.scripts import run_tagged_script
from nasclustergui.remote.node import Node
from nasclustergui.remote.probes import probe_from_node
from nasclustergui.subsystems.ceph.gateways.endpoints import LOOPBACK, certificate_probe
from nasclustergui.subsystems.ceph.gateways.model import PACKAGE, PROBE_TIMEOUT, Gateway, GatewayService
from nasclustergui.subsystems.ceph.gateways.record import read_gateway_service
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.model import CephState


@dataclass(frozen=True)
class GatewayNodeFacts:
    """What a node has of its gateway, which need not exist yet.

    Attributes:
        fsid: The cluster that its ceph.conf names; "" without that file.
        overridden_options: The options in its ceph.conf that would take precedence over those of the setup.
        foreign_ports: The TCP ports on which other processes listen.
        serves_certificate: Whether the gateway serves the recorded certificate on the recorded port.
    """

    gateway: Gateway
    packages: PackageFacts
    fsid: str = ""
    overridden_options: tuple[str, ...] = ()
    foreign_ports: frozenset[int] = frozenset()
    is_active: bool = False
    is_enabled: bool = False
    serves_certificate: bool = False


def read_gateway_state(manager: CephManager, job: Job) -> CephState:
    """Read Ceph's state with a fresh record of the S3 setup, without waiting for the other listings.

    Only beside failover volumes are those needed, for the space that images claim.
    """
    state = manager.read(job)
    if state.pool(FAILOVER_POOL) and not state.images_loaded:
        state = manager.read_once(job)
    return replace(state, gateway_service=read_gateway_service(manager.client, job))


def read_gateway_node(node: Node, gateway: Gateway, service: GatewayService, job: Job) -> GatewayNodeFacts:
    """Raises NasError."""
    tags = run_tagged_script(node, job, load_compact_script("ceph", "gateway_facts.sh"), gateway.full_name)
    serves_certificate = False
    if "active" in tags and service.settings and service.certificate:
        probe = certificate_probe(LOOPBACK, service.settings.gateway_port, service.certificate)
        serves_certificate = not first_failure(node, [probe], job)
    return GatewayNodeFacts(
        gateway=gateway,
        packages=read_packages(node, (PACKAGE,), job),
        fsid="".join(tags.get("fsid", ())),
        overridden_options=tuple(tags.get("overridden", ())),
        foreign_ports=frozenset(int(port) for port in tags.get("port", ()) if port.isdigit()),
        is_active="active" in tags,
        is_enabled="enabled" in tags,
        serves_certificate=serves_certificate,
    )


def first_failure(node: Node, probes: Sequence[Probe], job: Job) -> str:
    """Run the probes on a node. Return a sentence about the first that does not succeed, or ""."""
    for probe, observation in zip(probes, probe_from_node(node, probes, PROBE_TIMEOUT, job), strict=True):
        if not observation.succeeded:
            text = _("{target} fails from {node}: {detail}.")
            return text.format(target=probe.target, node=node.name, detail=observation.detail or observation.failure)
    return ""
