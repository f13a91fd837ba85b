"""The S3 endpoint and the object gateways, with their probes."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import join_host_port
from nasclustergui.core.probes import Endpoint, Probe, ProbeSite
from nasclustergui.subsystems.ceph.gateways.daemons import has_setup_name, managed_gateways, unit_instance
from nasclustergui.subsystems.ceph.gateways.model import Gateway, GatewayCertificate, S3Settings
from nasclustergui.subsystems.ceph.model import CephState, DaemonKind, Listener, ServiceDaemon
from nasclustergui.subsystems.ceph.s3.prober import round_trip_probes
from nasclustergui.subsystems.ceph.s3.routing import gateways_of_zone, is_local

LOOPBACK = "127.0.0.1"
CERTIFICATE_PROBE_INTERVAL = 300.0  # Seconds
_SHARED_CAUSES = ("ceph/s3/certificate/expired", "ceph/s3/no-gateway")


def endpoints(state: CephState) -> Iterator[Endpoint]:
    service = state.gateway_service
    if service.settings and service.certificate:
        yield _s3_endpoint(state, service.settings, service.certificate)
    yield from _single_gateway_endpoints(state)


def request_probe(host: str, port: int, settings: S3Settings, certificate: GatewayCertificate) -> Probe:
    """Return the probe that verifies the certificate as a client would, and expects an answer from the pools."""
    return Probe(
        "ceph.s3",
        _("S3 at {address}").format(address=join_host_port(host, port)),
        {"host": host, "port": port, "server_name": settings.host, "ca_certificate": certificate.root},
        service=f"ceph-s3 {host} {port}",
        is_lasting=True,
        advice=_("Check the gateways on the Ceph page, the load balancer, and the firewall rules."),
    )


def certificate_probe(host: str, port: int, certificate: GatewayCertificate) -> Probe:
    """Return the probe that finds a gateway that has not loaded the current certificate."""
    return Probe(
        "ceph.served_certificate",
        _("The certificate at {address}").format(address=join_host_port(host, port)),
        {"host": host, "port": port, "fingerprint": certificate.fingerprint},
        service=f"ceph-rgw:{port}",
        is_advisory=True,
        interval=CERTIFICATE_PROBE_INTERVAL,
        advice=_("Restart the gateway, so that it loads the current certificate."),
    )


def _s3_endpoint(state: CephState, settings: S3Settings, certificate: GatewayCertificate) -> Endpoint:
    gateways = managed_gateways(state)
    probes = [request_probe(settings.address, settings.port, settings, certificate)]
    if settings.dns_name:  # The name may not exist yet, or only in the clients' DNS.
        probes.append(replace(request_probe(settings.host, settings.port, settings, certificate), may_be_unused=True))
    gateway_probes = [probe for gateway in gateways for probe in _managed_probes(gateway, settings, certificate)]
    gateway_probes += _endpoint_round_trips(state, settings)
    return Endpoint(
        "ceph/s3",
        _("S3 endpoint"),
        settings.url,
        tuple({probe.key: probe for probe in (*probes, *gateway_probes)}.values()),
        nodes=tuple(gateway.node for gateway in gateways),
        depends_on=tuple(f"ceph/pool/{pool.name}" for pool in state.pools if "rgw" in pool.applications),
        explained_by=_SHARED_CAUSES,
        open_action_id="ceph.gateways",
    )


def _endpoint_round_trips(state: CephState, settings: S3Settings) -> Iterator[Probe]:
    """Each gateway gets its own, since the load balancer would choose any."""
    gateways = [each for each in gateways_of_zone(state) if each.name.removeprefix("rgw.") in settings.gateways]
    for gateway in gateways:
        for listener in gateway.listeners[:1]:
            yield from round_trip_probes(state, listener, settings.host, gateway.node)
    if gateways and settings.has_balancer:
        yield from round_trip_probes(state, Listener(settings.address, settings.port, uses_tls=True), settings.host)


def _managed_probes(gateway: Gateway, settings: S3Settings, certificate: GatewayCertificate) -> Iterator[Probe]:
    """A gateway that Ceph does not list has no addresses, and a rule reports it. It may still accept requests."""
    if not gateway.is_listed:
        yield replace(_pool_access_probe(gateway, LOOPBACK, settings.gateway_port, settings), site=ProbeSite.NODE)
    for host, port in gateway.addresses:
        yield _pool_access_probe(gateway, host, port, settings)
        yield replace(
            request_probe(host, port, settings, certificate),
            target=_gateway_target(gateway.name),
            node=gateway.node,
            service=f"ceph-rgw:{port}",
            has_fallback=settings.has_balancer,
            advice=_restart_advice(gateway.full_name),
        )
        yield replace(certificate_probe(host, port, certificate), node=gateway.node)


def _pool_access_probe(gateway: Gateway, host: str, port: int, settings: S3Settings) -> Probe:
    """Return the probe for a gateway that passes HAProxy's check, and so keeps its clients, but cannot serve them."""
    advice = _("It still gets clients. Check whether {node} reaches all OSDs. Until it does, stop {unit} there.")
    return Probe(
        "ceph.s3_pools",
        _gateway_target(gateway.name),
        {"host": host, "port": port, "server_name": settings.host},
        node=gateway.node,
        service=f"ceph-rgw:{port}",
        explained_by=("ceph/blocked",),
        advice=advice.format(node=gateway.node, unit=gateway.unit),
    )


