"""Thin arbiters, which break the tie between two replicas and appear only in the plain `volume info` output."""

from collections.abc import Sequence
from dataclasses import replace

import pytest

from nasclustergui.core.errors import InvalidInput, ServiceDown
from nasclustergui.core.events import Severity
from nasclustergui.core.impact import FailureScenario, Harm
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.cli.brick_arguments import parse_brick_arguments
from nasclustergui.subsystems.gluster.client import GlusterClient
from nasclustergui.subsystems.gluster.health import find_problems
from nasclustergui.subsystems.gluster.impact import failure_effects
from nasclustergui.subsystems.gluster.labels import volume_badge, volume_type_label
from nasclustergui.subsystems.gluster.layout import BrickSpec, VolumeSpec
from nasclustergui.subsystems.gluster.model import VolumeType
from nasclustergui.subsystems.gluster.quorum.model import allows_split_brain, describe_rule, quorum_status
from nasclustergui.subsystems.gluster.safety import Availability
from nasclustergui.subsystems.gluster.status_text import volume_json
from nasclustergui.subsystems.gluster.thin_arbiter import ThinArbiterCache
from nasclustergui.subsystems.gluster.volumes.plans import plan_create_volume
from tests.recorded.fake_gluster import FakeNodes, Result
from tests.recorded.pools import state, volume, with_bricks

THIN_ARBITER = "witness.example:/srv/thin"
PLAIN = f"""
Volume Name: data
Type: Replicate
Volume ID: id-data
Status: Started
Snapshot Count: 0
Number of Bricks: 1 x 2 = 2
Transport-type: tcp
Bricks:
Brick1: node1:/bricks/d1/data
Brick2: node2:/bricks/d1/data
Thin-arbiter-path: {THIN_ARBITER}
Options Reconfigured:
storage.fips-mode-rchecksum: on
"""
PAIR = volume(nodes=(1, 2))


def fake_nodes(connected: str) -> FakeNodes:
    def answer(_node: str, words: Sequence[str]) -> Result:
        return Result(0, connected if words[0] == "sh" else PLAIN)

    return FakeNodes(answer)


def test_thin_arbiter_is_queried_once_and_only_for_replica_2() -> None:
    nodes = fake_nodes("up\nup\n")
    found = ThinArbiterCache(GlusterClient(nodes), {"witness.example": "node3"})
    assert found.fill_in_thin_arbiters([volume()], Job("t")) == (volume(),)
    assert not nodes.ran
    for _time in range(2):
        (pair,) = found.fill_in_thin_arbiters([PAIR], Job("t"))
        assert (pair.thin_arbiter, pair.thin_arbiter_node, pair.thin_arbiter_online) == (THIN_ARBITER, "node3", True)
    assert sum("info" in str(call) for call in nodes.ran) == 1
    assert volume_type_label(pair) == "Replicated 2 + thin arbiter"
    assert volume_json(pair)["thin_arbiter"] == THIN_ARBITER


def test_thin_arbiter_without_connections_is_offline() -> None:
    (pair,) = ThinArbiterCache(GlusterClient(fake_nodes("")), {}).fill_in_thin_arbiters([PAIR], Job("t"))
    assert pair.thin_arbiter_online is False


def test_volume_is_shown_when_thin_arbiter_query_fails() -> None:
    nodes = FakeNodes(lambda _node, _words: ServiceDown("glusterd"))
    assert ThinArbiterCache(GlusterClient(nodes), {}).fill_in_thin_arbiters([PAIR], Job("t")) == (PAIR,)


def test_thin_arbiter_counts_towards_quorum() -> None:
    pair = replace(PAIR, thin_arbiter=THIN_ARBITER)
    assert allows_split_brain(PAIR)
    assert not allows_split_brain(pair)
    assert THIN_ARBITER in describe_rule(pair, pair.brick_sets[0])
    whole = {loss.name: loss.impact.availability for loss in quorum_status(pair, state(pair)).simulated_losses}
    assert whole == {
        "node1": Availability.FULL,
        "node2": Availability.FULL,
        f"{THIN_ARBITER} (thin arbiter)": Availability.FULL,
    }
    one_left = with_bricks(pair, {"online": False})
    assert quorum_status(one_left, state(one_left)).simulated_losses[-1].impact.availability is Availability.NONE


def test_volume_can_be_created_with_thin_arbiter() -> None:
    words = parse_brick_arguments(["replica", "2", "thin-arbiter", "1", "node1:/b/data", "node2:/b/data", THIN_ARBITER])
    assert (words.bricks, words.thin_arbiter) == (("node1:/b/data", "node2:/b/data"), THIN_ARBITER)
    bricks = tuple(BrickSpec(f"node{n}", "/b/data", f"node{n}") for n in (1, 2))
    spec = VolumeSpec("data", VolumeType.REPLICATE, bricks, 2, thin_arbiter=THIN_ARBITER)
    plan = plan_create_volume(spec, state(), "lab")
    assert str(plan.steps[0].command).endswith(f"replica 2 thin-arbiter 1 node1:/b/data node2:/b/data {THIN_ARBITER}")
    assert plan.steps[0].auto_confirmed_prompts == ()
    assert all(consequence.severity < Severity.WARN for consequence in plan.consequences)
    for wrong in ("node1:/thin", "witness.example", "-x:/thin"):
        with pytest.raises(InvalidInput):
            plan_create_volume(replace(spec, thin_arbiter=wrong), state(), "lab")
    with pytest.raises(InvalidInput, match="exactly two replicas"):
        parse_brick_arguments(["replica", "3", "thin-arbiter", "1", "node1:/b", "node2:/b", "node3:/b", THIN_ARBITER])


def test_thin_arbiter_node_is_needed_while_a_replica_is_offline() -> None:
    pair = replace(PAIR, thin_arbiter=THIN_ARBITER, thin_arbiter_node="node3", thin_arbiter_online=True)
    pair = with_bricks(pair, {"heal_pending": 0}, {"heal_pending": 0})
    reboot = FailureScenario(frozenset({"node3"}))
    one_left = with_bricks(pair, {"online": False})
    assert [effect.harm for effect in failure_effects(state(one_left), reboot)] == [Harm.OUTAGE]
    (effect,) = failure_effects(state(pair), reboot)
    assert effect.harm is Harm.REDUCED_REDUNDANCY
    assert effect.surviving_nodes == {"node1", "node2"}


def test_unreachable_thin_arbiter_is_a_problem() -> None:
    pair = replace(PAIR, thin_arbiter=THIN_ARBITER, thin_arbiter_online=False, shd_online={"node1": True})
    assert [problem.key for problem in find_problems(state(pair))] == ["gluster/data/thin-arbiter"]
    assert not find_problems(state(replace(pair, thin_arbiter_online=True)))
    assert not find_problems(state(replace(pair, shd_online={})))


def test_volume_without_its_thin_arbiter_is_degraded() -> None:
    pair = replace(PAIR, thin_arbiter=THIN_ARBITER, thin_arbiter_online=False)
    assert volume_badge(pair, ()).label == "Degraded"
