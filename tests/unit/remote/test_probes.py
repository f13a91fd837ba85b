"""The probes against real sockets and directories, in this process and in the program that runs on a node."""

import ast
import json
import os
import socket
import struct
import subprocess
import sys
import threading
from collections.abc import Callable, Iterator
from contextlib import ExitStack, suppress
from dataclasses import replace
from functools import partial
from pathlib import Path
from types import SimpleNamespace

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.job import Job
from nasclustergui.core.probes import FailureKind, Observation, Probe, ProbeOutcome, ProbeSite
from nasclustergui.core.resources import bundled_path
from nasclustergui.remote.probes import probe_from_node, probe_from_workstation
from tests.support.ssh_server import wait_for

needs_root = pytest.mark.skipif(sys.platform != "linux" or os.geteuid() != 0, reason="node probes run as root")
PATIENT = 20.0


@pytest.fixture
def serve() -> Iterator[Callable[..., dict[str, object]]]:
    """Return a function that starts a server for one request, and returns its address as a probe's arguments."""

    def answer(listener: socket.socket, respond: Callable[[bytes], bytes]) -> None:
        with suppress(OSError), listener.accept()[0] as connection:
            connection.sendall(respond(connection.recv(4096)))

    def start(respond: Callable[[bytes], bytes] | None) -> dict[str, object]:
        listener = stack.enter_context(socket.create_server(("127.0.0.1", 0)))
        if respond is not None:
            threading.Thread(target=answer, args=(listener, respond), daemon=True).start()
        return {"host": "127.0.0.1", "port": listener.getsockname()[1]}

    with ExitStack() as stack:
        yield start


def from_workstation(kind: str, arguments: dict[str, object], timeout: float = PATIENT) -> Observation:
    return probe_from_workstation([Probe(kind, "x", arguments)], timeout)[0]


def run_locally(command: Command, _job: Job, python: str = sys.executable) -> Result:
    done = subprocess.run((python, *command.argv[1:]), input=command.stdin, capture_output=True, check=False)
    return Result(done.returncode, done.stdout.decode(), done.stderr.decode())


def on_node(kind: str, timeout: float = PATIENT, run: Callable[..., Result] = run_locally, **arguments) -> Observation:
    probe = Probe(kind, "x", arguments, site=ProbeSite.NODE)
    return probe_from_node(SimpleNamespace(name="node1", run=run), [probe], timeout, Job("probe"))[0]


def rpc_reply(accept_status: int) -> Callable[[bytes], bytes]:
    return lambda call: struct.pack(">I4s5I", 2**31 + 24, call[4:8], 1, 0, 0, 0, accept_status)


@pytest.mark.parametrize(
    ("response", "failure"),
    [
        (b"HTTP/1.1 200 OK\r\n\r\n", None),
        (b"HTTP/1.0 404 Not Found\r\n\r\n", None),
        (b"HTTP/1.1 503 Service Unavailable\r\n\r\n", FailureKind.BAD_RESPONSE),
        (b"SSH-2.0-OpenSSH_9.2\r\n", FailureKind.BAD_RESPONSE),
        (b"", FailureKind.BAD_RESPONSE),
    ],
)
def test_http_needs_a_valid_response(serve, response: bytes, failure: FailureKind | None) -> None:
    assert from_workstation("network.http", serve(lambda _request: response)).failure is failure


@pytest.mark.parametrize(
    ("respond", "detail"),
    [
        (rpc_reply(0), ""),
        (rpc_reply(1), "RPC: program unavailable"),
        (lambda _call: b"HTTP", "The response is not RPC"),
    ],
)
def test_rpc_needs_an_accepted_reply(serve, respond, detail: str) -> None:
    seen = from_workstation("network.rpc", serve(respond) | {"program": 100003, "version": 4})
    assert (seen.succeeded, seen.detail) == (not detail, detail)


def test_an_open_port_is_not_enough(serve) -> None:
    assert from_workstation("network.http", serve(None), timeout=2.0).failure is FailureKind.NO_RESPONSE


def test_a_closed_port_is_unreachable() -> None:
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        address = {"host": "127.0.0.1", "port": unused.getsockname()[1]}
        assert from_workstation("network.http", address).failure is FailureKind.UNREACHABLE


def test_a_broken_probe_says_nothing_about_the_endpoint() -> None:
    assert from_workstation("network.http", {"wrong": 1}).outcome is ProbeOutcome.NOT_CHECKED


def test_a_node_without_python_is_not_checked() -> None:
    seen = on_node("files.access", run=lambda *_arguments: Result(127, "", "sh: 1: python3: not found"), path="/")
    assert (seen.outcome, seen.detail) == (ProbeOutcome.NOT_CHECKED, "Python 3 is not installed on node1.")


@needs_root
def test_access_is_checked_as_the_user() -> None:
    nobody = {"uid": 65534, "groups": [65534]}
    assert on_node("files.access", path="/tmp", **nobody).succeeded
    assert on_node("files.access", path="/usr", **nobody).failure is FailureKind.PERMISSION
    assert on_node("files.access", path="/usr", write=False, **nobody).succeeded
    assert on_node("files.access", path="/usr/no such directory").failure is FailureKind.MISSING


