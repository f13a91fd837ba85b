"""Ceph on the Overview page: its rows in the topology, the pools' capacity and its total.

A Ceph that stores only failover volumes is shown as disks, and the volumes stand for its space.
"""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.impact import FailureScenario
from nasclustergui.core.topology import Layer, TopologyMember, TopologyRow, online_count_text
from nasclustergui.core.units import DASH, format_count
from nasclustergui.machines.model import NodesState
from nasclustergui.subsystem import Capacity, OverviewTile
from nasclustergui.subsystems.ceph import badges, health
from nasclustergui.subsystems.ceph.availability import osd_ids_on, pool_availability
from nasclustergui.subsystems.ceph.failover_volumes import stores_only_failover_volumes
from nasclustergui.subsystems.ceph.impact import osds_on_failed_disks
from nasclustergui.subsystems.ceph.model import CephState, Monitor, Osd, Pool
from nasclustergui.subsystems.ceph.pools.groups import PoolGroup, PoolOrGroup, grouped_pools, pool_status_path, pools_of
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.theme.status_badge import StatusBadge

_STORAGE_PAGE = "page:storage"


def topology_rows(state: CephState, scenario: FailureScenario) -> Iterator[TopologyRow]:
    lost = osd_ids_on(state, scenario.offline_nodes) | osds_on_failed_disks(state, scenario)
    if stores_only_failover_volumes(state):
        yield _disks_row(state, lost)
    else:
        members = {osd.id: _osd_member(osd) for osd in state.osds}
        yield from (_pool_row(state, pool, members, lost) for pool in grouped_pools(state))
    yield _monitor_row(state, scenario)


def _disks_row(state: CephState, lost: frozenset[int]) -> TopologyRow:
    """Show every disk, also a dead one on which Ceph no longer counts."""
    pool = next(pool for pool in state.pools if not pool.is_internal)
    return replace(
        _pool_row(state, pool, members={}, lost=lost),
        name=_("Disks"),
        members=tuple(map(_disk_member, state.osds)),
        type_label=ngettext("{n} copy", "{n} copies", pool.size).format(n=pool.size),
        icon="hard-drive",
        open_action_id=_STORAGE_PAGE,
    )


def _disk_member(osd: Osd) -> TopologyMember:
    member = _osd_member(osd)._replace(detail=", ".join(osd.devices))
    if not osd.is_up:
        return member._replace(state=DisplayState.CRITICAL, label=_("Offline"))
    return member._replace(label=_("Removing")) if member.state == DisplayState.DRAINING else member


def _pool_row(
    state: CephState, item: PoolOrGroup, members: dict[int, TopologyMember], lost: frozenset[int]
) -> TopologyRow:
    pools = pools_of(item)
    osd_ids = {osd_id for pool in pools for groups in state.placement_groups_of(pool) for osd_id in groups.acting}
    if badges.pools_badge(state, item).state != DisplayState.OK:  # An OSD that is down has left the acting sets
        osd_ids.update(osd.id for osd in state.osds if osd.is_in and not osd.is_up)
    badge = badges.worst_badge(_badge_after_loss(state, pool, lost) for pool in pools)
    return TopologyRow(
        key=f"ceph/{item.key}" if isinstance(item, PoolGroup) else f"ceph/pool/{item.name}",
        object_path=pool_status_path(item),
        layer=Layer.STORAGE,
        name=item.name,
        members=tuple(member for osd_id, member in members.items() if osd_id in osd_ids),
        type_label=f"Ceph, {badges.data_redundancy_text(item)}",
        icon=item.icon if isinstance(item, PoolGroup) else "disc",
        state=badge.state,
        status_text="" if badge.state == DisplayState.OK else badge.label,
        open_action_id=_open_action_id(item),
    )


def _open_action_id(item: PoolOrGroup) -> str:
    return item.open_action_id if isinstance(item, PoolGroup) else f"ceph.pools:{item.name}"


