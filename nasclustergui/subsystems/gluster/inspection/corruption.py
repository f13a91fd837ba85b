"""Count the files that the scrubber has marked on the bricks. `scrub status` would take the lock."""

from collections.abc import Sequence

from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.inspection.scripts import BrickOutputs, run_for_bricks
from nasclustergui.subsystems.gluster.model import ScrubFindings, Volume
from nasclustergui.subsystems.gluster.pool import Pool


def read_scrub_findings(pool: Pool, volumes: Sequence[Volume], job: Job) -> dict[str, ScrubFindings]:
    """Return the findings by volume UUID. Raises Cancelled."""
    outputs = run_for_bricks(pool, "corrupted_files.sh", volumes, job)
    return {volume.uuid: scrub_findings(volume, outputs) for volume in volumes}


def scrub_findings(volume: Volume, outputs: BrickOutputs) -> ScrubFindings:
    gfids = {
        brick.name: frozenset(outputs.text_by_brick.get((volume.name, brick.name), "").split())
        for brick in volume.bricks
    }
    corrupted: set[str] = set()
    unreadable: set[str] = set()
    for brick_set in volume.brick_sets:
        marked = [gfids[brick.name] for brick in brick_set if brick.online is not False and not brick.arbiter]
        for gfid in frozenset[str]().union(*marked):
            corrupted.add(gfid)
            if sum(gfid not in on_brick for on_brick in marked) < volume.data_bricks_per_set:
                unreadable.add(gfid)
    return ScrubFindings(
        corrupted_count=len(corrupted),
        unreadable_count=len(unreadable),
        bricks=tuple(name for name, on_brick in gfids.items() if on_brick),
        read_error=outputs.error_for(volume),
    )
