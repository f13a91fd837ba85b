"""What a node needs for the change log."""

from collections.abc import Iterator

from nasclustergui.machines.programs.catalog import CHANGE_COLLECTOR
from nasclustergui.subsystem.desired import NeedCause, NodeNeed
from nasclustergui.subsystems.share.changes.health import faulty_nodes
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.samba.change_log_steps import repair_steps


def change_log_needs(state: ShareState) -> Iterator[NodeNeed]:
    for node in faulty_nodes(state):
        yield NodeNeed(
            key=f"share/change-log/{node.name}",
            title=CHANGE_COLLECTOR.label,
            node=node.name,
            cause=NeedCause.NEW_NODE,
            steps=repair_steps([node]),
        )
