"""Parsing and merging the output of HAProxy nodes, and the errors for rejected changes."""

import re
import subprocess
from dataclasses import replace

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.errors import UnexpectedOutput, Unreachable
from nasclustergui.core.resources import resource_text
from nasclustergui.subsystems.balancer import commands, health
from nasclustergui.subsystems.balancer.model import HaproxyLoad, PendingConfig, ServerStatus
from nasclustergui.subsystems.balancer.parse import HaproxyReading, build_state, parse_reading
from tests.support.platforms import needs_linux

FILE = b"""\
# gr\xfc\xdfe\r
listen web
    bind :80
    server one 10.0.0.11:8080 check
    server two [fd00::12]:8080 check weight 5
    server new 10.0.0.13:8080 check
"""
HEAD = "# pxname,svname,scur,econ,eresp,status,weight,lastchg,rate,check_status,check_code,addr,uweight,"
INFO = "Name: HAProxy\nVersion: 2.6.12-1+deb12u4\nUptime_sec: 60\nStart_time_sec: 1000\n"


def output_part(name: str, content: bytes) -> bytes:
    return b"@%s %d\n%s\n" % (name.encode(), len(content), content)


def parsed_output(*rows: str, written: int = 900, more: bytes = b"") -> HaproxyReading:
    output = "\n".join((INFO, HEAD, *rows, "", "")).encode()
    parts = (
        output_part("written", b"%d" % written)
        + output_part("stamp", b"1.2")
        + output_part("file", FILE)
        + more
        + output_part("said", output)
    )
    return parse_reading("node1", Result(0, parts.decode("utf-8", "surrogateescape")))


def test_unresolved_server_is_a_problem_unless_it_is_a_spare_template_slot() -> None:
    reading = parsed_output(
        "web,one,0,0,0,UP,1,50,0,L4OK,,10.0.0.11:8080,1,",
        "web,two,0,0,0,MAINT (resolution),5,9,0,,,,5,",
        "web,new,0,0,0,MAINT,1,9,0,,,10.0.0.13:8080,1,",
    )
    state = build_state({"node1": reading}, {})
    (problem,) = health.problems(state)
    assert problem.title == "Load balancer web: server two is down"
    assert "two: host name cannot be resolved" in problem.text
    (web,) = state.balancers
    slots = tuple(replace(server, address="web.example.org:8080") for server in web.servers)
    assert not health.problems(replace(state, balancers=(replace(web, servers=slots),)))


def test_server_status_is_majority_view() -> None:
    good = (
        "web,one,3,1,2,UP 1/3,1,50,7,* L7OK,200,10.0.0.11:8080,1,",
        "web,two,0,0,0,DOWN,5,9,0,L4CON,,[fd00::12]:8080,5,",
        "old,gone,0,0,0,no check,1,9,0,,,10.0.0.14:80,1,",
        "old,BACKEND,4,0,0,UP,1,9,0,,,,,",
        "web,BACKEND,3,1,2,UP,1,50,7,,,,,",
    )
    other = ("web,one,1,0,0,MAINT (via a/b),0,4,0,,,10.0.0.11:8080,9,", "web,BACKEND,1,0,0,UP,1,50,1,,,,,")
    answers = {
        "a": parsed_output(*good),
        "b": parsed_output(*other, written=1100),
        "c": parsed_output(*good),
        "d": Unreachable("d"),
    }
    state = build_state(answers, {"10.0.0.11": "node1", "fd00::12": "node2"})
    assert [(host.version, host.running, host.needs_reload, bool(host.error)) for host in state.hosts] == [
        ("2.6.12", True, False, False),
        ("2.6.12", True, True, False),
        ("2.6.12", True, False, False),
        ("", False, False, True),
    ]
    assert state.hosts[0].raw_config == FILE
    web, old = state.balancers
    one, two, new = web.servers
    assert (web.sessions, web.rate, web.errors) == (7, 15, 6)
    assert (one.node, one.status, one.check_status, one.differing_statuses) == (
        "node1",
        ServerStatus.UP,
        "L7OK 200",
        {"b": ServerStatus.MAINT},
    )
    assert (one.sessions, one.rate, one.errors, one.seconds_in_status, one.weight) == (7, 14, 6, 50.0, 1)
    assert (two.node, two.status, two.check_status, two.weight) == ("node2", ServerStatus.DOWN, "L4CON", 5)
    assert (new.status, new.weight) == (ServerStatus.NOT_LOADED, None)
    assert (old.line, old.servers[0].address, old.servers[0].status) == (0, "10.0.0.14:80", ServerStatus.UNCHECKED)