def _single_gateway_endpoints(state: CephState) -> Iterator[Endpoint]:
    """Yield the other listed gateways and those with an enabled unit. Ceph soon drops a stopped or hung one."""
    probes: dict[tuple[str, str], list[Probe]] = {}
    for gateway in state.daemons_of(DaemonKind.GATEWAY):
        found = _listed_gateway_probes(state, gateway)
        probes.setdefault((gateway.node, gateway.name.removeprefix("rgw.")), []).extend(found)
    for host in state.hosts:
        for unit in host.gateway_units:
            instance = unit_instance(unit)
            name = instance.removeprefix("rgw.")
            if (host.node, name) not in probes:
                probes[host.node, name] = [_unlisted_gateway_probe(name, host.node, unit, f"client.{instance}")]
    for (node, name), gateway_probes in probes.items():
        if not has_setup_name(name):
            yield Endpoint(
                f"ceph/gateway/{node}/{name}",
                _("Object gateway"),
                f"rgw.{name}",
                tuple(gateway_probes),
                open_action_id="ceph.gateways",
                unchecked_reason="" if gateway_probes else _("It has no HTTP frontend."),
            )


def _gateway_target(name: str) -> str:
    return _("Object gateway {name}").format(name=f"rgw.{name}")


def _restart_advice(name: str) -> str:
    return _("Check the log of {name}, then restart it.").format(name=name)


def _listed_gateway_probes(state: CephState, gateway: ServiceDaemon) -> Iterator[Probe]:
    server_name = state.gateway_service.dns_names.get(gateway.name.removeprefix("rgw."), "")
    for listener in gateway.listeners:
        request = _gateway_probe(gateway, listener, server_name)
        yield request
        if listener.uses_tls and not is_local(listener):
            yield _own_certificate_probe(request, listener, server_name)
    if gateway in gateways_of_zone(state):  # Other zones do not know the user of the round trips.
        for listener in sorted(gateway.listeners, key=lambda each: (is_local(each), not each.uses_tls))[:1]:
            yield from round_trip_probes(state, listener, server_name, gateway.node)


def _gateway_probe(gateway: ServiceDaemon, listener: Listener, server_name: str) -> Probe:
    arguments = {"host": listener.host, "port": listener.port, "tls": listener.uses_tls}
    return Probe(
        "ceph.gateway",
        _gateway_target(gateway.name.removeprefix("rgw.")),
        {**arguments, "server_name": server_name} if server_name else arguments,
        site=ProbeSite.NODE if is_local(listener) else ProbeSite.NETWORK,  # Behind a reverse proxy
        node=gateway.node,
        service=f"ceph-rgw:{listener.port}",
        is_lasting=True,
        advice=_restart_advice(gateway.full_name),
    )


def _own_certificate_probe(request: Probe, listener: Listener, server_name: str) -> Probe:
    """It is advisory, because clients may go through a proxy that does not verify the gateway's certificate."""
    return replace(
        request,
        kind="ceph.gateway_certificate",
        target=_("The certificate at {address}").format(address=join_host_port(listener.host, listener.port)),
        arguments={"host": listener.host, "port": listener.port, "server_name": server_name},
        is_advisory=True,
        is_lasting=False,
        interval=CERTIFICATE_PROBE_INTERVAL,
        advice=_("Give the gateway a valid certificate for the name in rgw_dns_name, then restart it."),
    )


def _unlisted_gateway_probe(name: str, node: str, unit: str, client: str) -> Probe:
    advice = _("Check the log of {unit} and restart it, or disable it if the gateway is no longer needed.")
    return Probe(
        "ceph.unlisted_gateway",
        _gateway_target(name),
        {"unit": unit, "client": client},
        site=ProbeSite.NODE,
        node=node,
        advice=advice.format(unit=unit),
    )
