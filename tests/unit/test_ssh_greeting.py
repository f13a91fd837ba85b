"""Login files that print something, against OpenSSH's own server: no answer has it."""

from __future__ import annotations

from collections.abc import Iterator
from unittest.mock import Mock

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.job import Job
from nasclustergui.remote.sampler import sample_once
from nasclustergui.remote.ssh.greeting import MARK, Greeting
from nasclustergui.remote.ssh.node import SshNode
from nasclustergui.remote.ssh.shell import ShellWatch
from nasclustergui.remote.waiting import Bell
from tests.bench.local_sshd import SSHD, local_sshd
from tests.unit.ssh_server import wait_for
from tests.unit.test_ssh_standing import node_of

pytestmark = pytest.mark.skipif(SSHD is None, reason="needs OpenSSH")
BOTH = Command(("sh", "-c", "echo out; echo err >&2"), root=False)


@pytest.fixture(scope="module", params=["echo Welcome", "printf hello"], ids=["a line", "no line end"])
def node(request: pytest.FixtureRequest) -> Iterator[SshNode]:
    greeting = f'ForceCommand {request.param}; {request.param} >&2; eval "$SSH_ORIGINAL_COMMAND"\n'
    with local_sshd(greeting) as sshd, node_of(sshd) as one:
        yield one


def test_changes_and_readings(node: SshNode) -> None:
    assert node.run(BOTH) == node.run(BOTH.as_reading()) == Result(0, "out\n", "err\n")


def test_a_stream(node: SshNode) -> None:
    talk = Mock(to_send=bytes)
    assert node.stream(BOTH, talk, Job("t")) == Result(0, "", "err\n")
    talk.received.assert_called_once_with(b"out\n")


def test_samples(node: SshNode) -> None:
    assert sample_once(node).uptime > 0


def test_the_look_at_a_terminal(node: SshNode) -> None:
    node.run(BOTH)
    watch, answers = ShellWatch(node.link.current(), Bell()), []
    wait_for(lambda: watch.ask() or answers.append(watch.answer()) or answers[-1] is not None)
    assert "Welcome" not in answers[-1]
    assert "hello" not in answers[-1]


def test_a_server_that_runs_something_else_is_heard() -> None:
    with local_sshd("ForceCommand echo This account is not available.; false\n") as sshd, node_of(sshd) as node:
        assert node.run(BOTH) == node.run(BOTH.as_reading()) == Result(1, "This account is not available.\n")


def test_a_mark_that_comes_byte_by_byte_and_one_in_the_answer() -> None:
    greeting, whole = Greeting(), b"hello" + MARK + b"own " + MARK
    assert b"".join(greeting.cut(whole[n : n + 1]) for n in range(len(whole))) == b"own " + MARK
