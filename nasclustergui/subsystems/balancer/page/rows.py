"""The rows of the tree of load balancers and their servers."""

from collections.abc import Callable, Container, Sequence
from functools import lru_cache
from typing import NamedTuple

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import DASH, format_count
from nasclustergui.subsystems.balancer.badges import balancer_badge, server_badge, status_badge
from nasclustergui.subsystems.balancer.model import (
    BackendServer,
    Balancer,
    BalancerState,
    ServerStatus,
)
from nasclustergui.ui.tables.cell import EMPTY_CELL, Cell, CellKind, Row
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.tables.drop_tree import DropTree
from nasclustergui.ui.tables.tree import state_column_width
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.theme.status_badge import StatusBadge

STATUS_COLUMN = 3  # index of the status column
# With more servers than this, only the load balancers in these states are expanded when they first appear.
_MAX_EXPANDED_SERVERS = 200
_EXPANDED_STATES = ("critical", "warn", "drain", "maint")
RecentRates = Callable[[str], tuple[float, ...]]  # row key → the values of its sparkline
_UNKNOWN = Cell(DASH, CellKind.NUMBER, color_role="text_muted")


# Most cells stay the same from poll to poll. The same object is cheaper to get than a new one, and to compare.
_shared_cell = lru_cache(maxsize=4096)(Cell)


def _cells(
    name: Cell,
    item: Balancer | BackendServer,
    mode: str,
    badge: StatusBadge,
    is_loaded: bool,
    stale: bool,
    rates: tuple[float, ...],
) -> tuple[Cell, ...]:
    """Return all cells except the weight."""
    alarm = item.errors and badge.label == status_badge(ServerStatus.DOWN).label
    numbers = (
        _shared_cell(format_count(item.sessions), CellKind.NUMBER, stale=stale),
        Cell(f"{format_count(item.rate)}/s", CellKind.SPARKLINE, stale=stale, points=rates),
        _shared_cell(format_count(item.errors), CellKind.NUMBER, color_role="critical" if alarm else "", stale=stale),
    )
    display_state = DisplayState.STALE if stale else badge.state
    return (
        name,
        _shared_cell(item.address, CellKind.MONO, stale=stale),
        _shared_cell(mode),
        _shared_cell(badge.label, CellKind.STATE, state=display_state, secondary_text=badge.detail),
        *(numbers if is_loaded else (_UNKNOWN,) * 3),
    )


def _server_row(key: str, server: BackendServer, stale: bool, rates: tuple[float, ...]) -> Row:
    badge = server_badge(server)
    is_loaded = server.status is not ServerStatus.NOT_LOADED
    node = "" if server.node == server.name else server.node
    remark = _("backup") if server.backup else node
    weight = (
        _UNKNOWN if server.weight is None else _shared_cell(format_count(server.weight), CellKind.NUMBER, stale=stale)
    )
    cells = _cells(
        name=_shared_cell(server.name, CellKind.NAME, "server", remark),
        item=server,
        mode="",
        badge=badge,
        is_loaded=is_loaded,
        stale=stale,
        rates=rates,
    )
    numbers = (server.sessions, server.rate, server.errors, server.weight) if is_loaded else (None,) * 4
    return Row(
        key=key,
        cells=(*cells, weight),
        sort_values=(server.name, None, None, badge.label, *numbers),
        data=server,
    )


def _server_health(balancer: Balancer) -> list[object]:
    """Return the names of a load balancer's servers and everything that its badge depends on."""
    return [
        (server.name, server.status, server.weight, server.differing_statuses, server.address, server.is_unresolved)
        for server in balancer.servers
    ]


class _BalancerHealth(NamedTuple):
    """What is derived from the `_server_health` of a load balancer's servers. Traffic does not change it."""

    servers: Sequence[object]
    badge: StatusBadge
    is_loaded: bool


