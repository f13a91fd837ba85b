"""Load balancer plans: their steps and order, their consequences, and what they reject."""

from collections.abc import Callable
from dataclasses import replace
from hashlib import sha256

import pytest

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, NasError, NotFound, PartiallyCreated
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.subsystems.balancer import commands, plans
from nasclustergui.subsystems.balancer.driver import TASK_WAITERS
from nasclustergui.subsystems.balancer.edits import create, read_spec
from nasclustergui.subsystems.balancer.model import BalancerState, HaproxyNode, ServerStatus
from nasclustergui.subsystems.balancer.specs import BalancerSpec, ServerSpec
from tests.recorded.balancer_troubles import with_host
from tests.support.balancer_scenes import FILE, HOSTS, busy, drifted, pending_confirmation

NEW = BalancerSpec("dav", binds=("10.20.0.100:8090",), servers=(ServerSpec("node1", "10.20.0.11:8090"),), check="tcp")


def consequence_text(plan: Plan) -> str:
    return "\n".join(f"{line.title} {line.text}" for line in plan.consequences)


def test_all_nodes_check_file_before_first_one_loads_it() -> None:
    plan = plans.plan_create(busy(), NEW, "lab")
    staged = plan.steps[:3]
    applied = plan.steps[3:]
    assert [step.node for step in staged] == [step.node for step in applied] == list(HOSTS)
    new = staged[0].command.stdin
    assert b"10.20.0.100:8090" in new
    assert new.startswith(FILE.rstrip(b"\n"))
    assert staged[0].command == commands.stage_config(new, sha256(FILE).hexdigest())
    assert applied[0].command == commands.apply_staged_config(plan.title, plans.CONFIRM_SECONDS)
    assert all(step.undo_command == commands.revert_config_if_pending() for step in applied)
    assert [step.background_task for step in applied] == ["serves", "serves", ""]
    assert plan.risk is Risk.SAFE
    assert "must be confirmed within 3 min" in consequence_text(plan).replace("\u00a0", " ")


def test_unreachable_node_keeps_its_configuration() -> None:
    state = with_host(busy(), "node2", error="node2: unreachable", raw_config=b"", version="")
    plan = plans.plan_create(state, NEW, "lab")
    assert plan.nodes == ("node1", "node3")
    assert "node2 keeps its old configuration" in consequence_text(plan)


def test_delete_warns_of_refused_clients() -> None:
    plan = plans.plan_delete(busy(), "smb", "lab")
    assert plan.risk is Risk.CAUTION
    assert "New clients are refused at 10.20.0.100:445" in consequence_text(plan)
    assert "88 open connections continue" in consequence_text(plan)
    assert b"listen smb" not in plan.steps[0].command.stdin


def test_removed_bind_is_reported() -> None:
    spec = read_spec(FILE, "smb")
    assert plans.plan_change(busy(), "smb", replace(spec, balance="leastconn", sticky=""), "lab").risk is Risk.SAFE
    plan = plans.plan_change(busy(), "smb", replace(spec, binds=("10.20.0.100:446",)), "lab")
    assert "New clients are refused at 10.20.0.100:445" in consequence_text(plan)
    assert plan.risk is Risk.CAUTION


def test_only_addresses_without_any_listener_are_reported() -> None:
    spec = read_spec(FILE, "smb")
    assert "refused" not in consequence_text(plans.plan_change(busy(), "smb", replace(spec, binds=(":445",)), "lab"))
    plan = plans.plan_deploy_config(busy(), FILE.partition(b"listen smb")[0], "Restore", "lab")
    assert "New clients are refused at 10.20.0.100:445" in consequence_text(plan)
    assert plan.risk is Risk.CAUTION
    raw = create(FILE, BalancerSpec("api", path="/api", frontend="web-ui", servers=NEW.servers))
    state = replace(busy(), hosts=tuple(replace(host, raw_config=raw) for host in busy().hosts))
    plan = plans.plan_delete(state, "api", "lab")
    assert "refused" not in consequence_text(plan)
    assert "Requests for /api go to web-ui instead" in consequence_text(plan)


def test_balancer_without_servers_or_reachable_address_is_reported() -> None:
    plan = plans.plan_create(busy(), replace(NEW, servers=(), binds=("10.20.9.100:8090",)), "lab")
    assert "Load balancer dav has no available server" in consequence_text(plan)
    assert "No HAProxy node has the address 10.20.9.100" in consequence_text(plan)
    assert "No balancer has" not in consequence_text(plans.plan_create(busy(), NEW, "lab"))


def test_stopped_haproxy_is_started() -> None:
    plan = plans.plan_create(with_host(busy(), "node2", running=False), NEW, "lab")
    assert "HAProxy is started on node2" in consequence_text(plan)


def test_servers_are_added_and_removed() -> None:
    plan = plans.plan_add_server(busy(), "smb", ServerSpec("node7", "10.20.0.17:445"), "lab")
    assert b"server node7 10.20.0.17:445" in plan.steps[0].command.stdin
    plan = plans.plan_remove_server(busy(), "smb", "node2", "lab")
    assert b"10.20.0.12:445" not in plan.steps[0].command.stdin
    assert (plan.risk, "42 open connections continue" in consequence_text(plan)) == (Risk.SAFE, True)


