"""The Snapshots sections of the pool and of a volume: snapshots and schedules by volume, and the actions on them."""

from collections.abc import Callable
from functools import partial

from nasclustergui.core.errors import CommandFailed, InvalidInput
from nasclustergui.core.i18n import N_, _
from nasclustergui.core.job import Job
from nasclustergui.core.missing_packages import MissingPackages
from nasclustergui.core.objects import volume_path
from nasclustergui.core.plan import Plan
from nasclustergui.core.snapshot_schedules import SchedulePeriod, SnapshotSchedule
from nasclustergui.machines.block_devices.model import DiskSurvey
from nasclustergui.machines.block_devices.read import read_disk_survey
from nasclustergui.subsystems.gluster.commands.refusals import LVM_MISSING, LVM_PACKAGES
from nasclustergui.subsystems.gluster.guard.plans import allows_snapshot_deletion, plan_snapshot_deletion
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.section import GlusterSection, SectionData
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.snapshots import dialogs, plans, schedule_plans
from nasclustergui.subsystems.gluster.snapshots.actions import SnapshotBlockers, snapshot_actions
from nasclustergui.subsystems.gluster.snapshots.boot_mounts import SharedUuidMounts, with_mount_corrections
from nasclustergui.subsystems.gluster.snapshots.brick_storage import read_brick_storage
from nasclustergui.subsystems.gluster.snapshots.model import Snapshot, SnapshotInventory, supports_snapshots
from nasclustergui.subsystems.gluster.snapshots.read import read_inventory
from nasclustergui.subsystems.gluster.snapshots.schedule import ScheduleStatus, read_schedules
from nasclustergui.subsystems.gluster.snapshots.schedule_plans import peers_in_failover_order
from nasclustergui.subsystems.gluster.snapshots.validation import check_brick_storage, check_can_snapshot
from nasclustergui.subsystems.gluster.snapshots.view.rows import (
    SnapshotCard,
    SnapshotStorageAndSchedules,
    snapshot_rows,
    snapshot_tree,
    volume_row_key,
)
from nasclustergui.subsystems.gluster.thin_pools.conversion import brick_to_convert, plan_convert_brick
from nasclustergui.subsystems.gluster.thin_pools.dialogs import GrowThinPoolDialog
from nasclustergui.subsystems.gluster.thin_pools.model import ThinPool, ThinPoolSpace
from nasclustergui.subsystems.gluster.thin_pools.read import read_disk_contents, read_pool_space
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.row_details import RowDescription, RowDetails
from nasclustergui.ui.pages.section import PolledQuery
from nasclustergui.ui.plans.snapshot_schedule import ScheduleDialog
from nasclustergui.ui.widgets.install_button import InstallButton
from nasclustergui.ui.widgets.parts import ContentStack, Row, as_widget, col, stretched

# the inventory is one query without a lock; node info queries every node
INVENTORY_INTERVAL_MS = 5_000
NODE_INFO_INTERVAL_MS = 30_000


def read_node_info(pool: Pool, job: Job) -> SnapshotStorageAndSchedules:
    """Read the brick storage and the schedules from every connected node of the profile."""
    state = pool.read_volumes_and_peers(job)
    nodes = [peer.node for peer in peers_in_failover_order(state)]
    return SnapshotStorageAndSchedules(read_brick_storage(pool, state.volumes, job), read_schedules(pool, nodes, job))


