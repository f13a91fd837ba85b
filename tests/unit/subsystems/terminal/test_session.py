"""A terminal session with a fake shell: output, input, exits, lost connections, reconnects and the audit log."""

import threading
import time
from collections.abc import Callable, Iterator
from queue import Queue

import pytest

from nasclustergui.core.errors import AuditFailed, LoginRefused, Unreachable
from nasclustergui.core.threads import WakeupEvent
from nasclustergui.subsystems.terminal import manager
from nasclustergui.subsystems.terminal.emulator.terminal import FEED_SLICE_BYTES
from nasclustergui.subsystems.terminal.manager import TerminalSession
from nasclustergui.subsystems.terminal.model import TerminalPhase
from tests.support.fake_shell import FakeShell, FakeShells
from tests.support.ssh_server import WAIT, wait_for


class SessionHarness:
    """A session with its fake shells and its recorded audit events."""

    def __init__(self) -> None:
        self.shells = FakeShells()
        self.recorded: list[tuple[str, str, str, int | None]] = []
        self.changes = 0
        self.session = TerminalSession("node1", self.shells, self._on_change, self._record, (40, 8))  # type: ignore[arg-type]
        self.refusal: Exception | None = None

    def _on_change(self) -> None:
        self.changes += 1

    def _record(self, what: str, node: str, user: str, status: int | None) -> None:
        if self.refusal is not None:
            raise self.refusal
        self.recorded.append((what, node, user, status))

    def open(self) -> FakeShell:
        self.session.start()
        self.wait_for_phase(TerminalPhase.OPEN)
        return self.shells.opened[-1]

    def wait_for_phase(self, phase: TerminalPhase) -> None:
        wait_for(lambda: self.session.status.phase is phase)

    def text(self) -> list[str]:
        return [line.text for line in self.session.terminal.frame().lines if line.text.strip()]

    def sees(self, text: str) -> None:
        wait_for(lambda: any(text in line for line in self.text()))


@pytest.fixture
def harness() -> Iterator[SessionHarness]:
    harness = SessionHarness()
    yield harness
    harness.session.close()
    harness.session.join(5)


def test_output_input_replies_and_resizing(harness: SessionHarness) -> None:
    shell = harness.open()
    shell.print("hello\r\n\x1b[6n")
    harness.sees("hello")
    wait_for(lambda: shell.typed == b"\x1b[2;1R")
    assert harness.session.send(b"ls\r")
    wait_for(lambda: shell.typed.endswith(b"ls\r"))
    harness.session.resize(50, 9)
    wait_for(lambda: shell.sizes == [(40, 8), (50, 9)])
    assert harness.session.user == "root"
    assert harness.session.status.shell_count == 1


@pytest.mark.extended
def test_large_output_is_processed_in_slices(harness: SessionHarness, monkeypatch: pytest.MonkeyPatch) -> None:
    """The reader feeds one slice at a time, and here waits after each until this thread has taken a frame."""
    shell = harness.open()
    terminal = harness.session.terminal
    feed = terminal.feed
    fed: Queue[int] = Queue()
    looked = threading.Semaphore(0)

    def feed_and_wait(data: memoryview) -> None:
        feed(data)
        fed.put(len(data))
        looked.acquire(timeout=WAIT)

    monkeypatch.setattr(terminal, "feed", feed_and_wait)
    flood = "".join(f"\x1b[3{n % 8}mline {n}\x1b[0m\r\n" for n in range(60_000)) + "done"
    shell.print(flood)
    remaining = len(flood)
    while remaining:
        size = fed.get(timeout=WAIT)
        assert size <= FEED_SLICE_BYTES < len(flood) / 20  # the lock is only ever held for a small part
        terminal.frame()
        remaining -= size
        looked.release()
    assert [line.strip() for line in harness.text()[-2:]] == ["line 59999", "done"]
    assert len(terminal.lines()[1]) == 10_008


def test_reply_and_input_buffers_are_bounded(harness: SessionHarness) -> None:
    harness.open()
    shell = harness.shells.opened[0]
    shell.write = lambda data: 0  # type: ignore[method-assign]  # the node accepts no input
    shell.print("\x1b[6n" * 50_000)
    wait_for(lambda: not shell._out)
    assert len(harness.session._outbox) <= manager.MAX_REPLY_BYTES + 20
    assert not harness.session.send(b"x" * (manager.MAX_INPUT_BYTES + 1))


def test_exit_is_reported_and_new_shell_opens_only_on_request(harness: SessionHarness) -> None:
    shell = harness.open()
    shell.print("last words")
    shell.end(3)
    harness.wait_for_phase(TerminalPhase.ENDED)
    assert harness.session.status.exit_status == 3
    harness.sees("last words")
    time.sleep(0.1)
    assert len(harness.shells.opened) == 1
    harness.session.reconnect()
    wait_for(lambda: harness.session.status.shell_count == 2)
    harness.sees("last words")
    harness.sees("new shell")
    assert harness.recorded == [
        ("opened", "node1", "root", None),
        ("closed", "node1", "root", 3),
        ("opened", "node1", "root", None),
    ]


