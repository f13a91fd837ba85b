"""Maintenance plans: the steps for each node, the order of the nodes, and resuming after an interruption."""

from dataclasses import replace
from types import SimpleNamespace

import pytest

from nasclustergui.cluster.impact.engine import SubsystemEffect
from nasclustergui.cluster.maintenance import client_impact
from nasclustergui.cluster.maintenance.driver import (
    MaintenanceDriver,
    PersistentCondition,
    node_components,
    working_components,
)
from nasclustergui.cluster.maintenance.model import (
    MaintenanceFacts,
    MaintenanceRecord,
    MaintenanceWork,
    parse_record,
    serialize_record,
)
from nasclustergui.cluster.maintenance.plans import (
    maintenance_order,
    plan_end_maintenance,
    plan_maintenance,
    plan_resume_maintenance,
)
from nasclustergui.cluster.reboot.checks import LiveCheckResults
from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Risk, Step
from nasclustergui.core.recipe import build_plan, with_steps_of_chained_plans
from nasclustergui.keyvalue.nodes.drain import DrainKeyState
from nasclustergui.keyvalue.nodes.model import DrainMarker
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.subsystems.monitoring.model import MonitoringState, Silence
from tests.recorded.pools import state, volume
from tests.support.docker_states import service, task
from tests.support.impact_states import cluster, swarm, voters, with_backlogs

BOOTS = {f"node{n}": f"boot{n}" for n in range(1, 5)}
WEB = service("web", task(1, 1), task(2, 2))
STATE = cluster(gluster=state(with_backlogs(volume())), etcd=voters(True, True, True), docker=swarm(WEB))
FACTS = MaintenanceFacts(STATE, BOOTS, {}, {}, "anna@desk")
REBOOT = MaintenanceWork(reboot=True)


def titles(plan: Plan) -> list[str]:
    return [step.title for step in plan.steps]


def test_node_is_drained_rebooted_and_undrained() -> None:
    plan = plan_maintenance(FACTS, ["node2"], REBOOT)
    drain = "Mark node2 as drained in etcd"
    assert titles(plan) == [
        "Wait until node2 can be taken down",
        "Record the pending maintenance of node2 in etcd",
        drain,
        "Drain node2",
        "Make node2 stop its bricks before its network when it shuts down",
        "Reboot node2",
        "Activate node2",
        "Remove the drain mark of node2 from etcd",
        "Remove the maintenance record of node2 from etcd",
    ]
    begun = {step.undo_command for step in plan.steps if step.undo_text == "Reverted when this node's maintenance ends"}
    assert begun == {step.command for step in plan.steps if step.is_cleanup}
    reboot = next(step for step in plan.steps if step.title == "Reboot node2")
    assert (reboot.precondition, reboot.background_task, reboot.driver_args["boot"]) == ("go", "back", "boot2")
    assert plan.follow_up_recipe is None


def test_leaders_go_last_and_each_node_has_its_own_plan() -> None:
    assert maintenance_order(MaintenanceFacts(STATE), BOOTS) == ("node2", "node3", "node4", "node1")
    plan = plan_maintenance(FACTS, BOOTS, REBOOT)
    assert plan.title == "Reboot node2, then node3, node4, node1"
    assert [title for title in titles(with_steps_of_chained_plans(plan)) if title.startswith("Reboot")] == [
        "Reboot node2", "Reboot node3", "Reboot node4", "Reboot node1",
    ]  # fmt: skip
    assert "Transfer leadership from node1 to node2" in titles(with_steps_of_chained_plans(plan))
    assert plan_maintenance(FACTS, BOOTS, REBOOT, pause_after_first=True).follow_up_recipe is None


def test_plan_shows_the_current_reboot_decisions() -> None:
    bad = replace(FACTS, state=cluster(gluster=state(volume(nodes=(1, 1, 2))), etcd=voters(True, True, True)))
    reported = plan_maintenance(replace(bad, live_check_effects={"node3": ()}), ["node1", "node3"], REBOOT).consequences
    assert [(line.severity, line.title) for line in reported[:4]] == [
        (Severity.UNKNOWN, "Taking a node down now would stop a service"),
        (Severity.INFO, "Clients that are connected to the node itself can be interrupted"),
        (Severity.WARN, "Reboot check for node1: NO"), (Severity.OK, "Reboot check for node3: GO"),
    ]  # fmt: skip


def test_end_of_an_obstacle_brings_no_new_warning(monkeypatch: pytest.MonkeyPatch) -> None:
    """A new warning would outdate a plan that was meant to wait for just this."""
    effects = [
        SubsystemEffect("share", FailureEffect(Harm.DEGRADED, "10.0.0.9 would move to another node")),
        SubsystemEffect("share", FailureEffect(Harm.UNKNOWN, "CTDB is in recovery", temporary=True)),
    ]
    monkeypatch.setattr(client_impact, "failure_effects", lambda *_arguments: effects)
    obstacle, warning, note = client_impact.client_consequences(STATE, ["node1"])
    assert (obstacle.severity, warning.severity) == (Severity.UNKNOWN, Severity.WARN)
    effects.pop()
    assert list(client_impact.client_consequences(STATE, ["node1"])) == [warning, note]


