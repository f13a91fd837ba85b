"""The tile with the usable space of all storage systems."""

from collections.abc import Iterator

from nasclustergui.cluster.overview.office import is_failover_office
from nasclustergui.core.i18n import _
from nasclustergui.core.units import DASH, format_size_pair, short_time
from nasclustergui.registry import configured_subsystems
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem import Capacity, OverviewTile
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.subsystems.share.failover.overview import volume_capacities
from nasclustergui.subsystems.share.subsystem import SHARE


def storage_tile(state: ClusterState) -> OverviewTile | None:
    """Return None if the cluster has no storage system. The tooltip has a line for each."""
    parts = []
    for subsystem_id, part in _parts(state):
        if subsystem_id in state.read_errors and subsystem_id in state.read_at:
            as_of = _("as of {time}").format(time=short_time(state.read_at[subsystem_id]))
            part = part._replace(stale=True, warning=as_of)
        parts.append(part)
    if not parts:
        return None
    is_stale = any(part.stale for part in parts)
    tile = OverviewTile(
        "database",
        _("Storage"),
        DASH,
        tooltip_detail="\n".join(map(_part_text, parts)),
        stale=is_stale,
        open_action_id="page:storage",
    )
    if is_stale or any(part.total is None or part.warning for part in parts):
        tile = tile._replace(display_state="stale" if is_stale else "unknown")
    if total := sum(part.total or 0 for part in parts):
        used, size = format_size_pair(sum(part.used or 0 for part in parts), total)
        tile = tile._replace(value=used, unit=_("of {size}").format(size=size))
    return tile


def _parts(state: ClusterState) -> Iterator[tuple[str, Capacity]]:
    """Yield each part with the ID of the subsystem that has read it. Ceph has more room than clients can use."""
    for subsystem in configured_subsystems(state.profile):
        if subsystem is CEPH and is_failover_office(state) and state.profile.share.nodes:
            shares = state.state_of(SHARE)
            unknown = [Capacity(_("Failover volumes"), used=None, total=None)]
            yield from ((SHARE.id, part) for part in (volume_capacities(shares) if shares else unknown))
        elif (part := subsystem.total_capacity(state.state_of(subsystem), state.nodes)) is not None:
            yield subsystem.id, part


def _part_text(part: Capacity) -> str:
    if part.used is None or part.total is None:
        return f"{part.name}: {_('sizes unavailable')}"
    used, size = format_size_pair(part.used, part.total)
    remark = part.warning or (_("stale") if part.stale else "")
    return ", ".join(filter(None, (f"{part.name}: {used} {_('of {size}').format(size=size)}", remark)))
