"""The quorum status of each volume type, and the plans that change the rules."""

from dataclasses import replace

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Risk
from nasclustergui.subsystems.gluster.client import GlusterClient
from nasclustergui.subsystems.gluster.model import PeerState, Volume, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.quorum.model import describe_rule, quorum_status
from nasclustergui.subsystems.gluster.quorum.plans import plan_client_quorum, plan_ratio, plan_server_quorum
from nasclustergui.subsystems.gluster.quorum.text import (
    availability_label,
    availability_text,
    brick_set_count_text,
    brick_set_label,
    server_label,
    server_margin_text,
)
from nasclustergui.subsystems.gluster.safety import Availability
from tests.recorded import pools
from tests.recorded.fake_gluster import FakeNodes, ok
from tests.recorded.pools import state, volume, with_bricks
from tests.support.gluster_checks import precondition_difference

AUTO = {"cluster.quorum-type": "auto"}
SERVER = {"cluster.server-quorum-type": "server"}


def availability_by_loss(volume: Volume, **more: object) -> dict[str, Availability]:
    found = quorum_status(volume, pools.state(volume, **more))  # type: ignore[arg-type]
    return {loss.name: loss.impact.availability for loss in found.simulated_losses}


@pytest.mark.parametrize(
    ("volume", "needed", "with_first", "sentence"),
    [
        (pools.volume(), 2, 2, "A majority, 2 of 3"),
        (pools.volume(nodes=(1, 2)), 1, 1, "Any one brick is enough"),
        (pools.volume(nodes=(1, 2), options=AUTO), 2, 1, "1 of 2 bricks is enough if it is the first one (node1)"),
        (pools.volume(nodes=(1, 2, 3, 4)), 3, 2, "2 of 4 bricks are enough if the first one"),
        (pools.volume(VolumeType.ARBITER), 2, 2, "the arbiter alone is not enough"),
        (pools.volume(VolumeType.DISPERSE, (1, 2, 3)), 2, 2, "2 of 3 bricks must be online"),
        (pools.volume(VolumeType.DISTRIBUTE, (1,)), 1, 1, "These files are on a single brick"),
        (pools.volume(options={"cluster.quorum-type": "fixed", "cluster.quorum-count": "1"}), 1, 1, "1 of 3 bricks"),
        (pools.volume(options={"cluster.quorum-type": "fixed"}), 1, 1, "1 of 3 bricks"),
    ],
)
def test_each_volume_type_has_its_rule(volume: Volume, needed: int, with_first: int, sentence: str) -> None:
    (one, *_rest) = quorum_status(volume, pools.state(volume)).sets
    assert (one.bricks_needed, one.needed_if_first_brick_up) == (needed, with_first)
    assert sentence in describe_rule(volume, one.bricks)


def test_dispersed_writes_may_need_more_bricks() -> None:
    volume = pools.volume(VolumeType.DISPERSE, (1, 2, 3), options={"disperse.quorum-count": "3"})
    assert "Writes need 3" in describe_rule(volume, volume.bricks)
    assert set(availability_by_loss(volume).values()) == {Availability.READ}


def test_first_brick_breaks_the_tie_in_an_even_set() -> None:
    assert availability_by_loss(pools.volume(nodes=(1, 2), options=AUTO)) == {
        "node1": Availability.NONE,
        "node2": Availability.FULL,
    }


def test_offline_bricks_are_taken_into_account() -> None:
    degraded = pools.with_bricks(pools.volume(), {"online": False})
    found = quorum_status(degraded, pools.state(degraded))
    assert {loss.name: (loss.already_down, loss.impact.availability) for loss in found.simulated_losses} == {
        "node1": (True, Availability.FULL),
        "node2": (False, Availability.NONE),
        "node3": (False, Availability.NONE),
    }
    assert brick_set_count_text(found.sets[0]) == "2 of 3 online, 2 required"


