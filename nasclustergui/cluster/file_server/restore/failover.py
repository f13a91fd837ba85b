"""Restores from and into failover volumes, which only their holder can read and write."""

from collections.abc import Iterable, Sequence
from dataclasses import replace

from nasclustergui.cluster.file_server.restore.limits import LimitRestoration, lost_limits, regained_limits
from nasclustergui.cluster.file_server.restore.model import FileRestoreSpec, RestoreLocation, RestorePoint, SavedLimit
from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import without_repeats
from nasclustergui.subsystems.backup.model import is_future
from nasclustergui.subsystems.share.guards import require_mounted_volume
from nasclustergui.subsystems.share.model.failover import FailoverVolume
from nasclustergui.subsystems.share.model.nfs import NfsExport
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.storage.failover import FailoverStorage


def on_target_holder(
    spec: FileRestoreSpec, state: ShareState, readers: Sequence[str], shares: Iterable[SmbShare | NfsExport]
) -> FileRestoreSpec:
    """Let a restore into a failover volume run on its holder, which must be one of the point's `readers`.

    The top folders of those of the `shares` that are on either volume become subvolumes.
    """
    volume = spec.target_volume
    holder = require_mounted_volume(state, volume).holder
    if holder not in readers:
        text = _("{node} holds failover volume {volume}, but cannot read this restore point.")
        hint = _("Move the volume to one of these nodes: {nodes}.").format(nodes=", ".join(readers))
        raise InvalidInput(text.format(node=holder, volume=volume), hint=hint)
    folders = {share.directory.partition("/")[0] for share in shares if share.volume in (volume, spec.point.volume)}
    return replace(spec, point=replace(spec.point, node=holder), subvolumes=tuple(sorted(folders - {""})))


def snapshot_points(state: ShareState, location: RestoreLocation) -> list[RestorePoint]:
    """Return a point for each name among the snapshots of the subvolumes that hold the location's files."""
    volume = require_mounted_volume(state, location.volume)
    if volume.subvolumes is None:
        text = _("The snapshots of {volume} cannot be read.").format(volume=volume.name)
        raise NasError(text, details=volume.subvolume_report.error if volume.subvolume_report else "")
    own = volume.subvolume_of(location.directory) or volume.subvolume_of("")
    points: dict[str, RestorePoint] = {}
    for subvolume in [own] if own and location.directory else volume.subvolumes.values():
        for snapshot in subvolume.snapshots:
            point = points.get(snapshot.name) or RestorePoint(
                id=snapshot.name,
                volume=volume.name,
                time=snapshot.created_at,
                node=volume.holder,
                folders=(),
                is_future=is_future(snapshot.created_at, wall_time()),
            )
            points[snapshot.name] = replace(point, folders=(*point.folders, subvolume.name))
    return list(points.values())


def subvolume_limits(volume: FailoverVolume) -> list[SavedLimit]:
    subvolumes = (volume.subvolumes or {}).values()
    return [SavedLimit(volume.name, f"/{each.name}", each.limit) for each in subvolumes if each.limit]


def plan_subvolume_limits(
    limits: Sequence[SavedLimit], spec: FileRestoreSpec, state: ShareState, *, keeps_present: bool = True
) -> LimitRestoration:
    """Only a subvolume can have a limit, and only one of its size."""
    volume = state.require_failover_volume(spec.target_volume)
    names = {*spec.subvolumes, *(volume.subvolumes or ())} - {""}
    possible = [limit for limit in limits if limit.path.strip("/") in names and not limit.is_object_limit]
    limited = {limit.path for limit in subvolume_limits(volume)} if keeps_present else set()
    missing = [limit for limit in possible if limit.path not in limited]
    storage = FailoverStorage(state, volume.share_volume)
    changes = [storage.size_limit_change(limit.path.strip("/"), limit.hard) for limit in missing]
    reason = _("On a failover volume, only a folder at the top of the volume can have a size limit.")
    lost = lost_limits([limit for limit in limits if limit not in possible], reason)
    steps = without_repeats(step for change in changes for step in change.steps)
    warnings = (each for change in changes for each in change.consequences if each.severity is not Severity.INFO)
    return replace(lost, steps=tuple(steps), consequences=(*lost.consequences, *warnings, *regained_limits(missing)))
