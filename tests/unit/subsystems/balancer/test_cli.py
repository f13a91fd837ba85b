"""`balancer …`: the output and the plans that run. Commands for the nodes are only recorded."""

import json
from dataclasses import replace
from importlib import import_module
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.console import plan_command
from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import InvalidInput, NotFound
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.profile import Environment
from nasclustergui.execution.executor import Executor
from nasclustergui.local.audit import AuditEntry
from nasclustergui.subsystems.balancer import cli, commands
from nasclustergui.subsystems.balancer.model import BalancerState, Certificate
from tests.recorded.balancer_troubles import with_host
from tests.support.balancer_scenes import FILE, PROFILE, busy, drifted, pending_confirmation
from tests.support.parsers import subsystem_parser
from tests.support.platforms import needs_posix


class FakeSession:
    """A fake that serves as session, manager and audit log for the handlers."""

    def __init__(self) -> None:
        self.profile = replace(PROFILE, environment=Environment.LAB)
        self.user = "tester"
        self.nodes = self
        self.state = busy()
        self.ran: list[tuple[str, Command]] = []
        self.executor = Executor({"balancer": self}, self, self.profile)  # type: ignore[arg-type]

    def require_manager(self, _service: object) -> FakeSession:
        return self

    def connect_all(self) -> None:
        """Nothing to connect to."""

    def read_once(self, job: Job) -> BalancerState:
        return self.state

    read_for_plan = read_once

    def list_config_versions(self, job: Job) -> tuple[commands.ConfigVersion, ...]:
        return (commands.ConfigVersion("abc123", 1000.0, "Create load balancer dav"),)

    def read_config_version(self, name: str, job: Job) -> bytes:
        return FILE + f"# {name}\n".encode()

    def write(self, entry: AuditEntry) -> None:
        """Discard the entry; the audit log has its own tests."""

    def check_precondition(self, step: Step, job: Job) -> None:
        """Accept every step."""

    wait_for_task = check_precondition

    def verify(self, condition: Postcondition, step: Step, job: Job) -> str:
        """Accept every postcondition; the verifiers have their own tests."""
        return ""

    def read_certificates(self, paths: list[str], job: Job) -> tuple[Certificate, ...]:
        return tuple(Certificate("node1", path, expires=86400.0) for path in paths)

    def run(self, node: str, command: Command, job: Job) -> Result:
        self.ran.append((node, command))
        return Result(0, "")