def _balancer_row(
    balancer: Balancer,
    health: _BalancerHealth,
    servers: tuple[Row, ...],
    stale: bool,
    rates: tuple[float, ...],
    expand: bool,
) -> Row:
    badge = health.badge
    is_loaded = health.is_loaded
    cells = _cells(
        name=_shared_cell(balancer.name, CellKind.NAME, "scale", bold=True),
        item=balancer,
        mode=balancer.mode,
        badge=badge,
        is_loaded=is_loaded,
        stale=stale,
        rates=rates,
    )
    numbers = (balancer.sessions, balancer.rate, balancer.errors) if is_loaded else (None,) * 3
    sort = (balancer.name, balancer.address, balancer.mode, badge.label, *numbers)
    return Row(
        balancer.name, (*cells, EMPTY_CELL), servers, sort, initially_expanded=expand or badge.state in _EXPANDED_STATES
    )


class BalancerRowBuilder:
    """Builds the rows.

    Attributes:
        outdated_balancers: The collapsed load balancers whose server rows were not rebuilt, because only
            their traffic changed.
    """

    def __init__(self) -> None:
        self._server_rows: dict[str, tuple[Row, ...]] = {}
        self._health: dict[str, _BalancerHealth] = {}
        self.outdated_balancers: set[str] = set()

    def rows(
        self,
        balancers: Sequence[Balancer],
        stale: bool,
        recent_rates: RecentRates,
        only_state: str = "",
        collapsed: Container[str] = (),
    ) -> list[Row]:
        """Return one row per load balancer, in file order.

        `only_state` filters servers by badge state; "" shows all.
        """
        self.outdated_balancers = set()
        expand = len(balancers) == 1 or sum(len(item.servers) for item in balancers) <= _MAX_EXPANDED_SERVERS
        result = []
        for balancer in {item.name: item for item in balancers}.values():
            has_changed = self._update_health(balancer)
            children = self._server_rows.get(balancer.name, ())
            if balancer.name in collapsed and not has_changed and len(children) == len(balancer.servers):
                self.outdated_balancers.add(balancer.name)
            else:
                servers = {f"{balancer.name}/{server.name}": server for server in balancer.servers}
                matching = [
                    key for key, server in servers.items() if not only_state or server_badge(server).state == only_state
                ]
                children = self._server_rows[balancer.name] = tuple(
                    _server_row(key, servers[key], stale, recent_rates(key)) for key in matching
                )
            if children or not only_state:
                health = self._health[balancer.name]
                rates = recent_rates(balancer.name)
                result.append(_balancer_row(balancer, health, children, stale=stale, rates=rates, expand=expand))
        return result

    def _update_health(self, balancer: Balancer) -> bool:
        """Derive the load balancer's health again if that of its servers has changed, and return whether it has."""
        servers = _server_health(balancer)
        known = self._health.get(balancer.name)
        if known is not None and known.servers == servers:
            return False
        self._health[balancer.name] = _BalancerHealth(servers, balancer_badge(balancer), balancer.is_loaded)
        return True


def balancer_tree() -> DropTree:
    badge_texts = (
        "MAINT",
        _("Not checked"),
        _("Not running"),
        balancer_badge(Balancer("", servers=(BackendServer(""),) * 10)).label,
    )
    state = state_column_width(badge_texts, _("status {status}").format(status="503, 2 h 58 min"))
    headers = [(_("Load balancer / server"), STRETCH), (_("Address"), 180), (_("Mode"), 64), (_("Status"), state)]
    headers += [(_("Sessions"), 84), (_("New sessions"), 168), (_("Errors"), 76), (_("Weight"), 72)]
    name = _("Load balancers and their servers")
    # Optional column → the view width in pixels that it is meant for: mode, weight, address and new sessions.
    hide_below_width = {2: 1200, 7: 980, 1: 900, 5: 720}
    return DropTree(
        headers,
        right_aligned=(4, 5, 6, 7),
        hide_below_width=hide_below_width,
        accessible_name=name,
        sort_by_severity=False,
    )


def subtitle_text(state: BalancerState) -> str:
    """Return the page's subtitle, such as "5 load balancers · HAProxy 2.6.12 on node1, node2"."""
    n = len(state.balancers)
    parts = [ngettext("{n} load balancer", "{n} load balancers", n).format(n=n)]
    for version in sorted({host.version for host in state.responding_hosts if host.version}):
        nodes = ", ".join(host.node for host in state.responding_hosts if host.version == version)
        parts.append(_("HAProxy {version} on {nodes}").format(version=version, nodes=nodes))
    return " · ".join(parts)
