"""A node leaves a Ceph cluster that the application has set up."""

from dataclasses import replace

import pytest

from nasclustergui.core.failover_volumes import FAILOVER_POOL
from nasclustergui.core.plan import Step
from nasclustergui.subsystem import LifecycleEvent
from nasclustergui.subsystems.ceph.model import CephHost, CephState, Monitor, Pool, RbdImage
from nasclustergui.subsystems.ceph.node_removal.model import CephRemovalFacts
from nasclustergui.subsystems.ceph.node_removal.plans import removal_steps
from nasclustergui.subsystems.ceph.safeguards.model import NodeSafeguards
from nasclustergui.subsystems.ceph.subsystem import CEPH
from tests.recorded import ceph_states

GIB = 1 << 30
NODES = ("node1", "node2", "node3", "node4")
CONFIGURATION = "# Created by nasclustergui\n[global]\nmon_initial_members = node1 node2 node3\nmon_host = old\n"


def four_nodes(last_disk_gib: int = 100) -> CephState:
    state = ceph_states.healthy()
    sizes = (100, 100, 100, last_disk_gib)
    osds = (replace(ceph_states.osd(n, node), size=sizes[n] * GIB, used=GIB) for n, node in enumerate(NODES))
    hosts = (
        CephHost(node, node, safeguards=NodeSafeguards(True, ("192.168.0.9", f"10.0.0.{node[-1]}"))) for node in NODES
    )
    return replace(
        state,
        profile=replace(state.profile, nodes=NODES),
        admin_node="node2",
        osds=tuple(osds),
        hosts=tuple(hosts),
        pools=(Pool(1, FAILOVER_POOL, stored=GIB),),
        images=(RbdImage(FAILOVER_POOL, "data", size=80 * GIB),),
    )


def facts(state: CephState, node: str = "node1") -> CephRemovalFacts:
    return CephRemovalFacts(node, state, {host.node: CONFIGURATION for host in state.hosts if not host.error})


def titles(steps: tuple[Step, ...]) -> list[str]:
    return [f"{step.node}: {step.title}" for step in steps]


def test_data_moves_before_any_daemon_stops() -> None:
    assert not CEPH.lifecycle_steps(four_nodes(), "node1", LifecycleEvent.LEAVE).blockers
    part = removal_steps(facts(four_nodes()))
    assert titles(part.data_steps)[-4:] == [
        "node2: Move the data of node1 to the other nodes",
        "node1: Stop and disable osd.0",
        "node2: Purge osd.0",
        "node1: Release the disk of osd.0",
    ]
    assert titles(part.final_steps) == ["node1: Delete Ceph's keys and configuration from node1"]


def test_successors_run_before_the_monitor_and_the_manager_stop() -> None:
    steps = removal_steps(facts(four_nodes())).steps
    order = titles(steps).index
    assert order("node4: Start and enable ceph-mon@node4") < order("node1: Stop ceph-mon@node1")
    assert order("node3: Create and start the manager") < order("node1: Stop ceph-mgr@node1")
    written = [step.command.stdin.decode() for step in steps if "ceph.conf" in step.title]
    assert len(written) == len(NODES)
    assert "mon_initial_members = node2 node3 node4\n" in written[0]
    assert written[0].endswith("[v2:10.0.0.4:3300,v1:10.0.0.4:6789]\n")


def test_continued_removal_adds_no_further_monitor() -> None:
    state = four_nodes()
    monitors = (replace(state.monitors[0], in_quorum=False), *state.monitors[1:], Monitor("node4", "node4", "10.0.0.4"))
    part = removal_steps(facts(replace(state, osds=state.osds[1:], monitors=monitors)))
    assert part.data_steps == ()
    assert "node2: Remove the monitor node1" in titles(part.steps)
    assert not [title for title in titles(part.steps) if "ceph-mon@node4" in title]


def test_dead_node_gets_no_command() -> None:
    state = ceph_states.with_osds_down(four_nodes(), 0)
    state = replace(state, hosts=(replace(state.hosts[0], error="No route"), *state.hosts[1:]))
    part = removal_steps(facts(state))
    assert "node2: Purge osd.0" in titles(part.data_steps)
    assert "node1" not in {step.node for step in (*part.data_steps, *part.steps, *part.final_steps)}


@pytest.mark.parametrize(
    ("state", "reason"),
    [
        (four_nodes(last_disk_gib=50), "The volumes need 80.0 GiB, but the disks hold only 42.5 GiB without node1."),
        (ceph_states.with_osds_down(four_nodes(), 3), "only these would have disks: node2, node3."),
        (replace(four_nodes(), statistics_error="No manager is active."), "It is unknown how full the disks are."),
        (replace(four_nodes(), flags=frozenset({"nobackfill"})), "Cluster flags keep the data from moving"),
        (
            replace(four_nodes(), monitors=(Monitor("a", "node1"), Monitor("b", "node2", in_quorum=False))),
            "Ceph's monitor on node2 is not in the quorum.",
        ),
    ],
)
def test_removal_is_refused(state: CephState, reason: str) -> None:
    part = removal_steps(facts(state))
    assert reason in part.blockers[0].title.replace("\u00a0", " ")
    assert (part.data_steps, part.steps, part.final_steps) == ((), (), ())


def test_undrain_refills_only_the_disks_that_a_removal_has_emptied() -> None:
    state = four_nodes()
    marked_out = replace(state.osds[0], is_in=False)
    for osd, expected in ((marked_out, []), (replace(marked_out, crush_weight=0.0), ["Use the disks of node1 again"])):
        steps = CEPH.lifecycle_steps(replace(state, osds=(osd, *state.osds[1:])), "node1", LifecycleEvent.UNDRAIN).steps
        assert [step.title for step in steps] == expected
