"""The plan that adds a freshly installed machine, and the successor of a manager that leaves."""

from dataclasses import replace

import pytest

from nasclustergui.cluster.membership.add.plans import plan_add_node, plan_backup_jobs, usable_disks
from nasclustergui.cluster.membership.add.workflow import require_addable
from nasclustergui.cluster.membership.leave.bricks import suggest_destinations
from nasclustergui.cluster.membership.leave.model import EtcdSuccession
from nasclustergui.cluster.membership.leave.plans import plan_remove_node
from nasclustergui.cluster.membership.leave.succession import choose_successor
from nasclustergui.cluster.setup.checks.model import MachineSurvey, OsdUnit
from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.plan import Step
from nasclustergui.core.ports import PortRule
from nasclustergui.core.profile import NodeProfile
from nasclustergui.core.recipe import with_steps_of_chained_plans
from nasclustergui.keyvalue.nodes.model import Registration
from nasclustergui.machines.block_devices.model import DiskSurvey
from nasclustergui.machines.firewall.addresses import revoke_sources_steps
from nasclustergui.machines.firewall.model import FirewallFacts, FirewallKind
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.backup.lifecycle import jobs_for_new_member
from nasclustergui.subsystems.backup.model import BackupNode, BackupState
from tests.support import backup_jobs
from tests.support import node_removal_states as removal
from tests.support.node_addition import JOB_ON_ALL_NODES, PROFILE, USED_DISK, addition_plan
from tests.support.setup_facts import BLANK_DISK, completed_facts, failover_facts, fresh_facts


def test_members_get_nothing_but_the_new_name() -> None:
    plan = addition_plan()
    assert plan.title == "Add nas4 to the cluster"
    changes = {step.title for step in plan.steps if step.node in ("nas2", "nas3")}
    assert changes == {"Add the nodes to /etc/hosts", "Wait until all peers are connected"}


def test_complete_node_is_left_alone() -> None:
    with pytest.raises(AlreadyInEffect):
        plan_add_node(completed_facts(), "nas4", BackupState(), {}, LifecycleSteps())


def test_node_is_complete_only_once_it_has_the_backup_jobs() -> None:
    plan = addition_plan(has_backup=True)
    assert "Record what has been set up" not in [step.title for step in plan.steps]
    titles = [step.title for step in with_steps_of_chained_plans(plan).steps]
    assert titles.index("Start the job's timers") < titles.index("Record what has been set up")


def test_all_nodes_learn_the_id_of_the_new_job_member() -> None:
    state = backup_jobs.state(JOB_ON_ALL_NODES)
    state = replace(state, nodes=(*state.nodes, BackupNode("node4", uuid="uuid4", volumes=("data",))))
    plan = plan_backup_jobs(state, "node4", {"nightly": backup_jobs.credentials()}, (), "lab")
    assert [step.node for step in plan.steps if b"uuid4" in step.command.stdin] == ["node4", "node1", "node2", "node3"]


def test_job_that_leaves_out_a_node_is_not_extended() -> None:
    assert jobs_for_new_member(backup_jobs.state(), "node4") == []
    assert [status.name for status in jobs_for_new_member(backup_jobs.state(JOB_ON_ALL_NODES), "node4")] == ["nightly"]


def test_only_blank_disks_and_those_of_an_interrupted_run_are_used() -> None:
    disks = DiskSurvey("nas4", (BLANK_DISK, USED_DISK))
    machine = MachineSurvey("nas4", osds_by_disk={USED_DISK.path: OsdUnit("ceph-osd@3", is_active=True)})
    for facts in (fresh_facts(), failover_facts()):
        assert usable_disks(facts.description, machine, disks) == [BLANK_DISK]
        assert usable_disks(facts.description, MachineSurvey("nas5"), disks) == []
    assert usable_disks(failover_facts().description, replace(machine, is_member=True), disks) == list(disks.devices)


@pytest.mark.parametrize(("name", "host"), [("nas1", "10.0.0.4"), ("nas4", "10.0.0.1"), ("NAS 4", "10.0.0.4")])
def test_taken_or_unusable_names_and_addresses_are_refused(name: str, host: str) -> None:
    with pytest.raises(InvalidInput):
        require_addable(PROFILE, NodeProfile(name, host))


REGISTERED = replace(removal.ETCD, registrations=tuple(Registration(name, "", "", "online") for name in removal.NAMES))


@pytest.mark.parametrize(
    ("leaving", "drained", "successor"),
    [("node1", (), "node3"), ("node1", ("node3",), "node5"), ("node1", ("node3", "node5"), ""), ("node3", (), "")],
)
def test_first_available_worker_succeeds_a_manager(leaving: str, drained: tuple[str, ...], successor: str) -> None:
    demotion = removal.leaving(node=leaving, etcd=REGISTERED).etcd_demotion
    assert choose_successor(demotion, removal.PROFILE, drained) == successor


def test_successor_votes_before_the_member_leaves() -> None:
    promotion = Step("Promote", "node3", Command(("true",)), driver="nodes")
    succession = EtcdSuccession("node3", (promotion,), "https://10.0.0.3:2379", heartbeat_nodes=("node5",))
    facts = replace(removal.leaving(node="node1"), succession=succession)
    plan = plan_remove_node(facts, suggest_destinations(facts), removal.PROFILE)
    titles = [step.title for step in plan.steps]
    heartbeat = titles.index("Point the heartbeat of node5 to the other members")
    assert titles.index("Promote") < heartbeat < titles.index("Remove node1 from etcd")
    assert "https://10.0.0.2:2379,https://10.0.0.4:2379,https://10.0.0.3:2379" in plan.steps[heartbeat].command.argv
    assert all(line.severity is not Severity.CRITICAL for line in plan.consequences)


def test_impossible_promotion_is_named() -> None:
    facts = replace(removal.leaving(node="node1"), succession=EtcdSuccession("node3", obstacle="No passphrase."))
    plan = plan_remove_node(facts, suggest_destinations(facts), removal.PROFILE)
    assert "No passphrase." in [line.text for line in plan.consequences]


def test_rule_that_the_promotion_adds_for_the_leaving_member_is_deleted_again() -> None:
    planned = [PortRule(2380, sources=("10.0.0.1", "10.0.0.2"))]
    (step,) = revoke_sources_steps("node4", FirewallFacts(FirewallKind.UFW), {"10.0.0.1"}, planned)
    assert "10.0.0.1" in step.command_text
    assert "10.0.0.2" not in step.command_text
