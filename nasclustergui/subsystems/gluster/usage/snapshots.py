"""Estimate the space that only snapshots hold. LVM does not report it, since they share blocks with their origin."""

from nasclustergui.subsystems.gluster.model import GlusterState, Volume


def estimate_snapshot_space(volume: Volume, state: GlusterState) -> dict[str, int]:
    """Return the bytes that each of the volume's thin pools has allocated beyond what its bricks use, where known."""
    bricks = [brick for other in state.volumes for brick in other.bricks]
    estimates = {}
    for pool in volume.thin_storage.pools if volume.snapshot_count else ():
        used = {brick.file_system_id: brick.used for brick in bricks if brick.name in pool.bricks}
        if pool.data_percent is not None and None not in used.values():
            allocated = pool.size * pool.data_percent // 100
            estimates[pool.label] = max(0, allocated - sum(filter(None, used.values())))
    return estimates
