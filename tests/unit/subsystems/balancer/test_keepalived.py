"""The running keepalived: conditionals, parameters, instance names, sync groups, the state dump, and the
reboot hooks.
"""

import json
from dataclasses import replace
from unittest.mock import Mock

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.impact import FailureScenario, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.balancer import health, vrrp
from nasclustergui.subsystems.balancer.drift import drifts
from nasclustergui.subsystems.balancer.impact import impact
from nasclustergui.subsystems.balancer.model import Balancer, BalancerState, HaproxyNode, ServerStatus
from nasclustergui.subsystems.balancer.specs import VirtualIpSpec
from nasclustergui.subsystems.balancer.subsystem import BALANCER
from nasclustergui.subsystems.balancer.vrrp_nodes import parse_keepalived, virtual_ips
from nasclustergui.subsystems.balancer.vrrp_plans import plan_delete_vip, plan_move_vip, plan_set_vip
from nasclustergui.subsystems.balancer.vrrp_source import prepend_config_id_marker
from tests.recorded.balancer_troubles import healthy, with_host
from tests.support.balancer_scenes import PROFILE, api, postcondition_difference


def instance(name: str, number: object, address: str, *lines: str) -> str:
    options = (f"virtual_router_id {number}", "interface eth0", *lines, "virtual_ipaddress {", address, "}")
    return "".join(f"{line}\n" for line in (f"vrrp_instance {name} {{", *options, "}"))


def dump_entry(name: str, number: int, address: str, priority: int, master: bool) -> dict[str, object]:
    data = {"iname": name, "vrid": number, "vips": [f"{address} dev eth0 scope global"], "state": 1 + master}
    return {"data": data | {"base_priority": priority, "effective_priority": priority}}


def cluster(*texts: str, holder: int = 1, **first_node: bytes) -> BalancerState:
    """Return a state whose nodes run these configurations. `first_node` overrides parts of the first node's output."""
    nodes = {}
    for number, text in enumerate(texts, 1):
        name = f"node{number}"
        found = (
            vrrp.parse_instances(prepend_config_id_marker(text.encode(), name)) if not first_node or number > 1 else ()
        )
        dump = [
            dump_entry(ip.name, ip.router_id, ip.addresses[0], ip.routers[0].base_priority, number == holder)
            for ip in found
        ]
        ips = [f"10.0.0.{number}", *(ip.ips[0] for ip in found if number == holder)]
        links = [{"ifname": "eth0", "addr_info": [{"local": ip, "prefixlen": 24, "scope": "global"} for ip in ips]}]
        parts = {
            "vrrp": text,
            "vrrp_id": name,
            "vrrp_runs": "",
            "routers": json.dumps(dump),
            "links": json.dumps(links),
        }
        nodes[name] = parse_keepalived(
            {key: value.encode() for key, value in parts.items()} | (first_node if number == 1 else {})
        )
    return BalancerState(
        hosts=tuple(HaproxyNode(node, "2.6", running=True) for node in nodes),
        balancers=(Balancer("shop", binds=(":80",)),),
        virtual_ips=virtual_ips(nodes),
        keepalived_configs={node: found.text for node, found in nodes.items()},
        interface_addresses={node: found.interface_addresses for node, found in nodes.items()},
        vrrp_errors={node: found.unknown_reason for node, found in nodes.items() if found.unknown_reason},
    )


def pair(*lines: str, head: str = "") -> BalancerState:
    return cluster(
        *(head + instance("front", 9, "10.0.0.90/24", f"priority {number}", *lines) for number in (150, 100))
    )


def worst_harm(state: BalancerState, node: str) -> Harm:
    return max(effect.harm for effect in impact(state, FailureScenario(frozenset({node}))))


def written_configs(plan: Plan) -> dict[str, str]:
    return {step.node: step.command.stdin.decode() for step in plan.steps}


# ---- The preprocessor


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("$N=7\n$A=10.0.${B}\n$B=3\n" + instance("x", "$N", "${A}.1/24 # $N"), [("x", 7, "10.0.3.1/24")]),
        ("@left $N=1\n@^left $N=2\n" + instance("${_INSTANCE}", "$N", "10.0.0.1"), [("right", 2, "10.0.0.1")]),
        (
            "$ONE= \\\nvrrp_instance v${N} { \\\n@left virtual_router_id 99 \\\nvirtual_router_id $N \\\n"
            "virtual_ipaddress { \\\n10.0.0.${N} \\\n} \\\n}\n~SEQ(N, 4, 2, 6) $ONE\n~LST({N, M}, {8, 1}) $ONE\n",
            [("v4", 4, "10.0.0.4"), ("v6", 6, "10.0.0.6"), ("v8", 8, "10.0.0.8")],
        ),
        (instance("x", 1, "~SEQx(H, 0x1f, 0x1f) fd00::${H}"), [("x", 1, "fd00::1f")]),
    ],
    ids=["parameters", "conditions", "several lines", "hexadecimal"],
)
def test_text_is_expanded_as_keepalived_does(text: str, expected: list[tuple[str, int, str]]) -> None:
    found = vrrp.parse_instances(prepend_config_id_marker(text.encode(), "right"))
    assert [(ip.name, ip.router_id, *ip.addresses) for ip in found] == expected


