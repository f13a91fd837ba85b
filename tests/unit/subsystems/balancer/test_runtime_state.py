"""The running HAProxy: which servers get clients, which files are loaded, and what plans verify."""

from dataclasses import replace

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NotFound
from nasclustergui.core.events import Severity
from nasclustergui.core.impact import FailureScenario, Harm
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.subsystems.balancer import certificates, edits, health, plans, postconditions, tables
from nasclustergui.subsystems.balancer.impact import critical_node_sets, impact
from nasclustergui.subsystems.balancer.lifecycle import lifecycle_steps
from nasclustergui.subsystems.balancer.model import BalancerState, Certificate, ServerStatus
from nasclustergui.subsystems.balancer.parse import HaproxyReading, build_state, parse_reading
from nasclustergui.subsystems.balancer.presets import preset
from nasclustergui.subsystems.balancer.proxies import parse_balancers
from nasclustergui.subsystems.balancer.service_plans import plan_start, plan_stop
from nasclustergui.subsystems.balancer.specs import BalancerSpec, ServerSpec
from nasclustergui.subsystems.balancer.vrrp_failover import plan_failover_test
from tests.recorded.balancer_troubles import TROUBLES, healthy, with_host
from tests.support.balancer_scenes import FILE, PROFILE, busy, pending_confirmation, postcondition_difference
from tests.unit.subsystems.balancer.test_parse import output_part

HEAD = b"global\n    stats socket /run/h.sock level admin\ndefaults\n    mode http\n"
SHOP = HEAD + b"listen shop\n    bind :80\n    server a 10.0.0.3:80 check\n    server b 10.0.0.4:80 check\n"
COLUMNS = "# pxname,svname,status,weight,uweight,addr,qcur,qmax,wretr,wredis,slim,downtime,scur,req_tot,mode,"
NODES = {f"10.0.0.{number}": f"node{number}" for number in range(1, 5)}
ONE = ServerSpec("one", "10.0.0.1:8080")


def stats_row(server: str, status: str = "UP", address: str = "", weight: int = 1, figures: str = ",,,,,,,,") -> str:
    return f"shop,{server},{status},{weight},{weight},{address},{figures},"


A = stats_row("a", address="10.0.0.3:80")
B = stats_row("b", address="10.0.0.4:80")
FRONTEND = stats_row("FRONTEND", "OPEN")


def reading(text: bytes, *rows: str, node: str = "node1", **more: bytes) -> HaproxyReading:
    said = "\n".join(("Version: 3.0.11\nStart_time_sec: 1000\n", COLUMNS, *rows, "", "")).encode()
    parts = {"stamp": b"1", "file": text, "paths": b"/etc/h.cfg", "said": said, "written": b"900", **more}
    return parse_reading(node, Result(0, b"".join(output_part(*each) for each in parts.items()).decode()))


def state_of(text: bytes, *rows: str, **more: bytes) -> BalancerState:
    return build_state({"node1": reading(text, *rows, **more)}, NODES)


def worst_harm(state: BalancerState, node: str) -> Harm:
    return max((effect.harm for effect in impact(state, FailureScenario(frozenset({node})))), default=Harm.NONE)


def consequence_text(plan: Plan) -> str:
    return "\n".join(f"{line.title} {line.text}" for line in plan.consequences)


# ---- Which servers get clients


def test_losing_one_of_two_working_servers_is_harmless() -> None:
    assert worst_harm(state_of(SHOP, A, B), "node3") is Harm.NONE


@pytest.mark.parametrize(
    "other", [stats_row("b", "UP", "10.0.0.4:80", weight=0), stats_row("b", "NOLB 1/2", "10.0.0.4:80")]
)
def test_server_without_new_clients_is_no_redundancy(other: str) -> None:
    state = state_of(SHOP, A, other)
    assert worst_harm(state, "node3") is Harm.OUTAGE
    assert frozenset({"node3"}) in set(critical_node_sets(state, 1))
    (problem,) = health.problems(state_of(SHOP, stats_row("a", "DOWN"), other))
    assert (problem.severity, problem.title) == (Severity.CRITICAL, "Load balancer shop has no available server")


@pytest.mark.parametrize("written", [b"db.example:80", b'"${BACK}:80"', b"ipv4@db:80"])
def test_server_is_matched_to_node_by_resolved_address(written: bytes) -> None:
    state = state_of(SHOP.replace(b"10.0.0.3:80", written), A, stats_row("b", "DOWN"))
    assert worst_harm(state, "node3") is Harm.OUTAGE
    (drain,) = lifecycle_steps(state, "node3", "drain").steps
    assert drain.command.argv[-1] == "set server shop/a state drain"


