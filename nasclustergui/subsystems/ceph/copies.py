"""How many copies of the pools' data are online."""

from collections.abc import Collection, Iterator

from nasclustergui.core.impact import DataCopies
from nasclustergui.subsystems.ceph.model import CephState


def data_copies(state: CephState, unreachable: Collection[str]) -> Iterator[DataCopies]:
    """Yield the worst placement group of each pool. Ceph takes a while to notice that a node is gone."""
    running = {osd.id for osd in state.osds if osd.is_up and osd.node not in unreachable}
    for pool in state.pools:
        if pool.is_internal:
            continue
        groups = [] if state.statistics_error else state.placement_groups_of(pool)
        is_known = bool(groups) and not any("unknown" in group.states for group in groups)
        yield DataCopies(
            pool.name,
            total=pool.size,
            left=min(len(group.acting & running) for group in groups) if is_known else None,
            needed=pool.data_chunks,
            is_catching_up=any("degraded" in group.states or not group.is_active for group in groups),
        )
