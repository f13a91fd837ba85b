"""The volumes on the Overview: a topology row for each set, and the capacity of each volume.

`scenario` holds the nodes and disks to treat as failed, as in a failure simulation.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.impact import FailureScenario
from nasclustergui.core.objects import volume_path
from nasclustergui.core.state_cache import cached_while_unchanged
from nasclustergui.core.topology import Layer, TopologyMember, TopologyRow, online_count_text
from nasclustergui.core.units import format_percent
from nasclustergui.machines.model import NodesState
from nasclustergui.subsystem import Capacity
from nasclustergui.subsystems.gluster.brick_badge import suspicion_badge
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Volume, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.quorum_rules import Access
from nasclustergui.subsystems.gluster.safety import Availability, BrickSetImpact, VolumeImpact, node_loss_impact
from nasclustergui.subsystems.gluster.space import (
    NEARLY_FULL_FRACTION,
    combined_space,
    fullest_set_usage,
    health_cache_key,
)


def _topology_rows(state: GlusterState, scenario: FailureScenario) -> Iterator[TopologyRow]:
    """Yield a row for each replica or disperse set, and one for all bricks of a plain distributed volume."""
    volumes = [_without_failed_disks(volume, scenario) for volume in state.volumes]
    # Evaluating access is slow, and needless for a volume that has all its bricks.
    damaged = [
        volume for volume in volumes if scenario.offline_nodes or any(brick.online is False for brick in volume.bricks)
    ]
    pool_impact = node_loss_impact(replace(state, volumes=tuple(damaged)), scenario.offline_nodes)
    impacts = {impact.volume: impact for impact in pool_impact.volumes}
    for volume in volumes:
        for row in _volume_rows(volume, impacts.get(volume.name), scenario):
            yield row.as_stale() if state.status_error else row


topology_rows = cached_while_unchanged(_topology_rows, key=health_cache_key)


def _is_on_failed_disk(brick: Brick, scenario: FailureScenario) -> bool:
    return bool(scenario.failed_disks) and (brick.node_or_host, brick.device) in scenario.failed_disks


def _without_failed_disks(volume: Volume, scenario: FailureScenario) -> Volume:
    if not scenario.failed_disks:
        return volume
    bricks = (replace(brick, online=False) if _is_on_failed_disk(brick, scenario) else brick for brick in volume.bricks)
    return replace(volume, bricks=tuple(bricks))


def _volume_rows(volume: Volume, impact: VolumeImpact | None, scenario: FailureScenario) -> Iterator[TopologyRow]:
    is_distributed = volume.type is VolumeType.DISTRIBUTE
    groups = (volume.bricks,) if is_distributed else volume.brick_sets
    for index, bricks in enumerate(groups):
        members = [_brick_member(volume, brick, scenario) for brick in bricks]
        if volume.thin_arbiter:
            members.append(_thin_arbiter_member(volume))
        if volume.status is not VolumeStatus.STARTED:
            row_state = "stopped"
            status_text = _("Stopped")
        elif impact is not None and is_distributed and impact.availability is not Availability.FULL:
            is_partial = impact.availability is Availability.PARTIAL
            row_state = "critical"
            status_text = _("Partly inaccessible") if is_partial else _("Inaccessible")
        else:
            row_state, status_text = _brick_set_status(volume, bricks, impact.sets[index] if impact else None)
        yield TopologyRow(
            key=f"gluster/{volume.name}/{index + 1}",
            object_path=volume_path(volume.name),
            layer=Layer.STORAGE,
            name=volume.name,
            members=tuple(members),
            type_label=layout_text(volume),
            icon="database",
            state=row_state,
            status_text=status_text,
            open_action_id=f"gluster.open:{volume.name}",
            part_label=_("set {number}").format(number=index + 1) if len(groups) > 1 else "",
        )


def layout_text(volume: Volume) -> str:
    """Describe a set in the terms of `gluster volume create`, which are not translated."""
    if volume.type is VolumeType.DISPERSE:
        return f"disperse {volume.data_bricks_per_set}+{volume.redundancy}"
    if volume.type is VolumeType.DISTRIBUTE:
        return "distribute"
    if volume.arbiter:
        return f"replica {volume.replica - volume.arbiter} + arbiter"
    return f"replica {volume.replica}"


def _brick_set_status(volume: Volume, bricks: Sequence[Brick], impact: BrickSetImpact | None) -> tuple[str, str]:
    """Return the state and status text of a set of a started volume."""
    if impact is not None and impact.access is not Access.FULL:
        return "critical", _("Read-only") if impact.access is Access.READ else _("Inaccessible")
    if any(brick.split_brain_count for brick in bricks):
        return "critical", _("Split-brain")
    if suspect := suspicion_badge(bricks):
        return ("critical" if impact and impact.needs_suspect_bricks else suspect.state), suspect.label
    if impact is not None and impact.up_count < impact.brick_count:
        if impact.unhealed_file_access < impact.access:
            return "critical", _("Partly inaccessible")
        unknown = sum(brick.online is None for brick in bricks)  # the impact counts them as online
        return "warn", _("Degraded") if unknown else online_count_text(impact.up_count, impact.brick_count)
    if volume.thin_arbiter_online is False or any(brick.has_orphaned_process for brick in bricks):
        return "warn", _("Degraded")
    if any(brick.online is None for brick in bricks):
        return "unknown", _("Unknown")
    if any(brick.heal_pending for brick in bricks):
        return "busy", _("Healing")
    return "ok", ""


def _brick_member(volume: Volume, brick: Brick, scenario: FailureScenario) -> TopologyMember:
    state, label = _brick_status(volume, brick, scenario)
    return TopologyMember(
        brick.node_or_host,
        state,
        label,
        detail=f"{brick.path} ({_('arbiter')})" if brick.arbiter and state != "ok" else brick.path,
        icon="scale" if brick.arbiter and state == "ok" else "",
    )


def _brick_status(volume: Volume, brick: Brick, scenario: FailureScenario) -> tuple[str, str]:
    if volume.status is not VolumeStatus.STARTED:
        return "stopped", _("stopped")
    if brick.disk_fault or _is_on_failed_disk(brick, scenario):
        return "critical", _("disk failed")
    if brick.online is None:
        return "unknown", _("unknown")
    if brick.hung:
        return "critical", _("not responding")
    if brick.has_orphaned_process:
        return "warn", _("orphaned")
    if not brick.online:
        return "critical", _("offline")
    if brick.split_brain_count:
        return "critical", _("split-brain")
    if brick.heal_pending:
        return "busy", _("pending heal")
    return "ok", _("arbiter") if brick.arbiter else ""


def _thin_arbiter_member(volume: Volume) -> TopologyMember:
    host, _colon, path = volume.thin_arbiter.rpartition(":")
    member = TopologyMember(volume.thin_arbiter_node or host, detail=f"{path} ({_('thin arbiter')})")
    if volume.status is not VolumeStatus.STARTED:
        return member._replace(state="stopped", label=_("stopped"))
    if volume.thin_arbiter_online is None:
        return member._replace(state="unknown", label=_("unknown"))
    if not volume.thin_arbiter_online:
        return member._replace(state="critical", label=_("offline"))
    return member._replace(label=_("thin arbiter"), detail=path, icon="scale")


@cached_while_unchanged
def capacities(state: GlusterState) -> Iterator[Capacity]:
    """Yield the capacity of each started volume. A stopped volume reports no sizes."""
    for volume in state.volumes:
        if volume.status is VolumeStatus.STARTED:
            total = volume.usable_bytes
            free = volume.available_bytes
            yield Capacity(
                name=volume.name,
                used=None if total is None or free is None else total - free,
                total=total,
                open_action_id=f"gluster.open:{volume.name}",
                usage_chart_id="gluster.used",
                warning=_full_set_warning(volume),
                stale=bool(state.status_error),
            )


def _full_set_warning(volume: Volume) -> str:
    """Warn of a nearly full set in a volume that has space, because writes to that set fail nevertheless."""
    if (
        len(volume.brick_sets) < 2
        or not volume.usable_bytes
        or 1 - (volume.available_bytes or 0) / volume.usable_bytes >= NEARLY_FULL_FRACTION
    ):
        return ""
    usage = fullest_set_usage(volume)
    if usage is None or not usage.nearly_full:
        return ""
    return _("One set of bricks is {percent} full").format(percent=format_percent(100 * usage.used_fraction))


def total_capacity(state: GlusterState | None, _nodes: NodesState) -> Capacity:
    """Count the started volumes, because the others report no sizes."""
    started = [volume for volume in state.volumes if volume.status is VolumeStatus.STARTED] if state else []
    space = combined_space(started) if started else (0, 0)
    if state is None or space is None:
        return Capacity("GlusterFS", used=None, total=None)
    total, free = space
    missing = sum(volume.usable_bytes is None or volume.available_bytes is None for volume in started)
    warning = ngettext("size of {n} volume unknown", "size of {n} volumes unknown", missing).format(n=missing)
    return Capacity(
        "GlusterFS", total - free, total, warning=warning if missing else "", stale=bool(state.status_error)
    )