def _badge_after_loss(state: CephState, pool: Pool, lost: frozenset[int]) -> StatusBadge:
    badge = badges.pool_badge(state, pool)
    if lost and badge.state != DisplayState.CRITICAL:
        availability = pool_availability(state, pool, lost)
        if availability.blocked_pgs:
            badge = StatusBadge(DisplayState.CRITICAL, _("I/O blocked"))
        elif availability.uncertain_pgs:
            badge = StatusBadge(DisplayState.UNKNOWN, _("Unknown"))
        elif availability.degraded_pgs:
            badge = StatusBadge(DisplayState.WARNING, _("Degraded"))
    return badge


def _osd_member(osd: Osd) -> TopologyMember:
    badge = badges.osd_badge(osd)
    label = "" if badge.state == DisplayState.OK else badge.label
    return TopologyMember(osd.node or osd.host or osd.name, badge.state, label, detail=osd.name)


def _monitor_row(state: CephState, scenario: FailureScenario) -> TopologyRow:
    online = sum(monitor.in_quorum and monitor.node not in scenario.offline_nodes for monitor in state.monitors)
    badge = StatusBadge(DisplayState.OK, label="")
    if online < state.quorum_size:
        badge = StatusBadge(DisplayState.CRITICAL, _("No quorum"))
    elif online < len(state.monitors):
        badge = StatusBadge(DisplayState.WARNING, online_count_text(online, len(state.monitors)))
    return TopologyRow(
        key="ceph/monitors",
        layer=Layer.COORDINATION,
        name="Ceph",
        members=tuple(map(_monitor_member, state.monitors)),
        type_label=_("Monitors"),
        icon="disc",
        state=badge.state,
        status_text=badge.label,
        open_action_id="ceph.daemons",
    )


def _monitor_member(monitor: Monitor) -> TopologyMember:
    badge = badges.monitor_badge(monitor)
    label = badge.detail if monitor.in_quorum else badge.label
    return TopologyMember(monitor.node or monitor.name, badge.state, label, icon="crown" if monitor.is_leader else "")


def capacities(state: CephState) -> Iterator[Capacity]:
    if stores_only_failover_volumes(state):
        return
    for item in grouped_pools(state):
        yield Capacity(item.name, item.stored, item.capacity, _open_action_id(item), usage_chart_id="ceph.used")


def total_capacity(state: CephState | None, _nodes: NodesState) -> Capacity:
    """Pools share their free space, so only that of the roomiest one counts."""
    pools = grouped_pools(state) if state else []
    if state is None or any(pool.capacity is None for pool in pools):
        return Capacity("Ceph", used=None, total=None)
    used = sum(pool.stored or 0 for pool in pools)
    return Capacity("Ceph", used, used + max((pool.available_bytes or 0 for pool in pools), default=0))


def overview_tiles(state: CephState | None, error: NasError | None) -> tuple[OverviewTile, ...]:
    tile = OverviewTile("disc", "OSDs", DASH, stale=error is not None)
    if state is None:
        return (tile._replace(title="Ceph", tooltip_detail=_("no data yet"), display_state=DisplayState.UNKNOWN),)
    worst = next((problem for problem in health.problems(state) if not problem.silence_reason), None)
    tile = tile._replace(
        value=format_count(len(state.running_osd_ids)),
        unit=_("of {total} up").format(total=format_count(len(state.osds))),
        tooltip_detail=worst.title if worst else state.health.value,
        display_state=worst.severity.name.lower() if worst else DisplayState.OK,
    )
    if stores_only_failover_volumes(state):
        tile = _as_disks_tile(tile, state)
    return (tile._replace(display_state=DisplayState.STALE) if error else tile,)


def _as_disks_tile(tile: OverviewTile, state: CephState) -> OverviewTile:
    """A dead disk keeps it from looking healthy, also after Ceph has rebuilt its copies elsewhere."""
    tile = tile._replace(
        icon="hard-drive",
        title=_("Disks"),
        unit=_("of {total} online").format(total=format_count(len(state.osds))),
        tooltip_detail=_("all online"),
        open_action_id=_STORAGE_PAGE,
    )
    if nodes := [osd.node or osd.host for osd in state.osds if not osd.is_up]:
        tile = tile._replace(tooltip_detail=_("offline in {nodes}").format(nodes=summarize_names(nodes)))
        if tile.display_state != DisplayState.CRITICAL:
            tile = tile._replace(display_state=DisplayState.WARNING)
    return tile
