"""The status of Ceph's objects, as shown in tables, the topology and on the Nodes page."""

from collections.abc import Iterable

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, pgettext
from nasclustergui.subsystems.ceph.availability import is_blocked, is_clean
from nasclustergui.subsystems.ceph.health import health_check_severity
from nasclustergui.subsystems.ceph.model import (
    CephFileSystem,
    CephState,
    HealthCheck,
    Monitor,
    Osd,
    Pool,
    ServiceDaemon,
)
from nasclustergui.subsystems.ceph.pools.groups import PoolOrGroup, data_pools_of, pools_of
from nasclustergui.ui.theme.states import STATE_SORT_RANK, DisplayState
from nasclustergui.ui.theme.status_badge import StatusBadge

_NEARLY_FULL_FLAGS = frozenset({"nearfull", "backfillfull"})


def health_check_badge(check: HealthCheck) -> StatusBadge:
    if check.muted:
        return StatusBadge(DisplayState.INFO, _("Muted"))
    if health_check_severity(check) is Severity.CRITICAL:
        return StatusBadge(DisplayState.CRITICAL, _("Critical"))
    return StatusBadge(DisplayState.WARNING, _("Warning"))


def osd_badge(osd: Osd) -> StatusBadge:
    """Return the status in Ceph's own terms, which are not translated."""
    label = f"{'up' if osd.is_up else 'down'}, {'in' if osd.is_in else 'out'}"
    flags = ", ".join(sorted(osd.flags - _NEARLY_FULL_FLAGS - {"full"}))
    if not osd.is_up:
        return StatusBadge(DisplayState.CRITICAL if osd.is_in else DisplayState.WARNING, label, flags)
    if "full" in osd.flags:
        return StatusBadge(DisplayState.CRITICAL, _("Full"), flags)
    if osd.flags & _NEARLY_FULL_FLAGS:
        return StatusBadge(DisplayState.WARNING, _("Nearly full"), flags)
    return StatusBadge(DisplayState.OK if osd.is_in else DisplayState.DRAINING, label, flags)


def usage_bar_state(flags: frozenset[str]) -> str:
    """Return the colour of the usage bar of an OSD or a pool, by the cluster's own thresholds."""
    if "full" in flags:
        return DisplayState.CRITICAL
    return DisplayState.WARNING if flags & _NEARLY_FULL_FLAGS else "accent"


def pool_badge(state: CephState, pool: Pool) -> StatusBadge:
    placement = state.placement_groups_of(pool)
    states = {name for groups in placement for name in groups.states}
    if is_blocked(state, pool):
        return StatusBadge(DisplayState.CRITICAL, _("I/O blocked"))
    if pool.name in state.unresponsive_pools:
        return StatusBadge(DisplayState.CRITICAL, _("Not responding"))
    if pool.is_full:
        return StatusBadge(DisplayState.CRITICAL, _("Full"))
    if "inconsistent" in states:
        return StatusBadge(DisplayState.CRITICAL, _("Inconsistent"))
    if not placement or "unknown" in states:
        return StatusBadge(DisplayState.UNKNOWN, _("Unknown"))
    if states & {"degraded", "undersized"} or any(groups.acting - state.running_osd_ids for groups in placement):
        return StatusBadge(DisplayState.WARNING, _("Degraded"))
    if pool.flags & _NEARLY_FULL_FLAGS:
        return StatusBadge(DisplayState.WARNING, _("Nearly full"))
    if any(groups.is_stuck for groups in placement):
        return StatusBadge(DisplayState.WARNING, _("Recovery stuck"))
    if any(groups.is_clean and "remapped" in groups.states for groups in placement):
        return StatusBadge(DisplayState.WARNING, _("Remapped"))
    if all(is_clean(state, groups) for groups in placement):
        return StatusBadge(DisplayState.OK, _("Healthy"))
    return StatusBadge(DisplayState.BUSY, _("Recovering"))


def worst_badge(candidates: Iterable[StatusBadge]) -> StatusBadge:
    return min(candidates, key=lambda badge: STATE_SORT_RANK[badge.state])


def pools_badge(state: CephState, item: PoolOrGroup) -> StatusBadge:
    """Return the status of a pool, or the worst of a group's pools."""
    return worst_badge(pool_badge(state, pool) for pool in pools_of(item))


def data_redundancy_text(item: PoolOrGroup) -> str:
    return ", ".join(dict.fromkeys(map(redundancy_text, data_pools_of(item))))


def redundancy_text(pool: Pool) -> str:
    """Return "replicated 3/2" (size and min_size) or "erasure 4+2"."""
    if pool.is_erasure_coded:
        return f"erasure {pool.data_chunks}+{pool.size - pool.data_chunks}"
    return f"replicated {pool.size}/{pool.min_size}"


def monitor_badge(monitor: Monitor) -> StatusBadge:
    if not monitor.in_quorum:
        return StatusBadge(DisplayState.CRITICAL, _("Out of quorum"))
    return StatusBadge(DisplayState.OK, _("In quorum"), _("leader") if monitor.is_leader else "")


def daemon_badge(daemon: ServiceDaemon) -> StatusBadge:
    if daemon.status == "active":
        return StatusBadge(DisplayState.OK, _("Active"))
    if daemon.is_standby:
        return StatusBadge(DisplayState.OK, _("Standby"))
    if daemon.status == "laggy":
        return StatusBadge(DisplayState.CRITICAL, _("Not responding"))
    return StatusBadge(DisplayState.BUSY, daemon.status)


def file_system_badge(state: CephState, file_system: CephFileSystem) -> StatusBadge:
    if not file_system.is_available:
        return StatusBadge(DisplayState.CRITICAL, pgettext("file system", "Unavailable"))
    pool_badges = (pool_badge(state, pool) for pool in state.pools if pool.id in file_system.pool_ids)
    return min(
        pool_badges, key=lambda badge: STATE_SORT_RANK[badge.state], default=StatusBadge(DisplayState.OK, _("Active"))
    )
