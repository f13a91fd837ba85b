"""Match the gateways in Ceph's service map, the nodes' units and the record of the S3 setup. No I/O."""

import re
from dataclasses import replace

from nasclustergui.core.errors import InvalidInput, NotFound
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.ceph.gateways.model import GATEWAY_GROUP, Gateway
from nasclustergui.subsystems.ceph.model import CephState, DaemonKind


def new_gateway(node: str) -> Gateway:
    """Return the gateway that the S3 setup would create on a node."""
    return Gateway(f"{GATEWAY_GROUP}.{re.sub(r'[^A-Za-z0-9_.-]', '-', node)}", node, is_managed=True)


def has_setup_name(name: str) -> bool:
    return name.startswith(f"{GATEWAY_GROUP}.")


def unit_instance(unit: str) -> str:
    """Return the instance in the name of a gateway's unit, such as "rgw.node1"."""
    return unit.partition("@")[2].removesuffix(".service")


def all_gateways(state: CephState) -> list[Gateway]:
    """Return the gateways of the S3 setup in their recorded order, and then the others."""
    settings = state.gateway_service.settings
    managed_names = settings.gateways if settings else ()
    found: dict[tuple[str, str], Gateway] = {}
    for host in state.hosts:
        for unit in host.gateway_units:
            name = unit_instance(unit).removeprefix("rgw.")
            found[name, host.node] = Gateway(name, host.node)
    for daemon in state.daemons_of(DaemonKind.GATEWAY):
        name = daemon.name.removeprefix("rgw.")
        addresses = tuple((listener.host, listener.port) for listener in daemon.listeners)
        found[name, daemon.node] = Gateway(name, daemon.node, is_listed=True, addresses=addresses)
    managed = []
    for name in managed_names:
        matches = (gateway for gateway in found.values() if gateway.name == name and gateway.node)
        gateway = next(matches, Gateway(name, _node_named_in(state, name)))
        managed.append(replace(gateway, is_managed=True))
    others = (gateway for _key, gateway in sorted(found.items()) if gateway.name not in managed_names)
    return [*managed, *others]


def managed_gateways(state: CephState) -> list[Gateway]:
    return [gateway for gateway in all_gateways(state) if gateway.is_managed]


def require_managed_gateway(state: CephState, name: str) -> Gateway:
    """Return the gateway of the S3 setup with this name or on this node. Raises InvalidInput."""
    matches = (gateway for gateway in all_gateways(state) if name in (gateway.node, gateway.name, gateway.full_name))
    gateway = next(matches, None)
    if gateway is None:
        raise NotFound(_("There is no object gateway “{name}”.").format(name=name), field="gateway")
    if not gateway.is_managed:
        raise unmanaged_gateway_error(gateway)
    return gateway


def unmanaged_gateway_error(gateway: Gateway) -> InvalidInput:
    text = _("The object gateway {name} was set up with another tool.").format(name=gateway.full_name)
    return InvalidInput(text, hint=_("Manage the gateways with that tool. Users and buckets can be managed here."))


def _node_named_in(state: CephState, name: str) -> str:
    nodes = (host.node for host in state.hosts if new_gateway(host.node).name == name)
    return next(nodes, name.removeprefix(f"{GATEWAY_GROUP}."))
