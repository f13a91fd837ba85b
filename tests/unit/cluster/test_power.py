"""The plans for shutdown, start and UPS, and the UPS's problems."""

import subprocess
from dataclasses import replace

import pytest

from nasclustergui.cluster.power.checks import ClientsAreServed
from nasclustergui.cluster.power.health import power_problems
from nasclustergui.cluster.power.model import NodePower
from nasclustergui.cluster.power.shutdown_plans import plan_cluster_shutdown
from nasclustergui.cluster.power.start_plans import plan_cluster_start
from nasclustergui.cluster.power.tasks import task_command
from nasclustergui.cluster.power.ups.files import SCRIPT_DIRECTORY, shutdown_files
from nasclustergui.cluster.power.ups.model import AttachedUpsSpec, UpsLogin
from nasclustergui.cluster.power.ups.plans import plan_ups_setup
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.plan import Plan
from nasclustergui.core.plan_json import plan_data
from nasclustergui.core.recipe import build_plan, with_steps_of_chained_plans
from nasclustergui.core.secret import Secret
from nasclustergui.machines.daemons.model import Daemon
from nasclustergui.machines.ups import NutState, UpsReading, parse_nut
from nasclustergui.subsystems.monitoring.subsystem import MONITORING
from nasclustergui.subsystems.share.checks import CtdbHasStarted
from nasclustergui.subsystems.share.model.ctdb import Ctdb, CtdbFlag, CtdbMember
from nasclustergui.subsystems.share.parse.status import NodeStatus
from tests.recorded.discovery_problems import running
from tests.recorded.power_states import (
    NAMES,
    RUNNING,
    STOPPED,
    monitoring,
    power_facts,
    shutdown_facts,
    ups_facts,
    with_ups,
)
from tests.support import cluster_scenes, shares
from tests.support.platforms import needs_linux


def stages(plan: Plan) -> list[str]:
    return list(
        dict.fromkeys(step.parallel_group for step in plan.steps if step.parallel_group and not step.is_bookkeeping)
    )


def test_the_lock_is_released_before_its_store_stops():
    plan = plan_cluster_shutdown(shutdown_facts())
    rest = build_plan(plan.follow_up_recipe)
    assert (stages(plan), plan.takes_cluster_lock) == (["Client access", "Storage"], True)
    assert (stages(rest), rest.takes_cluster_lock) == (["Coordination", "Power off"], False)


def test_a_silent_node_must_be_left_out_unless_only_the_power_off_remains():
    with pytest.raises(InvalidInput, match="node2"):
        plan_cluster_shutdown(shutdown_facts(RUNNING, "node2"))
    assert "node2" not in plan_cluster_shutdown(shutdown_facts(RUNNING, "node2"), ("node2",)).nodes
    assert stages(plan_cluster_shutdown(shutdown_facts(STOPPED, "node2"))) == ["Power off"]


@pytest.mark.parametrize("daemon", [Daemon("pacemaker", "pacemakerd"), Daemon("ceph", "ceph-osd", in_container=True)])
def test_a_shutdown_that_cannot_keep_its_order_is_refused(daemon):
    facts = shutdown_facts(NodePower(running={"k3s": ("k3s.service",)}))
    with pytest.raises(InvalidInput, match="cannot be stopped in order"):
        plan_cluster_shutdown(replace(facts, state=running(facts.state, node1=(daemon,))))


def test_the_start_runs_backwards_and_wakes_missing_nodes():
    assert stages(plan_cluster_start(power_facts(STOPPED))) == ["Coordination", "Storage", "Client access"]
    assert plan_cluster_start(power_facts(STOPPED, "node2")).steps[0].command.argv[-1] == "02:00:00:00:00:02"
    whole = with_steps_of_chained_plans(plan_cluster_start(power_facts(STOPPED, *NAMES)))
    assert whole.steps[-1].title == "Wait until clients are served"


def test_the_start_leaves_nothing_out_silently():
    with pytest.raises(InvalidInput, match="ceph-flags"):
        plan_cluster_start(power_facts(NodePower(records=frozenset({"ceph-flags"}))))
    unreadable = replace(cluster_scenes.healthy(), read_errors={"etcd": NasError("No leader.")})
    assert ClientsAreServed().find_obstacle(unreadable).text == "No leader."


@pytest.mark.parametrize(
    ("flags", "in_recovery", "waits"),
    [
        ((), False, False),
        ((), True, True),
        ((CtdbFlag.UNHEALTHY,), False, True),
        ((CtdbFlag.BANNED,), False, True),
        ((CtdbFlag.UNHEALTHY, CtdbFlag.DISABLED), False, False),
    ],
)
def test_the_start_waits_for_a_ctdb_node_that_will_take_over_addresses(flags, in_recovery, waits):
    ctdb = Ctdb((CtdbMember(0, "10.0.0.1", "10.0.0.1", flags),), in_recovery=in_recovery)
    assert bool(CtdbHasStarted("node1").pending_text(NodeStatus(ctdb=ctdb, private_address="10.0.0.1"))) == waits


def test_the_start_does_not_wait_for_ctdb_where_it_is_absent():
    assert CtdbHasStarted("node1").pending_text(NodeStatus(daemons=("smbd",))) == ""
    plan = plan_cluster_start(replace(power_facts(STOPPED, "node2"), profile=shares.PROFILE), without=("node2",))
    conditions = (each for step in plan.steps for each in step.postconditions if "CTDB" in each.description)
    assert [each.args["node"] for each in conditions] == ["node1", "node3"]


