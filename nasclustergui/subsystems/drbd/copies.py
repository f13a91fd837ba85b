"""How many copies of the resources are online."""

from collections.abc import Collection, Iterator

from nasclustergui.core.impact import DataCopies
from nasclustergui.subsystems.drbd.model import DrbdState


def data_copies(state: DrbdState, unreachable: Collection[str]) -> Iterator[DataCopies]:
    """Leave out the resources that are down on all of their nodes."""
    for resource in state.resources:
        replicas = [replica for replica in resource.replicas if not replica.is_diskless_client]
        is_known = all(replica.is_state_known or replica.node in unreachable for replica in replicas)
        if resource.up_replicas or not all(replica.is_state_known for replica in replicas):
            left = sum(replica.node not in unreachable for replica in resource.replicas_with_newest_data)
            yield DataCopies(resource.name, total=len(replicas), left=left if is_known else None)
