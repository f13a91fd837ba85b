"""What a move means for the share's clients and for its older data."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import AccessEffect, Consequence
from nasclustergui.subsystems.share.holders.consequences import durability_consequence
from nasclustergui.subsystems.share.model.move import ShareMove, move_record
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.move.exports import moved_export
from nasclustergui.subsystems.share.nfs.failover import with_volume_port
from nasclustergui.subsystems.share.nfs.servers import require_config
from nasclustergui.subsystems.share.storage.interface import ShareStorage
from nasclustergui.subsystems.share.storage.lookup import storage_of
from nasclustergui.subsystems.share.texts import connected_clients_text, unsaved_files_text


def copy_consequences(share: SmbShare, move: ShareMove) -> Iterator[Consequence]:
    title = _("The files are copied to {location} while clients work").format(location=move.target)
    text = _("They keep their owners, permissions, streams and modification times.")
    yield Consequence(Severity.INFO, title, text)
    if move_record(share):
        title = _("The earlier copy in {location} is brought up to date").format(location=move.target)
        yield Consequence(Severity.INFO, title, _("It gets the newer files, and loses those that have been deleted."))


def switch_consequences(
    state: ShareState, share: SmbShare, move: ShareMove, target: ShareStorage
) -> Iterator[Consequence]:
    yield _address_consequence(storage_of(state, share), target)
    text = _(
        "That pass lists all files and copies the latest changes. Clients are disconnected and lose unsaved work. "
        "Programs that write to a mount of the volume must be stopped before."
    )
    if sessions := state.sessions_of(share):
        files = (file for session in sessions for file in session.files if file.is_in(share))
        text = join_sentences(text, connected_clients_text(sessions), unsaved_files_text(files))
    title = _("The share is closed during the last pass")
    yield Consequence(Severity.WARN, title, text, access_effect=AccessEffect.DISCONNECTS)
    if move.export:
        title = _("The clients of export {name} must mount it again").format(name=move.export.name)
        text = _("It is missing during the last pass, and then has the new address and the port {port}.")
        config = require_config(state)
        others = tuple(export for export in config.exports if export.name != move.export.name)  # It frees its port.
        port = with_volume_port(state, replace(config, exports=others), moved_export(move, move.export)).port
        yield Consequence(Severity.WARN, title, text.format(port=port))
    title = _("Older snapshots stay on volume {volume}").format(volume=move.source.volume)
    comes_from_gluster = move.source.volume not in state.failover_volumes
    if comes_from_gluster:
        text = _(
            "They no longer appear as previous versions, and that volume's retention removes them as before. "
            "Schedule the share's own snapshots afterwards."
        )
    elif move.target.volume in state.failover_volumes:
        text = _("They no longer appear as previous versions, and are deleted with the old copy. The schedules go on.")
    else:
        text = _(
            "They no longer appear as previous versions, and are deleted with the old copy. "
            "The share's schedules end, and those of the new volume apply."
        )
    yield Consequence(Severity.INFO, title, text)
    title = _("The old copy stays in {location} until you delete it").format(location=move.source)
    yield Consequence(Severity.INFO, title, _("No share or export reaches it."))
    if comes_from_gluster:
        yield durability_consequence()


def _address_consequence(source: ShareStorage, target: ShareStorage) -> Consequence:
    addresses = target.client_addresses()
    names = ", ".join(filter(None, (target.dns_name(), *addresses)))
    title = _("Afterwards, clients reach the share at {addresses}").format(addresses=names)
    if lost := [address for address in source.client_addresses() if address not in addresses]:
        text = _("Clients at {addresses} are referred there. Change those that cannot follow a referral (DFS).")
        if target.volume not in target.state.failover_volumes:
            text = _("Change the drive mappings and mounts that use {addresses}, or a name for that.")
        return Consequence(Severity.WARN, title, text.format(addresses=", ".join(lost)))
    return Consequence(Severity.INFO, title)