def test_unresolved_name_may_be_any_node() -> None:
    assert worst_harm(state_of(SHOP.replace(b"10.0.0.4", b"db.example"), A, stats_row("b")), "node3") is Harm.UNKNOWN


@pytest.mark.parametrize("other_view", [(A, stats_row("b", "DOWN")), (A, stats_row("b", weight=0)), (A,)])
def test_each_remaining_haproxy_node_needs_working_server(other_view: tuple[str, ...]) -> None:
    state = build_state({"node1": reading(SHOP, A, B), "node2": reading(SHOP, *other_view, node="node2")}, NODES)
    assert worst_harm(state, "node3") is Harm.OUTAGE


def test_server_that_exists_only_at_runtime_counts() -> None:
    state = state_of(SHOP, stats_row("a", "DOWN"), stats_row("b", "DOWN"), stats_row("dynamic", address="10.0.0.2:80"))
    assert worst_harm(state, "node2") is Harm.OUTAGE


def test_failed_server_without_health_check_keeps_getting_clients() -> None:
    assert worst_harm(state_of(SHOP, stats_row("a", "no check", "10.0.0.3:80"), B), "node3") is Harm.DEGRADED


def test_weight_zero_for_last_server_is_not_safe() -> None:
    assert plans.plan_weight(state_of(SHOP, A, B), "shop", "a", 0, "lab").risk is Risk.SAFE
    plan = plans.plan_weight(state_of(SHOP, A, stats_row("b", "DOWN")), "shop", "a", 0, "lab")
    assert (plan.risk, plan.consequences[0].title) == (Risk.CAUTION, "shop has no other available server")


# ---- Files, variables and sockets


def test_bind_variables_come_from_running_process() -> None:
    text = SHOP.replace(b"bind :80", b'bind ":${PORT}","${VIP-10.0.0.9}:81"')
    assert state_of(text, A, variables=b"PORT=8000").balancers[0].binds == (":8000", "10.0.0.9:81")


def test_omitted_parts_are_taken_from_previous_reading() -> None:
    first = reading(SHOP, A, variables=b"PORT=8000", listening=b"LISTEN 0 5 0.0.0.0:445 0.0.0.0:*")
    second = parse_reading("node1", Result(0, output_part("stamp", b"1").decode()), first)
    assert (second.host.raw_config, second.host.variables, second.host.listening_addresses) == (
        SHOP,
        {"PORT": "8000"},
        ("0.0.0.0:445",),
    )


def test_edits_stay_in_their_file_when_several_are_loaded() -> None:
    main = HEAD + b"frontend gate\n    bind :81\n    default_backend pool\n"
    text = main + b".file /etc/d/1.cfg\n# the pool\nbackend pool\n    server a 10.0.0.3:80\n.file /etc/d/2.cfg\n"
    state = state_of(text)
    assert [(balancer.name, balancer.binds) for balancer in state.balancers] == [("pool", (":81",))]
    added = plans.plan_add_server(state, "pool", ONE, "lab").steps[0].command.stdin
    assert added == text.replace(b".file /etc/d/2", b"    server one 10.0.0.1:8080\n.file /etc/d/2")
    created = edits.create(text, BalancerSpec("new", binds=(":82",), servers=(ONE,)))
    assert b"listen new" in created.partition(b".file")[0]
    assert edits.delete(text, "pool").count(b".file") == 2
    with pytest.raises(InvalidInput, match="loads different files"):
        plans.plan_replace_config(state, text, text.replace(b"2.cfg", b"3.cfg"), "lab")


def test_socket_without_level_admin_is_readable_but_rejects_changes() -> None:
    text = SHOP.replace(b" level admin", b"")
    state = state_of(text, A, B, readonly=b"")
    assert health.problems(state) == ()
    for make in (
        lambda: plans.plan_server_state(state, "shop", "a", "drain", "lab"),
        lambda: plans.plan_weight(state, "shop", "a", 3, "lab"),
        lambda: plans.plan_add_server(state, "shop", ONE, "lab"),
    ):
        with pytest.raises(InvalidInput, match="level admin"):
            make()
    assert "level admin" in lifecycle_steps(state, "node3", "drain").consequences[0].text
    assert plans.plan_replace_config(state, text, SHOP, "lab").nodes == ("node1",)


