"""Plan to cancel a move, and to delete the copy that a move leaves behind."""

from dataclasses import replace

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.share.file_import.commands import import_id
from nasclustergui.subsystems.share.guards import require_admin_node, require_registry_share
from nasclustergui.subsystems.share.model.move import MoveRecord, MoveStage, ShareLocation, move_record, with_record
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.move import steps
from nasclustergui.subsystems.share.move.exports import create_export_steps
from nasclustergui.subsystems.share.move.validation import mount_path, require_unused


def can_cancel_move(share: SmbShare) -> bool:
    record = move_record(share)
    return record is not None and (record.is_under_way or (record.stage is MoveStage.CANCELLED and bool(record.export)))


def can_delete_copy(share: SmbShare) -> bool:
    record = move_record(share)
    return record is not None and record.stage is not MoveStage.SWITCHED and not can_cancel_move(share)


@rebuildable_from_fresh_state
def plan_cancel_move(state: ShareState, name: str, cluster: str) -> Plan:
    """The share opens first, and also while a node that the export needs is down."""
    share = require_registry_share(state, name)
    record = move_record(share)
    if record is None or not can_cancel_move(share):
        raise AlreadyInEffect(_("The share is not being moved."))
    node = require_admin_node(state).name
    cancelled = with_record(share.parameters, replace(record, stage=MoveStage.CANCELLED))
    title = _("Open the share on volume {volume}").format(volume=share.volume)
    own_steps = [steps.store_step(node, title, share.name, old=share.parameters, new=cancelled)]
    own_steps += (steps.stop_step(other.name, share.name) for other in state.clustered_nodes if not other.error)
    title = _("The incomplete copy stays in {location} until you delete it").format(location=record.copy)
    consequences = [Consequence(Severity.INFO, title)]
    if record.export:
        try:
            own_steps += create_export_steps(state, share.name, record.export)
        except InvalidInput as error:
            title = _("Export {name} stays missing for now").format(name=record.export.name)
            consequences.append(Consequence(Severity.WARN, title, error.message_with_hint))
        else:
            restored = with_record(cancelled, MoveRecord(MoveStage.CANCELLED, record.copy))
            own_steps.append(
                steps.store_step(node, _("Record the end of the move"), share.name, old=cancelled, new=restored)
            )
    return Plan(
        title=_("Cancel the move of share {name}").format(name=share.name),
        cluster=cluster,
        steps=tuple(own_steps),
        consequences=tuple(consequences),
        undo_text=_("Start it again. What has been copied is kept."),
        locked_resources=("share/smb", "share/nfs"),
        icon="circle-stop",
    )


@rebuildable_from_fresh_state
def plan_delete_copy(state: ShareState, name: str, cluster: str) -> Plan:
    share = require_registry_share(state, name)
    record = move_record(share)
    if record is None:
        raise AlreadyInEffect(_("The share has no other copy."))
    if not can_delete_copy(share):
        raise InvalidInput(_("The share's last move is not finished."), hint=_("Continue it, or cancel it."))
    require_unused(state, share, record.copy)
    node = require_admin_node(state).name
    deleting = with_record(share.parameters, MoveRecord(MoveStage.DELETING, record.copy))
    title = _("Record the deletion in Samba's registry")
    own_steps = (
        steps.store_step(node, title, share.name, old=share.parameters, new=deleting),
        *_deletion_steps(state, share.name, record.copy),
    )
    title = _("All files in {location} are deleted").format(location=record.copy)
    text = _("The share keeps its files on volume {volume}.").format(volume=share.volume)
    consequences = [Consequence(Severity.WARN, title, text)]
    volume = state.failover_volumes.get(record.copy.volume)
    subvolume = volume.subvolume_of(record.copy.directory) if volume and record.copy.directory else None
    if subvolume and subvolume.name == record.copy.directory and subvolume.snapshots:
        consequences.append(Consequence(Severity.WARN, _("The snapshots of that copy are deleted too")))
    return Plan(
        title=_("Delete the other copy of share {name}").format(name=share.name),
        cluster=cluster,
        steps=own_steps,
        consequences=tuple(consequences),
        undo_text=_("Cannot be undone"),
        confirmation_name=share.name,
        locked_resources=(f"share/move/{import_id(share.name)}",),
        icon="trash-2",
        takes_cluster_lock=False,
        checks_side_effects=False,
        follow_up_recipe=_plan_forget_copy(state, share.name, record.copy, cluster).rebuild_recipe,
    )


@rebuildable_from_fresh_state
def _plan_forget_copy(state: ShareState, name: str, copy: ShareLocation, cluster: str) -> Plan:
    """It is a plan of its own, because the share may be edited while many files are deleted."""
    share = require_registry_share(state, name)
    title = _("Remove the copy from Samba's registry")
    old = with_record(share.parameters, MoveRecord(MoveStage.DELETING, copy))
    step = steps.store_step(require_admin_node(state).name, title, name, old=old, new=with_record(old, None))
    return Plan(title, cluster, (step,), confirmation_name=name, locked_resources=("share/smb",))


def _deletion_steps(state: ShareState, share: str, copy: ShareLocation) -> tuple[Step, ...]:
    """Return none if the whole volume has been deleted."""
    if copy.volume not in (*state.volumes, *state.failover_volumes):
        return ()
    node = next((node for node in state.clustered_nodes if mount_path(node, copy.volume)), None)
    if node is None:
        raise InvalidInput(_("No node can reach {path} now.").format(path=copy))
    place = steps.MountedLocation(copy, mount_path(node, copy.volume))
    delete = steps.run_step(node.name, _("Delete {path}").format(path=copy), "delete", share, place)
    return steps.install_step(node.name), replace(delete, risk=Risk.DESTRUCTIVE, undo_text=_("Cannot be undone"))
