"""Propose a spec for the S3 setup, and validate one. No I/O."""

import re
from dataclasses import replace
from ipaddress import ip_interface

from nasclustergui.cluster.s3_setup.model import S3Facts, S3SetupSpec
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import is_ip_address, is_loopback
from nasclustergui.core.services import MAX_PORT
from nasclustergui.subsystems.ceph.gateways.daemons import managed_gateways
from nasclustergui.subsystems.ceph.gateways.model import CertificateSource, Gateway, S3Settings
from nasclustergui.subsystems.ceph.gateways.read import GatewayNodeFacts

DEFAULT_GATEWAY_COUNT = 2
_DNS_NAME = re.compile(r"(?=.{1,253}$)(?:(?!-)[a-z0-9-]{1,63}(?<!-)\.)*(?![0-9]+$)(?!-)[a-z0-9-]{1,63}(?<!-)", re.I)


def current_spec(facts: S3Facts) -> S3SetupSpec:
    """Return the spec that changes nothing or, before the first setup, the defaults."""
    settings = facts.settings
    if settings is None:
        ips = [ip for vip in facts.balancer.virtual_ips for ip in vip.ips] if facts.profile.balancers else []
        nodes = tuple(facts.gateway_nodes)[:DEFAULT_GATEWAY_COUNT]
        return S3SetupSpec(nodes, virtual_ip=ips[0] if len(ips) == 1 else "")
    spec = S3SetupSpec(
        nodes=tuple(gateway.node for gateway in managed_gateways(facts.ceph)),
        has_balancer=settings.has_balancer,
        gateway_port=settings.gateway_port,
        dns_name=settings.dns_name,
        uses_cluster_ca=settings.certificate_source is CertificateSource.CLUSTER_CA,
    )
    return replace(spec, virtual_ip=settings.address, port=settings.port) if settings.has_balancer else spec


def is_dns_name(name: str) -> bool:
    return name.isascii() and not is_ip_address(name) and _DNS_NAME.fullmatch(name) is not None


def desired_gateways(facts: S3Facts, spec: S3SetupSpec) -> list[Gateway]:
    """Return the recorded gateways and the new ones. Raises InvalidInput if a node cannot run its gateway."""
    gateways = {gateway.node: gateway for gateway in managed_gateways(facts.ceph)}
    for name in spec.nodes:
        if name not in gateways:
            gateways[name] = _require_ceph_node(facts, name).gateway
    if not gateways:
        raise InvalidInput(_("Select at least one node."), field="nodes")
    readable = [facts.gateway_nodes[name] for name in gateways if name in facts.gateway_nodes]
    if not readable:
        raise InvalidInput(_("No gateway's node is reachable."), field="nodes", hint=_("Select another node."))
    for node in readable:
        _require_usable(facts, node, spec.gateway_port)
    return list(gateways.values())


def desired_settings(facts: S3Facts, spec: S3SetupSpec, gateways: list[Gateway]) -> S3Settings:
    """Raises InvalidInput."""
    for field, port in (("port", spec.port), ("gateway_port", spec.gateway_port)):
        if not 1 <= port <= MAX_PORT:
            raise InvalidInput(_("A port must be a number from 1 to 65535."), field=field)
    if spec.has_balancer and spec.port == spec.gateway_port:
        raise InvalidInput(_("The virtual IP and the gateways need different ports."), field="port")
    dns_name = spec.dns_name.lower().removesuffix(".")
    if dns_name and not is_dns_name(dns_name):
        text = _("“{name}” is not a DNS name such as s3.example.org.").format(name=spec.dns_name)
        raise InvalidInput(text, field="dns_name")
    return S3Settings(
        gateways=tuple(gateway.name for gateway in gateways),
        address=_parse_virtual_ip(spec.virtual_ip) if spec.has_balancer else _direct_address(facts, gateways),
        port=spec.port if spec.has_balancer else spec.gateway_port,
        gateway_port=spec.gateway_port,
        has_balancer=spec.has_balancer,
        dns_name=dns_name,
        certificate_source=_certificate_source(facts, spec),
    )


def _require_ceph_node(facts: S3Facts, name: str) -> GatewayNodeFacts:
    if name in facts.gateway_nodes:
        return facts.gateway_nodes[name]
    if name in facts.profile.ceph.nodes:
        text = _("{node} is currently unavailable.").format(node=name)
        raise InvalidInput(text, field="nodes", hint=facts.node_errors.get(name, ""))
    hint = _("Extend Ceph to it with “Add service”, or list it as an admin node in the cluster settings.")
    raise InvalidInput(_("{node} is not a Ceph node of this cluster.").format(node=name), field="nodes", hint=hint)


def _require_usable(facts: S3Facts, node: GatewayNodeFacts, port: int) -> None:
    name = node.gateway.node
    if node.fsid != facts.ceph.fsid:
        text = _("/etc/ceph/ceph.conf on {node} is missing, or does not name this Ceph cluster.").format(node=name)
        raise InvalidInput(text, field="nodes", hint=_("The setup needs Ceph from the distribution's packages."))
    if node.overridden_options:
        text = _("ceph.conf on {node} sets {options} for all clients, which would include the gateway.")
        hint = _("Move that to the sections of the clients that need it.")
        raise InvalidInput(text.format(node=name, options=", ".join(node.overridden_options)), field="nodes", hint=hint)
    if is_loopback(facts.machines[name].address):
        text = _("{node} is reached at a loopback address, which the other nodes cannot use.")
        hint = _("In the cluster settings, enter the node's address on the cluster network.")
        raise InvalidInput(text.format(node=name), field="nodes", hint=hint)
    if port in node.foreign_ports:
        text = _("Another process is listening on {address} on {node}.").format(address=f":{port}", node=name)
        raise InvalidInput(text, field="gateway_port", hint=_("Choose another port for the gateways."))


def _parse_virtual_ip(text: str) -> str:
    try:
        return str(ip_interface(text).ip)
    except ValueError:
        raise InvalidInput(_("Enter an address such as 10.0.0.100/24."), field="address") from None


def _direct_address(facts: S3Facts, gateways: list[Gateway]) -> str:
    """Return the address of the first gateway. It is kept while that node is offline."""
    machines = facts.machines
    if gateways[0].node not in machines and facts.settings and not facts.settings.has_balancer:
        return facts.settings.address
    return next(machines[gateway.node].address for gateway in gateways if gateway.node in machines)


def _certificate_source(facts: S3Facts, spec: S3SetupSpec) -> CertificateSource:
    if spec.uses_cluster_ca:
        return CertificateSource.CLUSTER_CA
    if spec.certificate is not None:
        return CertificateSource.PUBLIC_CA if spec.certificate.is_publicly_trusted else CertificateSource.PRIVATE_CA
    if facts.settings is None or facts.settings.certificate_source is CertificateSource.CLUSTER_CA:
        raise InvalidInput(_("Choose the certificate file."), field="certificate")
    return facts.settings.certificate_source
