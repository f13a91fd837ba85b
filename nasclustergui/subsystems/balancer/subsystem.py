"""The load balancer subsystem's interface to the rest of the application."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from math import nan
from typing import TYPE_CHECKING

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.events import Action, Event, Problem
from nasclustergui.core.i18n import _, ngettext, pgettext
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import DASH, format_count
from nasclustergui.subsystem import Chart, Cluster, NodeComponent, OverviewTile, Subsystem, lazy_hook
from nasclustergui.subsystems.balancer import events, health
from nasclustergui.subsystems.balancer.impact import critical_node_sets, impact
from nasclustergui.subsystems.balancer.model import BackendServer, Balancer, BalancerState, HaproxyNode, ServerStatus

if TYPE_CHECKING:
    from nasclustergui.subsystems.balancer.manager import BalancerManager


class BalancerSubsystem(Subsystem[BalancerState, "BalancerManager"]):
    id = "balancer"
    name = "HAProxy"
    power_tasks = lazy_hook("power")
    impact = staticmethod(impact)
    critical_node_sets = staticmethod(critical_node_sets)
    backup_services = lazy_hook("backup")
    read_address_steps = lazy_hook("address_change")
    read_rename_steps = lazy_hook("address_change")
    endpoints = lazy_hook("endpoints")
    cluster_objects = lazy_hook("objects")
    search_items = lazy_hook("search")
    topology_rows = lazy_hook("topology")
    drifts = lazy_hook("drift")
    check_reboot = lazy_hook("reboot")
    pending_recovery = lazy_hook("reboot")
    read_rebuild_steps = lazy_hook("rebuild")
    lifecycle_steps = lazy_hook("lifecycle")
    drain_steps = lazy_hook("lifecycle")
    status_json = lazy_hook("status_text")
    print_status = lazy_hook("status_text")

    def create_manager(self, cluster: Cluster) -> BalancerManager:
        from nasclustergui.subsystems.balancer.manager import BalancerManager

        return BalancerManager(cluster)

    def not_configured_error(self, profile: Profile) -> InvalidInput | None:
        if profile.balancers:
            return None
        hint = _("Install HAProxy with “Add service”, or list the nodes that run it in the cluster settings.")
        return InvalidInput(_("The cluster profile lists no HAProxy nodes."), hint=hint)

    def problems(self, state: BalancerState, unreachable: Collection[str]) -> tuple[Problem, ...]:
        return health.problems(state)

    def events(self, before: BalancerState, state: BalancerState) -> tuple[Event, ...]:
        return events.changes(before, state)

    def next_action(self, plan: Plan) -> tuple[str, Action] | None:
        """Ask for confirmation after a plan that loaded a new configuration."""
        # Only plans that change the configuration lock this resource, and only steps that load one can be undone.
        if "balancer/config" not in plan.locked_resources or not any(step.undo_command for step in plan.steps):
            return None
        from nasclustergui.subsystems.balancer.commands import confirm_config

        if confirm_config() in [step.command for step in plan.steps]:
            return None
        return _("The new configuration is pending confirmation. Check that everything works"), Action(
            "balancer.confirm", subject="", label=_("Confirm…")
        )

    def node_components(self, state: BalancerState, profile: Profile) -> Iterator[NodeComponent]:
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
                yield NodeComponent(
                    node, name=ip, icon="globe", key=f"vip/{vip.name}", row_status=row, is_virtual_ip=True
                )

    def charts(self) -> Mapping[str, tuple[Chart, ...]]:
        def errors(state: BalancerState) -> dict[str, float]:
            """Return the error totals.

            They are unknown while a node is unreachable; otherwise its counters would show as a spike when it returns.
            """
            any_unreachable = any(host.error for host in state.hosts)
            return {
                balancer.name: nan if any_unreachable else balancer.errors + balancer.failed
                for balancer in state.balancers
                if balancer.is_loaded
            }

        def response(state: BalancerState) -> dict[str, float]:
            return {
                balancer.name: balancer.response if balancer.requests else nan
                for balancer in state.balancers
                if balancer.is_loaded
            }

        charts = (
            Chart("balancer.sessions", _("Sessions"), unit="", values_of=lambda state: _traffic(state, "sessions")),
            Chart("balancer.rate", _("New sessions per second"), "/s", lambda state: _traffic(state, "rate")),
            Chart("balancer.errors", _("Errors per second"), "/s", errors, is_counter=True),
            Chart("balancer.response", _("Response time"), "ms", response),
        )
        return {_("Load balancers"): charts}

    def overview_tiles(self, state: BalancerState | None, error: NasError | None) -> tuple[OverviewTile, ...]:
        tile = OverviewTile("scale", _("Load balancers"), DASH, stale=error is not None)
        if state is None:
            return (tile._replace(tooltip_detail=_("no data yet"), display_state="unknown"),)
        healthy = sum(
            balancer.serving_servers == balancer.servers and not state.hosts_without_server(balancer)
            for balancer in state.balancers
        )
        unit = _("of {total} healthy")
        worst = next(iter(health.problems(state)), None)
        footer, tile_state = (worst.title, worst.severity.name.lower()) if worst else (_idle_servers_text(state), "ok")
        tile = tile._replace(value=str(healthy), unit=unit.format(total=len(state.balancers)), tooltip_detail=footer)
        return (tile._replace(display_state="stale" if error else tile_state),)

    def health_summary(self, state: BalancerState) -> str:
        text = ngettext("{n} load balancer online", "{n} load balancers online", len(state.balancers))
        return text.format(n=format_count(len(state.balancers))) if state.balancers else ""

    def version(self, state: BalancerState) -> str:
        versions = sorted({host.version for host in state.configurable_hosts})
        return f"HAProxy {'/'.join(versions)}" if versions else ""

    def settings(self, state: BalancerState) -> Mapping[str, str]:
        settings: dict[str, str] = {}
        for balancer in state.balancers:
            servers = ", ".join(f"{server.name} {server.address}".strip() for server in balancer.servers)
            values = {
                _("addresses"): ", ".join(balancer.binds),
                _("algorithm"): balancer.balance,
                _("servers"): servers,
            }
            settings |= {f"{balancer.name}: {name}": value for name, value in values.items()}
        return settings


def _idle_servers_text(state: BalancerState) -> str:
    """Return the tile's footer for when there is no problem."""
    idle = sum(not server.is_serving for balancer in state.balancers for server in balancer.servers)
    if not idle:
        return _("all servers up")
    return ngettext("{n} server gets no new clients", "{n} servers get no new clients", idle).format(
        n=format_count(idle)
    )


def _traffic(state: BalancerState, name: str) -> dict[str, float]:
    return {balancer.name: getattr(balancer, name) for balancer in state.balancers if balancer.is_loaded}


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
        row_status=(state, text, server.check_status),
        outage_affects_users=balancer.serving_servers == (server,),
        unresponsive=server.status is ServerStatus.DOWN,
    )


SUBSYSTEM = BALANCER = BalancerSubsystem()
