"""No plan overwrites or serves a copy unannounced while a verification has found differences."""

from unittest.mock import Mock

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.errors import InvalidInput, PlanOutdated
from nasclustergui.core.events import Severity
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.subsystem import LifecycleEvent
from nasclustergui.subsystems.drbd.connections.plans import plan_connect, plan_disconnect, plan_down, plan_up
from nasclustergui.subsystems.drbd.disks.plans import plan_attach, plan_replace_disk, plan_resize
from nasclustergui.subsystems.drbd.manager import DrbdManager
from nasclustergui.subsystems.drbd.model import DrbdState
from nasclustergui.subsystems.drbd.roles.plans import plan_promote, plan_switch_over
from nasclustergui.subsystems.drbd.subsystem import DRBD
from nasclustergui.subsystems.drbd.sync.plans import plan_stop_verify, plan_verify
from tests.plans.drbd import NODES, inspected, survey
from tests.recorded.drbd_states import RECORDINGS, Tags, recorded, recorded_tags, state_of
from tests.unit.subsystems.drbd.test_cluster import reboot_answer

EQUAL = recorded("primary-secondary")
DIFFERING = recorded("verify-found-differences")
FOUND = {
    "kernel": [
        "[   40.1] block drbd0: conn( Connected -> VerifyS )",
        "[   41.2] block drbd0: Out of sync: start=4040, size=8 (sectors)",
        "[   42.3] block drbd0: Online verify done (total 2 sec; paused 0 sec; 32748 K/sec)",
        "[   42.3] block drbd0: Online verify found 1 4k block out of sync!",
    ]
}


def with_marked_block(name: str, node: str) -> Tags:
    return {"event": [line.replace("out-of-sync:0", "out-of-sync:4") for line in recorded_tags(name)[node]["event"]]}


def unchanged_generation(*, has_crashed: bool) -> Tags:
    uuids = "09FFE17522E1762C:0000000000000000:10F9E2FED2C30B7C:10F8E2FED2C30B7D"
    return {"generations": [f"r0 0 0 {uuids}:1:1:0:0:0:0:{int(has_crashed)}"]}


def assert_announced(plan: Plan, text: str) -> None:
    assert plan.risk is Risk.DESTRUCTIVE
    assert plan.consequences[0].severity is Severity.CRITICAL
    assert text in plan.consequences[0].text


@pytest.mark.parametrize(
    ("state", "reason"),
    [
        (DIFFERING, "differ"),
        (recorded("verifying"), "being verified"),
        (recorded("verifying", node1=with_marked_block("verifying", "node1")), "differ|being verified"),
    ],
)
def test_nothing_that_starts_a_resync_is_planned(state: DrbdState, reason: str) -> None:
    for node in ("", *NODES):
        for planner in (plan_disconnect, plan_down):
            with pytest.raises(InvalidInput, match=reason):
                planner(state, "r0", node, "lab")
    with pytest.raises(InvalidInput, match=reason):
        plan_resize(inspected(state, sizes_mb=(96, 96)), "lab")


def test_connect_names_the_copy_that_it_overwrites() -> None:
    name = "disconnected-manually"
    assert plan_connect(recorded(name), "r0", "", "lab").risk is Risk.SAFE
    identifiers = unchanged_generation(has_crashed=False)
    known_from_log = recorded(name, node2=FOUND)
    known_from_bitmap = recorded(name, node1=with_marked_block(name, "node1") | identifiers)
    for state in (known_from_log, known_from_bitmap):
        assert_announced(plan_connect(state, "r0", "", "lab"), "blocks on node1 with those of node2")
        assert reboot_answer(state, "node1") == "NO"


def test_marks_of_a_crash_or_repaired_differences_are_no_danger() -> None:
    name = "disconnected-manually"
    crashed = unchanged_generation(has_crashed=True)
    repaired = {"kernel": [*FOUND["kernel"], "[   50.0] block drbd0: Resync done (total 1 sec)"]}
    for state in (recorded(name, node1=with_marked_block(name, "node1") | crashed), recorded(name, node2=repaired)):
        assert plan_connect(state, "r0", "", "lab").risk is Risk.SAFE
    with_differences = {name for name in RECORDINGS if any(each.has_differences for each in recorded(name).resources)}
    assert with_differences == {"verify-found-differences", "reconnect-of-two-secondaries", "another-file-is-broken"}


def test_node_or_disk_that_returns_is_announced() -> None:
    down = state_of(node1={}, node2=recorded_tags("disconnected-manually")["node2"] | FOUND)
    assert_announced(plan_up(down, "r0", "node1", "lab"), "blocks on node1 with those of node2")
    assert reboot_answer(down, "node1") == "NO"
    detached = recorded("primary-diskless", node1=with_marked_block("primary-diskless", "node1") | FOUND)
    assert_announced(plan_attach(detached, "r0", "", "lab"), "blocks on node2 with those of node1")
    assert_announced(plan_replace_disk(DIFFERING, survey("node1"), "r0", "vdc", "lab"), "Only the blocks of node2")


def test_service_moves_only_on_explicit_confirmation() -> None:
    assert_announced(plan_switch_over(DIFFERING, "r0", "node1", "lab"), "as stored on node1")
    assert_announced(plan_promote(recorded("reconnect-of-two-secondaries"), "r0", "node1", "lab"), "as stored on node1")
    assert not DRBD.switchover_steps(DIFFERING, "node2").steps
    for state in (DIFFERING, recorded("verifying")):
        manager = Mock(read_fresh=Mock(return_value=state), run=Mock(return_value=Result(0, "accepted\n@end")))
        effects = DRBD.check_reboot(state, manager, Mock(), frozenset({"node2"}), Job("check"))
        assert not any(effect.remedy_plan_factory for effect in effects)


def test_reboot_and_drain() -> None:
    assert reboot_answer(DIFFERING, "node1") == "NO"
    assert reboot_answer(recorded("verifying"), "node1") == "WAIT"
    (warning,) = DRBD.lifecycle_steps(DIFFERING, "node1", LifecycleEvent.DRAIN).consequences
    assert warning.severity is Severity.CRITICAL


def test_differences_that_appear_after_planning_stop_the_first_step() -> None:
    manager = DrbdManager(Mock())
    manager.run = Mock(**{"return_value.stdout": "accepted"})
    (secondary,) = (replica.node for replica in EQUAL.resource("r0").replicas if not replica.is_primary)
    for planner in (plan_disconnect, plan_down, plan_switch_over):
        step = planner(EQUAL, "r0", secondary, "lab").steps[0]
        manager.read_fresh = Mock(return_value=EQUAL)
        manager.check_precondition(step, Job("check"))
        manager.read_fresh = Mock(return_value=DIFFERING)
        with pytest.raises(PlanOutdated, match="differ"):
            manager.check_precondition(step, Job("check"))


def test_verification_is_stopped_without_a_reconnection() -> None:
    assert "disconnect" not in plan_verify(EQUAL, "r0", "", "lab").undo_text
    (step,) = plan_stop_verify(recorded("verifying"), "r0", "lab").steps
    assert (step.node, str(step.command)) == ("node2", "drbdsetup verify 0 --stop=0")


def test_banner_says_what_a_reconnection_does() -> None:
    (problem,) = DRBD.problems(DIFFERING, ())
    assert "overwrites the differing blocks on node1 with those of node2" in problem.text
