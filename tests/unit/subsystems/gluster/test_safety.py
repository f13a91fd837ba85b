"""The impact of node failures, for every quorum rule measured on a real cluster."""

from collections.abc import Sequence
from dataclasses import replace

import pytest

from nasclustergui.subsystems.gluster.model import PeerState, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.quorum_rules import Access, brick_set_access, peers_needed_for_quorum
from nasclustergui.subsystems.gluster.safety import Availability, node_loss_impact, worst_availability
from tests.recorded.pools import peer, state, volume, with_bricks

FULL = Access.FULL
READ = Access.READ
NONE = Access.NONE


@pytest.mark.parametrize(
    ("copies", "options", "up", "expected"),
    [
        (2, {}, [1, 0], FULL),  # replica 2 has no quorum by default
        (2, {}, [0, 1], FULL),
        (2, {}, [0, 0], NONE),
        (2, {"cluster.quorum-type": "auto"}, [1, 0], FULL),  # half of the bricks suffice if they include the first
        (2, {"cluster.quorum-type": "auto"}, [0, 1], NONE),
        (3, {}, [1, 1, 0], FULL),  # replica 3 uses "auto" by default
        (3, {}, [0, 0, 1], NONE),
        (3, {"cluster.quorum-type": "none"}, [0, 0, 1], FULL),
        (3, {"cluster.quorum-type": "fixed", "cluster.quorum-count": "1"}, [0, 0, 1], FULL),
        (3, {"cluster.quorum-type": "fixed", "cluster.quorum-count": "3"}, [1, 1, 0], NONE),
        (3, {"cluster.quorum-type": "fixed"}, [1, 0, 0], FULL),  # without a count, one brick is enough for all clients
        (4, {}, [0, 0, 1, 1], NONE),  # `volume get` reports "none", but clients behave as with "auto"
        (4, {}, [1, 0, 0, 1], FULL),
        (4, {}, [0, 1, 1, 1], FULL),
    ],
)
def test_replica_sets(copies: int, options: dict[str, str], up: list[int], expected: Access) -> None:
    found = volume(VolumeType.REPLICATE, range(1, copies + 1), options=options)
    assert brick_set_access(found, [bool(u) for u in up]) is expected


@pytest.mark.parametrize(
    ("options", "up", "expected"),
    [
        ({}, [1, 1, 0], FULL),
        ({}, [1, 0, 1], FULL),
        ({}, [0, 0, 1], NONE),
        ({}, [1, 0, 0], NONE),
        ({"cluster.quorum-type": "none"}, [0, 0, 1], NONE),  # the arbiter has no file contents
        ({"cluster.quorum-type": "none"}, [1, 0, 0], FULL),
        ({"cluster.quorum-type": "fixed", "cluster.quorum-count": "1"}, [0, 0, 1], NONE),
    ],
)
def test_arbiter_sets(options: dict[str, str], up: list[int], expected: Access) -> None:
    assert brick_set_access(volume(VolumeType.ARBITER, options=options), [bool(u) for u in up]) is expected


@pytest.mark.parametrize(
    ("options", "up", "expected"),
    [
        ({}, 4, FULL),
        ({}, 3, FULL),
        ({}, 2, NONE),
        ({"disperse.quorum-count": "4"}, 3, READ),
        ({"disperse.quorum-count": "4"}, 4, FULL),
        ({"disperse.quorum-count": "nonsense"}, 3, FULL),
    ],
)
def test_dispersed_sets(options: dict[str, str], up: int, expected: Access) -> None:
    found = volume(VolumeType.DISPERSE, (1, 2, 3, 4), options=options)
    assert brick_set_access(found, [i < up for i in range(4)]) is expected


@pytest.mark.parametrize(("ratio", "needed"), [("", 3), ("50%", 2), ("51%", 3), ("75%", 3), ("90%", 4), ("x", 3)])
def test_server_quorum_with_four_peers(ratio: str, needed: int) -> None:
    assert peers_needed_for_quorum(4, {"cluster.server-quorum-ratio": ratio} if ratio else {}) == needed


@pytest.mark.parametrize(
    ("kind", "nodes", "size", "gone", "reach", "share"),
    [
        (VolumeType.DISTRIBUTE, (1, 2), 0, {"node1"}, Availability.PARTIAL, 0.5),
        (VolumeType.DISTRIBUTE, (1,), 0, {"node1"}, Availability.NONE, 1.0),
        (VolumeType.REPLICATE, (1, 2, 3), 0, {"node1"}, Availability.FULL, 0.0),
        (VolumeType.REPLICATE, (1, 2, 3), 0, {"node1", "node2"}, Availability.NONE, 1.0),
        (VolumeType.REPLICATE, (1, 2, 3, 4), 2, {"node1", "node2"}, Availability.PARTIAL, 0.5),
        (VolumeType.REPLICATE, (1, 2, 3, 4), 2, {"node1", "node3"}, Availability.FULL, 0.0),
        (VolumeType.DISPERSE, (1, 2, 3, 4), 0, {"node4"}, Availability.FULL, 0.0),
        (VolumeType.DISPERSE, (1, 2, 3, 4), 0, {"node4", "node1"}, Availability.NONE, 1.0),
        (VolumeType.REPLICATE, (1, 1, 2), 0, {"node1"}, Availability.NONE, 1.0),  # two bricks of a set on one node
        (VolumeType.REPLICATE, (1, 2, 3), 0, {"node4"}, Availability.FULL, 0.0),
    ],
)
def test_impact_of_failed_nodes(
    kind: VolumeType, nodes: Sequence[int], size: int, gone: set[str], reach: Availability, share: float
) -> None:
    (found,) = node_loss_impact(state(volume(kind, nodes, size=size)), gone).volumes
    assert (found.availability, found.lost_fraction) == (reach, share)


