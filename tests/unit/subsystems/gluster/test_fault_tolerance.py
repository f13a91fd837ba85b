"""The health problems, the storage page and the quorum panel agree on the effect of one more node failure."""

from dataclasses import replace
from itertools import combinations

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from nasclustergui.core.events import Severity
from nasclustergui.subsystems.gluster.health import find_problems
from nasclustergui.subsystems.gluster.labels import (
    brick_set_health,
    brick_set_outlook_text,
    brick_set_tolerance_text,
)
from nasclustergui.subsystems.gluster.model import (
    Brick,
    GlusterState,
    MissingChanges,
    PeerState,
    Volume,
    VolumeStatus,
    VolumeType,
)
from nasclustergui.subsystems.gluster.quorum.model import quorum_status
from nasclustergui.subsystems.gluster.quorum_rules import Access, brick_set_access
from nasclustergui.subsystems.gluster.safety import (
    Availability,
    node_ids,
    node_loss_impact,
    tolerated_failures,
    worst_availability,
)
from tests.recorded.pools import peer, state, volume, with_bricks

DOWN = {"online": False}
SERVER = {"cluster.server-quorum-type": "server"}


def backup() -> Volume:
    """Return a 4 + 2 dispersed volume on three nodes with two disks each, which GlusterFS accepts with "force"."""
    return volume(VolumeType.DISPERSE, (1, 2, 3, 1, 2, 3), name="backup", redundancy=2)


def describe_first_set(found: GlusterState) -> tuple[str, str, set[Availability]]:
    """Return how the health problem, the storage page and the quorum panel describe the first set."""
    (only,) = found.volumes
    (problem, *_others) = (p for p in find_problems(found) if p.key == f"gluster/{only.name}/set/1")
    health = brick_set_health(only, 0, found.peers)
    losses = (
        loss for loss in quorum_status(only, found).simulated_losses if not loss.parent_node and not loss.already_down
    )
    return (
        problem.text.split(" Offline:")[0],
        brick_set_tolerance_text(health),
        {loss.impact.availability for loss in losses},
    )


def test_node_failure_takes_down_all_its_bricks_of_a_set() -> None:
    found = state(with_bricks(backup(), DOWN), peers=[peer(n) for n in (1, 2, 3)])
    text, page, panel = describe_first_set(found)
    assert text == "The set still has quorum. One more node failure may interrupt access."
    assert page == "no redundancy left"
    assert panel == {Availability.FULL, Availability.NONE}  # node1 may fail completely, but neither of the other nodes
    assert find_problems(found)[0].severity is Severity.CRITICAL
    assert brick_set_outlook_text(brick_set_health(found.volumes[0], 0, found.peers)) == "next failure may stop access"
    assert tolerated_failures(backup(), 0) == 1, "with all six up any one node may go"


def test_node_is_identified_by_uuid_across_host_names() -> None:
    both = with_bricks(volume(nodes=(1, 1, 2)), {"host": "10.0.0.1", "node": ""}, {"host": "nas1.lan", "node": ""})
    peers = [replace(peer(1), node="", hostnames=("nas1.lan", "10.0.0.1")), peer(2), peer(3)]
    found = state(both, peers=peers)
    assert len(set(node_ids(both.bricks))) == 2
    assert (tolerated_failures(both, 0), worst_availability(both, 1)) == (0, Availability.NONE)
    assert node_loss_impact(found, {"nas1.lan"}).worst_availability is Availability.NONE
    assert [
        (loss.name, loss.impact.availability)
        for loss in quorum_status(both, found).simulated_losses
        if not loss.parent_node
    ] == [
        ("nas1.lan", Availability.NONE),
        ("node2", Availability.FULL),
    ]


def test_planned_brick_shares_node_with_existing_bricks() -> None:
    old = volume(nodes=(1, 2))
    more = replace(old, replica=3, bricks=(*old.bricks, Brick("node1", "/bricks/d2/data", node="node1")))
    assert worst_availability(more, 1) is Availability.NONE


def test_quorum_with_an_arbiter_and_an_outdated_replica_promises_no_access() -> None:
    outdated = with_bricks(volume(VolumeType.ARBITER), DOWN, {"missing_changes": MissingChanges.DATA})
    assert "clients may get errors" in find_problems(state(outdated))[0].text


def test_server_quorum_limits_fault_tolerance() -> None:
    wide = volume(VolumeType.DISPERSE, (1, 2, 3, 4, 5, 6), redundancy=2, options=SERVER)
    peers = [*map(peer, range(1, 7)), *(peer(n, PeerState.DISCONNECTED) for n in (7, 8))]
    found = state(with_bricks(wide, DOWN), peers=peers)
    text, page, panel = describe_first_set(found)
    assert (text, page) == (
        "The set still has quorum. The set can tolerate one more node failure.",
        "tolerates 1 failure",
    )
    assert panel == {Availability.FULL}
    away = replace(found, peers=(*found.peers[:5], peer(6, PeerState.DISCONNECTED), *found.peers[6:]))
    text, page, panel = describe_first_set(away)
    assert (text, page) == (
        "The set still has quorum. One more node failure may interrupt access.",
        "no redundancy left",
    )
    assert panel == {Availability.NONE}


KINDS = st.sampled_from(
    [
        (VolumeType.REPLICATE, {}),
        (VolumeType.REPLICATE, {"cluster.quorum-type": "none"}),
        (VolumeType.REPLICATE, {"cluster.quorum-type": "auto"}),
        (VolumeType.REPLICATE, {"cluster.quorum-type": "fixed", "cluster.quorum-count": "2"}),
        (VolumeType.ARBITER, {}),
        (VolumeType.ARBITER, {"cluster.quorum-type": "none"}),
        (VolumeType.DISPERSE, {}),
        (VolumeType.DISTRIBUTE, {}),
    ]
)


@settings(derandomize=True, max_examples=300, deadline=None)
@given(KINDS, st.lists(st.tuples(st.integers(1, 4), st.booleans()), min_size=3, max_size=6))
def test_fault_tolerance_matches_exhaustive_search(
    kind: tuple[VolumeType, dict[str, str]], bricks: list[tuple[int, bool]]
) -> None:
    bricks = bricks[:3] if kind[0] is VolumeType.ARBITER else bricks[:1] if kind[0] is VolumeType.DISTRIBUTE else bricks
    original = volume(kind[0], [node for node, _on in bricks], options=kind[1])
    assert original.status is VolumeStatus.STARTED
    found = with_bricks(original, *({"online": on} for _node, on in bricks))
    left = {node for node, on in bricks if on}

    def goes_on(gone: tuple[int, ...]) -> bool:
        return brick_set_access(found, [on and node not in gone for node, on in bricks]) is Access.FULL

    tolerated = [n for n in range(len(left) + 1) if all(goes_on(gone) for gone in combinations(left, n))]
    assert tolerated_failures(found, 0) == max(tolerated, default=0)


@pytest.mark.parametrize("nodes", [(1, 2, 3), (1, 1, 2)])
def test_fault_tolerance_counts_nodes_not_bricks(nodes: tuple[int, ...]) -> None:
    assert tolerated_failures(volume(nodes=nodes), 0) == (1 if len(set(nodes)) == 3 else 0)


def test_set_promises_its_tolerance_only_for_after_a_heal() -> None:
    health = brick_set_health(volume(), 0, state(volume()).peers)
    assert brick_set_tolerance_text(health) == "tolerates 1 failure"
    assert brick_set_tolerance_text(replace(health, heal_pending=300)) == "tolerates 1 failure once healed"
