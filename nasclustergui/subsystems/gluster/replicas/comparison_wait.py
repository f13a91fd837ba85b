"""Wait for the comparison that the nodes run after a heal."""

import time
from collections.abc import Collection, Iterator
from dataclasses import replace

from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.impact import FailureEffect
from nasclustergui.core.job import Job
from nasclustergui.core.text import printable
from nasclustergui.core.waiting import wait_for
from nasclustergui.subsystems.gluster.model import REPLICATED_TYPES, Brick, GlusterState, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.replicas.after_heal import (
    comparison_effect,
    indexes_of,
    progress_title,
    uncompared_sets,
    uncompared_title,
    update_advice,
    why_no_comparison,
)
from nasclustergui.subsystems.gluster.replicas.read import read_verification, read_verifications

POLL_SECONDS = 2.0
STALL_SECONDS = 90.0  # Longer than the nodes' pause between two attempts


def wait_for_comparison(pool: Pool, volume: Volume, job: Job) -> Volume:
    """Return the volume with current reports, once no comparison that can end by itself is due. Raises Cancelled."""
    if volume.type not in REPLICATED_TYPES or volume.status is not VolumeStatus.STARTED:
        return volume
    last_progress: object = None
    progress_at = time.monotonic()

    def find_pending() -> str:
        nonlocal volume, last_progress, progress_at
        volume = replace(volume, verification=read_verification(pool, volume, job))
        sets = [bricks for bricks in _comparable_sets(volume) if not why_no_comparison(volume, bricks)]
        indexes = [index for bricks in sets for index in indexes_of(volume, bricks)]
        is_walking = not (volume.verification.error or any(index.has_pending_heals for index in indexes))
        if is_walking or indexes != last_progress:
            last_progress = indexes
            progress_at = time.monotonic()
        if not sets or volume.verification.difference_count or time.monotonic() - progress_at > STALL_SECONDS:
            return ""
        return progress_title(volume)

    wait_for(find_pending, job, interval=POLL_SECONDS)
    return volume


def wait_after_heal(pool: Pool, volume_name: str, job: Job) -> None:
    """Let a step that has healed a volume end only when its copies are compared."""
    volume = pool.read_full_state(job).volume(volume_name)
    if volume is None or not volume.verification.heal_indexes:
        return
    if wait_for_comparison(pool, volume, job).verification.difference_count:
        text = _("The heal has ended, but the bricks of {volume} differ.").format(volume=volume_name)
        job.add_notice(join_sentences(text, _("Verify and repair the volume first.")))


def uncompared_reason(volume: Volume, bricks: Collection[Brick]) -> str:
    """Return why the set of one of these bricks is still not compared, or "". Sets with an offline brick cannot be."""
    waiting = [brick for brick_set in _comparable_sets(volume) if set(brick_set) & set(bricks) for brick in brick_set]
    if not waiting:
        return ""
    if cause := why_no_comparison(volume, waiting):
        cause = join_sentences(cause, update_advice())
    return join_sentences(
        uncompared_title(volume), cause or printable(volume.verification.error) or _("Heals are still pending.")
    )


def check_comparisons(pool: Pool, state: GlusterState, nodes: Collection[str], job: Job) -> Iterator[FailureEffect]:
    """Yield the effects of the heals that have begun and ended since the state's reports were read."""

    def leaving(volume: Volume) -> list[Brick]:
        return [brick for brick in volume.bricks if brick.node_or_host in nodes and brick.online is not False]

    volumes = [
        volume
        for volume in state.volumes
        if volume.type in REPLICATED_TYPES and volume.status is VolumeStatus.STARTED
        if leaving(volume) and comparison_effect(volume, leaving(volume)) is None
    ]
    verifications = read_verifications(pool, volumes, job)
    for volume in volumes:
        if effect := comparison_effect(replace(volume, verification=verifications[volume.uuid]), leaving(volume)):
            yield effect


def _comparable_sets(volume: Volume) -> list[tuple[Brick, ...]]:
    return [bricks for bricks in uncompared_sets(volume) if all(brick.online for brick in bricks)]