def test_pending_heals_make_a_failure_unsafe() -> None:
    degraded = pools.with_bricks(pools.volume(), {"heal_pending": 0}, {"heal_pending": 9}, {"heal_pending": 9})
    found = quorum_status(degraded, pools.state(degraded))
    words = {loss.name: availability_label(loss.impact) for loss in found.simulated_losses}
    assert words == {"node1": "Available", "node2": "Needs heal first", "node3": "Needs heal first"}
    assert "9 entries" in availability_text(found.simulated_losses[1].impact)


def test_only_the_failed_nodes_sets_become_unavailable() -> None:
    spread = pools.volume(VolumeType.DISTRIBUTE, (1, 2, 3))
    found = quorum_status(spread, pools.state(spread))
    assert {loss.impact.availability for loss in found.simulated_losses} == {Availability.PARTIAL}
    assert "Set 2 becomes unavailable" in availability_text(found.simulated_losses[1].impact)


def test_bricks_on_the_same_node_are_also_simulated_individually() -> None:
    volume = pools.volume(nodes=(1, 1, 2))
    found = quorum_status(volume, pools.state(volume))
    assert {(loss.parent_node, loss.impact.availability) for loss in found.simulated_losses} == {
        ("", Availability.NONE),
        ("node1", Availability.FULL),
        ("", Availability.FULL),
    }


def test_server_quorum_counts_all_peers() -> None:
    volume = pools.volume(options=SERVER)
    found = quorum_status(volume, pools.state(volume))
    assert (found.server_quorum.needed, found.server_quorum.spare_peers, server_label(found.server_quorum)) == (
        3,
        1,
        "Met",
    )
    assert {loss.name for loss in found.simulated_losses} == {"node1", "node2", "node3", "node4"}
    away = tuple(pools.peer(n, PeerState.DISCONNECTED) if n == 4 else pools.peer(n) for n in (1, 2, 3, 4))
    found = quorum_status(volume, pools.state(volume, peers=away))
    assert server_label(found.server_quorum) == "Barely met"
    assert "If one more fails" in server_margin_text(found.server_quorum)
    assert all(loss.impact.server_quorum_lost for loss in found.simulated_losses if not loss.already_down)


def test_stopped_volume_is_evaluated_as_started() -> None:
    volume = replace(pools.volume(), status=VolumeStatus.STOPPED)
    volume = pools.with_bricks(volume, *[{"online": False}] * 3)
    found = quorum_status(volume, pools.state(volume))
    assert found.current_impact.availability is Availability.FULL
    assert brick_set_label(found.sets[0]) == "Writable"
    assert "(3 unknown)" in brick_set_count_text(found.sets[0])


# ---- Plans


def command_lines(plan: object) -> list[str]:
    return [str(step.command).partition("--xml ")[2] for step in plan.steps]  # type: ignore[attr-defined]


def test_fixed_count_is_set_before_the_type_and_both_have_an_undo() -> None:
    volume = pools.volume()
    plan = plan_client_quorum(volume, "fixed", 3, pools.state(volume), "lab")
    assert command_lines(plan) == [
        "volume set data cluster.quorum-count 3",
        "volume set data cluster.quorum-type fixed",
    ]
    assert [str(step.undo_command).partition("--xml ")[2] for step in plan.steps] == [
        "volume reset data cluster.quorum-count",
        "volume reset data cluster.quorum-type",
    ]
    assert plan.rollback_on_failure
    assert plan.risk is Risk.CAUTION
    assert [m.title for m in plan.consequences] == [
        f"If node{n} fails: unavailable (currently: available)" for n in (1, 2, 3)
    ]
    fixed = pools.volume(options={"cluster.quorum-type": "fixed", "cluster.quorum-count": "3"})
    plan = plan_client_quorum(fixed, "default", 0, pools.state(fixed), "lab")
    assert command_lines(plan) == ["volume reset data cluster.quorum-type", "volume reset data cluster.quorum-count"]


