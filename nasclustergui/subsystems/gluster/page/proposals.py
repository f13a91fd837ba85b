"""Turn volume actions into plans, either directly or through a dialog."""

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import replace
from functools import partial

from PySide6.QtCore import QObject, Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.core.disks import Disk
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.gluster.actions import VolumeAction, volume_actions
from nasclustergui.subsystems.gluster.boot_guard.plans import plan_boot_guard
from nasclustergui.subsystems.gluster.brick_paths.plans import with_rename_steps
from nasclustergui.subsystems.gluster.brick_paths.read import inspect_brick_paths
from nasclustergui.subsystems.gluster.bricks import plans as removal_plans
from nasclustergui.subsystems.gluster.bricks.dialogs.add_bricks import AddBricksDialog, IncreaseReplicasDialog
from nasclustergui.subsystems.gluster.bricks.dialogs.remove_bricks import RemovalSpec, RemoveBricksDialog
from nasclustergui.subsystems.gluster.bricks.only_copy import PendingHeals, read_pending_heals
from nasclustergui.subsystems.gluster.bricks.replica_count import why_not_reduce_replicas
from nasclustergui.subsystems.gluster.bricks.replica_plans import plan_increase_replicas, plan_reduce_replicas
from nasclustergui.subsystems.gluster.dialogs.brick_layout import BrickLayoutDialog
from nasclustergui.subsystems.gluster.dialogs.directory_inspector import BrickPathsByNode
from nasclustergui.subsystems.gluster.disk_replacement.dialogs.wizard import DiskWizard, DiskWizardMode
from nasclustergui.subsystems.gluster.disk_replacement.read import diagnose_volume, inspect_destination
from nasclustergui.subsystems.gluster.guard.plans import plan_dismiss_suspicion, plan_install_guard
from nasclustergui.subsystems.gluster.layout import BrickSpec, VolumeSpec
from nasclustergui.subsystems.gluster.model import GlusterState, PeerState, Volume
from nasclustergui.subsystems.gluster.mounting.dialogs import MountDialog
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.peers.plans import plan_restart_glusterd
from nasclustergui.subsystems.gluster.placement import brick_on_disk, pool_host_name
from nasclustergui.subsystems.gluster.volumes import plans
from nasclustergui.subsystems.gluster.volumes.dialogs import CreateVolumeDialog
from nasclustergui.ui.dialogs.form import ProposalDialog

ErrorCallback = Callable[[NasError], object]

REPLACEMENT_MODES = {
    VolumeAction.REPLACE_FAILED_DISK: DiskWizardMode.FAILED_DISK,
    VolumeAction.REPLACE_BRICK: DiskWizardMode.REPLACE,
    VolumeAction.RESET_BRICK: DiskWizardMode.RESET,
}