@pytest.mark.parametrize(
    ("text", "more", "cause"),
    [
        (SHOP + b"    server-template t 1-" + b"9" * 5000 + b" x:80\n", {}, "more than 20,000 servers"),
        (SHOP + b"    server-template t 9000 x:80\n" * 3, {}, "more than 20,000 servers"),
        (SHOP + b".if 1\n" * 60, {}, "more than 50 levels"),
        (b"defaults d\n" + b"defaults d from d\n" * 2000, {}, "more than 50 levels"),
        (b"", {"oversized": b""}, "larger than"),
    ],
    ids=["one template", "several templates", "conditions", "defaults", "size"],
)
def test_configuration_beyond_limits_is_unknown(text: bytes, more: dict[str, bytes], cause: str) -> None:
    state = state_of(text, A, **more)
    assert cause in state.hosts[0].error
    assert worst_harm(state, "node1") >= Harm.UNKNOWN


# ---- Ports


@pytest.mark.parametrize(
    ("there", "wanted"),
    [(":::90 v4v6", ":90"), ("ipv4@*:90", "0.0.0.0:90"), (":80-99", ":90"), ("[fd00::1]:90", "fd00:0::1:90")],
)
def test_equivalent_spelling_of_used_address_is_rejected(there: str, wanted: str) -> None:
    with pytest.raises(InvalidInput, match="is already used by shop"):
        edits.create(SHOP.replace(b"bind :80", f"bind {there}".encode()), BalancerSpec("new", binds=(wanted,)))


def test_address_within_other_balancers_wildcard_is_not_safe() -> None:
    spec = BalancerSpec("new", binds=("10.0.0.1:80",), servers=(ONE,))
    plan = plans.plan_create(state_of(SHOP), spec, "lab")
    assert (plan.risk, plan.consequences[0].title) == (Risk.CAUTION, "10.0.0.1:80 overlaps :80 of shop")
    assert plans.plan_create(state_of(SHOP.replace(b"bind :80", b"bind :::80 v6only")), spec, "lab").risk is Risk.SAFE


LISTENING = b"".join(
    b"LISTEN 0 5 %s *:*\n" % address
    for address in (b"0.0.0.0:80", b"*:8080", b"10.0.0.1:445", b"[::]:2049", b"*:18080")
)


def test_port_of_other_process_is_rejected_before_reload() -> None:
    state = state_of(SHOP, listening=LISTENING)
    for bind in ("10.0.0.9:8080", ":445"):
        with pytest.raises(InvalidInput, match=f"Another process is listening on {bind} on node1"):
            plans.plan_create(state, BalancerSpec("new", binds=(bind,)), "lab")
    for bind in ("10.0.0.9:445", ":2049"):
        assert plans.plan_create(state, BalancerSpec("new", binds=(bind,)), "lab").steps


def test_presets_propose_free_port_and_enable_redispatch() -> None:
    state = state_of(SHOP, listening=LISTENING)
    spec, notes = preset("web", PROFILE, "10.0.0.9", state)
    assert (spec.binds, spec.servers[0].address) == (("10.0.0.9:18081",), "10.20.0.11:8080")
    assert notes[0].startswith("Port 8080 is in use")
    assert b"\n    option redispatch\n" in edits.create(SHOP, spec)
    assert preset("smb", PROFILE, "10.0.0.9", state)[0].binds == ("10.0.0.9:445",)
    assert "keep running during the test" in consequence_text(plan_failover_test(busy(), "VI_51", "lab"))


def test_smb_uses_one_active_server_or_plan_warns() -> None:
    spec, notes = preset("smb", PROFILE, "")
    assert [server.name for server in spec.servers if not server.backup] == ["node1"]
    assert any("CTDB" in note for note in notes)
    assert plans.plan_create(state_of(SHOP), spec, "lab").risk is Risk.SAFE
    spread = replace(spec, servers=tuple(replace(server, backup=False) for server in spec.servers))
    plan = plans.plan_create(state_of(SHOP), spread, "lab")
    assert (plan.risk, "CTDB" in plan.consequences[0].text) == (Risk.CAUTION, True)


# ---- Options of a new server


