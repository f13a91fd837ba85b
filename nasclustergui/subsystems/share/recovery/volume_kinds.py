"""Fit a backup's shares and exports to volumes that are now of the other kind. No I/O."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence
from nasclustergui.core.share_volume import VolumeFeature
from nasclustergui.subsystems.share.config.parameters import edited_parameters, share_spec, size_limit, user_limit
from nasclustergui.subsystems.share.holders.consequences import address_consequence
from nasclustergui.subsystems.share.model.nfs import NfsConfig, NfsExport
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.failover import with_volume_port
from nasclustergui.subsystems.share.recovery.saved import SavedServer
from nasclustergui.subsystems.share.storage.conversion import convert_share


def on_present_volumes(state: ShareState, saved: SavedServer) -> SavedServer:
    """Leave out the export of a whole failover volume, which NFS cannot serve."""
    exports = (
        export
        for export in saved.exports
        if export.directory or state.share_volume(export.volume).supports(VolumeFeature.WHOLE_VOLUME_EXPORT)
    )
    return replace(
        saved,
        shares=tuple(_fitted_share(state, share) for share in saved.shares),
        nfs=replace(saved.nfs, exports=tuple(_fitted_export(state, each) for each in exports)) if saved.nfs else None,
    )


def _fitted_share(state: ShareState, share: SmbShare) -> SmbShare:
    volume = state.share_volume(share.volume)
    if volume == share.share_volume:
        return share
    lacks_quotas = not volume.supports(VolumeFeature.QUOTAS)
    if lacks_quotas and "/" in share.directory:  # The plan names the limits that are lost.
        share = replace(share, parameters=edited_parameters(share, replace(share_spec(share), size_limit=0)))
    if lacks_quotas and user_limit(share) and (size_limit(share) or "/" in share.directory):
        share = replace(share, parameters=edited_parameters(share, replace(share_spec(share), user_limit=0)))
    return convert_share(share, volume, volume.mount_point)


def _fitted_export(state: ShareState, export: NfsExport) -> NfsExport:
    """Its port is only provisional, until the exports are merged with the present ones."""
    export = with_volume_port(state, NfsConfig(), export)
    return export if export.share_volume.supports(VolumeFeature.NFS_3) else replace(export, versions=(4,))


def conversion_consequences(state: ShareState, before: SavedServer, after: SavedServer) -> Iterator[Consequence]:
    items: list[SmbShare | NfsExport] = [*after.shares, *after.exports]
    for name in sorted({item.volume for item in items if item.share_volume.has_holder}):
        yield address_consequence(state.require_failover_volume(name).address)
    limited = {share.name for share in after.shares if user_limit(share)}
    if names := [share.name for share in before.shares if user_limit(share) and share.name not in limited]:
        title = _("These shares lose their limit per user: {names}").format(names=summarize_names(names))
        text = _("On a failover volume, it needs a folder at the top of the volume that has no size limit.")
        yield Consequence(Severity.WARN, title, text)
    versions = {export.name: export.versions for export in after.exports}
    if paths := [
        export.path for export in before.exports if versions.get(export.name, export.versions) != export.versions
    ]:
        title = _("These exports are now served with NFS 4 only: {names}")
        yield Consequence(Severity.WARN, title.format(names=summarize_names(paths)))
    if paths := [export.path for export in before.exports if export.name not in versions]:
        title = _("These shares and exports are not restored: {names}").format(names=summarize_names(paths))
        text = _("A failover volume cannot be exported as a whole, because NFS would not reach its shares' subvolumes.")
        yield Consequence(Severity.WARN, title, text)
