"""The load balancers on the Overview: their tile, summary and charts."""

from collections.abc import Mapping
from math import nan

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import DASH, format_count
from nasclustergui.subsystem import Chart, OverviewTile
from nasclustergui.subsystems.balancer import health
from nasclustergui.subsystems.balancer.model import BalancerState
from nasclustergui.subsystems.balancer.objects import balancer_path


def overview_tiles(state: BalancerState | None, error: NasError | None) -> tuple[OverviewTile, ...]:
    tile = OverviewTile("scale", _("Load balancers"), DASH, stale=error is not None)
    if state is None:
        return (tile._replace(tooltip_detail=_("no data yet"), display_state="unknown"),)
    healthy = tuple(
        balancer_path(balancer.name)
        for balancer in state.balancers
        if balancer.serving_servers == balancer.servers and not state.hosts_without_server(balancer)
    )
    unit = _("of {total} healthy")
    worst = next(iter(health.problems(state)), None)
    footer, tile_state = (worst.title, worst.severity.name.lower()) if worst else (_idle_servers_text(state), "ok")
    tile = tile._replace(
        value=str(len(healthy)),
        healthy_paths=healthy,
        unit=unit.format(total=len(state.balancers)),
        tooltip_detail=footer,
    )
    return (tile._replace(display_state="stale" if error else tile_state),)


def health_summary(state: BalancerState) -> str:
    text = ngettext("{n} load balancer online", "{n} load balancers online", len(state.balancers))
    return text.format(n=format_count(len(state.balancers))) if state.balancers else ""


def charts() -> Mapping[str, tuple[Chart, ...]]:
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
