"""Ceph with an S3 endpoint: healthy, and with one fault each."""

from dataclasses import replace

from nasclustergui.core.clock import wall_time
from nasclustergui.subsystems.ceph.gateways.model import GatewayCertificate, GatewayService, S3Settings
from nasclustergui.subsystems.ceph.model import CephHost, CephState, DaemonKind, Listener, ServiceDaemon
from tests.recorded.ceph_states import NODES, healthy

DAY = 86400.0
ROOT = "-----BEGIN CERTIFICATE-----\nroot\n-----END CERTIFICATE-----\n"
SETTINGS = S3Settings(("nascluster.node1", "nascluster.node2"), address="10.0.0.100")
ADDRESSES = {node: f"10.0.0.1{number}" for number, node in enumerate(NODES, 1)}


def with_gateways(
    running: tuple[str, ...] = ("node1", "node2"), settings: S3Settings = SETTINGS, days_left: float = 700
) -> CephState:
    names = (settings.address, *ADDRESSES.values())
    certificate = GatewayCertificate(names, "Cluster CA", wall_time() + days_left * DAY, "ab" * 32, ROOT)
    daemons = (
        ServiceDaemon(
            DaemonKind.GATEWAY, f"nascluster.{node}", node, listeners=(Listener(ADDRESSES[node], 7443, uses_tls=True),)
        )
        for node in running
    )
    state = healthy()
    return replace(
        state,
        daemons=(*state.daemons, *daemons),
        gateway_service=GatewayService(settings.url, ROOT, settings, certificate, is_loaded=True),
    )


def _with_unreadable_record() -> CephState:
    return replace(with_gateways(), gateway_service=GatewayService(error="Permission denied."))


def _with_leftover_unit() -> CephState:
    host = CephHost("node3", gateway_units=("ceph-radosgw@rgw.nascluster.node3.service",))
    return replace(with_gateways(), hosts=(host,))


def _without_private_key() -> CephState:
    state = with_gateways()
    return replace(state, gateway_service=replace(state.gateway_service, lacks_private_key=True))


TROUBLES = {
    "the S3 certificate is gone": _without_private_key(),
    "one S3 gateway is left": with_gateways(running=("node1",)),
    "no S3 gateway runs": with_gateways(running=()),
    "the S3 certificate expires soon": with_gateways(days_left=10),
    "the S3 certificate has expired": with_gateways(days_left=-1),
    "the record of the S3 setup is unreadable": _with_unreadable_record(),
    "a removed S3 gateway is still enabled": _with_leftover_unit(),
}