@needs_root
def test_only_the_holder_of_a_failover_volume_judges_its_directory(tmp_path: Path) -> None:
    def failure(mount: str, path: Path) -> FailureKind | None:
        return on_node("shares.holder_access", holder_mount=mount, path=str(path), users=[], write=False).failure

    assert failure("/proc", tmp_path) is None
    assert failure("/proc", tmp_path / "gone") is FailureKind.MISSING
    assert failure(str(tmp_path), tmp_path) is FailureKind.CANNOT_RUN


def test_a_round_trip_leaves_nothing_and_removes_what_a_crash_left(tmp_path: Path) -> None:
    reserved = tmp_path / "reserved"
    assert on_node("files.round_trip", directory=str(reserved)).failure is FailureKind.NOT_SET_UP
    reserved.mkdir()
    users_file = tmp_path / "report.txt"
    users_file.write_text("important")
    (reserved / f"probe-{os.uname().nodename}").symlink_to(users_file)
    assert on_node("files.round_trip", directory=str(reserved)).succeeded
    assert list(reserved.iterdir()) == []
    assert users_file.read_text() == "important"


@needs_root
def test_probes_do_not_pile_up_behind_a_hung_one(tmp_path: Path) -> None:
    """Opening a FIFO blocks like a hung mount does."""
    fifo = tmp_path / "fifo"
    os.mkfifo(fifo)
    starts = tmp_path / "starts"
    hang = f"\ndef hang(deadline, path):\n    open({str(starts)!r}, 'a').write('x')\n    open(path)\n"

    def run(command: Command, job: Job) -> Result:
        task = json.loads(command.stdin)
        task["modules"][-1][1] += hang
        return run_locally(replace(command, stdin=json.dumps(task).encode()), job)

    try:
        for _round in range(3):
            assert on_node("files.hang", 1.0, run, path=str(fifo)).failure is FailureKind.NO_RESPONSE
        wait_for(starts.exists)
        assert starts.read_text() == "x"
    finally:
        os.close(os.open(fifo, os.O_RDWR))


@pytest.mark.parametrize("path", sorted(bundled_path("probes").glob("*.py")), ids=lambda path: path.name)
def test_probes_need_only_the_standard_library(path: Path) -> None:
    tree = ast.parse(path.read_text("utf-8"))
    imported = {alias.name for node in ast.walk(tree) if isinstance(node, ast.Import) for alias in node.names}
    imported |= {node.module for node in ast.walk(tree) if isinstance(node, ast.ImportFrom)}
    packages = {name.partition(".")[0] for name in imported if not name.startswith("probe_")}
    assert packages - ({"nascluster_node"} if path.name == "collector.py" else set()) <= sys.stdlib_module_names


def test_the_probes_know_every_kind_of_failure() -> None:
    probe_from_workstation([Probe("network.tcp", "x")], PATIENT)
    assert {getattr(sys.modules["probe_runner"], kind.name) for kind in FailureKind} == set(FailureKind)


@needs_root
def test_only_a_few_probes_work_at_the_same_time(tmp_path: Path) -> None:
    script = 'mkdir "$0/$1"; ls "$0" | wc -l >> "$0.counts"; sleep 0.05; rmdir "$0/$1"'
    (tmp_path / "busy").mkdir()
    commands = (["sh", "-c", script, str(tmp_path / "busy"), str(number)] for number in range(40))
    probes = [Probe("programs.succeeds", "x", {"argv": argv}, site=ProbeSite.NODE) for argv in commands]
    observations = probe_from_node(SimpleNamespace(name="node1", run=run_locally), probes, 600, Job("x"))
    assert all(seen.succeeded for seen in observations)
    assert max(map(int, (tmp_path / "busy.counts").read_text().split())) <= 8 + 4


@needs_root
def test_settings_of_all_shares_are_read_with_one_testparm(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    sections = "[global]\n\n[Team]\n\tpath = /\n\n[closed]\n\tavailable = No\n"
    (tmp_path / "testparm").write_text(f'#!/bin/sh\necho run >> "$0.log"\nprintf "{sections}"\n')
    (tmp_path / "testparm").chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    arguments = ({"share": name, "checks_path": True, "checks_accounts": True} for name in ("team", "closed", "gone"))
    probes = [Probe("smb_settings.admit_clients", "x", each, site=ProbeSite.NODE) for each in arguments]
    run = partial(run_locally, python="/usr/bin/python3")  # Portable builds of Python lack `os.memfd_create`.
    observations = probe_from_node(SimpleNamespace(name="node1", run=run), probes, PATIENT, Job("x"))
    assert [seen.detail for seen in observations] == ["", "The share is not available", "Samba has no such share"]
    assert (tmp_path / "testparm.log").read_text() == "run\n"