@needs_linux("the tools of a node")
def test_a_shutdown_makes_alertmanager_forget_what_it_has_sent(tmp_path):
    (task,) = MONITORING.power_tasks(shares.PROFILE)
    assert task.arguments == ("/var/lib/prometheus/nascluster-prometheus-alertmanager/nflog",)
    log = tmp_path / "nflog"
    log.touch()
    task = replace(task, units=(), processes=(), arguments=(str(log),))
    for verb, is_kept in (("list", True), ("stop", False)):
        subprocess.run(task_command(task, verb).argv, check=True)
        assert log.exists() == is_kept


def test_all_nodes_share_one_timetable():
    facts = power_facts(RUNNING)
    facts = replace(facts, nodes={**facts.nodes, "node2": NodePower()})
    primary = shutdown_files(facts, "node1", is_primary=True)[f"{SCRIPT_DIRECTORY}/shutdown.sh"]
    idle = shutdown_files(facts, "node2", is_primary=False)[f"{SCRIPT_DIRECTORY}/shutdown.sh"]
    assert primary == f"{idle}sleep 20\n"
    assert idle.endswith("wait_until 45\n")


def test_an_existing_nut_configuration_is_not_overwritten():
    with pytest.raises(InvalidInput, match=r"node3 has its own .*/etc/nut/ups\.conf"):
        plan_ups_setup(ups_facts(node3=NutState(foreign_files=("/etc/nut/ups.conf",))), AttachedUpsSpec("node1"))


@pytest.mark.parametrize(
    "spec",
    [
        AttachedUpsSpec("nowhere"),
        AttachedUpsSpec("node1", port="auto\n[other]"),
        AttachedUpsSpec("node1", options=("authPassword=x",)),
        UpsLogin("nut", "monitor", Secret("clementine")),
        UpsLogin("ups@nut", "monitor", Secret("blood orange")),
    ],
)
def test_invalid_settings_are_refused(spec):
    with pytest.raises(InvalidInput):
        plan_ups_setup(ups_facts(), spec)


def test_connected_ups_gets_the_udev_rules_before_its_driver_starts():
    steps = plan_ups_setup(ups_facts(), AttachedUpsSpec("node1")).steps
    commands = "\n".join(str(step.command) for step in steps if step.node == "node1")
    trigger = commands.index("udevadm trigger --settle --subsystem-match=usb")
    assert trigger < commands.index("nut-driver-enumerator") < commands.index("nut-driver@")


def test_passwords_are_not_shown_or_stored():
    secret = Secret("tangerine")
    for spec in (UpsLogin("ups@nut", "monitor", secret), AttachedUpsSpec("node1", primary_password=secret)):
        plan = plan_ups_setup(ups_facts(), spec)
        texts = [plan_data(plan), *(step.command_text for step in plan.steps)]
        assert "tangerine" not in str(texts)


@pytest.mark.parametrize(
    ("status", "kinds"),
    [
        ("OL CHRG", []),
        ("OB", ["battery"]),
        ("FSD OB LB", ["low"]),
        ("OL RB", ["replace"]),
        ("", ["stale"]),
        ("OL DISCHRG", ["discharging"]),
        ("FSD OL LB", ["forced"]),
    ],
)
def test_ups_problems(status, kinds):
    assert [problem.key.rpartition("/")[2] for problem in power_problems(with_ups(status))] == kinds


@pytest.mark.parametrize(
    "nut",
    [NutState(), monitoring(""), replace(monitoring(), is_monitoring=False), replace(monitoring(), is_logged_in=False)],
)
def test_unprotected_node(nut):
    assert [problem.key for problem in power_problems(with_ups(node2=nut))] == ["power/ups/node2/unprotected"]


def test_nut_that_is_only_installed_is_no_problem():
    assert not list(power_problems(with_ups(**dict.fromkeys(NAMES, NutState()))))


def test_values_belong_to_their_ups():
    values = ["a ups.status: OL", "a battery.charge: 99.6", "a ups.load: nan", "b Error: Data stale"]
    devices = parse_nut({"ups": ["a", "b"], "value": values}).devices
    assert devices == (UpsReading("a", ("OL",), charge_percent=100), UpsReading("b", error="Data stale"))


@pytest.mark.parametrize(
    ("values", "kinds"),
    [
        ({}, []),
        ({"ups.status": "ALARM OL"}, ["alarm"]),
        ({"ups.alarm": "Fan failure!"}, ["alarm"]),
        ({"ups.test.result": "Done and error"}, ["test"]),
        ({"ups.test.result": "Done and passed"}, []),
        ({"ups.test.result": "No test initiated"}, []),
        ({"battery.runtime": 90}, ["runtime"]),
        ({"battery.runtime": 0}, []),
        ({"battery.runtime.low": 120}, ["threshold"]),
        ({"battery.runtime.low": 120, "battery.charge.low": 10}, ["threshold"]),
        ({"battery.runtime.low": 120, "battery.charge.low": 30}, []),
        ({"battery.runtime.low": 300, "battery.charge.low": -1}, []),
    ],
)
def test_ups_that_cannot_protect_the_cluster(values, kinds):
    values = {"ups.status": "OL", "battery.charge": 100, "battery.runtime": 900, **values}
    tags = {"ups": ["a@nut"], "value": [f"a@nut {name}: {value}" for name, value in values.items()]}
    nut = parse_nut({**tags, "stages": ["100"], "managed": ["upsmon.conf"], "monitoring": [""]})
    state = with_ups(**dict.fromkeys(NAMES, replace(nut, is_logged_in=True)))
    assert [problem.key.rpartition("/")[2] for problem in power_problems(state)] == kinds