@pytest.mark.parametrize(
    ("lines", "options"),
    [
        (["a a.test:443 check addr 10.0.0.3 port 9 guid shop-a id 4"], "check port 9"),
        (["a a.test:443 agent-check agent-addr 10.0.0.3 init-addr last,10.0.0.3"], "agent-check"),
        (["a a.test:443 ssl verifyhost a.test sni str(a.test)"], "ssl verifyhost c.test sni str(c.test)"),
        (["a 10.0.0.3:443 ssl check-sni a.inner"], "ssl check-sni c.inner"),
        (["a a.test:443 verifyhost shop.test", "b b.test:443 verifyhost shop.test"], "verifyhost shop.test"),
        (["a a.test:443 sni req.hdr(host) init-addr none"], "sni req.hdr(host) init-addr none"),
    ],
)
def test_new_server_gets_no_option_specific_to_sibling(lines: list[str], options: str) -> None:
    text = "listen shop\n bind :80\n" + "".join(f" server {line}\n" for line in lines)
    new = edits.add_server(text.encode(), "shop", ServerSpec("c", "c.test:443"))
    assert new.decode() == f"{text} server c c.test:443 {options}\n"


def test_underivable_option_value_is_not_guessed() -> None:
    text = b"listen shop\n bind :80\n server a 10.0.0.3:1 verifyhost red\n server b 10.0.0.4:1 verifyhost blue\n"
    with pytest.raises(InvalidInput, match="its own “verifyhost”"):
        edits.add_server(text, "shop", ONE)


@pytest.mark.extended
def test_server_is_removed_among_thousands_of_servers_and_rules() -> None:
    rules = "".join(f" acl is{n} path_beg /{n}\n use_backend pool if is{n}\n" for n in range(3000))
    servers = "".join(f" default-server weight {n % 9}\n server s{n} 10.1.0.1:{n + 1}\n" for n in range(3000))
    text = f"frontend gate\n bind :80\n{rules}backend pool\n{servers}".encode()
    new = edits.remove_server(text, "pool", "s1500")
    assert new == text.replace(b" server s1500 10.1.0.1:1501\n", b"")
    assert parse_balancers(new)[0].servers[-1].weight == 2999 % 9


# ---- What a plan shows


def test_plan_shows_whole_diff_without_secrets() -> None:
    servers = tuple(ServerSpec(f"s{number}", f"10.0.1.{number}:80") for number in range(40))
    plan = plans.plan_create(state_of(SHOP), BalancerSpec("new", binds=(":81",), servers=servers), "lab")
    assert "server s39 " in consequence_text(plan)
    assert [len(word) for word in plan.steps[0].command.argv[-2:]] == [12, 12]
    plan = plans.plan_replace_config(state_of(SHOP), SHOP, SHOP + b"    stats auth admin:opensesame\n", "lab")
    assert "stats auth" in consequence_text(plan)
    assert "opensesame" not in consequence_text(plan)


def test_edit_of_outdated_text_is_rejected() -> None:
    with pytest.raises(InvalidInput, match="Someone else has changed"):
        plans.plan_replace_config(state_of(SHOP + b"# theirs\n"), SHOP, SHOP + b"# ours\n", "lab")


# ---- Statistics and certificates


def test_frontends_and_queues_are_summed_over_nodes() -> None:
    text = SHOP + b"frontend idle\n    bind :81\n"
    rows = (
        stats_row("FRONTEND", "OPEN", figures=",,,,100,,4,50,http"),
        stats_row("a", figures="2,7,3,1,10,60,10,,http"),
    )
    full = (
        stats_row("FRONTEND", "FULL", figures=",,,,100,,100,25,http"),
        stats_row("a", figures="1,4,0,0,10,60,10,,http"),
    )
    state = build_state({"node1": reading(text, *rows), "node2": reading(text, *full, node="node2")}, NODES)
    assert [line[:7] for line in tables.frontends_table(state)[1:]] == [
        ("shop", ":80", "FULL", "104", "200", "0/s", "75"),
        ("idle", ":81", "Not running", "—", "—", "—", "—"),
    ]
    assert tables.queues_table(state)[2][:7] == ("shop/a", "3", "7", "20", "20", "3", "1")
    assert state.balancers[0].servers[0].downtime == 60


