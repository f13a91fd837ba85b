"""Table rows for volumes with their schedules and snapshots, and the detail card for the selected row."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.snapshot_schedules import SchedulePeriod, day_names
from nasclustergui.core.units import DASH, short_time
from nasclustergui.subsystems.gluster.model import GlusterState, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.page.selection_card import SelectionCard
from nasclustergui.subsystems.gluster.placement import preferred_host_name
from nasclustergui.subsystems.gluster.snapshots.model import (
    BrickSnapshotSupport,
    Snapshot,
    SnapshotInventory,
    supports_snapshots,
)
from nasclustergui.subsystems.gluster.snapshots.schedule import NodeSchedule, RunOutcome, ScheduleStatus, name_prefix
from nasclustergui.subsystems.gluster.snapshots.schedule_script import translate_message
from nasclustergui.subsystems.gluster.snapshots.validation import describe_lost_parts
from nasclustergui.subsystems.gluster.thin_pools.health import pool_problem, status_label, usage_text
from nasclustergui.subsystems.gluster.thin_pools.model import ThinPool, ThinPoolMode
from nasclustergui.ui.tables.cell import Cell, CellKind, Row
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.tables.tree import Tree
from nasclustergui.ui.theme.states import STATE_SORT_RANK
from nasclustergui.ui.theme.status_badge import StatusBadge

NEUTRAL_RANK = 99  # rank of rows that need no attention, so they keep their natural order
MAX_LISTED_BRICKS = 4  # before "and N more"


@dataclass(frozen=True)
class SnapshotStorageAndSchedules:
    """Data read from the nodes, less often than the snapshots themselves.

    Attributes:
        storage: The storage below each brick, by volume name.
        schedules: The status of each schedule.
    """

    storage: Mapping[str, tuple[BrickSnapshotSupport, ...]] = field(default_factory=dict)
    schedules: tuple[ScheduleStatus, ...] = ()

    def schedules_of(self, volume: str) -> tuple[ScheduleStatus, ...]:
        return tuple(status for status in self.schedules if status.volume == volume)


def snapshot_tree() -> Tree:
    return Tree(
        [
            (_("Volume / schedule / snapshot"), STRETCH),
            (_("Status"), 150),
            (_("Created"), 116),
            (_("Snapshots"), 108),
            (_("Description"), 290),
        ],
        right_aligned=(3,),
        hide_below_width={4: 900, 3: 700},
        accessible_name=_("Volumes and their snapshots"),
    )


def volume_row_key(volume: str) -> str:
    return f"v/{volume}"


def snapshot_rows(
    state: GlusterState, inventory: SnapshotInventory, node_info: SnapshotStorageAndSchedules, stale: bool = False
) -> list[Row]:
    """Return one row per volume, including deleted volumes that still have snapshots."""
    names = {volume.name for volume in state.volumes}
    deleted = sorted({snapshot.volume for snapshot in inventory.snapshots} - names)
    rows = [_volume_row(volume.name, state, inventory, node_info, stale=stale) for volume in state.volumes]
    return rows + [_volume_row(name, state, inventory, node_info, stale=stale) for name in deleted]


def volume_badge(
    volume: Volume | None, name: str, inventory: SnapshotInventory, node_info: SnapshotStorageAndSchedules
) -> StatusBadge:
    """Return the badge that shows whether a snapshot could be taken now."""
    if volume is None:
        return StatusBadge("unknown", _("Volume deleted"))
    if any(schedule_badge(status).state == "critical" for status in node_info.schedules_of(name)):
        return StatusBadge("critical", _("Schedule failed"))
    supported = supports_snapshots(node_info.storage.get(name, ()))
    if supported is False:
        return StatusBadge("stopped", _("Not supported"))
    if len(inventory.of_volume(name)) >= inventory.config.effective_limit(name):
        return StatusBadge("warn", _("Limit reached"))
    if volume.status is not VolumeStatus.STARTED:
        return StatusBadge("stopped", _("Stopped"))
    if supported is None:
        return StatusBadge("unknown", _("Unknown"))
    return StatusBadge("ok", _("Supported"))


def schedule_badge(status: ScheduleStatus) -> StatusBadge:
    """Return the badge for the status of a schedule."""
    last = status.last_run
    if any(node.running for node in status.node_schedules):
        return StatusBadge("busy", _("Taking snapshot"))
    if last is not None and last.outcome == RunOutcome.FAILED:
        return StatusBadge("critical", _("Failed"))
    if not status.timer_active:
        return StatusBadge("warn", _("Disabled"))
    if not status.is_consistent:
        return StatusBadge("warn", _("Inconsistent"))
    if last is None:
        return StatusBadge("stopped", _("Not run yet"))
    return StatusBadge("ok", _("Snapshot taken"))


def schedule_title(status: ScheduleStatus) -> str:
    """Return a title such as "Daily at 02:00"."""
    schedule = status.schedule
    if schedule is None:
        names = {
            SchedulePeriod.HOURLY: _("Hourly"),
            SchedulePeriod.DAILY: _("Daily"),
            SchedulePeriod.WEEKLY: _("Weekly"),
        }
        return names[status.period]
    at = f"{schedule.hour:02}:{schedule.minute:02}"
    match schedule.period:
        case SchedulePeriod.HOURLY:
            return _("Hourly at minute {minute}").format(minute=schedule.minute)
        case SchedulePeriod.DAILY:
            return _("Daily at {time}").format(time=at)
        case SchedulePeriod.WEEKLY:
            return _("{day} at {time}").format(day=day_names()[schedule.weekday], time=at)


def schedule_details(status: ScheduleStatus) -> str:
    """Describe the error of the last run, or else the next run and where the schedule is missing."""
    last = status.last_run
    if last is not None and last.outcome == RunOutcome.FAILED:
        return f"{last.node}: {translate_message(last.outcome_message)}"
    parts = []
    if status.next_run_at is not None:
        parts.append(_("next run {time}").format(time=short_time(status.next_run_at)))
    if last is not None and last.outcome == RunOutcome.CREATED:
        parts.append(_("taken by {node}").format(node=last.node))
    if status.missing_on:
        parts.append(_("not installed on {nodes}").format(nodes=", ".join(status.missing_on)))
    if status.node_errors:
        unreadable = ", ".join(node for node, _error in status.node_errors)
        parts.append(_("status unknown on {nodes}").format(nodes=unreadable))
    return " · ".join(parts)


def _volume_row(
    name: str, state: GlusterState, inventory: SnapshotInventory, node_info: SnapshotStorageAndSchedules, stale: bool
) -> Row:
    volume = state.volume(name)
    badge = volume_badge(volume, name, inventory, node_info)
    snapshots = inventory.of_volume(name)
    storages = node_info.storage.get(name, ())
    newest = next((snapshot.created_at for snapshot in snapshots if snapshot.created_at is not None), None)
    count_text = _("{n} of {limit}").format(n=len(snapshots), limit=inventory.config.effective_limit(name))
    # the first unsupported brick
    blocker = next(
        (f"{storage.brick}: {storage.reason}" for storage in storages if storage.supports_snapshots is False), ""
    )
    details = blocker if badge.state == "stopped" and volume is not None else ""
    children = (
        *(_schedule_row(status, inventory) for status in node_info.schedules_of(name)),
        *(_snapshot_row(snapshot, state, stale) for snapshot in snapshots),
        *(_thin_pool_row(name, pool, stale) for pool in (volume.thin_storage.pools if volume else ())),
    )
    rank = min(
        [STATE_SORT_RANK[badge.state], *(row.severity_rank for row in children if row.severity_rank is not None)]
    )
    cells = _cells(
        icon="database", name=name, badge=badge, created_at=newest, count_text=count_text, details=details, stale=stale
    )
    sort = (None, None, newest, float(len(snapshots)))
    has_children = bool(children)
    return Row(
        volume_row_key(name),
        cells,
        children,
        sort_values=sort,
        data=volume or name,
        initially_expanded=has_children,
        severity_rank=rank,
    )


def _schedule_row(status: ScheduleStatus, inventory: SnapshotInventory) -> Row:
    badge = schedule_badge(status)
    last = status.last_run
    schedule = status.schedule
    count_text = DASH
    last_run_at = last.last_run_at if last is not None else None
    if schedule is not None:
        n = sum(snapshot.name.startswith(name_prefix(schedule)) for snapshot in inventory.of_volume(status.volume))
        count_text = _("{n}, keeps {keep}").format(n=n, keep=schedule.keep)
    cells = _cells(
        icon="history",
        name=schedule_title(status),
        badge=badge,
        created_at=last_run_at,
        count_text=count_text,
        details=schedule_details(status),
    )
    key = f"t/{status.volume}/{status.period.value}"
    rank = min(STATE_SORT_RANK[badge.state], STATE_SORT_RANK["ok"])
    return Row(key, cells, data=status, severity_rank=rank, sort_values=(None, None, last_run_at))


def snapshot_badge(snapshot: Snapshot, state: GlusterState) -> StatusBadge:
    if state.nodes_that_lost(snapshot.name):
        return StatusBadge("warn", _("Incomplete"))
    return StatusBadge("ok", _("Active")) if snapshot.active else StatusBadge("stopped", _("Inactive"))


def _snapshot_row(snapshot: Snapshot, state: GlusterState, stale: bool) -> Row:
    name = snapshot.name or _("(unnamed)")
    at = snapshot.created_at
    cells = _cells(
        icon="camera",
        name=name,
        badge=snapshot_badge(snapshot, state),
        created_at=at,
        count_text="",
        details=snapshot.description,
        stale=stale,
    )
    return Row(f"s/{snapshot.uuid}", cells, data=snapshot, severity_rank=NEUTRAL_RANK, sort_values=(None, None, at))


def _thin_pool_badge(pool: ThinPool) -> StatusBadge:
    if pool.mode is not ThinPoolMode.WRITABLE:
        return StatusBadge("critical", status_label(pool))
    return StatusBadge("warn" if pool.is_nearly_full else "ok", status_label(pool))


def _thin_pool_row(volume: str, pool: ThinPool, stale: bool) -> Row:
    badge = _thin_pool_badge(pool)
    cells = _cells(
        icon="hard-drive",
        name=pool.label,
        badge=badge,
        created_at=None,
        count_text="",
        details=usage_text(pool),
        stale=stale,
    )
    rank = NEUTRAL_RANK if badge.state == "ok" else STATE_SORT_RANK[badge.state]
    return Row(f"p/{volume}/{pool.label}", cells, data=pool, severity_rank=rank)


def _cells(
    icon: str,
    name: str,
    badge: StatusBadge,
    created_at: float | None,
    count_text: str,
    details: str,
    stale: bool = False,
) -> tuple[Cell, ...]:
    return (
        Cell(name, CellKind.NAME, icon, bold=icon == "database"),
        Cell(badge.label, CellKind.STATE, state=badge.state, stale=stale),
        Cell(short_time(created_at), stale=stale),
        Cell(count_text, CellKind.NUMBER, stale=stale),
        Cell(details, color_role="text_secondary"),
    )


class SnapshotCard(SelectionCard):
    """Shows the details of the selected volume, schedule or snapshot."""

    def show_row(
        self,
        item: object,
        state: GlusterState,
        inventory: SnapshotInventory,
        node_info: SnapshotStorageAndSchedules,
        take_blocker: str,
    ) -> None:
        """Show a row. `take_blocker` is why no snapshot of its volume can be taken, or ""."""
        if isinstance(item, Snapshot):
            self._show_snapshot(item, state)
        elif isinstance(item, ScheduleStatus):
            self._show_schedule(item)
        elif isinstance(item, ThinPool):
            problem = pool_problem(item)
            note = join_sentences(*problem.advice) if problem else ", ".join(item.bricks)
            self.show_item(item.label, _thin_pool_badge(item), summary=usage_text(item), note=note)
        else:
            name = item.name if isinstance(item, Volume) else str(item)
            self._show_volume(name, state.volume(name), inventory, node_info, take_blocker)

    def _show_volume(
        self,
        name: str,
        volume: Volume | None,
        inventory: SnapshotInventory,
        node_info: SnapshotStorageAndSchedules,
        take_blocker: str,
    ) -> None:
        badge = volume_badge(volume, name, inventory, node_info)
        snapshots = inventory.of_volume(name)
        facts = [_("{n} of {limit} snapshots").format(n=len(snapshots), limit=inventory.config.effective_limit(name))]
        if inventory.config.auto_delete:
            facts.append(_("auto-delete above {percent} %").format(percent=inventory.config.soft_percent))
        unsupported = supports_snapshots(node_info.storage.get(name, ())) is False
        note = (
            _unsupported_note(name, node_info)
            if unsupported
            else take_blocker or _unknown_support_note(name, node_info)
        )
        if volume is None:
            note = _("The volume no longer exists. Its snapshots can be cloned to new volumes.")
        self.show_item(name, badge, summary=" · ".join(facts), note=note)

    def _show_schedule(self, status: ScheduleStatus) -> None:
        facts = []
        if status.next_run_at is not None:
            facts.append(_("next run {time}").format(time=short_time(status.next_run_at)))
        if status.schedule is not None:
            facts.append(_("keeps the latest {n}").format(n=status.schedule.keep))
        lines = [_node_line(node) for node in status.node_schedules]
        lines += [_("{node}: schedule not installed").format(node=node) for node in status.missing_on]
        lines += [
            _("{node}: unknown ({reason})").format(node=node, reason=reason) for node, reason in status.node_errors
        ]
        if not status.is_consistent:
            lines.append(_("The schedule differs between nodes. Save it here to make it consistent."))
        elif status.missing_on:
            lines.append(_("Save the schedule again to install it on all nodes."))
        name = f"{status.volume}: {schedule_title(status)}"
        self.show_item(name, badge=schedule_badge(status), summary=" · ".join(facts), note="\n".join(lines))

    def _show_snapshot(self, snapshot: Snapshot, state: GlusterState) -> None:
        facts = _("{volume}, taken at an unknown time")
        if snapshot.created_at is not None:
            facts = _("{volume} as of {time}")
        facts = facts.format(volume=snapshot.volume, time=short_time(snapshot.created_at))
        mount = ""
        if snapshot.active:
            host = next(
                (preferred_host_name(peer, state) for peer in state.peers if peer.node and peer.connected), "NODE"
            )
            mount = f"mount -t glusterfs {host}:/snaps/{snapshot.name}/{snapshot.volume} /mnt"
        name = snapshot.name or _("(unnamed)")
        badge = snapshot_badge(snapshot, state)
        nodes = state.nodes_that_lost(snapshot.name)
        note = describe_lost_parts(snapshot.name, nodes) if nodes else snapshot.description
        self.show_item(name, badge, facts, note=note, copyable_command=mount)


def _node_line(node: NodeSchedule) -> str:
    if not node.timer_active:
        return _("{node}: timer disabled").format(node=node.node)
    if node.last_run_at is None:
        return _("{node}: has not run yet").format(node=node.node)
    template = {
        RunOutcome.CREATED: _("{node}, {time}: took snapshot {text}"),
        RunOutcome.SKIPPED: _("{node}, {time}: skipped. {text}"),
        RunOutcome.FAILED: _("{node}, {time}: failed. {text}"),
    }[node.outcome]
    return template.format(
        node=node.node, time=short_time(node.last_run_at), text=translate_message(node.outcome_message)
    )


def _unknown_support_note(name: str, node_info: SnapshotStorageAndSchedules) -> str:
    """Explain the status "Unknown". Return "" if it is known whether the volume supports snapshots."""
    storages = node_info.storage.get(name, ())
    if supports_snapshots(storages) is not None:
        return ""
    reason = next((storage.reason for storage in storages if storage.reason), "")
    return join_sentences(
        _("It is unknown whether all bricks are on thin LVM or ZFS, which snapshots require."), reason
    )


def _unsupported_note(name: str, node_info: SnapshotStorageAndSchedules) -> str:
    problems = [
        f"{storage.brick}: {storage.reason}"
        for storage in node_info.storage.get(name, ())
        if storage.supports_snapshots is False
    ]
    more = [_("and {n} more").format(n=len(problems) - MAX_LISTED_BRICKS)] if len(problems) > MAX_LISTED_BRICKS else []
    head = _(
        "Snapshots are not supported: every brick must be on its own thin logical volume (LVM) or, with GlusterFS "
        "11, on ZFS. You can move bricks to such disks one by one with “Replace brick…”."
    )
    in_place = _("“Convert next brick to thin LVM…” needs no further disk.")
    return "\n".join([join_sentences(head, in_place), *problems[:MAX_LISTED_BRICKS], *more])
