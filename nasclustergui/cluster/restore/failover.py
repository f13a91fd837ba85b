"""Restores from and into failover volumes, which only their holder can read and write. No I/O."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace

from nasclustergui.cluster.restore.model import FileRestoreSpec
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.failover.faults import outage_reason
from nasclustergui.subsystems.share.model import ShareState, SmbShare


def require_holder(state: ShareState, name: str) -> str:
    volume = state.require_failover_volume(name)
    if not volume.holder:
        text = _("Failover volume {volume} is not mounted.").format(volume=name)
        raise InvalidInput(text, hint=outage_reason(volume))
    return volume.holder


def on_target_holder(
    spec: FileRestoreSpec, state: ShareState, readers: Sequence[str], shares: Iterable[SmbShare]
) -> FileRestoreSpec:
    """Let a restore into a failover volume run on its holder, which must be one of the point's `readers`.

    The top folders of those of the `shares` that are on either volume become subvolumes.
    """
    volume = spec.target_volume
    holder = require_holder(state, volume)
    if holder not in readers:
        text = _("{node} holds failover volume {volume}, but cannot read this restore point.")
        hint = _("Move the volume to one of these nodes: {nodes}.").format(nodes=", ".join(readers))
        raise InvalidInput(text.format(node=holder, volume=volume), hint=hint)
    folders = {share.directory.partition("/")[0] for share in shares if share.volume in (volume, spec.point.volume)}
    return replace(spec, point=replace(spec.point, node=holder), subvolumes=tuple(sorted(folders - {""})))