@pytest.fixture(autouse=True)
def no_terminal(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(plan_command, "is_interactive", lambda: False)


@pytest.fixture
def session() -> FakeSession:
    return FakeSession()


def run(session: Any, line: str) -> Exit:
    options = subsystem_parser(cli.add).parse_args(line.split())
    module, _colon, function = options.handler.partition(":")
    return Exit(getattr(import_module(module), function)(session, options))


def test_list_and_show_commands(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    def output() -> str:
        return " ".join(capsys.readouterr().out.split())

    assert run(session, "list") is Exit.OK
    assert "web-ui 10.20.0.100:8080 http 2/3 1,214 38/s 12" in output()
    run(session, "show web-ui")
    assert "node3 10.20.0.13:8080 down L7STS 503" in output()
    run(session, "show smb --json")
    smb = json.loads(capsys.readouterr().out)
    assert (smb["mode"], smb["servers"][2]["standing"]) == ("tcp", "drain")
    run(session, "vip list")
    assert "10.20.0.100/24 51 node2" in output()
    with pytest.raises(NotFound):
        run(session, "show ftp")


def test_runtime_changes_go_to_every_haproxy_node(session: FakeSession) -> None:
    assert run(session, "drain web-ui node1 --yes") is Exit.OK
    tell = commands.send_to_socket("set server web-ui/node1 state drain")
    assert session.ran == [(node, tell) for node in PROFILE.balancers]
    run(session, "weight web-ui node1 10 --yes")
    assert session.ran[-1][1] == commands.send_to_socket("set server web-ui/node1 weight 10")


def test_create_uses_given_options(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    line = "create dav --bind 10.20.0.100:8090 --server node1=10.20.0.11:8090 --check /health --timeout server=5m"
    assert run(session, f"{line} --dry-run --json") is Exit.OK
    assert not session.ran
    assert json.loads(capsys.readouterr().out)["plan"]["title"] == "Create load balancer dav"
    run(session, f"{line} --yes")
    file = session.ran[0][1].stdin.decode()
    for text in ("bind 10.20.0.100:8090", "server node1 10.20.0.11:8090", "/health", "timeout server 5m"):
        assert text in file
    with pytest.raises(InvalidInput, match="node1"):
        run(session, "create dav --bind :8090 --server node1 --yes")


def test_preset_prints_its_limitations(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    for address in ("10.20.0.101", "10.20.0.101:2049"):
        run(session, f"create nfs --preset nfs --bind {address} --yes")
        assert "bind 10.20.0.101:2049" in session.ran.pop(0)[1].stdin.decode()
        session.ran.clear()
    assert capsys.readouterr().err


def test_change_keeps_unspecified_settings(session: FakeSession) -> None:
    run(session, "set web-ui --balance leastconn --yes")
    file = session.ran[0][1].stdin.decode()
    assert "balance leastconn" in file
    assert "option httpchk GET /health" in file
    assert "# the web interface of the NAS" in file


def test_persistence_and_redirect_can_be_disabled(session: FakeSession) -> None:
    run(session, "set web-ui --sticky cookie --certificate /a.pem --bind :80 --bind :443 --redirect --dry-run")
    run(session, "set web-ui --sticky no --no-redirect --balance leastconn --yes")
    assert b"redirect" not in session.ran[0][1].stdin


def test_automatic_rollback_is_reported(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    session.state = with_host(
        session.state, "node2", rollback_message="“x” was rolled back: it was not confirmed in time."
    )
    run(session, "list")
    assert "not confirmed in time" in capsys.readouterr().err


def test_confirm_and_rollback_commands(session: FakeSession) -> None:
    session.state = pending_confirmation(1000.0)
    run(session, "confirm --yes")
    run(session, "rollback --yes")
    assert [command for _node, command in session.ran] == [commands.confirm_config()] * 3 + [
        commands.revert_config()
    ] * 3


def test_drift_is_shown_and_resolved(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    assert run(session, "drift") is Exit.OK
    session.state = drifted()
    assert run(session, "drift") is Exit.FAILED
    assert "+# by hand" in capsys.readouterr().out
    run(session, "drift --json")
    assert json.loads(capsys.readouterr().out) == {"differing": ["node3"], "stale": []}
    run(session, "drift --from node1 --yes")
    assert {node for node, _command in session.ran} == {"node3"}


def test_failover_test_result_is_printed(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    session.wait_for_task = lambda step, job: job.set_result_summary("No answer for 2 s.", {"seconds": 2.0})  # type: ignore[method-assign]
    assert run(session, "vip test-failover VI_51 --yes --json") is Exit.OK
    assert json.loads(capsys.readouterr().out)["result"] == {"seconds": 2.0}
    run(session, "vip test-failover VI_51 --yes")
    assert "No answer for 2 s.\nDone." in capsys.readouterr().out
    assert [node for node, _command in session.ran] == ["node2", "node2"]


def test_previous_configuration_is_restored(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    run(session, "version list --json")
    assert json.loads(capsys.readouterr().out) == [{"id": "abc123", "at": 1000.0, "title": "Create load balancer dav"}]
    run(session, "restore abc123 --yes")
    assert session.ran[0][1].stdin == FILE + b"# abc123\n"


def test_plan_warns_of_expired_certificate(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    run(session, "set web-ui --certificate /etc/ssl/old.pem --dry-run")
    assert "Certificate /etc/ssl/old.pem expired" in capsys.readouterr().out


def test_haproxy_is_stopped_and_started(session: FakeSession) -> None:
    run(session, "stop node1 --yes")
    session.state = with_host(session.state, "node1", running=False)
    run(session, "start node1 --yes")
    assert session.ran == [("node1", commands.stop()), ("node1", commands.start())]


def test_statistics_commands(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    run(session, "queue list --json")
    assert json.loads(capsys.readouterr().out)[0]["servers"][0]["sessions"] == 1118
    session.state = with_host(
        replace(busy(), certificates=(Certificate("node1", "/a.pem", 0.0),)), "node2", running=False
    )
    run(session, "certificate list")
    printed = capsys.readouterr()
    assert "/a.pem node1 — Expired" in " ".join(printed.out.split())
    assert "HAProxy is not running on node2." in printed.err
    run(session, "frontend list --json")
    assert json.loads(capsys.readouterr().out) == []


@needs_posix("POSIX paths and file modes")
def test_configuration_with_masked_secrets_is_not_applied(
    session: FakeSession, capsys: pytest.CaptureFixture[str], tmp_path: Path
) -> None:
    text = FILE + b"    stats auth admin:opensesame\n"
    file = tmp_path / "edited.cfg"
    session.state = replace(busy(), hosts=tuple(replace(host, raw_config=text) for host in busy().hosts))
    run(session, "config show")
    file.write_text(capsys.readouterr().out)
    assert "listen smb" in file.read_text()
    assert "opensesame" not in file.read_text()
    with pytest.raises(InvalidInput, match="masked secrets"):
        run(session, f"config apply {file} --yes")
    run(session, "config show --reveal")
    file.write_text(capsys.readouterr().out + "# edited\n")
    assert run(session, f"config apply {file} --yes") is Exit.OK
    assert session.ran[0][1].stdin == text + b"# edited\n"


def test_preset_adds_its_port_to_an_ipv6_address(session: FakeSession) -> None:
    run(session, "create nfs --preset nfs --bind [fd00::1] --yes")
    assert "bind [fd00::1]:2049" in session.ran[0][1].stdin.decode()


@pytest.mark.parametrize("fault", [{"error": "node3 is not responding."}, {"running": False}])
def test_drift_does_not_vouch_for_an_unchecked_node(
    session: FakeSession, capsys: pytest.CaptureFixture[str], fault: dict[str, object]
) -> None:
    hosts = tuple(replace(host, **fault) if host.node == "node3" else host for host in session.state.hosts)
    session.state = replace(session.state, hosts=hosts)
    run(session, "drift")
    output = capsys.readouterr()
    assert "All HAProxy nodes" not in output.out
    assert "node3" in output.err
