"""What the loss of nodes and disks does to Ceph, and its part in a maintenance."""

import random
from dataclasses import replace
from itertools import combinations

import pytest

from nasclustergui.cluster.reboot.decision import RebootAnswer, answer_for_effect
from nasclustergui.core.impact import FailureScenario, Harm, minimal_sets
from nasclustergui.subsystem import LifecycleEvent
from nasclustergui.subsystems.ceph.model import CephFileSystem, CephState, DaemonKind, Monitor, Pool, ServiceDaemon
from nasclustergui.subsystems.ceph.reboot import check_reboot
from nasclustergui.subsystems.ceph.subsystem import CEPH
from tests.recorded.ceph_states import degraded, groups, healthy, osd, with_osds_down, without_manager


def worst_harm(state: CephState, *nodes: str, **scenario: frozenset) -> Harm:
    effects = CEPH.impact(state, FailureScenario(frozenset(nodes), **scenario))
    return max((effect.harm for effect in effects), default=Harm.NONE)


def with_groups(state_name: str, acting: tuple[int, ...] = (0, 1, 2)) -> CephState:
    return replace(healthy(), pools=healthy().pools[:1], placement_groups=(groups(1, acting, state_name),))


@pytest.mark.parametrize(
    ("state", "expected"),
    [
        (healthy(), RebootAnswer.GO),
        (with_groups("active+clean+scrubbing+deep"), RebootAnswer.GO),
        (with_groups("active+remapped+backfilling"), RebootAnswer.GO),
        (with_groups("active+recovering+degraded"), RebootAnswer.WAIT),
        (with_groups("active+undersized+degraded+remapped+backfilling", (0, 1)), RebootAnswer.WAIT),
        (with_groups("unknown", ()), RebootAnswer.WAIT),
        (with_groups("active+clean+inconsistent"), RebootAnswer.NO),
        (with_osds_down(healthy(), 2), RebootAnswer.NO),
        (replace(healthy(), pools=(Pool(1, "strict", min_size=3),)), RebootAnswer.NO),
        (degraded(), RebootAnswer.NO),
        (without_manager(), RebootAnswer.NO),
    ],
)
def test_reboot_answer(state: CephState, expected: RebootAnswer) -> None:
    worst = max(CEPH.impact(state, FailureScenario(frozenset({"node1"}))), key=lambda effect: effect.harm)
    assert answer_for_effect(worst) is expected


def test_node_of_the_failed_osd_may_reboot() -> None:
    assert worst_harm(degraded(), "node3") is Harm.REDUCED_REDUNDANCY


def test_unreachable_node_counts_as_failed() -> None:
    assert (
        worst_harm(replace(healthy(), monitors=()), "node1", already_unreachable_nodes=frozenset({"node3"}))
        is Harm.OUTAGE
    )


def test_data_is_lost_with_the_last_needed_disk() -> None:
    two = frozenset({("node1", "/dev/sdb"), ("node2", "/dev/sdb1")})
    assert worst_harm(healthy(), failed_disks=two) is Harm.OUTAGE
    assert worst_harm(healthy(), failed_disks=two | {("node3", "/dev/sdb")}) is Harm.DATA_LOSS
    erasure = Pool(1, "erasure", is_erasure_coded=True, data_chunks=2)
    assert worst_harm(replace(healthy(), pools=(erasure,)), failed_disks=two) is Harm.DATA_LOSS


@pytest.mark.parametrize(("kind", "status", "serves"), [("mds", "standby", ""), ("rgw", "active", "shared")])
def test_services_need_a_daemon_on_another_node(kind: str, status: str, serves: str) -> None:
    first = ServiceDaemon(DaemonKind(kind), "a", node="node1", file_system_or_zone="shared")
    second = ServiceDaemon(DaemonKind(kind), "b", node="node3", status=status, file_system_or_zone=serves)
    state = replace(healthy(), file_systems=(CephFileSystem("shared"),), daemons=(first,))
    assert worst_harm(state, "node1") is Harm.OUTAGE
    assert frozenset({"node1"}) in CEPH.critical_node_sets(state, 1)
    assert worst_harm(replace(state, daemons=(first, second)), "node1") is Harm.DEGRADED


@pytest.mark.parametrize("seed", range(30))
def test_critical_sets_agree_with_impact_and_more_loss_is_never_milder(seed: int) -> None:
    generator = random.Random(seed)
    nodes = [f"node{n}" for n in range(5)]
    size = generator.randint(2, 6)
    state = CephState(
        monitors=tuple(Monitor(node, node) for node in generator.sample(nodes, generator.choice((3, 5)))),
        osds=tuple(osd(osd_id, nodes[osd_id % 5]) for osd_id in range(10)),
        pools=(Pool(1, "data", size=size, min_size=generator.randint(1, size)),),
        placement_groups=tuple(groups(1, tuple(generator.sample(range(10), size))) for _group in range(2)),
    )
    harms = {frozenset(lost): worst_harm(state, *lost) for n in (1, 2) for lost in combinations(nodes, n)}
    outages = minimal_sets(lost for lost, harm in harms.items() if harm is Harm.OUTAGE)
    assert minimal_sets(CEPH.critical_node_sets(state, 2)) == outages
    assert all(harm >= harms[frozenset({node})] for lost, harm in harms.items() for node in lost)


def test_topology_shows_a_simulated_failure() -> None:
    rows = CEPH.topology_rows(healthy(), FailureScenario(frozenset({"node1", "node2"})))
    assert [row.status_text for row in rows] == ["I/O blocked", "I/O blocked", "No quorum"]


def test_drain_sets_noout_from_another_node_and_leaves_an_existing_flag_alone() -> None:
    state = healthy()
    state = replace(state, osds=(replace(state.osds[0], flags=frozenset({"noout"})), *state.osds[1:]))
    (step,) = CEPH.lifecycle_steps(state, "node1", LifecycleEvent.DRAIN).steps
    assert (step.node, str(step.command)) == ("node2", "ceph osd set-group noout osd.3")
    assert str(step.undo_command) == "ceph osd unset-group noout osd.3"
    assert CEPH.lifecycle_steps(state, "node1", LifecycleEvent.LEAVE).blockers


@pytest.mark.parametrize(
    ("before", "state", "waits"),
    [
        (healthy(), healthy(), False),
        (healthy(), degraded(), True),
        (None, degraded(), True),
        (degraded(), degraded(), False),
        (degraded(), with_groups("active+recovering"), True),
        (healthy(), without_manager(), True),
    ],
)
def test_maintenance_waits_for_clean_groups(before: CephState | None, state: CephState, waits: bool) -> None:
    assert any(CEPH.pending_recovery(before, state, None, None, "node3", None)) == waits


@pytest.mark.parametrize(
    ("flag", "harm"), [("noup", Harm.UNKNOWN), ("nodown", Harm.OUTAGE), ("norecover", Harm.DEGRADED)]
)
def test_reboot_check_reports_flags(flag: str, harm: Harm) -> None:
    state = replace(healthy(), flags=frozenset({flag}))
    assert next(check_reboot(state, None, None, frozenset({"node1"}), None)).harm is harm
