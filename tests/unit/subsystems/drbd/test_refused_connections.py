"""Nodes that DRBD refuses to connect. The states are edited recordings."""

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.impact import FailureScenario, Harm
from nasclustergui.subsystems.drbd.connections.plans import plan_connect
from nasclustergui.subsystems.drbd.health import main_finding
from nasclustergui.subsystems.drbd.impact import impact
from nasclustergui.subsystems.drbd.model import DrbdState
from nasclustergui.subsystems.drbd.roles.plans import plan_promote
from nasclustergui.subsystems.drbd.split_brain.plans import plan_resolve_split_brain
from nasclustergui.subsystems.drbd.status import replica_badge
from tests.recorded.drbd_states import recorded, recorded_tags


@pytest.fixture
def unrelated() -> DrbdState:
    """Two secondaries, both UpToDate, whose data has no common history."""
    generations = ["r0 0 0 BA1B9AD112DDE2F4:0000000000000004:0000000000000000:0000000000000000:1:1:0:0:0:0:0"]
    events = [line.replace("Primary", "Secondary") for line in recorded_tags("disconnected-manually")["node2"]["event"]]
    return recorded("disconnected-manually", node1={"generations": generations}, node2={"event": events})


def test_unrelated_data_is_not_a_second_copy(unrelated):
    (node_loss,) = impact(unrelated, FailureScenario(frozenset({"node2"})))
    (disk_loss,) = impact(unrelated, FailureScenario(failed_disks=frozenset({("node2", "/dev/vdb")})))
    assert (node_loss.harm, disk_loss.harm) == (Harm.OUTAGE, Harm.DATA_LOSS)
    resource = unrelated.resource("r0")
    assert {replica_badge(resource, replica)[1] for replica in resource.replicas} == {"Unrelated data"}


def test_promoting_unrelated_data_needs_force(unrelated):
    with pytest.raises(InvalidInput, match="not a copy"):
        plan_promote(unrelated, "r0", "node1", "lab")
    assert plan_promote(unrelated, "r0", "node1", "lab", force=True).steps


@pytest.mark.parametrize("build_plan", [plan_connect, plan_resolve_split_brain])
def test_unrelated_data_cannot_be_connected(unrelated, build_plan):
    with pytest.raises(InvalidInput, match="unrelated data"):
        build_plan(unrelated, "r0", "node1", "lab")


@pytest.mark.parametrize(
    ("source", "message"),
    [("block drbd0", "The peer's disk size is too small!"), ("drbd r0", "incompatible protocol settings")],
)
def test_reason_for_refusal_is_shown_until_the_next_attempt(source, message):
    def explanation(*lines: str) -> str:
        return main_finding(recorded("disconnected-manually", node2={"kernel": list(lines)}).resource("r0")).text

    refusal = f"[  12.5] {source}: {message}"
    assert f"node2 refused the last connection: “{message}”" in explanation(refusal)
    assert "refused" not in explanation(refusal, "[  13.5] drbd r0: Handshake successful")