@pytest.mark.parametrize(
    ("text", "parts", "cause"),
    [
        ("$A=x${A}\n$A\n", {}, "nested too deeply"),
        ("".join(f"$P{n}=" + f"${{P{n + 1}}}" * 9 + "\n" for n in range(15)) + "$P0\n", {}, "expand to too much text"),
        ("~SEQ(N, 1, 99999999999) x\n", {}, "expand to too much text"),
        ("~SEQ(N, 1, 0, 5) x\n", {}, "cannot be parsed"),
        (instance("x", 9, "10.0.0.${_RANDOM 5 9}"), {}, "instance x cannot be parsed"),
        (instance("x", 9, "10.0.0.90"), {"routers": b'[{"data": {"iname'}, "does not report its state"),
        ("", {"vrrp_limit": b"depth"}, "include each other"),
        ("", {"vrrp_limit": b"size"}, "larger than 4 MiB"),
    ],
    ids=["recursion", "bomb", "sequence", "step 0", "random", "no dump", "depth", "size"],
)
def test_unparsable_config_blocks_go_and_router_id_assignment(text: str, parts: dict[str, bytes], cause: str) -> None:
    state = cluster(text, "", **{"routers": b"[]", **parts})
    assert cause in state.vrrp_errors["node1"]
    assert worst_harm(state, "node1") >= Harm.UNKNOWN
    assert any(problem.text == state.vrrp_errors["node1"] for problem in health.problems(state))
    with pytest.raises(InvalidInput, match="are unknown"):
        plan_set_vip(state, VirtualIpSpec("new", "10.0.0.91/24", 51, ("node2",)), "lab")


@pytest.mark.parametrize("json_version", [1, 2])
def test_state_dump_reveals_instances_missing_from_files(json_version: int) -> None:
    entries = [dump_entry("hidden", 12, "10.0.0.92/24", 80, master=False)]
    state = cluster("", routers=json.dumps(entries if json_version == 1 else {"vrrp": entries}).encode())
    (hidden,) = state.virtual_ips
    assert (hidden.name, hidden.router_id, hidden.addresses, hidden.standby_nodes) == (
        "hidden",
        12,
        ("10.0.0.92/24",),
        ("node1",),
    )


# ---- Matching instances across nodes


def test_instances_are_matched_by_address_regardless_of_name() -> None:
    left = instance("one", 1, "10.0.0.91/24", "priority 120") + instance("two", 2, "10.0.0.92/24", "priority 120")
    right = instance("two", 1, "10.0.0.91/24", "priority 110") + instance("one", 2, "10.0.0.92/24", "priority 110")
    state = cluster(left, right)
    assert [(ip.name, ip.instance_on("node2"), ip.standby_nodes) for ip in state.virtual_ips] == [
        ("one", "two", ("node2",)),
        ("two", "one", ("node2",)),
    ]
    assert all(problem.severity is Severity.INFO for problem in health.problems(state))
    assert list(drifts(state, None, Mock(), Job("drift"))) == []
    assert written_configs(plan_move_vip(state, "one", "node2", "lab"))["node2"] == right.replace("110", "120", 1)
    assert "10.0.0.91" not in written_configs(plan_delete_vip(state, "one", "lab"))["node2"]


@pytest.mark.parametrize(("number", "address"), [(8, "10.0.0.90/24"), (9, "10.0.0.91/24")])
def test_node_with_other_router_id_or_address_is_no_standby(number: int, address: str) -> None:
    state = cluster(instance("front", 9, "10.0.0.90/24"), instance("other", number, address))
    assert worst_harm(state, "node1") is Harm.OUTAGE
    assert health.problems(state)[0].title == "Virtual IP 10.0.0.90/24 is configured inconsistently"


# ---- Moving a virtual IP


def test_move_edits_each_nodes_conditional_line_and_verifies_holder() -> None:
    text = instance("front", 9, "10.0.0.90/24", "@node1 priority 150", "@node2 priority 100")
    state = cluster(text, text)
    plan = plan_move_vip(state, "front", "node2", "lab")
    assert written_configs(plan) == {"node1": text.replace("150", "100"), "node2": text.replace("100", "150")}
    condition = plan.steps[-1].postconditions[-1]
    assert postcondition_difference(condition, state) == "10.0.0.90 is held by node1."
    assert postcondition_difference(condition, cluster(text, text, holder=2)) == ""


def test_priority_from_parameter_rejects_move() -> None:
    text = "@node1 $RANK=150\n@node2 $RANK=100\n" + instance("front", 9, "10.0.0.90/24", "priority $RANK")
    with pytest.raises(InvalidInput, match="defined with parameters"):
        plan_move_vip(cluster(text, text), "front", "node2", "lab")


