"""The needs of the log collection for a given state."""

from unittest.mock import MagicMock, patch

from nasclustergui.core.job import Job
from nasclustergui.subsystem.desired import NodeNeed
from nasclustergui.subsystems.logs import desired
from nasclustergui.subsystems.logs.collect.model import LogCollectionState


def collection_needs(state: LogCollectionState) -> list[NodeNeed]:
    """Return them for nodes without a firewall."""
    with (
        patch.object(desired, "read_log_collection", return_value=state),
        patch.object(desired, "read_firewall"),
        patch.object(desired, "firewall_steps", return_value=()),
    ):
        return list(desired.read_node_needs(None, None, MagicMock(), Job("needs")))
