"""Output from login scripts never ends up in a command's result. Runs against a real OpenSSH server."""

from collections.abc import Iterator
from unittest.mock import Mock

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.job import Job
from nasclustergui.core.threads import WakeupEvent
from nasclustergui.remote.sampler import sample_once
from nasclustergui.remote.ssh.login_output import BEGIN_MARKER, LoginOutputFilter
from nasclustergui.remote.ssh.login_shell import ProcessProbe
from nasclustergui.remote.ssh.node import SshNode
from tests.bench.local_sshd import SSHD, local_sshd
from tests.support.platforms import needs_login_shell
from tests.support.ssh_server import wait_for
from tests.unit.remote.ssh.test_persistent_shell import node_of

pytestmark = [pytest.mark.skipif(SSHD is None, reason="needs OpenSSH"), needs_login_shell()]
BOTH = Command(("sh", "-c", "echo out; echo err >&2"), needs_root=False)


@pytest.fixture(scope="module", params=["echo Welcome", "printf hello"], ids=["a line", "no line end"])
def node(request: pytest.FixtureRequest) -> Iterator[SshNode]:
    greeting = f'ForceCommand {request.param}; {request.param} >&2; eval "$SSH_ORIGINAL_COMMAND"\n'
    with local_sshd(greeting) as sshd, node_of(sshd) as ssh_node:
        yield ssh_node


def test_removed_from_commands_and_queries(node: SshNode) -> None:
    assert node.run(BOTH) == node.run(BOTH.as_side_effect_free()) == Result(0, "out\n", "err\n")


def test_removed_from_stream(node: SshNode) -> None:
    handler = Mock(to_send=bytes)
    assert node.stream(BOTH, handler, Job("t")) == Result(0, "", "err\n")
    handler.received.assert_called_once_with(b"out\n")


def test_removed_from_samples(node: SshNode) -> None:
    assert sample_once(node).uptime > 0


def test_removed_from_terminal_status_query(node: SshNode) -> None:
    node.run(BOTH)
    watch = ProcessProbe(node.link.current_transport(), WakeupEvent())
    answers = []
    wait_for(lambda: watch.send_request() or answers.append(watch.poll_reply()) or answers[-1] is not None)
    assert "Welcome" not in answers[-1]
    assert "hello" not in answers[-1]


def test_output_of_forced_command_is_kept() -> None:
    with local_sshd("ForceCommand echo This account is not available.; false\n") as sshd, node_of(sshd) as node:
        assert node.run(BOTH) == node.run(BOTH.as_side_effect_free()) == Result(1, "This account is not available.\n")


def test_marker_split_across_reads_and_repeated_in_output() -> None:
    greeting = LoginOutputFilter()
    whole = b"hello" + BEGIN_MARKER + b"own " + BEGIN_MARKER
    assert b"".join(greeting.strip(whole[n : n + 1]) for n in range(len(whole))) == b"own " + BEGIN_MARKER