def test_rules_that_allow_split_brain_need_typed_confirmation() -> None:
    volume = pools.volume()
    for kind, n in (("none", 0), ("fixed", 1)):
        plan = plan_client_quorum(volume, kind, n, pools.state(volume), "lab")
        assert (plan.risk, plan.confirmation_name) == (Risk.DESTRUCTIVE, "data")
        assert plan.consequences[0].title == "Split-brain becomes possible"
    pair = pools.volume(nodes=(1, 2))
    plan = plan_client_quorum(pair, "auto", 0, pools.state(pair), "lab")
    assert plan.risk is Risk.CAUTION
    assert "Alternating failures no longer cause split-brain" in [m.title for m in plan.consequences]


def test_rule_that_stops_the_volume_immediately_is_critical() -> None:
    degraded = pools.with_bricks(pools.volume(nodes=(1, 2)), {"online": False})
    plan = plan_client_quorum(degraded, "auto", 0, pools.state(degraded), "lab")
    assert plan.consequences[0].title == "Immediate effect on data: unavailable"
    assert plan.consequences[0].severity is Severity.CRITICAL


@pytest.mark.parametrize(
    ("volume", "kind", "count"),
    [
        (pools.volume(VolumeType.DISPERSE), "auto", 0),
        (pools.volume(VolumeType.DISTRIBUTE, (1,)), "none", 0),
        (pools.volume(), "fixed", 4),
        (pools.volume(), "fixed", 0),
        (pools.volume(), "sometimes", 0),
        (pools.volume(), "default", 0),
    ],
)
def test_invalid_rules_are_rejected(volume: Volume, kind: str, count: int) -> None:
    with pytest.raises(InvalidInput):
        plan_client_quorum(volume, kind, count, pools.state(volume), "lab")


def test_server_quorum_is_rejected_if_it_would_stop_bricks() -> None:
    volume = pools.volume()
    plan = plan_server_quorum(volume, True, pools.state(volume), "lab")
    assert command_lines(plan) == ["volume set data cluster.server-quorum-type server"]
    away = tuple(pools.peer(n, PeerState.DISCONNECTED) if n > 2 else pools.peer(n) for n in (1, 2, 3, 4))
    with pytest.raises(InvalidInput, match="would stop immediately"):
        plan_server_quorum(volume, True, pools.state(volume, peers=away), "lab")
    with pytest.raises(InvalidInput):
        plan_server_quorum(volume, False, pools.state(volume), "lab")


def test_ratio_applies_to_all_volumes() -> None:
    volume = pools.volume(options=SERVER)
    state = pools.state(volume)
    plan = plan_ratio("90", state, "lab")
    assert command_lines(plan) == ["volume set all cluster.server-quorum-ratio 90%"]
    assert any("If node1 fails: unavailable" in meaning.title for meaning in plan.consequences)
    away = tuple(pools.peer(n, PeerState.DISCONNECTED) if n == 4 else pools.peer(n) for n in (1, 2, 3, 4))
    with pytest.raises(InvalidInput, match="would stop"):
        plan_ratio("90", pools.state(volume, peers=away), "lab")
    for invalid in ("0", "101", "half", "51", "5²"):
        with pytest.raises(InvalidInput):
            plan_ratio(invalid, state, "lab")


def test_concurrent_rule_change_outdates_the_plan() -> None:
    volume = pools.volume()
    step = plan_client_quorum(volume, "none", 0, pools.state(volume), "lab").steps[0]
    nodes = FakeNodes(lambda _node, _words: ok())
    for now, word in ((volume, ""), (pools.volume(options=AUTO), "in the meantime")):
        state = pools.state(now)
        pool = Pool(GlusterClient(nodes), nodes, lambda _job, s=state: s, lambda _job, s=state: s)  # type: ignore[misc]
        assert word in precondition_difference("quorum_unchanged", pool, step, Job("t"))


def test_set_is_not_called_writable_on_the_strength_of_unknown_bricks() -> None:
    for unknown_count, label in ((1, "Writable"), (2, "Unknown")):
        data = with_bricks(volume(), *[{"online": None}] * unknown_count)
        assert brick_set_label(quorum_status(data, state(data)).sets[0]) == label
