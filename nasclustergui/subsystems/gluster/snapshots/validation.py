"""Checks before a snapshot is created: its name, the limits, and the state of the bricks."""

import re
from collections.abc import Sequence

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken
from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.snapshot_schedules import SCHEDULED_PREFIX
from nasclustergui.subsystems.gluster.model import GlusterState, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.snapshots.model import (
    BrickSnapshotSupport,
    SnapshotInventory,
    supports_snapshots,
)
from nasclustergui.subsystems.gluster.thin_pools.model import AUTOMOUNT_DEVICE

MAX_NAME_LENGTH = 128  # gluster allows 254, but the name becomes part of paths
MAX_DESCRIPTION_BYTES = 1000  # from 1,025 bytes on, gluster truncates it and has trouble deleting the snapshot
_NAME_PATTERN = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_-]*")
_RESERVED = frozenset({"all", "volume"})


def check_name(name: str) -> None:
    """Raise InvalidInput for names that gluster rejects, and for "" and a leading hyphen, which it wrongly accepts."""
    if not name:
        raise InvalidInput(_("The snapshot needs a name."), field="snapshot")
    if not _NAME_PATTERN.fullmatch(name) or name in _RESERVED:
        hint = _(
            "Use letters, digits, - and _, and do not start with -. "
            "The names “all” and “volume” are reserved by gluster."
        )
        text = _("“{name}” is not a valid snapshot name.").format(name=name)
        raise InvalidInput(text, field="snapshot", hint=hint)
    if len(name) > MAX_NAME_LENGTH:
        text = _("The snapshot name is longer than {n} characters.").format(n=MAX_NAME_LENGTH)
        raise InvalidInput(text, field="snapshot")
    if name.startswith(SCHEDULED_PREFIX):
        text = _("Names that start with “{prefix}” are reserved for schedules, which delete their oldest snapshots.")
        raise InvalidInput(text.format(prefix=SCHEDULED_PREFIX), field="snapshot")


def check_description(description: str) -> None:
    """Raise InvalidInput if the description is too long or contains control characters."""
    if len(description.encode()) > MAX_DESCRIPTION_BYTES:
        text = _("The description is longer than {n} bytes.").format(n=MAX_DESCRIPTION_BYTES)
        raise InvalidInput(text, field="description")
    if any(ord(char) < 32 or ord(char) == 127 for char in description):
        raise InvalidInput(_("The description must be a single line."), field="description")


def check_can_snapshot(volume: Volume, inventory: SnapshotInventory, state: GlusterState) -> None:
    """Raise InvalidInput unless gluster could take a snapshot of the volume now."""
    if volume.status is not VolumeStatus.STARTED:
        hint = _("Gluster can only snapshot started volumes. Start the volume first.")
        raise InvalidInput(_("Volume {volume} is not started.").format(volume=volume.name), hint=hint)
    snapshot_count = len(inventory.of_volume(volume.name))
    limit = inventory.config.effective_limit(volume.name)
    if snapshot_count >= limit:
        text = ngettext(
            "{volume} has reached its limit of {n} snapshot.",
            "{volume} has reached its limit of {n} snapshots.",
            limit,
        )
        raise InvalidInput(
            text.format(volume=volume.name, n=limit), hint=_("Delete some snapshots, or raise the limit.")
        )
    if down := [brick.name for brick in volume.bricks if brick.online is False]:
        text = _("Bricks of {volume} are offline: {bricks}.").format(volume=volume.name, bricks=", ".join(down))
        raise InvalidInput(text, hint=_("Gluster can only take a snapshot while all bricks are online."))
    if disconnected := state.disconnected_peer_names:
        hint = _("Gluster can only take a snapshot while all peers are connected.")
        raise InvalidInput(_("Some peers are disconnected: {nodes}.").format(nodes=", ".join(disconnected)), hint=hint)


def check_name_unused(name: str, inventory: SnapshotInventory, volume: str = "") -> None:
    """Raise NameTaken if a snapshot has this name, or AlreadyInEffect if that snapshot belongs to `volume`."""
    if existing := inventory.by_name(name):
        error_type = AlreadyInEffect if existing.volume == volume else NameTaken
        text = _("Snapshot {snapshot} already exists.")
        raise error_type(
            text.format(snapshot=name), field="snapshot", hint=_("Snapshot names must be unique in the pool.")
        )


def check_brick_storage(volume: str, storages: tuple[BrickSnapshotSupport, ...]) -> None:
    """Raise InvalidInput, naming the bricks, if their storage does not support snapshots."""
    if supports_snapshots(storages) is not False:
        return
    if automounted := [storage.brick for storage in storages if storage.device == AUTOMOUNT_DEVICE]:
        text = _("GlusterFS cannot take snapshots of bricks below a systemd automount: {bricks}.")
        hint = _(
            "Mount them at boot instead: remove “x-systemd.automount” and “noauto” from /etc/fstab, or enable the "
            "mount unit in place of the automount unit. Then reboot one node at a time."
        )
        raise InvalidInput(text.format(bricks=", ".join(automounted)), hint=hint)
    lines = [f"{storage.brick}: {storage.reason}" for storage in storages if storage.supports_snapshots is False]
    text = _("Snapshots of {volume} are not possible: its bricks are not on thin LVM or ZFS.").format(volume=volume)
    hint = _(
        "Every brick must be on its own thin logical volume or, with GlusterFS 11, on ZFS ({bricks}). "
        "Use Replace brick to move them to suitable disks."
    )
    raise InvalidInput(text, hint=hint.format(bricks="; ".join(lines)))


def check_complete(snapshot: str, state: GlusterState) -> None:
    """Raise InvalidInput if a part of the snapshot is known to be lost."""
    if nodes := state.nodes_that_lost(snapshot):
        raise incomplete_snapshot_error(describe_lost_parts(snapshot, nodes))


def describe_lost_parts(snapshot: str, nodes: Sequence[str]) -> str:
    text = _("The part of snapshot {snapshot} on {nodes} cannot be read.")
    return text.format(snapshot=snapshot, nodes=summarize_names(nodes))


def incomplete_snapshot_error(text: str) -> InvalidInput:
    hint = _("GlusterFS needs every part for this. If the snapshot is active, copy from it with “Restore files”.")
    return InvalidInput(text, hint=hint, field="snapshot")
