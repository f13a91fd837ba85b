"""The load balancers' parts of each node."""

from collections.abc import Iterator

from nasclustergui.core.i18n import _, pgettext
from nasclustergui.core.profile import Profile
from nasclustergui.subsystem import NodeComponent
from nasclustergui.subsystems.balancer import health
from nasclustergui.subsystems.balancer.health import describe_check
from nasclustergui.subsystems.balancer.model import BackendServer, Balancer, BalancerState, HaproxyNode, ServerStatus


def node_components(state: BalancerState, profile: Profile) -> Iterator[NodeComponent]:
    """Yield the components on each node: HAProxy itself, backend servers, and the virtual IPs that the
    node holds.
    """
    yield from map(_host_component, state.hosts)
    yield from (
        _server_component(balancer, server)
        for balancer in state.balancers
        for server in balancer.servers
        if server.node
    )
    for vip in state.virtual_ips:
        for node in health.nodes_holding_vip(vip):
            ip = ", ".join(vip.addresses)
            row = ("ok", _("Active here"), "")
            yield NodeComponent(node, name=ip, icon="globe", key=f"vip/{vip.name}", row_status=row, is_virtual_ip=True)


def _host_component(host: HaproxyNode) -> NodeComponent:
    component = NodeComponent(
        host.node,
        name="HAProxy",
        icon="scale",
        key="balancer/host",
        row_status=("ok", _("Running"), ""),
        outage_affects_users=True,
    )
    if host.error:
        return component._replace(row_status=("stale", _("Not read"), host.error), stale=True)
    if host.running:
        return component
    return component._replace(
        node_severity="warn",
        status_text=_("HAProxy down"),
        row_status=("critical", _("Stopped"), ""),
        unresponsive=True,
    )


def _server_component(balancer: Balancer, server: BackendServer) -> NodeComponent:
    badges = {
        ServerStatus.UP: ("ok", _("Up")),
        ServerStatus.DOWN: ("critical", _("Down")),
        ServerStatus.DRAIN: ("drain", pgettext("server", "Draining")),
        ServerStatus.NOLB: ("drain", pgettext("server", "Draining")),
        ServerStatus.MAINT: ("drain", _("In maintenance")),
        ServerStatus.UNCHECKED: ("ok", _("Not checked")),
        ServerStatus.NOT_LOADED: ("unknown", _("Not read")),
    }
    state, text = badges[server.status]
    summary = _("{balancer} down").format(balancer=balancer.name) if server.status is ServerStatus.DOWN else ""
    return NodeComponent(
        server.node,
        "warn",
        summary,
        name=balancer.name,
        icon="arrow-left-right",
        key=f"balancer/{balancer.name}/{server.name}",
        row_status=(state, text, describe_check(server.check_status)),
        outage_affects_users=balancer.serving_servers == (server,),
        unresponsive=server.status is ServerStatus.DOWN,
        # Its service may well be off. A restarted HAProxy then reports it as down until its state is restored.
        is_taken_out=server.is_taken_out,
    )
