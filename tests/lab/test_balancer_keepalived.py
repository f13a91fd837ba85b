"""Existing keepalived setups: includes, parameters, conditionals, sync groups, and other names and files."""

from collections.abc import Callable

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.events import Severity
from nasclustergui.session.session import Session
from nasclustergui.subsystems.balancer import health
from nasclustergui.subsystems.balancer.presets import free_router_id
from nasclustergui.subsystems.balancer.service_plans import plan_start, plan_stop
from nasclustergui.subsystems.balancer.vrrp_plans import plan_delete_vip, plan_move_vip
from tests.lab.balancer_helpers import read_state, run_cli, run_plan, write_file
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 2, "balancers": 2, "disks": 0, "etcd": False}
MAIN = "/etc/keepalived/keepalived.conf"


def instance(name: str, number: object, address: str, *lines: str) -> str:
    options = ("state BACKUP", "interface eth0", f"virtual_router_id {number}", "version 3", "advert_int 0.5", *lines)
    body = "".join(f"    {line}\n" for line in (*options, "virtual_ipaddress {", f"    {address}/24", "}"))
    return f"vrrp_instance {name} {{\n{body}}}\n"


def priority(node: int) -> str:
    return f"priority {130 - 10 * node}"


def set_up(cluster: Lab, session: Session, files_of: Callable[[int], dict[str, str]]) -> None:
    """Start keepalived with each node's files, and wait until node1 holds every virtual IP and node2 is a standby."""
    for node in (2, 1):
        cluster.sh(node, f"systemctl stop keepalived; rm -rf {MAIN} /etc/keepalived/parts; : >/etc/default/keepalived")
    for node in (1, 2):
        for path, text in files_of(node).items():
            write_file(cluster, node, path, text)
        cluster.sh(node, "systemctl reset-failed keepalived; systemctl start keepalived")

    def settled() -> bool:
        found = {
            (health.nodes_holding_vip(address), address.standby_nodes) for address in read_state(session).virtual_ips
        }
        return found == {(("node1",), ("node2",))}

    assert wait_until(settled, 30, pause=0.5), read_state(session).virtual_ips


def holds_ip(cluster: Lab, node: int, ip: str) -> bool:
    return bool(cluster.exec(node, "ip", "-o", "addr", "show", "to", ip).stdout)


def included_files(node: int) -> dict[str, str]:
    part = instance(f"local_{node}", 51, "10.77.0.150", priority(node))
    return {MAIN: "include parts/*\n", "/etc/keepalived/parts/front": part}


def test_no_go_for_included_vip_without_standby(cluster: Lab, session: Session) -> None:
    set_up(cluster, session, included_files)
    assert free_router_id(read_state(session)) == 52
    answer = run_cli(cluster, "node", "may-reboot", "node1")
    assert answer.returncode == Exit.OK, answer.stdout + answer.stderr
    for take_away, bring_back in (
        ("systemctl stop keepalived", "systemctl start keepalived"),
        ("systemctl kill --signal=STOP keepalived", "systemctl kill --signal=CONT keepalived"),
        ("systemctl stop haproxy", "systemctl start haproxy"),
    ):
        assert wait_until(lambda: read_state(session).virtual_ips[0].standby_nodes == ("node2",), 30, pause=0.5)
        cluster.sh(2, take_away)
        answer = run_cli(cluster, "node", "may-reboot", "node1")
        cluster.sh(2, bring_back)
        assert answer.returncode == Exit.FAILED, take_away
        assert "virtual IP 10.77.0.150/24" in answer.stdout


def test_vip_with_conditionals_and_parameters_can_be_moved(cluster: Lab, session: Session) -> None:
    text = "$NET=10.77.0\n$NUMBER=77\n"
    text += instance("shared", "$NUMBER", "${NET}.151", "@left priority 120", "@^left priority 110")

    def files(node: int) -> dict[str, str]:
        arguments = f'DAEMON_ARGS="--use-file=/srv/vrrp/own.conf -i {"left" if node == 1 else "right"}"\n'
        return {MAIN: "# unused\n", "/srv/vrrp/own.conf": text, "/etc/default/keepalived": arguments}

    set_up(cluster, session, files)
    (shared,) = read_state(session).virtual_ips
    assert (shared.addresses, shared.router_id) == (("10.77.0.151/24",), 77)
    done = run_cli(cluster, "balancer", "vip", "move", "shared", "node2", "--yes")
    assert done.returncode == Exit.OK, done.stderr
    assert [holds_ip(cluster, node, "10.77.0.151") for node in (1, 2)] == [False, True]
    assert cluster.exec(2, "cat", "/srv/vrrp/own.conf").stdout == text.replace("priority 110", "priority 120")


