"""What every CTDB member must have for snapshot schedules and size limits."""

from collections.abc import Iterator

from nasclustergui.machines.programs.catalog import SUBVOLUME_MAINTENANCE
from nasclustergui.subsystem.desired import NeedCause, NodeNeed
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.subvolumes.health import nodes_without_maintenance
from nasclustergui.subsystems.share.subvolumes.steps import installation_steps


def maintenance_needs(state: ShareState) -> Iterator[NodeNeed]:
    for node in nodes_without_maintenance(state):
        yield NodeNeed(
            key=f"share/subvolumes/{node}",
            title=SUBVOLUME_MAINTENANCE.label,
            node=node,
            cause=NeedCause.NEW_NODE,
            steps=tuple(installation_steps(node)),
        )
