"""The load balancer subsystem's interface to the rest of the application."""

from dataclasses import replace

import pytest

from nasclustergui.core.events import Severity
from nasclustergui.core.impact import FailureScenario
from nasclustergui.subsystems.balancer import commands
from nasclustergui.subsystems.balancer.health import problems
from nasclustergui.subsystems.balancer.model import Balancer, BalancerState, ServerStatus, VirtualIp, VrrpRouter
from nasclustergui.subsystems.balancer.subsystem import BALANCER
from nasclustergui.subsystems.balancer.topology import topology_rows
from tests.recorded.balancer_troubles import TROUBLES, healthy, with_host
from tests.support.balancer_scenes import FILE, HOSTS, PROFILE, address, api, busy, drifted, smb, web


def with_server_status(balancer: Balancer, index: int, status: ServerStatus) -> Balancer:
    servers = list(balancer.servers)
    servers[index] = replace(servers[index], status=status)
    return replace(balancer, servers=tuple(servers))


EXPECTED_PROBLEMS = {
    "a server is down": (Severity.WARN, "Load balancer web-ui: server node3 is down", "balancer.show:web-ui"),
    "all servers are down": (Severity.CRITICAL, "Load balancer web-ui has no available server", "balancer.show:web-ui"),
    "a balancer is silent": (Severity.WARN, "The status of HAProxy on node2 is unknown", "balancer.read"),
    "HAProxy hangs": (Severity.CRITICAL, "HAProxy on node2 is not responding", "balancer.read"),
    "a file would not load": (Severity.WARN, "HAProxy on node1 would not load", "balancer.edit-config"),
    "HAProxy runs nowhere": (Severity.CRITICAL, "HAProxy is not running on node1", "balancer.start:node1"),
    "HAProxy is not installed": (Severity.WARN, "HAProxy is not installed on node1", "service.install:haproxy/node1"),
    "a configuration is on trial": (
        Severity.WARN,
        "A new HAProxy configuration is pending confirmation until",
        "balancer.confirm",
    ),
    "the balancers differ": (Severity.WARN, "The HAProxy nodes have different configurations", "balancer.drift"),
    "a file was not read": (
        Severity.WARN,
        "HAProxy on node3 has not loaded its current configuration",
        "balancer.drift",
    ),
    "a trial was taken back": (Severity.INFO, "The HAProxy configuration was rolled back", "balancer.versions"),
    "a balancer listens nowhere": (
        Severity.CRITICAL,
        "Load balancer api is unreachable at 10.9.9.9",
        "balancer.show:api",
    ),
    "nobody has the address": (Severity.CRITICAL, "No node holds virtual IP", "balancer.address:VI_51"),
    "two have the address": (
        Severity.CRITICAL,
        "Virtual IP 10.20.0.100/24 is active on several nodes: node1, node2",
        "balancer.address:VI_51",
    ),
    "nobody would take over the address": (
        Severity.WARN,
        "Virtual IP 10.20.0.100/24 on node1 has no standby node",
        "balancer.address:VI_51",
    ),
    "no HAProxy is behind the address": (
        Severity.CRITICAL,
        "No HAProxy is running behind virtual IP 10.20.0.100/24",
        "balancer.start:node2",
    ),
    "the address does not follow HAProxy": (
        Severity.INFO,
        "Virtual IP 10.20.0.100/24 does not fail over",
        "balancer.address:VI_51",
    ),
    "the nodes disagree about the address": (
        Severity.WARN,
        "Virtual IP 10.20.0.100/24 is configured inconsistently",
        "balancer.address:VI_51",
    ),
    "keepalived cannot be interpreted": (Severity.WARN, "The virtual IPs of node3 are unknown", "balancer.read"),
    "a follower has stopped": (
        Severity.WARN,
        "Load balancer api is not following its service on node1",
        "balancer.follow:api",
    ),
    "a follower uses the former store": (
        Severity.WARN,
        "Load balancer web still follows a service in etcd",
        "balancer.follow:web",
    ),
    "a certificate has expired": (
        Severity.CRITICAL,
        "Certificate /etc/ssl/web.pem expired",
        "balancer.certificates",
    ),
}


