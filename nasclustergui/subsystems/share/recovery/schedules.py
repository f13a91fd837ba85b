"""Give the snapshot schedules of a former volume to the shares on a failover volume of that name. No I/O."""

from collections.abc import Iterable, Sequence
from dataclasses import replace

from nasclustergui.core.share_volume import VolumeFeature
from nasclustergui.core.snapshot_schedules import SnapshotSchedule
from nasclustergui.subsystems.share.config.subvolumes import SCHEDULES, format_schedules, subvolume_name
from nasclustergui.subsystems.share.model.shares import SmbShare


def with_volume_schedules(shares: Iterable[SmbShare], schedules: Sequence[SnapshotSchedule]) -> tuple[SmbShare, ...]:
    """One share of each subvolume gets them."""
    scheduled: set[tuple[str, str]] = set()
    result = []
    for share in shares:
        own = [schedule for schedule in schedules if schedule.volume == share.volume]
        subvolume = share.volume, subvolume_name(share)
        gets_them = bool(own) and share.share_volume.supports(VolumeFeature.SUBVOLUMES) and subvolume not in scheduled
        scheduled.add(subvolume)
        added = {SCHEDULES: format_schedules(own)} if gets_them else {}
        result.append(replace(share, parameters={**share.parameters, **added}))
    return tuple(result)