def test_offline_bricks_count_towards_impact() -> None:
    found = with_bricks(volume(), {"online": False})
    assert node_loss_impact(state(found), set()).worst_availability is Availability.FULL
    assert node_loss_impact(state(found), {"node2"}).worst_availability is Availability.NONE


def test_unknown_bricks_count_as_online() -> None:
    assert (
        node_loss_impact(state(with_bricks(volume(), {"online": None})), {"node2"}).worst_availability
        is Availability.FULL
    )


def test_loss_of_server_quorum_stops_remaining_bricks() -> None:
    guarded = volume(options={"cluster.server-quorum-type": "server"})
    other = volume(name="other")
    result = node_loss_impact(state(guarded, other), {"node3", "node4"})
    assert [(v.volume, v.availability, v.server_quorum_lost) for v in result.volumes] == [
        ("data", Availability.NONE, True),
        ("other", Availability.FULL, False),
    ]
    assert node_loss_impact(state(guarded), {"node4"}).worst_availability is Availability.FULL


def test_disconnected_peers_count_against_server_quorum() -> None:
    guarded = volume(options={"cluster.server-quorum-type": "server"})
    peers = [peer(1), peer(2), peer(3), peer(4, PeerState.DISCONNECTED)]
    assert node_loss_impact(state(guarded, peers=peers), {"node3"}).worst_availability is Availability.NONE


def test_stopped_volumes_are_not_affected() -> None:
    stopped = replace(volume(), status=VolumeStatus.STOPPED)
    assert node_loss_impact(state(stopped), {"node1", "node2", "node3"}).volumes == ()


def test_files_pending_heal_need_a_source_brick() -> None:
    """If one node is back but not yet healed and another fails, new files are unavailable although quorum holds."""
    found = with_bricks(volume(), {"heal_pending": 60}, {"heal_pending": 60}, {"heal_pending": 0})
    safe = node_loss_impact(state(found), {"node3"})
    unsafe = node_loss_impact(state(found), {"node1"})
    assert safe.volumes[0].availability is Availability.FULL
    assert not safe.volumes[0].loses_unhealed_files
    assert unsafe.volumes[0].availability is Availability.FULL
    assert unsafe.volumes[0].loses_unhealed_files
    assert unsafe.volumes[0].sets[0].heal_pending == 60


def test_arbiter_set_needs_its_up_to_date_data_brick() -> None:
    found = with_bricks(volume(VolumeType.ARBITER), {"heal_pending": 5}, {"heal_pending": 0}, {"heal_pending": 5})
    assert node_loss_impact(state(found), {"node1"}).volumes[0].loses_unhealed_files
    assert not node_loss_impact(state(found), {"node2"}).volumes[0].loses_unhealed_files


@pytest.mark.parametrize(
    ("kind", "nodes", "size", "one", "two"),
    [
        (VolumeType.REPLICATE, (1, 2, 3), 3, Availability.FULL, Availability.NONE),
        (VolumeType.REPLICATE, (1, 2), 2, Availability.FULL, Availability.NONE),
        (VolumeType.REPLICATE, (1, 2, 3, 4), 2, Availability.FULL, Availability.PARTIAL),
        (VolumeType.DISTRIBUTE, (1, 2), 1, Availability.PARTIAL, Availability.PARTIAL),
        (VolumeType.DISPERSE, (1, 2, 3, 4), 4, Availability.FULL, Availability.NONE),
        (VolumeType.ARBITER, (1, 2, 3), 3, Availability.FULL, Availability.NONE),
        (VolumeType.REPLICATE, (1, 1, 2), 3, Availability.NONE, Availability.NONE),
    ],
)
def test_impact_of_one_and_two_failures(
    kind: VolumeType, nodes: Sequence[int], size: int, one: Availability, two: Availability
) -> None:
    found = volume(kind, nodes, size=size)
    assert (worst_availability(found, 1), worst_availability(found, 2)) == (one, two)


def test_dispersed_volume_with_redundancy_2_survives_two_failures() -> None:
    assert worst_availability(volume(VolumeType.DISPERSE, range(1, 7), redundancy=2), 2) is Availability.FULL


@pytest.mark.parametrize(("node", "loses_files"), [("node1", False), ("node2", True)])
def test_pending_heals_of_unknown_kind_count_as_the_worst(node: str, loses_files: bool) -> None:
    """Without getfattr only the counts are known. node1 is behind, and may still have deleted files."""
    counts = ({"heal_pending": count} for count in (0, 3, 3))
    data = with_bricks(volume(options={"cluster.quorum-type": "none"}), *counts)
    (impact,) = node_loss_impact(state(data), [node]).volumes
    assert impact.loses_unhealed_files is loses_files