@pytest.mark.parametrize("what", TROUBLES)
def test_each_problem_has_title_advice_and_action(what: str) -> None:
    severity, title, action = EXPECTED_PROBLEMS[what]
    found = BALANCER.problems(TROUBLES[what], ())
    problem = next(problem for problem in found if problem.title.startswith(title))
    assert (problem.severity, problem.action and problem.action.command) == (severity, action)
    assert problem.text
    assert problem.advice
    assert found[0].severity == max(each.severity for each in found)


def test_healthy_balancers_have_no_problems() -> None:
    assert BALANCER.problems(healthy(), ()) == ()
    assert BALANCER.health_summary(healthy()) == "1 load balancer online"
    assert BALANCER.version(healthy()) == "HAProxy 2.6.12"


def test_events_between_two_readings() -> None:
    before = replace(busy(), balancers=(api(), smb()))
    moved = replace(
        address(), routers=(VrrpRouter("node1", "master", holds_address=True), VrrpRouter("node2", "backup"))
    )
    degraded = with_server_status(with_server_status(api(), 2, ServerStatus.DOWN), 0, ServerStatus.NOT_LOADED)
    after = replace(before, balancers=(degraded, with_server_status(smb(), 2, ServerStatus.UP)), virtual_ips=(moved,))
    after = with_host(with_host(after, "node1", running=False), "node2", rollback_message="node3 of web-ui was lost")
    titles = [(event.severity, event.title) for event in BALANCER.events(before, after)]
    assert titles == [
        (Severity.WARN, "api: node3 went down"),
        (Severity.OK, "smb: node6 is up"),
        (Severity.WARN, "HAProxy on node1 stopped"),
        (Severity.WARN, "node2 rolled back its HAProxy configuration"),
        (Severity.INFO, "Virtual IP 10.20.0.100/24 moved to node1"),
    ]
    assert BALANCER.events(after, after) == ()


def test_node_components_and_topology_rows() -> None:
    rows = {(part.node, part.name): part for part in BALANCER.node_components(busy(), PROFILE)}
    assert rows["node3", "web-ui"].status_text == "web-ui down"
    assert rows["node3", "web-ui"].row_status == ("critical", "Down", "status 503")
    assert rows["node6", "smb"].row_status[1] == "Draining"
    assert rows["node2", "10.20.0.100/24"].is_virtual_ip
    assert rows["node1", "HAProxy"].outage_affects_users
    members = {
        (row.name, member.node): member.label
        for row in BALANCER.topology_rows(busy(), FailureScenario())
        for member in row.members
    }
    assert members["10.20.0.100", "node2"] == "master"
    assert (members["web-ui", "node3"], members["smb", "node6"]) == ("DOWN", "DRAIN")
    assert members["nfs", "node7"] == "MAINT"


def test_tile_shows_worst_problem() -> None:
    (tile,) = BALANCER.overview_tiles(replace(healthy(), balancers=(api(), web())), None)
    assert (tile.value, tile.unit, tile.tooltip_detail, tile.display_state) == (
        "1",
        "of 2 healthy",
        "Load balancer web-ui: server node3 is down",
        "warn",
    )
    assert BALANCER.overview_tiles(healthy(), None)[0].tooltip_detail == "all servers up"
    (tile,) = BALANCER.overview_tiles(replace(healthy(), balancers=(api(), smb())), None)
    assert (tile.value, tile.tooltip_detail) == ("1", "1 server gets no new clients")
    assert BALANCER.overview_tiles(None, None)[0].tooltip_detail == "no data yet"


def test_subsystem_is_absent_without_haproxy_nodes_in_profile() -> None:
    assert BALANCER.not_configured_error(PROFILE) is None
    assert "lists no HAProxy nodes" in str(BALANCER.not_configured_error(replace(PROFILE, balancers=())))


# ---- Node lifecycle


def steady() -> BalancerState:
    """Return a state that matches the file and has no virtual IP."""
    servers = tuple(replace(s, status=ServerStatus.UP) for s in smb().servers)
    return replace(busy(), balancers=(web(), replace(smb(), servers=servers)), virtual_ips=())


def test_node_is_drained_and_undrained_in_all_balancers() -> None:
    share = BALANCER.lifecycle_steps(steady(), "node1", "drain")
    lines = [f"set server {name}/node1 state drain" for name in ("web-ui", "smb")]
    assert {step.command for step in share.steps} == {commands.send_to_socket(*lines)}
    assert [step.node for step in share.steps] == list(HOSTS)
    assert "node1 remains active for clients: HAProxy" in [line.title for line in share.consequences]
    drained = replace(
        steady(), balancers=tuple(with_server_status(b, 0, ServerStatus.DRAIN) for b in steady().balancers)
    )
    back = BALANCER.lifecycle_steps(drained, "node1", "undrain")
    assert {step.command for step in back.steps} == {
        commands.send_to_socket(*(x.replace("drain", "ready") for x in lines))
    }