@pytest.mark.long
def test_included_vip_is_moved_and_deleted_in_its_own_file(cluster: Lab, session: Session) -> None:
    set_up(cluster, session, included_files)
    run_plan(session, plan_move_vip, "local_1", "node2")
    assert [holds_ip(cluster, node, "10.77.0.150") for node in (1, 2)] == [False, True]
    assert cluster.exec(2, "cat", MAIN).stdout == "include parts/*\n"
    assert cluster.exec(2, "ls", "/etc/keepalived/parts").stdout.split() == ["front"]
    assert run_plan(session, plan_delete_vip, "local_1").virtual_ips == ()
    assert not holds_ip(cluster, 2, "10.77.0.150")


@pytest.mark.long
def test_sync_group_moves_as_whole(cluster: Lab, session: Session) -> None:
    def files(node: int) -> dict[str, str]:
        text = "vrrp_sync_group pair {\n    group {\n        inner\n        outer\n    }\n}\n"
        text += instance("inner", 81, "10.77.0.152", priority(node))
        return {MAIN: text + instance("outer", 82, "10.77.0.153", priority(node))}

    set_up(cluster, session, files)
    state = run_plan(session, plan_move_vip, "inner", "node2")
    assert [health.nodes_holding_vip(address) for address in state.virtual_ips] == [("node2",), ("node2",)]


@pytest.mark.long
def test_vip_without_running_haproxy_is_critical(cluster: Lab, session: Session) -> None:
    set_up(cluster, session, included_files)
    assert [problem.title for problem in health.problems(read_state(session))] == [
        "Virtual IP 10.77.0.150/24 does not fail over when HAProxy stops"
    ]
    worst = health.problems(run_plan(session, plan_stop, "node1"))[0]
    assert (worst.severity, worst.title) == (
        Severity.CRITICAL,
        "No HAProxy is running behind virtual IP 10.77.0.150/24",
    )
    assert health.problems(run_plan(session, plan_start, "node1"))[0].severity is Severity.INFO


@pytest.mark.long
def test_no_go_while_keepalived_would_not_restart(cluster: Lab, session: Session) -> None:
    set_up(cluster, session, included_files)
    cluster.sh(2, "sed -i 's/interface eth0/interfase eth0/' /etc/keepalived/parts/front")
    answer = run_cli(cluster, "node", "may-reboot", "node2")
    assert answer.returncode == Exit.FAILED
    assert "keepalived would not start properly on node2" in answer.stdout
    cluster.sh(2, "rm /etc/keepalived/parts/front")
    assert "node2 would not be a standby for 10.77.0.150" in run_cli(cluster, "node", "may-reboot", "node2").stdout
    write_file(cluster, 2, "/etc/keepalived/parts/loop", f"include {MAIN}\n")
    answer = run_cli(cluster, "node", "may-reboot", "node2")
    assert answer.returncode != Exit.OK
    assert "include each other" in answer.stdout


@pytest.mark.long
def test_no_go_while_haproxy_could_not_bind_vip_at_boot(cluster: Lab, session: Session) -> None:
    set_up(cluster, session, included_files)
    for node in (1, 2):
        cluster.sh(node, "rm -f /etc/sysctl.d/60-*; echo 1 >/proc/sys/net/ipv4/ip_nonlocal_bind")
        cluster.sh(node, "sed -i 's/bind :80/bind 10.77.0.150:80/' /etc/haproxy/haproxy.cfg; systemctl restart haproxy")
    answer = run_cli(cluster, "node", "may-reboot", "node2")
    assert answer.returncode == Exit.FAILED
    assert "ip_nonlocal_bind is not set at boot" in answer.stdout
    prepared = run_cli(cluster, "node", "prepare-reboot", "node2", "--yes")
    assert prepared.returncode == Exit.OK, prepared.stderr
    assert run_cli(cluster, "node", "may-reboot", "node2").returncode == Exit.OK
