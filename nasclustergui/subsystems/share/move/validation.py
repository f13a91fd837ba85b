"""Decide where a share moves to, or refuse the move."""

from collections.abc import Iterator

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.subsystems.share.availability import is_share_disabled
from nasclustergui.subsystems.share.config.validation import refuse_internal_directory, validate_directory
from nasclustergui.subsystems.share.file_import.model import ImportFacts
from nasclustergui.subsystems.share.file_import.texts import unfinished_text
from nasclustergui.subsystems.share.model.move import MoveStage, ShareLocation, ShareMove, location_of, move_record
from nasclustergui.subsystems.share.model.nfs import NfsExport
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.storage.lookup import shareable_volumes

_MODULES_WITH_INODE_KEYS = ("acl_tdb", "xattr_tdb", "streams_depot")


def target_volumes(state: ShareState, share: SmbShare) -> list[str]:
    """Return the volumes that the share can move to, or the one to which a move has yet to be finished."""
    record = move_record(share)
    if record and record.stage is MoveStage.SWITCHED:
        return [share.volume]
    others = (name for name in shareable_volumes(state) if name != share.volume)
    return [name for name in others if _has_failover_volume(state, share, name)]


def _has_failover_volume(state: ShareState, share: SmbShare, volume: str) -> bool:
    """Its holder does the copying."""
    return not state.failover_volumes.keys().isdisjoint((share.volume, volume))


def no_target_error() -> InvalidInput:
    text = _("A share can move to another failover volume, or between a failover volume and a GlusterFS volume.")
    return InvalidInput(text, field="volume")


def default_directory(share: SmbShare, volume: str) -> str:
    """Only a top-level directory of a failover volume has snapshots and a size limit of its own."""
    record = move_record(share)
    if record and record.copy.volume == volume:
        return record.copy.directory
    return share.directory if share.directory and "/" not in share.directory else share.name


def resolve_move(state: ShareState, share: SmbShare, volume: str, directory: str | None) -> ShareMove:
    """Return the move that begins or continues. Raises InvalidInput."""
    _require_movable(share)
    if volume == share.volume:
        text = _("Share {name} is already on volume {volume}.").format(name=share.name, volume=volume)
        raise AlreadyInEffect(text, field="volume")
    if volume not in shareable_volumes(state):
        raise InvalidInput(_("There is no started volume named “{volume}”.").format(volume=volume), field="volume")
    if not _has_failover_volume(state, share, volume):
        raise no_target_error()
    target = ShareLocation(volume, default_directory(share, volume) if directory is None else directory.strip("/"))
    record = move_record(share)
    if record and record.stage is MoveStage.SWITCHED:
        hint = _("Run “share move {name} {volume}”.").format(name=share.name, volume=share.volume)
        raise InvalidInput(_("The share's last move is not finished."), hint=hint)
    if record and (record.copy != target or record.stage is MoveStage.DELETING):
        text = _("The share still has a copy in {location}.").format(location=record.copy)
        raise InvalidInput(text, hint=_("Delete that copy first, with “share move-delete-copy”."))
    if record is None:
        _validate_new_directory(share, target.directory)
    source = location_of(share)
    export = (record and record.export) or _moving_export(state, source)
    require_unused(state, share, source, except_export=export)
    require_unused(state, share, target)
    return ShareMove(share.name, source, target, export)


def _require_movable(share: SmbShare) -> None:
    if not share.volume or share.uses_libgfapi or "%" in share.path:
        raise InvalidInput(_("Only a share with a fixed path on a mounted volume can be moved."))
    for module in _MODULES_WITH_INODE_KEYS:
        if module in share.vfs_modules:
            raise InvalidInput(
                _("What Samba's module {name} stores would not move with the files.").format(name=module)
            )
    record = move_record(share)
    if is_share_disabled(share) and not (record and record.stage is MoveStage.CLOSED):
        raise InvalidInput(_("The share is disabled."), hint=_("Remove its parameter “available” first."))


def _validate_new_directory(share: SmbShare, directory: str) -> None:
    if not directory:
        raise InvalidInput(_("Enter a path inside the volume, such as projects/2027."), field="directory")
    validate_directory(directory)
    refuse_internal_directory(directory)
    if share.has_user_directories and "'" in directory:  # It is part of a shell command.
        text = _("The directory “{directory}” cannot be shared.").format(directory=directory)
        raise InvalidInput(text, field="directory")


def _moving_export(state: ShareState, source: ShareLocation) -> NfsExport | None:
    return next((export for export in state.nfs.exports if source.contains(location_of(export))), None)


def require_unused(
    state: ShareState, share: SmbShare, location: ShareLocation, *, except_export: NfsExport | None = None
) -> None:
    """Refuse if clients reach these files in another way, or if they are the copy of another share."""

    def users() -> Iterator[str]:
        for other in state.shares:
            record = move_record(other)
            locations = (location_of(other), *([record.copy] if record else []))
            if other.name != share.name and other.volume and any(map(location.overlaps, locations)):
                yield other.name
        for export in state.nfs.exports:
            is_excepted = except_export is not None and export.name == except_export.name
            if not is_excepted and location.overlaps(location_of(export)):
                yield export.path

    if names := list(users()):
        text = _("Other shares or exports use the files in {location}: {names}.")
        hint = _("A share moves with at most one NFS export. Delete the others first, which keeps their files.")
        raise InvalidInput(text.format(location=location, names=summarize_names(names)), hint=hint)


def refuse_unfinished_import(imports: ImportFacts, share: str) -> None:
    item = imports.find(share)
    if item and item.finished_at is None:
        raise InvalidInput(unfinished_text(item) + ".", hint=_("Finish that import first."))


def mount_path(node: ShareNode, volume: str) -> str:
    """Return where the node has mounted all of the volume, or ""."""
    mounts = (mount for mount in node.mounts if mount.volume == volume and mount.is_mounted and not mount.directory)
    return next((mount.path for mount in mounts if not node.error), "")
