"""The NFS export that moves with a share. It is deleted before the last pass, and created again afterwards."""

import posixpath
from dataclasses import replace

from nasclustergui.core.plan import Step
from nasclustergui.subsystems.share.access.prediction import with_nfs_config
from nasclustergui.subsystems.share.model.move import ShareMove, location_of
from nasclustergui.subsystems.share.model.nfs import NfsExport
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.plans import plan_create_export, plan_delete_export
from nasclustergui.subsystems.share.nfs.risks import NfsRisk
from nasclustergui.subsystems.share.nfs.servers import require_config


def moved_export(move: ShareMove, export: NfsExport) -> NfsExport:
    below = export.directory.removeprefix(move.source.directory).strip("/")
    return replace(export, volume=move.target.volume, directory=posixpath.join(move.target.directory, below).strip("/"))


def delete_export_steps(state: ShareState, share: str, export: NfsExport | None) -> tuple[Step, ...]:
    if export is None or require_config(state).find_export(export.name) is None:
        return ()
    return plan_delete_export(_without_share(state, share), export.name, cluster="").steps


def create_export_steps(state: ShareState, share: str, export: NfsExport | None) -> tuple[Step, ...]:
    """Return no steps if it exists. One of its name in another place is replaced. Its risks are not new."""
    if export is None:
        return ()
    config = require_config(state)
    if existing := config.find_export(export.name):
        if location_of(existing) == location_of(export):
            return ()
        others = tuple(other for other in config.exports if other is not existing)
        state = with_nfs_config(state, replace(config, exports=others))
    return plan_create_export(_without_share(state, share), export, cluster="", accepted=tuple(NfsRisk)).steps


def _without_share(state: ShareState, name: str) -> ShareState:
    """The share keeps its settings for locks, since it is without its export only for a moment."""
    return replace(state, shares=tuple(share for share in state.shares if share.name != name))