def test_lost_shell_is_replaced_when_the_node_is_back(harness: SessionHarness, monkeypatch: pytest.MonkeyPatch) -> None:
    shell = harness.open()
    harness.shells.online = False
    shell.end(None, lost=True)
    harness.wait_for_phase(TerminalPhase.LOST)
    harness.session.send(b"typed in vain\r")
    time.sleep(1.2)
    assert harness.session.status.shell_count == 1
    harness.shells.set_online(True)
    wait_for(lambda: harness.session.status.shell_count == 2)
    assert harness.shells.opened[1].typed == b""  # input for the old shell is discarded


def test_unresponsive_shell_is_abandoned_after_the_node_recovers(
    harness: SessionHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(manager, "PING_AFTER_SECONDS", 0.1)
    monkeypatch.setattr(manager, "PING_TIMEOUT", 0.1)
    monkeypatch.setattr(manager, "RECOVERY_TIMEOUT", 0.6)
    shell = harness.open()
    harness.shells.online = False
    shell.quiet_since = time.monotonic() - 1.0
    harness.session._wakeup.set()
    harness.wait_for_phase(TerminalPhase.UNRESPONSIVE)
    assert harness.session.alive
    shell.quiet_since = 0.0
    harness.wait_for_phase(TerminalPhase.OPEN)  # responding again, with the same shell
    shell.quiet_since = time.monotonic() - 1.0
    harness.wait_for_phase(TerminalPhase.UNRESPONSIVE)
    time.sleep(0.8)
    assert len(harness.shells.opened) == 1  # the entire node is offline, so the shell is not abandoned
    harness.shells.set_online(True)
    wait_for(lambda: harness.session.status.shell_count == 2)


def test_refused_login_is_reported_and_not_retried(harness: SessionHarness) -> None:
    harness.shells.refusal = LoginRefused("node1", "the password for root was rejected")
    harness.session.start()
    harness.wait_for_phase(TerminalPhase.FAILED)
    assert "password" in str(harness.session.status.error)
    harness.shells.set_online(True)
    time.sleep(0.2)
    assert harness.shells.opened == []
    harness.shells.refusal = None
    harness.session.reconnect()
    harness.wait_for_phase(TerminalPhase.OPEN)


def test_closing_while_connecting_is_recorded(harness: SessionHarness, monkeypatch: pytest.MonkeyPatch) -> None:
    def close_while_opening(_node: str, _columns: int, _lines: int, wakeup: WakeupEvent) -> FakeShell:
        harness.session.close()
        return FakeShell(wakeup, "root")

    monkeypatch.setattr(harness.shells, "open", close_while_opening)

    harness.session.start()
    harness.wait_for_phase(TerminalPhase.CLOSED)

    assert [event for event, *_details in harness.recorded] == ["opened", "closed"]


def test_no_shell_is_opened_without_an_audit_entry(harness: SessionHarness) -> None:
    harness.refusal = AuditFailed("The record of changes cannot be written.")
    harness.session.start()
    harness.wait_for_phase(TerminalPhase.FAILED)
    assert harness.shells.opened[0].closed
    assert isinstance(harness.session.status.error, AuditFailed)


def test_unexpected_error_while_connecting_is_reported(
    harness: SessionHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    harness.shells.refusal = Unreachable("node1")
    monkeypatch.setattr(harness.shells, "open", _raise(ZeroDivisionError()))
    harness.session.start()
    harness.wait_for_phase(TerminalPhase.FAILED)
    assert harness.session.status.error is not None


def _raise(error: Exception) -> Callable[..., object]:
    def fail(*_words: object) -> object:
        raise error

    return fail


def test_running_processes_are_polled(harness: SessionHarness, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(manager, "POLL_INTERVAL_VISIBLE", 0.1)
    shell = harness.open()
    wait_for(lambda: harness.session.processes is not None)
    assert harness.session.processes is not None
    assert harness.session.processes.program_names == ()
    shell.process_report = "s 10 20\np 20 vi\nd /bricks/d1\n"
    wait_for(lambda: harness.session.processes is not None and harness.session.processes.foreground == "vi")
    shell.process_report = ""  # the node cannot report its processes
    wait_for(lambda: harness.session.processes is None)


def test_closing_ends_the_thread(harness: SessionHarness) -> None:
    shell = harness.open()
    harness.session.close()
    harness.session.join(5)
    assert harness.session.status.phase is TerminalPhase.CLOSED
    assert shell.closed
    assert harness.recorded[-1][0] == "closed"
