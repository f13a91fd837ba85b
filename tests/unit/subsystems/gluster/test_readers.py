"""Replanning GlusterFS plans with the current volume, clients, snapshots and peers."""

from dataclasses import replace

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.core.plan_changes import describe_changes
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.core.recipe import Replanner
from nasclustergui.subsystems.gluster.client import GlusterClient
from nasclustergui.subsystems.gluster.connected_clients import clients_placeholder
from nasclustergui.subsystems.gluster.model import GlusterState, VolumeStatus
from nasclustergui.subsystems.gluster.peers.plans import plan_detach
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.readers import plan_input_readers
from nasclustergui.subsystems.gluster.snapshots.model import Snapshot, SnapshotConfig, SnapshotInventory
from nasclustergui.subsystems.gluster.snapshots.plans import plan_delete
from nasclustergui.subsystems.gluster.volumes import plans
from tests.recorded import pools
from tests.recorded.fake_gluster import DOWN, FakeNodes

PROFILE = Profile("lab", tuple(NodeProfile(f"node{n}", f"10.0.0.{n}") for n in (1, 2, 3, 4)))
DATA = pools.volume()


def replan(plan: Plan, state: GlusterState, known: SnapshotInventory | None = None) -> Plan:
    """Rebuild the plan for the given state, with no node reporting its connected clients."""
    nodes = FakeNodes(lambda _node, _words: DOWN)
    table = dict(
        plan_input_readers(
            Pool(GlusterClient(nodes), nodes, lambda _job: state, lambda _job: state), lambda _job: state
        )
    )
    if known is not None:
        table[SnapshotInventory] = lambda _old, _anew: known
    replanner = Replanner(table, Job("t"))
    if known is not None:
        replanner.read_cached(SnapshotInventory, lambda _job: known)
    return replanner.replan(plan)


def test_replan_detects_stopped_deleted_or_recreated_volume() -> None:
    shown = plans.plan_delete(DATA, pools.state(DATA), "lab", clients_placeholder("data"))
    stopped = replan(shown, pools.state(replace(DATA, status=VolumeStatus.STOPPED)))
    assert len(stopped.steps) == len(shown.steps) - 1
    assert "One step was removed" in " ".join(describe_changes(shown, stopped, PROFILE))
    with pytest.raises(InvalidInput, match="Volume data no longer exists"):
        replan(shown, pools.state())
    with pytest.raises(InvalidInput, match="no longer the same volume"):
        replan(shown, pools.state(replace(DATA, uuid="another")))


def test_different_queried_node_is_not_a_change() -> None:
    shown = plans.plan_heal(DATA, pools.state(DATA), "lab")
    replanned = replan(shown, pools.state(DATA, queried_node="node2"))
    assert replanned.steps[0].node == "node2"
    assert not describe_changes(shown, replanned, PROFILE)


def test_replan_rejects_detaching_peer_that_now_has_bricks() -> None:
    empty = pools.state(DATA)
    shown = plan_detach(empty.peers[3], empty, "lab")
    used = pools.state(DATA, pools.volume(nodes=(2, 3, 4), name="web"))
    with pytest.raises(InvalidInput):
        replan(shown, used)
    with pytest.raises(InvalidInput, match="node4 is no longer a member of the pool"):
        replan(shown, pools.state(DATA, peers=empty.peers[:3]))


def test_replan_detects_deleted_snapshot() -> None:
    snapshot = Snapshot("monday", "s1", "data", active=True)
    shown = plan_delete(snapshot, pools.state(DATA), "lab")
    config = SnapshotConfig(256, 90, auto_delete=False, activate_on_create=False)
    assert replan(shown, pools.state(DATA), SnapshotInventory((snapshot,), config)).risk is Risk.worst(shown.risk)
    with pytest.raises(InvalidInput, match="Snapshot monday no longer exists"):
        replan(shown, pools.state(DATA), SnapshotInventory((replace(snapshot, uuid="s2"),), config))