def test_traffic_is_summed_over_nodes() -> None:
    head = "# pxname,svname,scur,stot,bin,bout,econ,eresp,rate,hrsp_5xx,req_tot,ctime,rtime,status,"
    info = INFO + "CurrConns: 5\nMaxconn: 2000\nConnRate: 3\nIdle_pct: 97\n"

    def reading(*rows: str) -> HaproxyReading:
        output = "\n".join((info, head, *rows, "", "")).encode()
        return parse_reading("node1", Result(0, output_part("said", output).decode()))

    first = reading("web,one,1,9,100,1000,1,1,4,2,6,1,19,UP,", "web,BACKEND,1,9,100,1000,1,1,4,3,6,1,19,UP,")
    other = reading("web,BACKEND,2,2,50,500,0,0,1,0,2,0,60,UP,", "smb,BACKEND,3,7,8,9,0,0,2,,,4,0,UP,")
    state = build_state({"a": first, "b": other, "c": Unreachable("c")}, {})
    web, smb = state.balancers
    assert (web.requests, web.failed, web.bytes_in, web.bytes_out) == (8, 3, 150, 1500)
    assert web.response == 30  # six requests took 20 ms, and two took 60 ms
    assert (smb.requests, smb.response) == (7, 4)
    assert (web.servers[0].requests, web.servers[0].errors) == (6, 2)
    assert [host.load for host in state.hosts] == [HaproxyLoad(4, 5, 2000, 3, 97), HaproxyLoad(3, 5, 2000, 3, 97), None]


def test_pending_config_and_rollback_reason_are_parsed() -> None:
    more = output_part("trial", b"100 280 0abc Add a server\n") + output_part(
        "reverted", b"lost web/one web/two\nWrong port\n"
    )
    (host,) = build_state({"a": parsed_output(more=more)}, {}).hosts
    assert host.pending_config == PendingConfig("Add a server", 100.0, 280.0)
    assert host.rollback_message == "“Wrong port” was rolled back: it caused web/one, web/two to go down."


def test_node_without_haproxy_and_malformed_output() -> None:
    (host,) = build_state({"a": parse_reading("a", Result(0, ""))}, {}).hosts
    assert (host.version, host.running, host.raw_config) == ("", False, b"")
    with pytest.raises(UnexpectedOutput):
        parse_reading("a", Result(0, "@trial 5\nnever\n"))


@pytest.mark.parametrize("result", [Result(0, "@vrrp \n\n@links 2\n[]\n"), Result(0, "@vrrp 90\ninc"), Result(255, "")])
def test_truncated_output_is_not_mistaken_for_missing_keepalived(result: Result) -> None:
    with pytest.raises(UnexpectedOutput):
        parse_reading("a", result)


@pytest.mark.parametrize(
    ("said", "why"),
    [
        (
            "[NOTICE] (1) : x\n[ALERT]    (1) : config : parsing [/etc/h.cfg:24] : unknown keyword 'a'",
            "line 24: unknown",
        ),
        ("[ALERT] 3/5 (1) : Starting proxy web: cannot bind socket [0.0.0.0:80]", "Starting proxy web: cannot bind"),
        ("", "no reason given"),
    ],
)
def test_first_alert_is_reported_as_reason(said: str, why: str) -> None:
    error = commands.rejection_error("node1", commands.confirm_config(), Result(5, "", said))
    assert f"node1: HAProxy rejected the new configuration: {why}" in str(error)
    assert error.hint == "The old configuration is still active."


def test_port_in_use_error_has_advice() -> None:
    output = (
        "[ALERT]    (59) : Binding [/etc/haproxy/haproxy.cfg:26] for proxy smb: cannot bind (Address already in use)"
    )
    error = commands.rejection_error("node1", commands.confirm_config(), Result(6, "", output))
    assert str(error).endswith("line 26: cannot bind (Address already in use)")
    assert "Choose another port" in error.hint


@needs_linux("the tools of a node")
@pytest.mark.parametrize("logged", ["[WARNING] (7) : Loading failure!", "[NOTICE] (7) : Failed to load worker!"])
def test_failed_reload_is_detected_in_journal_before_and_after_haproxy_3_1(logged: str) -> None:
    """If the failure were missed, the stubbed hand-over would wait for the new worker until the test times out."""
    function = re.search(
        r"^reload\(\) \{.*?^\}", resource_text("balancer", "haproxy_config.sh"), re.MULTILINE | re.DOTALL
    )
    stand_ins = (
        "query_haproxy() { :; }; journalctl() { :; }; systemctl() { :; }; perl() { exec sleep 300; }; "
        'log_since_reload() { echo "$0"; }'
    )
    assert function
    assert subprocess.run(["sh", "-c", f"{stand_ins}\n{function[0]}\nreload", logged], timeout=120).returncode == 143


@pytest.mark.parametrize("status", [6, 14, 15])
def test_error_for_a_non_local_address_names_the_kernel_setting(status: int) -> None:
    output = (
        "[ALERT]    (59) : Binding [/etc/haproxy/haproxy.cfg:26] for proxy web: "
        "cannot bind socket (Cannot assign requested address) for [10.20.0.100:80]"
    )
    error = commands.rejection_error("node1", commands.start(), Result(status, "", output))
    assert "net.ipv4.ip_nonlocal_bind=1" in error.hint