def test_sync_group_moves_as_whole_and_cannot_be_split() -> None:
    def text(priority: int) -> str:
        members = (instance(f"v{n}", n, f"10.0.0.9{n}/24", f"priority {priority}") for n in (1, 2))
        return "vrrp_sync_group both {\ngroup {\nv1\nv2\n}\n}\n" + "".join(members)

    state = cluster(text(150), text(100))
    plan = plan_move_vip(state, "v1", "node2", "lab")
    assert written_configs(plan) == {"node1": text(100), "node2": text(150)}
    assert "Other virtual IPs move too: 10.0.0.92" in [line.title for line in plan.consequences]
    with pytest.raises(InvalidInput, match="sync group both"):
        plan_delete_vip(state, "v1", "lab")


# ---- HAProxy behind the virtual IP


@pytest.mark.parametrize(
    ("weight", "lines", "follows"),
    [
        ("", (), False),
        ("weight -60", ("track_script {", "alive", "}"), True),
        ("weight -10", ("track_script {", "alive", "}"), False),
        ("weight -10", ("track_script {", "alive weight 0", "}"), True),
        ("weight -60", ("nopreempt", "track_script {", "alive", "}"), False),
        ("", ("nopreempt", "track_script {", "alive", "}"), True),
    ],
)
def test_vip_that_does_not_track_haproxy_is_reported(weight: str, lines: tuple[str, ...], follows: bool) -> None:
    state = pair(*lines, head=f"vrrp_script alive {{\nscript /bin/true\n{weight}\n}}\n")
    titles = [problem.title for problem in health.problems(state)]
    assert titles == ([] if follows else ["Virtual IP 10.0.0.90/24 does not fail over when HAProxy stops"])


def test_vip_on_node_without_haproxy_is_critical() -> None:
    found = health.problems(with_host(pair(), "node1", running=False))
    assert (found[0].severity, found[0].title) == (
        Severity.CRITICAL,
        "No HAProxy is running behind virtual IP 10.0.0.90/24",
    )
    assert not any("served by" in problem.text for problem in found)


def test_no_go_if_successor_has_no_haproxy() -> None:
    state = cluster(*(instance("front", 9, "10.0.0.90/24", f"priority {number}") for number in (150, 100, 120)))
    assert worst_harm(state, "node1") is Harm.REDUCED_REDUNDANCY
    assert worst_harm(with_host(state, "node2", running=False), "node1") is Harm.REDUCED_REDUNDANCY
    assert worst_harm(with_host(state, "node3", running=False), "node1") is Harm.OUTAGE


# ---- Before and after a reboot, with fake node output


def test_remedy_for_invalid_config_copies_from_healthy_node() -> None:
    state = with_host(replace(healthy(), virtual_ips=()), "node2", raw_config=b"listen x\n blance\n", needs_reload=True)

    def run(command: Command, _job: Job) -> Result:
        return Result(5, "", "[ALERT] (1) : config : parsing [/etc/haproxy/haproxy.cfg:2] : unknown keyword 'blance'")

    opened = Mock(nodes={"node2": Mock(run=run)}, profile=PROFILE)
    manager = Mock(read_hosts=Mock(return_value=state))
    (effect,) = BALANCER.check_reboot(state, manager, opened, frozenset({"node2"}), Job("check"))
    assert (effect.harm, effect.text.endswith("line 2: unknown keyword 'blance'")) == (Harm.OUTAGE, True)
    assert effect.remedy_plan_factory is not None
    assert effect.remedy_plan_factory().nodes == ("node2",)


def test_maintenance_waits_for_what_worked_before() -> None:
    def missing(before: BalancerState | None, now: BalancerState) -> list[str]:
        manager = Mock(read_hosts=Mock(return_value=now))
        return list(BALANCER.pending_recovery(before, now, manager, Mock(), "node1", Job("wait")))

    before = healthy()
    (address,) = before.virtual_ips
    booting = replace(
        with_host(before, "node1", running=False),
        virtual_ips=(replace(address, routers=(replace(address.routers[0], state=""), *address.routers[1:])),),
        balancers=(replace(api(), servers=(replace(api().servers[0], status=ServerStatus.DOWN),)),),
    )
    everything = ["HAProxy", "virtual IP 10.20.0.100", "server api/node1"]
    assert missing(before, booting) == missing(None, booting) == everything
    assert missing(before, before) == missing(booting, booting) == []


def test_drift_reports_unread_node_as_not_compared() -> None:
    config = instance("one", 1, "10.0.0.91/24", "priority 120")
    state = cluster(config, config)
    state = replace(state, hosts=(state.hosts[0], replace(state.hosts[1], error="node2 is not responding.")))
    with pytest.raises(NasError, match="node2 is not responding"):
        list(drifts(state, None, Mock(), Job("drift")))
