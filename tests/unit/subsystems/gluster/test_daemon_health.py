"""Which lost peer connections and stopped self-heal daemons are reported."""

from dataclasses import replace

import pytest

from nasclustergui.subsystems.gluster.daemon_health import heal_daemon_problems, peer_connection_problems
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Volume, VolumeStatus, VolumeType

BRICK = Brick("host1", "/brick", node="node1", online=True)
VOLUME = Volume("files", "id", VolumeType.REPLICATE, VolumeStatus.STARTED, (BRICK,), shd_online={"node1": False})


def test_connections_are_grouped_by_the_peer_that_most_nodes_have_lost() -> None:
    state = GlusterState(lost_peer_connections=(("a", "c"), ("b", "c"), ("c", "a"), ("d", "e")))
    assert [problem.hidden_by_outage_of for problem in peer_connection_problems(state)] == ["c", "e"]


@pytest.mark.parametrize(
    ("volume", "is_reported"),
    [
        (VOLUME, True),
        (replace(VOLUME, options={"cluster.self-heal-daemon": "off"}), False),
        (replace(VOLUME, bricks=(replace(BRICK, online=False),)), False),
        (replace(VOLUME, bricks=(replace(BRICK, node="node2"),)), False),
        (replace(VOLUME, shd_online={}), False),
    ],
)
def test_stopped_daemon_is_reported_only_where_it_is_needed(volume: Volume, is_reported: bool) -> None:
    state = GlusterState(volumes=(volume,), stopped_heal_daemons=("node1",))
    assert bool(list(heal_daemon_problems(state))) is is_reported
