"""Find the addresses at which the zone's gateways take requests."""

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import is_loopback, join_host_port
from nasclustergui.subsystems.ceph.model import CephState, DaemonKind, Listener, ServiceDaemon


def listener_url(listener: Listener) -> str:
    return f"{'https' if listener.uses_tls else 'http'}://{join_host_port(listener.host, listener.port)}"


def is_local(listener: Listener) -> bool:
    return is_loopback(listener.host)


def gateways_of_zone(state: CephState) -> list[ServiceDaemon]:
    zone = state.object_store.zone
    names = ("", zone.name) if zone else ("",)
    return [gateway for gateway in state.daemons_of(DaemonKind.GATEWAY) if gateway.file_system_or_zone in names]


def route_to_gateways(state: CephState) -> tuple[str, list[str]]:
    """Return the admin node that sends a request, and the URLs that it tries in turn."""
    gateways = gateways_of_zone(state)
    for node in dict.fromkeys((state.admin_node, *state.profile.nodes)):
        urls = {
            listener_url(listener)
            for gateway in gateways
            for listener in gateway.listeners
            if gateway.node == node or not is_local(listener)
        }
        if endpoints := [*filter(None, [state.gateway_service.url]), *sorted(urls)]:
            return node, list(dict.fromkeys(endpoints))
    raise InvalidInput(_("No running gateway can be reached from an admin node."), hint=_("Start a gateway first."))