def test_leaving_node_is_removed_from_other_nodes_configs() -> None:
    share = BALANCER.lifecycle_steps(steady(), "node2", "leave")
    assert not share.blockers
    assert {step.node for step in share.steps} == {"node1", "node3"}
    staged = next(step.command.stdin for step in share.steps if step.command.stdin)
    assert staged == b"".join(line for line in FILE.splitlines(keepends=True) if b"server node2" not in line)
    assert [step.command for step in share.steps[-2:]] == [commands.confirm_config()] * 2


def test_indispensable_node_cannot_leave() -> None:
    alone = replace(steady(), balancers=(replace(web(), servers=web().servers[:1]),))
    titles = [problem.title for problem in BALANCER.lifecycle_steps(alone, "node1", "leave").blockers]
    assert titles == ["node1 is the only server of load balancer web-ui"]
    titles = [problem.title for problem in BALANCER.lifecycle_steps(busy(), "node3", "leave").blockers]
    assert titles == ["node3 is assigned to virtual IP 10.20.0.100/24"]
    assert BALANCER.lifecycle_steps(drifted(), "node6", "leave").blockers


def test_joining_node_gets_hint_to_add_it_as_server() -> None:
    assert (
        "not a backend server of any load balancer yet"
        in BALANCER.lifecycle_steps(busy(), "node9", "join").consequences[0].title
    )
    assert BALANCER.lifecycle_steps(busy(), "node1", "join").consequences == ()


@pytest.mark.parametrize(
    ("text", "named"), [(FILE, True), (FILE.replace(b"10.20.0.100", b"*"), False)], ids=["VIP", "any"]
)
def test_advice_for_stopped_haproxy_names_nonlocal_bind_if_it_binds_a_virtual_ip(text: bytes, named: bool) -> None:
    problem = problems(with_host(healthy(), "node1", running=False, raw_config=text))[0]
    assert problem.advice[0] == "Start it: systemctl start haproxy"
    assert ("net.ipv4.ip_nonlocal_bind=1" in problem.advice[-1]) == named


def test_advice_for_a_virtual_ip_on_two_nodes_names_vrrp() -> None:
    assert "must allow VRRP (IP protocol 112)" in problems(TROUBLES["two have the address"])[0].advice[0]


@pytest.mark.parametrize("status", [ServerStatus.MAINT, ServerStatus.DRAIN, ServerStatus.DOWN])
@pytest.mark.parametrize(
    ("node", "virtual_ips", "severity"),
    [
        ("node2", (address(),), Severity.CRITICAL),
        ("node3", (address(),), Severity.WARN),
        ("node3", (), Severity.CRITICAL),
    ],
    ids=["holder", "standby", "no virtual IP"],
)
def test_one_haproxy_without_a_server_is_not_outvoted(
    status: ServerStatus, node: str, virtual_ips: tuple[VirtualIp, ...], severity: Severity
) -> None:
    servers = tuple(replace(server, differing_statuses={node: status}) for server in api().servers)
    state = replace(busy(), balancers=(replace(api(), servers=servers),), virtual_ips=virtual_ips)
    (problem,) = (problem for problem in problems(state) if problem.key == "balancer/api")
    assert (problem.severity, problem.title) == (severity, f"Load balancer api has no available server on {node}")
    *_others, row = topology_rows(state, FailureScenario())
    assert (row.state, row.status_text) == (severity.name.lower(), f"No server on {node}")
    assert {member.state for member in row.members} == {"warn"}
    assert BALANCER.overview_tiles(state, None)[0].value == "0"


def test_virtual_ip_is_not_called_lost_while_its_holder_cannot_be_read() -> None:
    state = busy()
    hosts = tuple(replace(host, error="No response") if host.node == "node2" else host for host in state.hosts)
    backups = tuple(router for router in address().routers if router.node != "node2")
    worst, *_others = problems(replace(state, hosts=hosts, virtual_ips=(replace(address(), routers=backups),)))
    assert worst.title == "It is unknown whether a node holds virtual IP 10.20.0.100/24"
    assert worst.severity is Severity.CRITICAL
