"""What every CTDB member must have for previous versions."""

from collections.abc import Iterator

from nasclustergui.machines.programs.catalog import PREVIOUS_VERSIONS
from nasclustergui.subsystem.desired import NeedCause, NodeNeed
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.versions.health import nodes_without_version_service
from nasclustergui.subsystems.share.versions.steps import version_service_steps


def version_service_needs(state: ShareState) -> Iterator[NodeNeed]:
    for node in nodes_without_version_service(state):
        yield NodeNeed(
            key=f"share/versions/{node}",
            title=PREVIOUS_VERSIONS.label,
            node=node,
            cause=NeedCause.NEW_NODE,
            steps=version_service_steps([node]),
        )
