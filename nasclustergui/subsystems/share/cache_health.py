"""The problems of volumes whose caches keep a change on one node from the clients of the others."""

from __future__ import annotations

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.availability import is_share_disabled
from nasclustergui.subsystems.share.model import ShareState
from nasclustergui.subsystems.share.volume_options import cache_corrections


def cache_problems(state: ShareState) -> Iterator[Problem]:
    for volume, action in _repair_actions(state).items():
        if corrections := cache_corrections(state, volume):
            settings = ", ".join(f"{name} = {value}" for name, value in corrections.items())
            yield Problem(
                key=f"share/volumes/{volume}/lookup-cache",
                severity=Severity.WARN,
                title=_("Clients can see missing or outdated files on volume {volume}").format(volume=volume),
                text=_("Its caches can hide a change that was made through another node."),
                advice=(_("Tune a share or export of the volume, which sets {settings}.").format(settings=settings),),
                action=action,
                subject=volume,
            )


def _repair_actions(state: ShareState) -> dict[str, Action]:
    """Return an action for each volume that several nodes serve."""
    if len(state.clustered_nodes) < 2:
        return {}
    label = _("Tune for a workload…")
    actions: dict[str, Action] = {}
    for share in state.shares:
        if share.volume and not is_share_disabled(share):
            actions.setdefault(share.volume, Action("share.smb.tune", subject=share.name, label=label))
    for export in state.nfs.exports:
        actions.setdefault(export.volume, Action("share.nfs.tune", subject=export.path, label=label))
    return actions
