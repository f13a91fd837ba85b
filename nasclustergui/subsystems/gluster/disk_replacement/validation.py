"""Validate a brick replacement, including risky cases that GlusterFS itself would accept."""

from collections.abc import Sequence
from dataclasses import dataclass

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.gluster.bricks.only_copy import OnlyGoodCopy
from nasclustergui.subsystems.gluster.disk_replacement.model import BrickDiagnosis, BrickStorageState, DirectoryState
from nasclustergui.subsystems.gluster.layout import BrickSpec
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Volume
from nasclustergui.subsystems.gluster.plans.steps import timestamp_suffix


@dataclass(frozen=True)
class AcceptedRisks:
    """The risks that the user has explicitly accepted. Each is refused otherwise.

    Attributes:
        rename_existing: Rename an existing directory at the path.
        risky_placement: Allow a second brick of the set on one node, or a disk that may be too small.
        data_loss: Allow losing the only good copy of some entries. This is destructive and confirmed by typing the
            volume's name.
    """

    rename_existing: bool = False
    risky_placement: bool = False
    data_loss: bool = False


def require_usable_storage(storage: BrickStorageState) -> None:
    """Raise InvalidInput unless a brick directory can be created at the path, on a dedicated disk."""
    location = {"path": storage.path, "node": storage.node}
    if storage.inspection_error:
        raise InvalidInput(
            _("The content of {path} on {node} is unknown.").format(**location), hint=storage.inspection_error
        )
    if storage.directory_state is DirectoryState.UNREADABLE:
        text = _("The disk at {path} on {node} returns errors: {error}.")
        raise InvalidInput(text.format(error=storage.error, **location), hint=_("Select another disk."))
    if storage.on_system_disk or storage.mount is None or storage.mount_missing:
        text = _("No dedicated disk is mounted for {path} on {node}: the brick would fill the system disk.")
        hint = _("Mount a disk there first, or select a directory on a mounted disk.")
        raise InvalidInput(text.format(**location), hint=hint)
    if storage.mount.mount_point == storage.path:
        hint = _(
            "Use a subdirectory. Otherwise, files would be written to the system disk whenever the disk is not mounted."
        )
        raise InvalidInput(_("{path} on {node} is itself a mount point.").format(**location), hint=hint)
    if storage.read_only:
        raise InvalidInput(_("The disk at {path} on {node} is mounted read-only.").format(**location))


def required_bytes(volume: Volume, brick: Brick) -> int | None:
    """Return the most bytes that the brick must hold: the usage of the fullest other brick in its set, or None."""
    others = (other for other in volume.brick_set_of(brick.name) if other.name != brick.name and not other.arbiter)
    return None if brick.arbiter else max((brick.used for brick in others if brick.used is not None), default=None)


def find_diagnosed_brick(state: GlusterState, diagnosis: BrickDiagnosis) -> tuple[Volume, Brick]:
    volume = state.volume(diagnosis.volume)
    brick = next((brick for brick in volume.bricks if brick.name == diagnosis.brick), None) if volume else None
    if volume is None or brick is None:
        text = _("{brick} is not a brick of volume {volume}.").format(brick=diagnosis.brick, volume=diagnosis.volume)
        raise InvalidInput(text, field="brick", hint=_("It may already have been replaced. Check again."))
    return volume, brick


def require_not_only_good_copy(only_copy: OnlyGoodCopy | None, accepted: AcceptedRisks) -> None:
    if only_copy is not None and not accepted.data_loss:
        hint = _(
            "Bring this brick online and let the heal finish first. "
            "If its data is already lost, explicitly accept the loss."
        )
        raise InvalidInput(only_copy.reason, hint=hint)


def require_separate_nodes(
    target: BrickSpec, others: Sequence[Brick], set_number: int, accepted: AcceptedRisks
) -> None:
    if not accepted.risky_placement and target.node_or_host in {brick.node_or_host for brick in others}:
        text = _("Set {set} would have two bricks on {node}, and would lose both if that node fails.")
        hint = _("Select a disk on another node, or explicitly accept the risk.")
        raise InvalidInput(text.format(set=set_number, node=target.node_or_host), hint=hint)


def require_sufficient_size(volume: Volume, brick: Brick, storage: BrickStorageState, accepted: AcceptedRisks) -> None:
    needed_bytes = required_bytes(volume, brick)
    if (
        not accepted.risky_placement
        and needed_bytes is not None
        and storage.free is not None
        and storage.free < needed_bytes
    ):
        text = _("The disk at {path} on {node} has {free} free, but the other bricks of the set use {required}.")
        text = text.format(
            path=storage.path, node=storage.node, free=format_size(storage.free), required=format_size(needed_bytes)
        )
        hint = _("Use a larger disk. If that usage is due to other volumes on those disks, explicitly accept the risk.")
        raise InvalidInput(text, hint=hint)


def backup_path_for(storage: BrickStorageState, accepted: AcceptedRisks) -> str:
    """Return the timestamped name to which an occupied path is renamed, or "" if the path is free."""
    if not storage.has_old_content:
        return ""
    if not accepted.rename_existing:
        text = _("{path} on {node} is not empty.").format(path=storage.path, node=storage.node)
        hint = _("Have the directory renamed, or select another one. Nothing in it is deleted.")
        raise InvalidInput(text, hint=hint)
    return f"{storage.path}.before-{timestamp_suffix()}"
