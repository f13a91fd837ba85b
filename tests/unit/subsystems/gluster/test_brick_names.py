"""New bricks are named so that the volume's clients can resolve them."""

from dataclasses import replace

from nasclustergui.subsystems.gluster.client_health import client_problems
from nasclustergui.subsystems.gluster.layout import VolumeSpec
from nasclustergui.subsystems.gluster.model import PartlyConnectedClient, VolumeType
from nasclustergui.subsystems.gluster.placement import pool_host_name, resolve_host
from nasclustergui.subsystems.gluster.volumes.plans import plan_create_volume
from tests.recorded.pools import peer, spec_brick, state, volume, with_bricks

DATA = with_bricks(volume(), *({"host": f"10.0.0.{n}"} for n in (1, 2, 3)))
PEERS = [
    peer(1),
    replace(peer(2), hostnames=("10.0.0.2", "node2", "node2-storage")),
    peer(3),
    replace(peer(4), hostnames=("node4", "10.0.0.4")),
]
POOL = state(DATA, peers=PEERS)


def test_node_name_becomes_the_name_of_its_bricks() -> None:
    assert [resolve_host(POOL, f"node{n}", "new") for n in (1, 2)] == ["10.0.0.1", "10.0.0.2"]


def test_node_without_bricks_follows_the_others() -> None:
    assert pool_host_name(POOL, "node4") == "10.0.0.4"
    assert pool_host_name(state(volume(), peers=PEERS), "node4") == "node4"


def test_another_network_can_be_chosen_only_for_another_volume() -> None:
    assert resolve_host(POOL, "node2-storage", "new") == "node2-storage"
    assert resolve_host(POOL, "node2-storage", "data") == "10.0.0.2"


def test_name_that_only_bricks_use_counts_as_a_member() -> None:
    bricks = tuple(replace(spec_brick(n), host=f"10.0.0.{n}") for n in (1, 2, 3))
    plan = plan_create_volume(VolumeSpec("new", VolumeType.REPLICATE, bricks, 3), POOL, "lab")
    assert "10.0.0.1:/bricks/d1/new" in plan.steps[0].command.argv


def test_client_that_lacks_the_only_brick_with_a_name_is_told_to_resolve_it() -> None:
    mixed = with_bricks(DATA, {"host": "node1"})
    client = PartlyConnectedClient("office", "", (mixed.bricks[0].name,))
    (problem,) = client_problems(replace(mixed, partly_connected_clients=(client,)))
    assert "Add node1 to its /etc/hosts" in problem.advice[0]