@pytest.mark.parametrize("work", [REBOOT, MaintenanceWork(upgrade=True)])
def test_plan_begins_with_the_effect_on_clients(work: MaintenanceWork) -> None:
    fresh = cluster(gluster=state(with_backlogs(volume())), etcd=voters(True, True, True))
    first = plan_maintenance(replace(FACTS, state=fresh), ["node3"], work).consequences[0]
    assert (first.severity, first.title) == (Severity.OK, "Volumes and services stay available to clients")
    assert "would remain readable and writable" in first.text


def test_every_effect_that_clients_notice_is_an_item_of_a_list(monkeypatch: pytest.MonkeyPatch) -> None:
    effects = [SubsystemEffect("docker", FailureEffect(Harm.DEGRADED, f"Container {n} would stop")) for n in range(9)]
    monkeypatch.setattr(client_impact, "failure_effects", lambda *_arguments: effects)
    warning = next(client_impact.client_consequences(STATE, ["node1", "node2"]))
    assert warning.text.splitlines() == [f"• Container {n} would stop." for n in range(9)]


def test_one_node_is_confirmed_by_its_name_and_a_chain_by_the_clusters() -> None:
    assert plan_maintenance(FACTS, ["node2"], REBOOT).confirmation_name == "node2"
    assert plan_maintenance(FACTS, ["node2", "node3"], REBOOT, pause_after_first=True).confirmation_name == "node2"
    chain = plan_maintenance(FACTS, ["node2", "node3"], REBOOT)
    assert chain.follow_up_recipe is not None
    assert (chain.confirmation_name, build_plan(chain.follow_up_recipe).confirmation_name) == ("", "")


def test_the_plan_gives_a_go_only_for_nodes_whose_live_checks_passed() -> None:
    fresh = cluster(gluster=state(with_backlogs(volume())), etcd=voters(True, True, True))
    disabled = SubsystemEffect("nodes", FailureEffect(Harm.OUTAGE, "glusterd.service would not start again on node2"))
    reported = plan_maintenance(
        replace(FACTS, state=fresh, live_check_effects={"node2": (disabled,)}), ["node2", "node3"], REBOOT
    ).consequences
    assert [(line.severity, line.title) for line in reported[2:4]] == [
        (Severity.WARN, "Reboot check for node2: NO"),
        (Severity.INFO, "Reboot check for node3: no obstacles so far"),
    ]


def test_command_upgrade_and_reboot_run_in_this_order() -> None:
    plan = plan_maintenance(FACTS, ["node4"], MaintenanceWork("sync; true", True, True))
    work = [step for step in plan.steps if step.node == "node4" and step.precondition]
    assert [step.title.split()[0] for step in work] == ["Run", "Upgrade", "Reboot"]
    assert [bool(step.background_task) for step in work] == [False, False, True]


def test_interrupted_maintenance_is_resumed() -> None:
    notes = {name: MaintenanceRecord(REBOOT, 1000.0, BOOTS[name]) for name in ("node2", "node3")}
    drain = DrainKeyState(DrainMarker("node3", "anna@desk", 1005.0, "Reboot node3"), 7, "{}")
    interrupted = replace(FACTS, records=notes, drains={"node3": drain}, boot_ids=BOOTS | {"node3": "another"})
    plan = plan_resume_maintenance(interrupted)
    assert plan.title == "Reboot node3, then node2"
    assert (plan.risk, plan_resume_maintenance(interrupted, pause_after_first=True).risk) == (
        Risk.CAUTION,
        Risk.SAFE,
    ), "node2 is agreed to as well"
    assert titles(plan) == [
        "Wait until node3 has fully recovered",
        "Remove the drain mark of node3 from etcd",
        "Remove the maintenance record of node3 from etcd",
    ]
    assert titles(plan_end_maintenance(interrupted)) == [
        "Remove the drain mark of node3 from etcd",
        "Remove the maintenance record of node2, node3 from etcd",
    ]
    older = replace(drain, drain=DrainMarker("node3", "ben@desk", 900.0, "new disks"))
    assert len(plan_resume_maintenance(replace(interrupted, drains={"node3": older})).steps) == 2, (
        "somebody else drained it before"
    )


def test_leftover_silence_ends_with_the_maintenance() -> None:
    notes = {name: MaintenanceRecord(REBOOT, 1000.0, BOOTS[name]) for name in ("node2", "node3")}
    silences = tuple(
        Silence(
            id=f"maintenance-{n}",
            problem_key_prefixes=(),
            nodes=(n,),
            starts_at=1e3,
            ends_at=9e9,
            reason=f"Reboot {n}",
            created_by="anna",
        )
        for n in ("node1", "node3")
    )
    now = replace(
        STATE, states_by_subsystem=STATE.states_by_subsystem | {"monitoring": MonitoringState(silences=silences)}
    )
    interrupted = replace(FACTS, state=now, records=notes, boot_ids=BOOTS | {"node3": "another"})
    assert titles(plan_resume_maintenance(interrupted))[:2] == [
        "Wait until node3 has fully recovered",
        "End silence: Reboot node3",
    ]
    assert titles(plan_end_maintenance(interrupted))[0] == "End silence: Reboot node3"