class VolumeProposals(QObject):
    """Builds the plans for volume actions. A dialog keeps its input until its change has been made.

    Attributes:
        create_dialog, add_bricks_dialog, add_replicas_dialog, remove_bricks_dialog, disk_wizard: The dialogs that
            currently exist, or None.

    Signals:
        plan_proposed: A `Plan` is ready for review.
        refused: The `NasError` that prevents a plan.
    """

    plan_proposed = Signal(object)
    refused = Signal(object)

    def __init__(self, context: StorageContext, parent: QObject) -> None:
        super().__init__(parent)
        self._context = context
        self._cluster = context.cluster_name
        self._profile = context.profile
        self._state = GlusterState()
        self._disks: tuple[Disk, ...] = ()
        self._pending_heals: PendingHeals | None = None
        self._diagnosis_job: Job | None = None
        self.create_dialog: CreateVolumeDialog | None = None
        self.add_bricks_dialog: AddBricksDialog | None = None
        self.add_replicas_dialog: IncreaseReplicasDialog | None = None
        self.remove_bricks_dialog: RemoveBricksDialog | None = None
        self.disk_wizard: DiskWizard | None = None

    def set_state(self, state: GlusterState) -> None:
        """Set the state from which plans are built."""
        self._state = state
        for attribute in ("create_dialog", "add_bricks_dialog", "add_replicas_dialog"):
            dialog = getattr(self, attribute)
            if dialog is not None and dialog.isHidden() and self._is_applied(dialog):
                self._discard_dialog(attribute)
        if (
            self.remove_bricks_dialog is not None
            and (current := state.volume(self.remove_bricks_dialog.volume.name)) is not None
        ):
            self.remove_bricks_dialog.set_volume(current)
        if self.disk_wizard is not None:
            self.disk_wizard.set_state(state)
        self._update_dialogs()

    def set_disks(self, disks: tuple[Disk, ...]) -> None:
        self._disks = disks
        self._update_dialogs()

    def _update_dialogs(self) -> None:
        """Pass the current volumes and disks to the dialogs."""
        disks = mark_unavailable_disks(self._disks, self._state)
        if self.disk_wizard is not None:
            self.disk_wizard.set_disks(disks, self._host)
        for dialog in (self.create_dialog, self.add_bricks_dialog, self.add_replicas_dialog):
            if dialog is not None:
                dialog.set_pool(self._state.volumes, disks)

    def _is_applied(self, dialog: CreateVolumeDialog | AddBricksDialog | IncreaseReplicasDialog) -> bool:
        if isinstance(dialog, CreateVolumeDialog):
            return self._state.volume(dialog.form.volume_name()) is not None
        current = self._state.volume(dialog.volume.name)
        return current is None or len(current.bricks) != len(dialog.volume.bricks)

    # ---- Actions without a dialog

    def propose(self, action: VolumeAction, volume: Volume, window: QWidget, brick: str = "") -> None:
        """Emit the action's plan or the reason why there is none, or open its dialog."""
        if action is VolumeAction.ADD_BRICKS:
            self.open_add_bricks_dialog(volume, window)
        elif action is VolumeAction.INCREASE_REPLICAS:
            self.open_add_replicas_dialog(volume, window)
        elif action is VolumeAction.REMOVE_BRICKS:
            self.open_remove_bricks_dialog(volume, window)
        elif action in REPLACEMENT_MODES:
            self.open_disk_wizard(REPLACEMENT_MODES[action], volume, window, brick)
        elif plan_function := volume_actions()[action].plan_or_dialog_factory:
            self._emit_plan(partial(plan_function, volume, self._state, self._cluster))

    def propose_glusterd_restart(self, node: str) -> None:
        """Emit the plan that restarts glusterd on the node, or the reason why there is none."""
        self._emit_plan(lambda: plan_restart_glusterd(node, self._state, self._cluster))

    def propose_boot_guard(self, nodes: Collection[str]) -> None:
        stores = tuple(store for store in self._state.snapshot_stores if store.node in nodes)
        self._emit_plan(lambda: plan_boot_guard(stores, self._state, self._cluster))

    def propose_guard_installation(self) -> None:
        self._emit_plan(lambda: plan_install_guard(self._state, self._cluster))

    def propose_dismissal(self, volume: Volume) -> None:
        self._emit_plan(lambda: plan_dismiss_suspicion(volume, self._cluster))

    def _emit_plan(self, factory: Callable[[], Plan]) -> None:
        try:
            plan = factory()
        except NasError as error:
            self.refused.emit(error)
        else:
            self.plan_proposed.emit(plan)

    def show_mount_instructions(self, volume: str, window: QWidget) -> MountDialog:
        """Show the mount instructions. This also works for a new volume that has not been read yet."""
        dialog = MountDialog(volume, self._state, self._profile, window)
        dialog.finished.connect(dialog.deleteLater)
        dialog.open()
        return dialog

    # ---- Creating and expanding volumes

    def open_create_volume_dialog(self, window: QWidget) -> CreateVolumeDialog:
        """Open the dialog, with any earlier input that was not applied. The next two methods do the same."""
        return self._open_dialog("create_dialog", lambda: CreateVolumeDialog(self._plan_create, self._profile, window))

    def open_add_bricks_dialog(self, volume: Volume, window: QWidget) -> AddBricksDialog:
        return self._open_dialog(
            "add_bricks_dialog", lambda: AddBricksDialog(volume, self._plan_add, self._profile, window), volume
        )

    def open_add_replicas_dialog(self, volume: Volume, window: QWidget) -> IncreaseReplicasDialog:
        return self._open_dialog(
            "add_replicas_dialog",
            lambda: IncreaseReplicasDialog(volume, self._plan_add_replicas, self._profile, window),
            volume,
        )

    def _open_dialog[S: BrickLayoutDialog](
        self, attribute: str, factory: Callable[[], S], volume: Volume | None = None
    ) -> S:
        existing = getattr(self, attribute)
        if existing is not None and volume is not None and existing.volume.uuid != volume.uuid:
            self._discard_dialog(attribute)
            existing = None
        dialog: S = existing or self._register_dialog(attribute, factory())
        if self._context.connected:
            dialog.directory_inspector.inspect_callback = partial(self._inspect_directories, dialog)
        dialog.directory_inspector.invalidate()
        self._update_dialogs()
        dialog.open()
        return dialog

    def _register_dialog[D: ProposalDialog](self, attribute: str, dialog: D) -> D:
        setattr(self, attribute, dialog)
        dialog.plan_ready.connect(self.plan_proposed)
        dialog.discarded.connect(partial(self._discard_dialog, attribute))
        return dialog

    def _discard_dialog(self, attribute: str) -> None:
        dialog: ProposalDialog | None = getattr(self, attribute)
        if dialog is not None:
            dialog.deleteLater()
            setattr(self, attribute, None)

    def _inspect_directories(
        self,
        dialog: QWidget,
        wanted: Mapping[str, Sequence[str]],
        done: Callable[[BrickPathsByNode], object],
        failed: ErrorCallback,
    ) -> None:
        self._context.read(dialog, lambda pool, job: inspect_brick_paths(pool, wanted, job), done, failed)

    def _plan_create(self, dialog: CreateVolumeDialog) -> Plan:
        name = dialog.form.volume_name()
        shape = dialog.draft.shape
        force = dialog.is_forced()
        bricks = self._brick_specs(name, dialog)
        spec = VolumeSpec(
            name,
            shape.type,
            bricks,
            set_size=shape.bricks_per_set,
            redundancy=shape.redundancy,
            thin_arbiter=shape.thin_arbiter,
            force=force,
        )
        return with_rename_steps(
            plans.plan_create_volume(spec, self._state, self._cluster), dialog.directories_to_set_aside()
        )

    def _plan_add(self, dialog: AddBricksDialog) -> Plan:
        volume = self._current_volume(dialog.volume)
        rebalance = dialog.rebalance_box.isChecked()
        force = dialog.is_forced()
        bricks = self._brick_specs(volume.name, dialog)
        state = self._state
        plan = plans.plan_add_brick(volume, bricks, state, self._cluster, rebalance=rebalance, force=force)
        return with_rename_steps(plan, dialog.directories_to_set_aside())

    def _plan_add_replicas(self, dialog: IncreaseReplicasDialog) -> Plan:
        volume = self._current_volume(dialog.volume)
        wanted = dialog.selected_spec()
        force = dialog.is_forced()
        bricks = self._brick_specs(volume.name, dialog)
        plan = plan_increase_replicas(volume, wanted, bricks, self._state, self._cluster, force=force)
        return with_rename_steps(plan, dialog.directories_to_set_aside())

    def _current_volume(self, volume: Volume) -> Volume:
        return self._state.volume(volume.name) or volume

    def _brick_specs(self, volume: str, dialog: BrickLayoutDialog) -> tuple[BrickSpec, ...]:
        return tuple(replace(brick_on_disk(disk, volume, self._state), path=path) for disk, path in dialog.bricks())

    # ---- Removing bricks

    def open_remove_bricks_dialog(self, volume: Volume, window: QWidget) -> RemoveBricksDialog:
        """Open the dialog for the volume with nothing selected."""
        self._discard_dialog("remove_bricks_dialog")
        self._pending_heals = None
        dialog = self._register_dialog(
            "remove_bricks_dialog", RemoveBricksDialog(volume, self._plan_removal, self._profile, window)
        )
        dialog.open()
        if not why_not_reduce_replicas(volume):
            self._load_pending_heals(volume, dialog)
        return dialog

    def _load_pending_heals(self, volume: Volume, dialog: RemoveBricksDialog) -> None:
        """Read the pending heals of all bricks, including offline ones, which the state does not cover."""
        dialog.set_checking_pending_heals(True)  # No replica can be removed until the pending heals are known.

        def done(pending: PendingHeals | None) -> None:
            if self.remove_bricks_dialog is dialog:
                self._pending_heals = pending
                dialog.set_checking_pending_heals(False)

        self._context.read(
            dialog, lambda pool, job: read_pending_heals(pool, volume, job), done, lambda _error: done(None)
        )

    def _plan_removal(self, removal: RemovalSpec) -> Plan:
        state = self._state
        cluster = self._cluster
        volume = self._current_volume(removal.volume)
        if removal.reduces_replica_count:
            return plan_reduce_replicas(
                volume,
                removal.bricks,
                state,
                cluster,
                pending_heals_by_brick=self._pending_heals,
                allow_data_loss=removal.force,
            )
        factory = removal_plans.plan_force_removal if removal.force else removal_plans.plan_remove_sets
        return factory(volume, removal.bricks, state, cluster)

    # ---- Replacing a disk

    def open_disk_wizard(self, mode: DiskWizardMode, volume: Volume, window: QWidget, brick: str = "") -> DiskWizard:
        """Open the wizard for the volume, with `brick` preselected.

        It always starts from a fresh inspection of the cluster, never from earlier input.
        """
        self._end_disk_wizard()
        wizard = DiskWizard(
            volume=volume,
            mode=mode,
            cluster=self._cluster,
            request_diagnosis=self._diagnose_disk,
            inspect_destination=self._inspect_target,
            profile=self._profile,
            parent=window,
        )
        dialog = self._register_dialog("disk_wizard", wizard)
        dialog.finished.connect(self._end_disk_wizard)
        self._update_dialogs()
        dialog.start_diagnosis(brick)
        dialog.open()
        return dialog

    def _end_disk_wizard(self, _result: int = 0) -> None:
        if self._diagnosis_job is not None:
            self._diagnosis_job.cancel()
            self._diagnosis_job = None
        self._discard_dialog("disk_wizard")

    def _host(self, node: str) -> str:
        try:
            return pool_host_name(self._state, node)
        except InvalidInput:
            return node

    def _diagnose_disk(self, brick: str) -> None:
        if (dialog := self.disk_wizard) is None:
            return
        if self._diagnosis_job is not None:
            self._diagnosis_job.cancel()
        name = dialog.volume.name
        show = dialog.show_findings
        fail = dialog.show_diagnosis_error
        self._diagnosis_job = self._context.read(
            dialog, lambda pool, job: diagnose_volume(pool, name, job, brick_to_replace=brick), show, fail
        )

    def _inspect_target(self, brick: str) -> None:
        if (dialog := self.disk_wizard) is not None:
            state = self._state
            show = partial(dialog.show_destination, brick)
            self._context.read(dialog, lambda pool, job: inspect_destination(pool, state, brick, job), show, show)


def mark_unavailable_disks(disks: tuple[Disk, ...], state: GlusterState) -> tuple[Disk, ...]:
    """Return the disks, marking those on nodes that cannot host a new brick with the reason."""
    peers = {peer.node: peer.state is PeerState.CONNECTED for peer in state.peers if peer.node}
    reasons = {True: "", False: _("its peer is not connected"), None: _("its node is not in the pool")}
    return tuple(
        disk if disk.unusable_reason else replace(disk, unusable_reason=reasons[peers.get(disk.node)]) for disk in disks
    )