REJECTED_PLANS: dict[str, tuple[type[InvalidInput], Callable[[], Plan]]] = {
    "another one is on trial": (PartiallyCreated, lambda: plans.plan_create(pending_confirmation(1000.0), NEW, "lab")),
    "hosts differ": (InvalidInput, lambda: plans.plan_create(drifted(), NEW, "lab")),
    "the name is taken": (NameTaken, lambda: plans.plan_create(busy(), replace(NEW, name="smb"), "lab")),
    "it is there as wanted": (AlreadyInEffect, lambda: plans.plan_create(busy(), read_spec(FILE, "smb"), "lab")),
    "no such balancer": (NotFound, lambda: plans.plan_delete(busy(), "ftp", "lab")),
    "no such server": (NotFound, lambda: plans.plan_server_state(busy(), "smb", "node9", "drain", "lab")),
    "it is drained already": (AlreadyInEffect, lambda: plans.plan_server_state(busy(), "smb", "node6", "drain", "lab")),
    "all are equal": (AlreadyInEffect, lambda: plans.plan_copy_config(busy(), "node1", "lab")),
    "nothing is on trial": (AlreadyInEffect, lambda: plans.plan_confirm(busy(), "lab")),
    "too heavy": (InvalidInput, lambda: plans.plan_weight(busy(), "smb", "node1", 257, "lab")),
    "nobody answers": (InvalidInput, lambda: plans.plan_create(BalancerState((HaproxyNode("node1"),)), NEW, "lab")),
}


@pytest.mark.parametrize("why", REJECTED_PLANS)
def test_rejected_plan_gives_reason(why: str) -> None:
    kind, make = REJECTED_PLANS[why]
    with pytest.raises(kind) as caught:
        make()
    assert str(caught.value).endswith(".")


def test_configuration_is_copied_from_one_node() -> None:
    plan = plans.plan_copy_config(drifted(), "node1", "lab")
    assert plan.nodes == ("node3",)
    assert "Changes that exist only on node3 are overwritten" in consequence_text(plan)
    assert plans.plan_copy_config(drifted(), "node3", "lab").nodes == ("node1", "node2")
    by_hand = with_host(busy(), "node2", needs_reload=True)
    assert plans.plan_copy_config(by_hand, "node2", "lab").nodes == ("node2",)


def test_confirm_and_rollback_run_on_all_pending_nodes() -> None:
    state = with_host(pending_confirmation(1000.0), "node3", pending_config=None, raw_config=FILE + b"#")
    keep = plans.plan_confirm(state, "lab")
    revert = plans.plan_revert(state, "lab")
    assert keep.nodes == revert.nodes == ("node1", "node2")
    assert {step.command for step in keep.steps} == {commands.confirm_config()}
    assert {step.command for step in revert.steps} == {commands.revert_config()}
    assert "Change load balancer api" in consequence_text(revert)


def test_server_is_drained_on_all_nodes_with_undo() -> None:
    plan = plans.plan_server_state(busy(), "smb", "node1", "drain", "lab")
    assert plan.nodes == HOSTS
    assert {step.command for step in plan.steps} == {commands.send_to_socket("set server smb/node1 state drain")}
    assert {step.undo_command for step in plan.steps} == {commands.send_to_socket("set server smb/node1 state ready")}
    assert plan.risk is Risk.SAFE
    assert "41 open connections continue" in consequence_text(plan)
    assert "This runtime change is lost when HAProxy restarts" in consequence_text(plan)


def test_draining_last_server_warns() -> None:
    state = busy()
    smb = busy().balancers[2]
    alone = replace(smb, servers=tuple(replace(s, status=ServerStatus.DOWN) for s in smb.servers[1:]) + smb.servers[:1])
    state = replace(state, balancers=(alone,))
    plan = plans.plan_server_state(state, "smb", "node1", "maint", "lab")
    assert plan.risk is Risk.CAUTION
    assert plan.consequences[0].title == "smb has no other available server"
    assert "go to the other servers" not in consequence_text(plan)


def test_only_nodes_with_different_server_state_are_changed() -> None:
    state = busy()
    smb = state.balancers[2]
    servers = (replace(smb.servers[0], differing_statuses={"node2": ServerStatus.DRAIN}), *smb.servers[1:])
    state = replace(state, balancers=(replace(smb, servers=servers),))
    assert plans.plan_server_state(state, "smb", "node1", "ready", "lab").nodes == ("node2",)
    assert plans.plan_server_state(state, "smb", "node1", "drain", "lab").nodes == ("node1", "node3")


def test_weight_change_has_undo() -> None:
    plan = plans.plan_weight(busy(), "smb", "node1", 50, "lab")
    assert plan.steps[0].undo_command == commands.send_to_socket("set server smb/node1 weight 100")


class SleeplessJob(Job):
    """A job that never sleeps."""

    def sleep(self, seconds: float) -> None:
        self.raise_if_cancelled()


def test_next_node_follows_only_if_first_has_not_rolled_back() -> None:
    step = plans.plan_create(busy(), NEW, "lab").steps[3]
    TASK_WAITERS[step.background_task](lambda _job: pending_confirmation(1000.0), step, SleeplessJob("look"))
    lost = with_host(
        pending_confirmation(1000.0), "node1", pending_config=None, rollback_message="node1 lost web-ui/node2."
    )
    with pytest.raises(NasError, match="node1 lost web-ui/node2"):
        TASK_WAITERS[step.background_task](lambda _job: lost, step, SleeplessJob("look"))