def test_invalid_requests_are_rejected() -> None:
    for names, work in ((["node1"], MaintenanceWork()), ([], REBOOT)):
        with pytest.raises(InvalidInput):
            plan_maintenance(FACTS, names, work)
    with pytest.raises(InvalidInput, match="node3 is not responding"):
        plan_maintenance(replace(FACTS, boot_ids={"node1": "boot1"}), ["node3"], REBOOT)
    for make in (plan_resume_maintenance, plan_end_maintenance):
        with pytest.raises(AlreadyInEffect):
            make(FACTS)


def test_record_round_trips_without_the_command() -> None:
    note = MaintenanceRecord(MaintenanceWork(upgrade=True, reboot=True), 1000.0, "boot1")
    assert parse_record("node1", serialize_record("node1", note, "anna@desk")) == note
    command = serialize_record("node1", MaintenanceRecord(MaintenanceWork("rm x"), 1000.0), "anna@desk")
    assert "rm x" not in command, "nobody runs what others wrote into etcd"
    read = parse_record("node1", command)
    assert read is not None
    with pytest.raises(InvalidInput, match="Enter it again for the remaining nodes: node1"):
        plan_resume_maintenance(replace(FACTS, records={"node1": read}))
    assert [parse_record("node1", text) for text in ("", "[]", "{}", '{"command": 1}')] == [None] * 4


def test_working_components_exclude_offline_bricks() -> None:
    down = replace(STATE.states_by_subsystem["gluster"].volumes[0].bricks[1], online=False)
    pool = state(replace(volume(), bricks=(volume().bricks[0], down, volume().bricks[2])))
    lost = (
        working_components(STATE).keys()
        - working_components(cluster(gluster=pool, etcd=voters(True, True, True), docker=swarm(WEB))).keys()
    )
    assert [node for node, _key in lost] == ["node2"]
    assert node_components(STATE, "node2").keys() < working_components(STATE).keys()


def test_brief_failure_does_not_count(monkeypatch: pytest.MonkeyPatch) -> None:
    clock = iter(range(0, 1000, 20))
    monkeypatch.setattr("nasclustergui.cluster.maintenance.driver.time.monotonic", lambda: next(clock))
    wrong = PersistentCondition()
    assert [wrong.update(holds) for holds in (True, True, True, False, True, True, True, True)] == [False] * 7 + [True]


def test_driver_waits_while_no_node_responds(monkeypatch: pytest.MonkeyPatch) -> None:
    """If this workstation loses its network, that says nothing about the nodes."""
    # built here, because an old reading never gives a GO
    fresh = cluster(gluster=state(with_backlogs(volume())), etcd=voters(True, True, True))
    lost = tuple(replace(node, connection_state=LinkState.LOST) for node in fresh.nodes.nodes)
    silent = replace(fresh, nodes=replace(fresh.nodes, nodes=lost))
    looks = iter((silent, silent, fresh))
    reported: list[str] = []
    session = SimpleNamespace(invalidate_cache=lambda: None, read_all_with_details=lambda _job: next(looks))
    monkeypatch.setattr(
        "nasclustergui.cluster.maintenance.driver.run_live_checks", lambda *_args, **_more: LiveCheckResults()
    )
    job = Job("maintenance", unlisted=True)
    monkeypatch.setattr(job, "sleep", lambda _seconds: reported.append(job.activity_text))
    MaintenanceDriver(session).check_precondition(
        Step("", "", Command(("true",)), "", precondition="go", driver_args={"node": "node2"}), job
    )
    assert reported == ["No node is responding"] * 2


def test_updates_are_downloaded_first_unless_a_command_precedes_them() -> None:
    download = "Update the package lists and download the updates on node2"
    assert titles(plan_maintenance(FACTS, ["node2"], MaintenanceWork(upgrade=True)))[0] == download
    steps = titles(plan_maintenance(FACTS, ["node2"], MaintenanceWork("true", upgrade=True)))
    assert steps.index(download) == steps.index("Run the command on node2") + 1


def test_upgrade_is_refused_if_a_later_node_has_no_apt() -> None:
    facts = replace(FACTS, nodes_without_apt=frozenset({"node4"}))
    with pytest.raises(InvalidInput, match="no apt on node4"):
        plan_maintenance(facts, BOOTS, MaintenanceWork(upgrade=True))
    assert plan_maintenance(facts, BOOTS, MaintenanceWork("dnf -y upgrade", reboot=True)).steps