@pytest.mark.parametrize(("days_left", "severity"), [(15, None), (13, Severity.WARN), (-1, Severity.CRITICAL)])
def test_certificate_is_reported_before_it_expires(
    days_left: int, severity: Severity | None, monkeypatch: pytest.MonkeyPatch
) -> None:
    answer = b"Filename: /a.pem\nStatus: Used\nnotAfter: Mar  1 12:00:00 2030 GMT\nSubject: /CN=a\n"
    answer += b"Filename: /b.pem\nStatus: Unused\nnotAfter: Jan  1 00:00:00 2001 GMT\n"
    state = state_of(SHOP, A, B, certificates=answer)
    assert state.certificates == (Certificate("node1", "/a.pem", 1898596800, "/CN=a"),)
    monkeypatch.setattr(certificates, "wall_time", lambda: 1898596800 - days_left * 86400)
    assert [problem.severity for problem in health.problems(state)] == ([severity] if severity else [])
    spec = BalancerSpec("new", binds=(":443",), servers=(ONE,), certificate="/a.pem")
    assert plans.plan_create(state, spec, "lab", state.certificates).risk is (Risk.CAUTION if severity else Risk.SAFE)


# ---- Start and stop


def test_stop_plan_describes_effect_on_vip() -> None:
    assert "node1 takes over virtual IP" in consequence_text(plan_stop(healthy(), "node2", "lab"))
    plan = plan_stop(TROUBLES["the address does not follow HAProxy"], "node1", "lab")
    assert (plan.consequences[0].severity, plan.consequences[0].title) == (
        Severity.CRITICAL,
        "No HAProxy is running behind virtual IP 10.20.0.100/24",
    )
    assert plan_stop(state_of(SHOP), "node1", "lab").consequences[0].title == "No HAProxy node remains"
    with pytest.raises(InvalidInput, match="pending confirmation"):
        plan_stop(pending_confirmation(1000.0), "node1", "lab")


def test_start_plan_warns_that_drained_servers_get_clients() -> None:
    assert "node1 may send clients to smb/node6" in consequence_text(
        plan_start(with_host(busy(), "node1", running=False), "node1", "lab")
    )
    assert plan_start(with_host(healthy(), "node1", running=False), "node1", "lab").risk is Risk.SAFE
    with pytest.raises(AlreadyInEffect):
        plan_start(healthy(), "node1", "lab")
    with pytest.raises(NotFound):
        plan_start(healthy(), "node7", "lab")


# ---- Postconditions


def test_configuration_is_verified_against_running_haproxy() -> None:
    condition = postconditions.runs_configuration("node1", SHOP)
    assert postcondition_difference(condition, state_of(SHOP, FRONTEND, A, B)) == ""
    assert "/etc/h.cfg, whose contents differ" in postcondition_difference(condition, state_of(FILE, FRONTEND, A, B))
    assert "has not loaded its files" in postcondition_difference(
        condition, state_of(SHOP, FRONTEND, A, B, written=b"1100")
    )
    assert "has not loaded shop, shop/b" in postcondition_difference(condition, state_of(SHOP, A))
    assert "is not running" in postcondition_difference(condition, state_of(SHOP, said=b""))


def test_runtime_changes_are_verified() -> None:
    state = state_of(SHOP, A, B)
    (step,) = plans.plan_server_state(state, "shop", "a", "maint", "lab").steps
    assert postcondition_difference(step.postconditions[0], state) == "shop/a is in state UP."
    assert postcondition_difference(step.postconditions[0], state_of(SHOP, stats_row("a", "MAINT"))) == ""
    assert postcondition_difference(step.undo_postconditions[0], state) == ""
    (step,) = plans.plan_weight(state, "shop", "a", 9, "lab").steps
    assert postcondition_difference(step.postconditions[0], state) == "shop/a has weight 1."
    assert postcondition_difference(step.postconditions[0], state_of(SHOP, stats_row("a", weight=9))) == ""
    assert state.balancers[0].servers[0].status is ServerStatus.UP


def test_confirm_rollback_and_stop_are_verified() -> None:
    pending = state_of(SHOP, A, trial=b"100 280 0abc Add\n")
    for plan in (plans.plan_confirm(pending, "lab"), plans.plan_revert(pending, "lab")):
        (condition,) = plan.steps[0].postconditions
        assert "still pending confirmation" in postcondition_difference(condition, pending)
        assert postcondition_difference(condition, state_of(SHOP, A)) == ""
    (condition,) = plan_stop(state_of(SHOP), "node1", "lab").steps[0].postconditions
    assert postcondition_difference(condition, state_of(SHOP)) == "HAProxy is still running on node1."
    assert postcondition_difference(condition, state_of(SHOP, said=b"")) == ""
