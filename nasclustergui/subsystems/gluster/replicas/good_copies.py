"""Which bricks a volume cannot do without while its replicas differ."""

from collections.abc import Collection

from nasclustergui.subsystems.gluster.model import Volume


def last_good_holders(volume: Volume, leaving: Collection[str]) -> set[str]:
    """Return the leaving bricks without which a copy that is, or may be, the right one would no longer be online."""
    needed: set[str] = set()
    for bricks, report in zip(volume.brick_sets, volume.verification.sets, strict=False):
        for positions in report.good_copy_holders:
            holders = {
                brick.name
                for position, brick in enumerate(bricks)
                if position in positions and brick.online is not False and not brick.arbiter
            }
            if len(holders.difference(leaving)) < volume.data_bricks_per_set <= len(holders):
                needed |= holders.intersection(leaving)
    return needed
