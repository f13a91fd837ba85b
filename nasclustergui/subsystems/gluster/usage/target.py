"""A GlusterFS volume as the target of usage scans."""

from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_size
from nasclustergui.core.usage import UsageTarget
from nasclustergui.machines.usage.history import find_last_report, keep_report
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.usage.read import scan_usage
from nasclustergui.subsystems.gluster.usage.snapshots import estimate_snapshot_space


def gluster_usage_target(volume: Volume, state: GlusterState) -> UsageTarget[Pool]:
    return UsageTarget(
        volume=volume.name,
        volume_id=volume.uuid,
        scan=lambda pool, directory, job: keep_report(volume.uuid, scan_usage(pool, volume, directory, job), job),
        find_last=lambda pool, directory: find_last_report(pool.nodes, volume.name, volume.uuid, directory),
        snapshot_note=_snapshot_note(volume, state),
    )


def _snapshot_note(volume: Volume, state: GlusterState) -> str:
    if by_pool := estimate_snapshot_space(volume, state):
        pool = max(by_pool, key=by_pool.__getitem__)
        text = _("Snapshots and untrimmed space take up to about {size} per thin pool, the most in {pool}.")
        return text.format(size=format_size(by_pool[pool]), pool=pool)
    return _("The space that the volume's snapshots take is unknown.") if volume.snapshot_count else ""
