"""A reboot or shutdown loses no request at the load balancers, and keeps servers out that were taken out."""

from dataclasses import replace

import pytest

from nasclustergui.cluster.maintenance.driver import expected_components
from nasclustergui.cluster.maintenance.model import MaintenanceFacts, MaintenanceRecord, MaintenanceWork
from nasclustergui.cluster.maintenance.plans import plan_end_maintenance, plan_maintenance, plan_resume_maintenance
from nasclustergui.cluster.power.model import ShutdownFacts
from nasclustergui.cluster.power.shutdown_plans import plan_node_shutdown
from nasclustergui.cluster.reboot.decision import RebootAnswer, RebootDecision
from nasclustergui.core.plan import Plan
from nasclustergui.subsystem import LifecycleEvent
from nasclustergui.subsystems.balancer.lifecycle import lifecycle_steps
from nasclustergui.subsystems.balancer.model import BackendServer, BalancerState, ServerStatus
from nasclustergui.subsystems.balancer.runtime_states import lost_state_effects
from nasclustergui.subsystems.balancer.saved_states import parse_saved_servers, restore_steps
from tests.recorded.power_states import RUNNING, power_facts
from tests.support.balancer_scenes import busy, server, web
from tests.support.impact_states import cluster

CONFIG = b"listen web-ui\n  server node2 10.20.0.12:8080 check\n  server node3 10.20.0.13:8080 check %s\n"
CHECKED = server(2, 8080, check_status="L7OK")
IN_MAINTENANCE = server(3, 8080, ServerStatus.MAINT)


def with_servers(*servers: BackendServer, options: bytes = b"") -> BalancerState:
    """node1 to node3 run HAProxy, and node2 holds the virtual IP."""
    hosts = tuple(replace(host, raw_config=CONFIG % options) for host in busy().hosts)
    return replace(busy(), hosts=hosts, balancers=(replace(web(), servers=servers),))


def shutdown_of_node2(state: BalancerState) -> Plan:
    decision = RebootDecision(("node2",), RebootAnswer.GO, title="", reasons=())
    return plan_node_shutdown(ShutdownFacts(power_facts(RUNNING), cluster(balancer=state)), decision)


def test_shutdown_drains_the_servers_and_then_leaves_them_to_the_health_checks() -> None:
    plan = shutdown_of_node2(with_servers(CHECKED, server(3, 8080)))
    steps = [step for step in plan.steps if not step.is_bookkeeping]
    assert [(step.node, step.title) for step in steps] == [
        *((host, "Stop sending new clients to node2") for host in ("node2", "node1", "node3")),
        *((host, "Wait up to 60 s for the requests that node2 is serving") for host in ("node1", "node2", "node3")),
        ("node2", "Make node2 hand over its virtual IPs when it shuts down"),
        ("node2", "Power off node2"),
        *((host, "Let health checks decide when node2 gets clients again") for host in ("node1", "node3")),
    ]
    assert steps[-1].command.argv[-2:] == ("set server web-ui/node2 health down", "set server web-ui/node2 state ready")
    assert plan.rollback_on_failure


@pytest.mark.parametrize("status", [ServerStatus.UNCHECKED, ServerStatus.MAINT, ServerStatus.DRAIN])
def test_shutdown_leaves_a_server_alone_that_no_check_would_bring_back(status: ServerStatus) -> None:
    plan = shutdown_of_node2(with_servers(replace(CHECKED, status=status)))
    assert "balancer" not in {step.driver for step in plan.steps}


@pytest.mark.parametrize("work", [MaintenanceWork(reboot=True), MaintenanceWork(upgrade=True)])
def test_server_states_are_restored_before_the_virtual_ip_returns(work: MaintenanceWork) -> None:
    facts = MaintenanceFacts(cluster(balancer=with_servers(CHECKED, IN_MAINTENANCE)), {"node2": "boot"})
    restore, hand_back, *_others = (step for step in plan_maintenance(facts, ["node2"], work).steps if step.is_cleanup)
    assert restore.title == "Restore the states and weights of HAProxy's servers on node2"
    assert restore.postconditions[-1].description == "HAProxy on node2 reports web-ui/node3=maint"
    assert hand_back.title == "Restore the priority of node1 in keepalived"


def test_server_that_was_taken_out_need_not_work_after_a_maintenance() -> None:
    names = expected_components(cluster(balancer=with_servers(CHECKED, IN_MAINTENANCE))).values()
    assert [name for name in names if name.startswith("web-ui")] == ["web-ui (node2)"]


@pytest.mark.parametrize("event", [LifecycleEvent.DRAIN, LifecycleEvent.UNDRAIN])
def test_drain_of_a_node_keeps_its_server_in_maintenance(event: LifecycleEvent) -> None:
    assert not lifecycle_steps(with_servers(CHECKED, IN_MAINTENANCE), "node3", event).steps


