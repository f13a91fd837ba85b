"""Failure simulation: what stops, which nodes are affected, and which failures a cluster tolerates."""

from dataclasses import replace

import pytest

from nasclustergui.cluster.impact.simulation import disk_contents, fault_tolerance, simulate_failure, simulation_data
from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.impact import Harm, tolerated_failures_text
from nasclustergui.subsystems.gluster.model import VolumeType
from tests.recorded.pools import state, volume, with_bricks
from tests.support.impact_states import cluster, voters, with_backlogs


def node_sets(*names: str) -> tuple[frozenset[str], ...]:
    return tuple(frozenset(name.split()) for name in names)


@pytest.mark.parametrize(
    ("broken", "nodes", "said"),
    [
        ((), 5, "Tolerates 2 node failures"),
        (("a c",), 5, "Tolerates 1 node failure, and 2 except a + c"),
        (("a c", "b d"), 5, "Tolerates 1 node failure, and 2 except a + c, b + d"),
        (("a b", "a c", "b c"), 3, "Tolerates 1 node failure"),
        (("a b", "a c", "b c"), 4, "Tolerates 1 node failure, but not always 2"),
        (("a b",), 2, "Tolerates 1 node failure"),
        ((), 1, "Does not tolerate a node failure"),
        (("b", "a c"), 5, "Does not tolerate the failure of b"),
        (("a", "b", "c", "d"), 5, "Does not tolerate the failure of any of a, b, c and 1 more"),
    ],
)
def test_fault_tolerance_is_summarized_in_one_line(broken: tuple[str, ...], nodes: int, said: str) -> None:
    assert tolerated_failures_text(node_sets(*broken), nodes) == said


def test_nodes_that_become_critical_are_named() -> None:
    cluster_state = cluster(gluster=state(with_backlogs(volume(nodes=(1, 2, 3)))))
    one = simulate_failure(cluster_state, ["node1"])
    two = simulate_failure(cluster_state, ["node1", "node2"])
    assert one.harm_by_node == dict.fromkeys(("node2", "node3"), Harm.REDUCED_REDUNDANCY)
    assert two.harm_by_node == {"node3": Harm.OUTAGE}
    assert two.effects[0].effect.title == "All files of data would be inaccessible"
    assert simulate_failure(cluster_state, ["node4"]).harm_by_node == {}


def test_quorum_effects_name_the_voting_members() -> None:
    cluster_state = cluster(etcd=voters(True, True, True))
    assert simulate_failure(cluster_state, ["node1"]).harm_by_node == dict.fromkeys(
        ("node2", "node3"), Harm.REDUCED_REDUNDANCY
    )
    assert simulate_failure(cluster_state, ["node1", "node2"]).harm_by_node == {"node3": Harm.OUTAGE}


def test_lost_disk_of_a_distributed_volume_loses_data() -> None:
    spread = with_backlogs(volume(VolumeType.DISTRIBUTE, (1, 2)))
    spread = with_bricks(spread, {"device": "/dev/sdb1"}, {"device": "/dev/sdb1"})
    cluster_state = cluster(gluster=state(spread))
    assert disk_contents(cluster_state, "node1") == {"/dev/sdb1": ("data",)}
    found = simulation_data(simulate_failure(cluster_state, [], [("node1", "/dev/sdb1")]))
    assert found["harm"] == "loses"
    assert found["disks"] == [{"node": "node1", "device": "/dev/sdb1"}]


def test_fault_tolerance_reports_what_is_unknown() -> None:
    cluster_state = cluster(gluster=state(with_backlogs(volume(nodes=(1, 2, 3)))))
    found = fault_tolerance(cluster_state)
    assert (found.display_state, found.text, len(found.critical_node_sets)) == (
        "ok",
        "Tolerates 1 node failure, but not always 2",
        3,
    )
    old = fault_tolerance(
        replace(cluster_state, read_errors={"gluster": ServiceDown("glusterd does not run on node1")})
    )
    assert (old.display_state, old.undetermined_text) == ("unknown", "GlusterFS status is unavailable")
    assert old.text.endswith("as far as is known")
    assert fault_tolerance(replace(cluster_state, states_by_subsystem={})).text == ""


@pytest.mark.parametrize(
    ("node_count", "silent", "display_state", "text"),
    [
        (1, ["node1"], "unknown", "Fault tolerance is unknown"),
        (3, ["node1", "node2", "node3"], "unknown", "Fault tolerance is unknown"),
        (1, [], "warn", "Does not tolerate a node failure"),
        (3, ["node1", "node2"], "warn", "Does not tolerate a node failure"),
        (3, ["node1"], "ok", "Tolerates 1 node failure"),
    ],
)
def test_last_working_node_may_never_fail(node_count: int, silent: list[str], display_state: str, text: str) -> None:
    tolerance = fault_tolerance(cluster(node_count, silent))
    assert (tolerance.display_state, tolerance.text) == (display_state, text)


def test_three_replicas_on_three_nodes_never_tolerate_two_failures() -> None:
    cluster_state = cluster(3, gluster=state(with_backlogs(volume(nodes=(1, 2, 3)))))
    assert fault_tolerance(cluster_state).text == "Tolerates 1 node failure"
