"""The real Alertmanager sends the report and the heartbeat to their own receivers, and to no others."""

import json
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest

from nasclustergui.core.plan import Step
from nasclustergui.subsystems.monitoring.alerts.alertmanager_config import render_alertmanager_config
from nasclustergui.subsystems.monitoring.model import NamedReceiver, ReceiverKind, Receivers, SeverityFilter
from nasclustergui.subsystems.monitoring.parse import parse_alerts
from nasclustergui.subsystems.monitoring.report.rules import routine_rules
from nasclustergui.subsystems.monitoring.report.steps import call_heartbeat_step, send_report_step
from tests.support.etcd_cluster import free_ports, wait_for
from tests.unit.subsystems.monitoring.report.histories import HEALTHY
from tests.unit.subsystems.monitoring.report.servers import (
    CallHandler,
    MailHandler,
    Sink,
    alertmanager,
    get,
    needs_programs,
    prometheus,
    sink,
)

pytestmark = [needs_programs, pytest.mark.extended]


@pytest.fixture
def mail() -> Iterator[Sink]:
    with sink(MailHandler) as server:
        yield server


@pytest.fixture
def web() -> Iterator[Sink]:
    with sink(CallHandler) as server:
        yield server


def receivers_at(mail: Sink, web: Sink, heartbeat_path: str = "/ping") -> Receivers:
    named = (
        NamedReceiver("on-call", ReceiverKind.EMAIL, SeverityFilter.CRITICAL, "night@example.org"),
        NamedReceiver("again", ReceiverKind.EMAIL, recipient="anna@example.org"),
        NamedReceiver("hook", ReceiverKind.WEBHOOK, url=f"http://{web.address}/alerts"),
    )
    return Receivers(
        ("anna@example.org",),
        mail.address,
        "nas@example.org",
        tls=False,
        named=named,
        weekly_report=True,
        heartbeat_url=f"http://{web.address}{heartbeat_path}",
        cluster_name="Büro {{ x }}",
    )


def run_step(step: Step, port: int) -> subprocess.CompletedProcess[bytes]:
    argv = [argument.replace("/127.0.0.1/9093", f"/127.0.0.1/{port}") for argument in step.command.argv]
    return subprocess.run(argv, input=step.command.stdin, capture_output=True, check=False)


@pytest.mark.parametrize("is_central_on", [True, False])
def test_pair_sends_one_report_and_a_heartbeat(tmp_path: Path, mail: Sink, web: Sink, is_central_on: bool) -> None:
    receivers = receivers_at(mail, web)
    groups = [group | {"interval": "1s"} for group in routine_rules(receivers)]
    groups[0]["rules"][0] |= {"expr": "vector(1)", "for": "0s"}
    config = render_alertmanager_config(receivers, "node1")
    central, standby, *gossip = free_ports(4)
    nodes = {standby: tuple(gossip), central: tuple(reversed(gossip))} if is_central_on else {standby: tuple(gossip)}
    with ExitStack() as stack:
        for port, gossip_ports in nodes.items():
            stack.enter_context(alertmanager(tmp_path / f"alertmanager{port}", config, port, gossip_ports))
        for port in nodes:
            rules = json.dumps({"groups": groups}, ensure_ascii=False)
            server = stack.enter_context(prometheus(tmp_path / str(port), HEALTHY, rules, (central, standby)))
        wait_for(lambda: mail.mails and web.calls, 90)
        wait_for(lambda: all(len(get(port, "/api/v2/alerts")) == 2 for port in nodes))
        # The second in line has passed over the first report by the time that it sends a later one.
        for port in nodes:
            assert run_step(send_report_step("", f"later {port}", "text", 1), port).returncode == 0
        assert parse_alerts(get(server, "/api/v1/alerts")["data"], {}, "nas1") == ()
    report, *later = mail.mails
    assert [message["Subject"] for message in later] == [f"later {port}" for port in nodes]
    assert report["Subject"] == "Büro {{ x }}: weekly report: people can work; no risk to data found"
    assert report["To"] == "anna@example.org"
    (part,) = (part for part in report.walk() if not part.is_multipart())
    assert part.get_content_type() == "text/plain"
    assert part.get_payload(decode=True).startswith(b"Can people work? Yes.")
    assert set(web.calls) == {"/ping"}


@pytest.mark.parametrize(("path", "status"), [("/ping", 0), ("/unknown", 1)])
def test_first_call_tells_whether_the_url_works(tmp_path: Path, mail: Sink, web: Sink, path: str, status: int) -> None:
    (port,) = free_ports(1)
    with alertmanager(tmp_path, render_alertmanager_config(receivers_at(mail, web, path), "node1"), port):
        assert run_step(call_heartbeat_step(""), port).returncode == status
    assert web.calls == [path]
