"""Tests of what a node's page says about its bricks."""

import pytest

from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Volume, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.node_components import node_components


@pytest.mark.parametrize(
    ("pending", "split_brain", "label"), [(0, 0, "Online"), (2, 0, "Healing"), (2, 2, "Split-brain")]
)
def test_status_of_a_running_brick(pending: int, split_brain: int, label: str) -> None:
    brick = Brick("node1", "/brick", "uuid", "node1", online=True, heal_pending=pending, split_brain_count=split_brain)
    volume = Volume("data", "id", VolumeType.REPLICATE, VolumeStatus.STARTED, (brick,))
    components = node_components(GlusterState(volumes=(volume,)), Profile("office", ()))
    assert [component.row_status[1] for component in components if component.path == "/brick"] == [label]