class SnapshotsSection(GlusterSection):
    filter_placeholder = N_("Filter snapshots")

    def __init__(self, context: StorageContext) -> None:
        super().__init__(context)
        self._pending_selection = ""
        self._expanded: set[str] = set()
        self.tree = snapshot_tree()
        self.details_pane = self.card = SnapshotCard(self)
        self.action_set = ActionSet(
            self,
            snapshot_actions(self._has_snapshots),
            self.tree,
            handlers={
                "take": lambda _item: self._open_take_dialog(),
                "schedule": lambda item: self.propose(partial(self._open_schedule, item)),
                "limits": lambda volume: self._open_limits(volume.name),
                "convert": self._propose_conversion,
                "auto-delete": lambda volume: self.propose(partial(self._plan_snapshot_deletion, volume)),
                "grow": self._open_grow_dialog,
                "restore-files": self._restore_files,
                "clone": self._open_clone_dialog,
                "restore": lambda snapshot: self.propose(partial(self._open_restore_dialog, snapshot)),
                "remove": lambda item: self.propose(partial(self._plan_removal, item)),
                "pool-limits": partial(self._open_limits, volume=""),
            },
        )
        self.action_bar: ActionBar = self.action_set.create_bar()
        self.stack = ContentStack(as_widget(col(self.action_bar, stretched(self.tree), gap=0)), _("Loading snapshots…"))
        self.setLayout(col(self.stack, gap=0))
        self.tree.current_row_changed.connect(lambda _key: self._show_card())
        self.install_button = InstallButton("primary")
        self.reading: PolledQuery[SnapshotInventory | None] = self.add_polled_query(
            self._read_inventory, self._show, self.stack, INVENTORY_INTERVAL_MS
        )
        self.nodes: PolledQuery[SnapshotStorageAndSchedules] = self.add_polled_query(
            read_node_info, self._on_node_info, interval_ms=NODE_INFO_INTERVAL_MS
        )
        self.setFocusProxy(self.tree)
        self.row_details = RowDetails(self.tree, _describe_row, self.action_set)

    # ---- Called by the page

    def set_section_data(self, view: SectionData) -> None:
        super().set_section_data(view)
        self._show()

    def select(self, key: str) -> None:
        self._pending_selection = key
        for entry in self._rows():
            for item in (entry, *entry.children):
                if key == item.cells[0].text:
                    self.tree.select_key(item.key)
                    self._pending_selection = ""
                    return

    # ---- State

    @staticmethod
    def _read_inventory(pool: Pool, job: Job) -> SnapshotInventory | None:
        """Return None if LVM is not installed, which is shown as an empty state and not as an error."""
        try:
            return read_inventory(pool, job)
        except CommandFailed as error:
            if LVM_MISSING in error.details:
                return None
            raise

    @property
    def node_info(self) -> SnapshotStorageAndSchedules:
        return self.nodes.value or SnapshotStorageAndSchedules()

    @property
    def volume(self) -> Volume | None:
        data = self.selected_item(object)
        if isinstance(data, Snapshot | ScheduleStatus):
            return self.state.volume(data.volume)
        return self.state.volume(data.name) if isinstance(data, Volume) else None

    def blocked_reason(self) -> str:
        if self.reading.error is not None:
            return _("The snapshot list is currently unavailable.")
        if self.reading.value is None:
            return _("Loading snapshots…") if self.reading.read_at is None else _("LVM is not installed")
        return super().blocked_reason()

    def _has_snapshots(self, volume: Volume) -> bool:
        return self.reading.value is not None and bool(self.reading.value.of_volume(volume.name))

    def _take_blocker(self, volume: Volume | None) -> str:
        """Return why no snapshot of the volume can be taken, or "" if one can."""
        if volume is None or self.reading.value is None:
            return _("Select a volume.")
        try:
            check_brick_storage(volume.name, self.node_info.storage.get(volume.name, ()))
            check_can_snapshot(volume, self.reading.value, self.state)
        except InvalidInput as error:
            return str(error)
        return ""

    # ---- Display

    def _on_node_info(self) -> None:
        error = self.nodes.error
        self.action_bar.set_status(
            _("Could not query the nodes: {reason}").format(reason=error) if error is not None else ""
        )
        self._show()

    def _rows(self) -> list[Row]:
        inventory = self.reading.value
        return (
            []
            if inventory is None
            else snapshot_rows(self.state, inventory, self.node_info, stale=self.reading.error is not None)
        )

    def _show(self) -> None:
        inventory = self.reading.value
        if inventory is None:
            if self.reading.read_at is not None and self.reading.error is None:
                text = _("Snapshots require the lvm2 package on all nodes, and every brick on a thin logical volume.")
                self.stack.show_empty("camera", _("LVM is not installed"), text, [self.install_button])
                self.install_button.offer(MissingPackages(LVM_PACKAGES))
                self.card.hide()
            return
        if self.reading.error is None:
            if not self.state.volumes and not inventory.snapshots:
                text = _("To take snapshots, first create a volume on thin logical volumes.")
                self.stack.show_empty("camera", _("No volumes"), text, [self.install_button])
                self.install_button.offer(None)
                self.tree.update_rows([])
                self.card.hide()
                return
            self.stack.show_content()
        rows = self._rows()
        self.tree.update_rows(rows)
        expandable = {entry.key for entry in rows if entry.children}
        # expand only once, so that a row stays collapsed if the user collapses it
        for item in sorted(expandable - self._expanded):
            self.tree.expand_key(item)
        self._expanded = expandable
        if self._pending_selection:
            self.select(self._pending_selection)
        if self.tree.tree_model.visible_row_count() and not self.tree.current_key():
            self.tree.setCurrentIndex(self.tree.tree_model.index(0, 0))
        self._show_card()
        self.action_set.update()

    def _show_card(self) -> None:
        selected = self.tree.current_row()
        inventory = self.reading.value
        if selected is None or inventory is None:
            self.card.hide()
        else:
            take_blocker = self.blocked_reason() or self._take_blocker(self.volume)
            self.card.show_row(selected.data, self.state, inventory, self.node_info, take_blocker)

    # ---- Actions

    def action_target(self) -> Snapshot | None:
        return self.selected_item(Snapshot)

    def action_state(self) -> SnapshotBlockers:
        volume = self.selected_item(Volume)
        unsupported = volume is not None and supports_snapshots(self.node_info.storage.get(volume.name, ())) is False
        take_blocker = self._take_blocker(self.volume)
        return SnapshotBlockers(
            take=take_blocker,
            schedule=take_blocker if unsupported else "",
            restore=_("The volume no longer exists.") if self.volume is None else "",
            convert="" if unsupported else _("No brick is known to need this."),
        )

    def _plan_removal(self, item: Snapshot | ScheduleStatus | Volume) -> Plan:
        if isinstance(item, Snapshot):
            return plans.plan_delete(item, self.state, self.reader.cluster_name)
        if isinstance(item, ScheduleStatus):
            return schedule_plans.plan_unschedule(item, self.reader.cluster_name)
        return self._plan(plans.plan_delete_all, item.name)

    def _propose_conversion(self, volume: Volume) -> None:
        state = self.state
        cluster = self.reader.cluster_name

        def read_and_plan(pool: Pool, job: Job) -> Plan:
            brick = brick_to_convert(volume)
            contents = read_disk_contents(pool, brick, job)
            return plan_convert_brick(volume, contents, read_disk_survey(pool.nodes[brick.node], job), state, cluster)

        self.reader.read(self, read_and_plan, self.plan_proposed.emit, self.report_error)

    def _plan_snapshot_deletion(self, volume: Volume) -> Plan:
        allow = not allows_snapshot_deletion(volume)
        return plan_snapshot_deletion(volume, self.state, self.reader.cluster_name, allow=allow)

    def _open_grow_dialog(self, thin_pool: ThinPool) -> None:
        def read(pool: Pool, job: Job) -> tuple[ThinPoolSpace, DiskSurvey]:
            return read_pool_space(pool, thin_pool, job), read_disk_survey(pool.nodes[thin_pool.node], job)

        self.reader.read(self, read, lambda facts: self.open_form(GrowThinPoolDialog, *facts), self.report_error)

    def _restore_files(self, snapshot: Snapshot) -> None:
        self.command_requested.emit(f"restore.files:{snapshot.volume}@{snapshot.name}")

    def _open_clone_dialog(self, snapshot: Snapshot) -> None:
        self.open_form(dialogs.CloneSnapshotDialog, snapshot, partial(self._plan, plans.plan_clone, snapshot))

    def _open_restore_dialog(self, snapshot: Snapshot) -> None:
        def plan(backup_name: str) -> Plan:
            return self._plan(plans.plan_restore, snapshot, backup_snapshot_name=backup_name)

        plan(backup_name="")  # raise any error now, before the dialog opens
        self.open_form(dialogs.RestoreSnapshotDialog, snapshot, self._take_blocker(self.volume), plan)

    def _plan(self, planner: Callable[..., Plan], *args: object, **kwargs: object) -> Plan:
        """Build a plan from the latest readings."""
        return planner(*args, self.reading.value, self.state, self.reader.cluster_name, **kwargs)

    def _open_limits(self, volume: str) -> None:
        assert self.reading.value is not None
        config = self.reading.value.config
        plan = partial(self._plan, plans.plan_config, volume)
        self.open_form(dialogs.SnapshotLimitsDialog, volume, config, plan)

    def _open_take_dialog(self) -> None:
        volume = self.volume
        assert volume is not None
        storage = self.node_info.storage
        others = [
            other.name
            for other in self.state.volumes
            if other.name != volume.name and supports_snapshots(storage.get(other.name, ()))
        ]

        def plan(name: str, description: str, volumes: tuple[str, ...]) -> Plan:
            selected_volumes = [volume for volume in map(self.state.volume, volumes) if volume is not None]
            creation = self._plan(plans.plan_create, selected_volumes, name, description=description)
            return with_mount_corrections(creation, SharedUuidMounts(volumes))

        self.open_form(dialogs.TakeSnapshotDialog, volume.name, others, plan)

    def _open_schedule(self, item: Volume | ScheduleStatus) -> None:
        volume = self.volume
        if volume is None:
            return
        check_brick_storage(volume.name, self.node_info.storage.get(volume.name, ()))
        existing = {s.period: s.schedule for s in self.node_info.schedules_of(volume.name) if s.schedule is not None}
        unused_periods = [
            p for p in (SchedulePeriod.DAILY, SchedulePeriod.HOURLY, SchedulePeriod.WEEKLY) if p not in existing
        ]

        def plan(schedule: SnapshotSchedule) -> Plan:
            current = self.state.volume(volume.name)
            if current is None:
                raise InvalidInput(_("Volume {volume} no longer exists.").format(volume=volume.name))
            status = next((s for s in self.node_info.schedules_of(current.name) if s.period is schedule.period), None)
            installation = self._plan(schedule_plans.plan_schedule, schedule, current, status)
            return with_mount_corrections(installation, SharedUuidMounts((current.name,)))

        first = item.period if isinstance(item, ScheduleStatus) else next(iter(unused_periods), SchedulePeriod.DAILY)
        self.open_form(ScheduleDialog, volume.name, existing, first, plan)


class VolumeSnapshotsSection(SnapshotsSection):
    """The part of the table that is about the volume whose page is open."""

    def _rows(self) -> list[Row]:
        volume = self.section_data.volume if self.section_data is not None else None
        return [row for row in super()._rows() if volume is not None and row.key == volume_row_key(volume.name)]


def _describe_row(row: Row) -> RowDescription:
    item = row.data
    if isinstance(item, Snapshot):
        return RowDescription(_("Snapshot"), facts=[(_("Volume"), item.volume)])
    if isinstance(item, ScheduleStatus):
        return RowDescription(_("Schedule"), facts=[(_("Volume"), item.volume)])
    if isinstance(item, ThinPool):
        return RowDescription(_("Thin pool"), facts=[(_("Bricks"), ", ".join(item.bricks))])
    return RowDescription(_("Volume"), volume_path(row.cells[0].text), children_title=_("Snapshots"))