@pytest.mark.parametrize(
    ("state", "is_lost"),
    [
        (with_servers(CHECKED, IN_MAINTENANCE), True),
        (with_servers(CHECKED, server(3, 8080, ServerStatus.DRAIN)), True),
        (with_servers(CHECKED, IN_MAINTENANCE, options=b"disabled"), False),
        (with_servers(CHECKED, replace(IN_MAINTENANCE, is_unresolved=True)), False),
        (with_servers(CHECKED, server(3, 8080)), False),
    ],
)
def test_reboot_check_names_the_states_that_would_be_lost(state: BalancerState, is_lost: bool) -> None:
    titles = [effect.title for effect in lost_state_effects(state, state.hosts[0])]
    expected = "After the reboot, HAProxy on node1 could send clients to web-ui/node3 again"
    assert titles == ([expected] if is_lost else [])


@pytest.mark.parametrize(
    ("status", "differing"),
    [
        (ServerStatus.UP, {"node1": ServerStatus.MAINT}),
        (ServerStatus.DOWN, {"node1": ServerStatus.MAINT}),
        (ServerStatus.MAINT, {"node2": ServerStatus.UP, "node3": ServerStatus.UP}),
    ],
)
def test_maint_on_one_load_balancer_is_kept_while_the_others_drain(status: ServerStatus, differing: dict) -> None:
    state = with_servers(CHECKED, server(3, 8080, status, differing_statuses=differing))
    assert [step.node for step in lifecycle_steps(state, "node3", LifecycleEvent.DRAIN).steps] == ["node2", "node3"]
    assert not lifecycle_steps(state, "node3", LifecycleEvent.UNDRAIN).steps


def saved_file(name: str, flags: int, weight: int = 1) -> str:
    header = "1\n# be_id be_name srv_id srv_name srv_addr srv_op_state srv_admin_state srv_uweight srv_iweight\n"
    return f"{header}3 web-ui 1 {name} 10.20.0.13 2 {flags} {weight} 1 40 15 3 4 6 0 0 0 - 8080 - 0 0 - - 0\n\n"


@pytest.mark.parametrize(
    ("text", "stays_drained", "changes"),
    [
        (saved_file("node3", flags=1), False, ["node3 state maint"]),
        (saved_file("node3", flags=8, weight=5), False, ["node3 state drain", "node3 weight 5"]),
        (saved_file("node3", flags=4), False, ["node3 state ready"]),
        (saved_file("node3", flags=5), False, []),
        (saved_file("removed", flags=1), False, []),
        (saved_file("node2", flags=8), False, []),
        (saved_file("node2", flags=8), True, ["node2 state drain"]),
        ("1\n3 web-ui 1 node3 10.20.0.13 2 1", False, []),
    ],
)
def test_only_runtime_changes_are_restored(text: str, stays_drained: bool, changes: list[str]) -> None:
    state = with_servers(CHECKED, server(3, 8080))
    *steps, deletion = restore_steps(state, "node2", parse_saved_servers(text), stays_drained=stays_drained).steps
    assert [line.removeprefix("set server web-ui/") for step in steps for line in step.command.argv[3:]] == changes
    assert deletion.command.argv[0] == "rm"


@pytest.mark.parametrize("build", [plan_resume_maintenance, plan_end_maintenance])
def test_restoration_comes_first_and_warns_of_taking_out_the_last_server(build) -> None:
    state = with_servers(server(2, 8080, ServerStatus.DOWN), server(3, 8080))
    saved = parse_saved_servers(saved_file("node3", flags=1))
    facts = MaintenanceFacts(
        cluster(balancer=state),
        boot_ids={"node2": "new"},
        records={"node2": MaintenanceRecord(MaintenanceWork(reboot=True), at=1.0, boot_id="old")},
        restoration=restore_steps(state, "node2", saved, stays_drained=False),
    )
    plan = build(facts)
    assert plan.steps[0].postconditions[0].description == "HAProxy on node2 reports web-ui/node3=maint"
    assert plan.consequences[0].title == "web-ui has no other available server"


@pytest.mark.parametrize("flags", [4, 8], ids=["ready", "drain"])
def test_restoration_lifts_no_maint_that_was_set_since(flags: int) -> None:
    saved = parse_saved_servers(saved_file("node3", flags))
    (deletion,) = restore_steps(with_servers(CHECKED, IN_MAINTENANCE), "node2", saved, stays_drained=False).steps
    assert deletion.command.argv[0] == "rm"


def test_resumed_drain_keeps_the_maint_that_it_has_restored() -> None:
    state = with_servers(CHECKED, server(3, 8080))
    restoration = restore_steps(state, "node2", parse_saved_servers(saved_file("node2", flags=1)), stays_drained=False)
    record = MaintenanceRecord(MaintenanceWork(upgrade=True), at=1.0, boot_id="boot")
    facts = MaintenanceFacts(cluster(balancer=state), boot_ids={"node2": "boot"}, records={"node2": record})
    steps = plan_resume_maintenance(facts.with_restoration(restoration)).steps
    words = (str(word) for step in steps if step.node == "node2" for word in step.command.argv)
    assert [word for word in words if word.startswith("set server")] == ["set server web-ui/node2 state maint"]
