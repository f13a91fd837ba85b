"""A terminal session: connects a shell, exchanges data with it, detects a lost connection and reconnects. No Qt.

Each session has its own thread, which reads in small slices and yields in between. It never reads more than SSH's
window holds, so a program with endless output blocks on the node and no buffer grows here.
"""

import threading
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace

from nasclustergui.core.bugs import log_bug
from nasclustergui.core.errors import LoginRefused, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.threads import WakeupEvent
from nasclustergui.core.units import short_time
from nasclustergui.remote.ssh.login_shell import LoginShell, ProcessProbe, ShellOpener, as_shell_error
from nasclustergui.subsystems.terminal.emulator.terminal import FEED_SLICE_BYTES, TerminalEmulator
from nasclustergui.subsystems.terminal.model import (
    ShellProcesses,
    TerminalPhase,
    TerminalProgram,
    TerminalStatus,
    parse_shell_processes,
)

# the thread sleeps for YIELD_SECONDS after working for MAX_BUSY_SECONDS
MAX_BUSY_SECONDS = 0.004
YIELD_SECONDS = 0.001
# seconds without a packet before a ping is sent, and until the node counts as not responding
PING_AFTER_SECONDS = 5.0
PING_TIMEOUT = 3.0
RECOVERY_TIMEOUT = 60.0  # seconds that an unresponsive shell gets to recover after the node's main connection is back
# seconds between two reads of the shell's processes
POLL_INTERVAL_AFTER_INPUT = 0.7
POLL_INTERVAL_VISIBLE = 2.0
POLL_INTERVAL_HIDDEN = 10.0
MAX_RECONNECT_DELAY = 30.0
# limits for bytes waiting to be sent
MAX_INPUT_BYTES = 1 << 24
MAX_REPLY_BYTES = 1 << 14


# Called with the event ("opened" or "closed"), node, user and exit status. If it raises NasError, no shell is opened.
AuditCallback = Callable[[str, str, str, int | None], None]


class TerminalSession:
    """A terminal and its shell on a node. All methods are thread-safe and return immediately.

    Attributes:
        terminal: The emulator that holds the screen contents.
        node: The node on which the shell runs.
        user: The login user, "" before the first login.
        status: The connection status.
        processes: What is running in the shell, None while unknown.
        visible: Whether the terminal is on screen, in which case its processes are polled more often.
        program: The program to run in place of each new login shell, if any. Set it before `start`.
        line_entered_at: The monotonic time at which the user last pressed Enter.
        last_output_at: The monotonic time of the last output.
    """

    def __init__(
        self,
        node: str,
        shell_opener: ShellOpener,
        on_change: Callable[[], None],
        record_audit: AuditCallback,
        size: tuple[int, int] = (80, 24),
    ) -> None:
        """Create the session.

        Its thread calls `on_change` whenever anything changes, and `record_audit` when a shell opens or closes.
        """
        self.node = node
        self.user = ""
        self.terminal = TerminalEmulator(*size, send_reply=self._queue_reply)
        self.status = TerminalStatus(since=time.time())
        self.processes: ShellProcesses | None = None
        self.visible = True
        self.program: TerminalProgram | None = None
        self.line_entered_at = self.last_output_at = 0.0
        self._shell_opener = shell_opener
        self._on_change = on_change
        self._record = record_audit
        self._wakeup = WakeupEvent()
        self._lock = threading.Lock()
        self._outbox = bytearray()
        self._pending_size: tuple[int, int] | None = None
        self._closed = self._reconnect_requested = False
        self._shell: LoginShell | None = None
        self._unsubscribe: Callable[[], None] = lambda: None
        self._thread = threading.Thread(target=self._run, name=f"terminal-{node}", daemon=True)

    def start(self) -> None:
        self._unsubscribe = self._shell_opener.add_connection_listener(self.node, self._wakeup.set)
        self._thread.start()

    def send(self, data: bytes) -> bool:
        """Queue input for the shell. Return False, and queue nothing, if it would exceed the buffer limit."""
        with self._lock:
            if len(self._outbox) + len(data) > MAX_INPUT_BYTES:
                return False
            self._outbox += data
        if b"\r" in data or b"\n" in data:
            self.line_entered_at = time.monotonic()
        self._wakeup.set()
        return True

    def _queue_reply(self, data: bytes) -> None:
        """Queue the emulator's reply to a terminal query. Replies are dropped during a flood of queries."""
        with self._lock:
            if len(self._outbox) < MAX_REPLY_BYTES:
                self._outbox += data

    def resize(self, columns: int, lines: int) -> None:
        if self.terminal.size() != (columns, lines):
            self.terminal.resize(columns, lines)
            self._pending_size = (columns, lines)
            self._wakeup.set()

    def reconnect(self) -> None:
        self._reconnect_requested = True
        self._wakeup.set()

    def close(self) -> None:
        self._closed = True
        self._unsubscribe()
        self._wakeup.set()

    def join(self, seconds: float) -> None:
        """Wait for the thread to end. Call `close` first."""
        if self._thread.is_alive():
            self._thread.join(seconds)

    @property
    def alive(self) -> bool:
        """Whether the shell exists or may still exist."""
        return self.status.phase in (TerminalPhase.OPEN, TerminalPhase.UNRESPONSIVE)

    # ---- Session thread

    def _run(self) -> None:
        delay = 0.0
        while not self._closed:
            started_at = time.monotonic()
            self._reconnect_requested = False
            if self._open():
                self._serve_shell()
                delay = 0.0 if time.monotonic() - started_at > MAX_RECONNECT_DELAY else max(1.0, 2 * delay)
            else:
                delay = max(1.0, 2 * delay)
            self._wait_to_connect(min(delay, MAX_RECONNECT_DELAY))
        self._set_phase(TerminalPhase.CLOSED)

    def _open(self) -> bool:
        self._set_phase(TerminalPhase.CONNECTING)
        try:
            self._pending_size = None
            shell = self._shell_opener.open(self.node, *self.terminal.size(), self._wakeup)
            self._record_opened(shell)
        except NasError as error:
            will_retry = self.status.shell_count > 0 and not isinstance(error, LoginRefused)
            self._set_phase(TerminalPhase.LOST if will_retry else TerminalPhase.FAILED, error)
            return False
        except Exception as error:  # a bug or a corrupt file: report it and keep the screen contents
            log_bug(error)
            self._set_phase(TerminalPhase.FAILED, as_shell_error(self.node, error))
            return False
        if self._closed:
            self._close_shell(shell)
            return False
        self._shell = shell
        self.user = shell.user
        with self._lock:
            self._outbox.clear()  # pending input was meant for the previous shell
            if self.program is not None:
                self._outbox += self.program.command_line()
        if self.status.shell_count:
            self.terminal.reset_for_new_shell(_("— new shell, {time} —").format(time=short_time(time.time())))
        now = time.time()
        self.processes = None
        self.line_entered_at = 0.0
        self.status = TerminalStatus(TerminalPhase.OPEN, now, shell_count=self.status.shell_count + 1, opened_at=now)
        self._on_change()
        return True

    def _record_opened(self, shell: LoginShell) -> None:
        """Record the new shell, and close it if that fails. Its input is never recorded."""
        try:
            self._record("opened", self.node, shell.user, None)
        except BaseException:
            shell.close()
            raise

    def _serve_shell(self) -> None:
        shell = self._shell
        assert shell is not None
        monitor = _ShellMonitor(self, shell)
        try:
            while not self._closed and not self._reconnect_requested:
                received = self._read(shell)
                self._write(shell)
                monitor.poll()
                if shell.is_finished:
                    self._on_shell_ended(shell)
                    return
                if not received:
                    self._wakeup.wait(monitor.sleep_seconds())
        finally:
            self._shell = None
            self._close_shell(shell)

    def _close_shell(self, shell: LoginShell) -> None:
        shell.close()
        with suppress(NasError):
            self._record("closed", self.node, shell.user, shell.exit_status)

    def _read(self, shell: LoginShell) -> bool:
        """Feed received data to the emulator in slices. Return whether there was any."""
        data = memoryview(shell.read())
        if not data:
            return False
        self.last_output_at = busy_since = time.monotonic()
        for offset in range(0, len(data), FEED_SLICE_BYTES):
            self.terminal.feed(data[offset : offset + FEED_SLICE_BYTES])
            self._on_change()
            if time.monotonic() - busy_since > MAX_BUSY_SECONDS:
                time.sleep(YIELD_SECONDS)  # release the GIL for the GUI thread
                busy_since = time.monotonic()
                self._write(shell)
        return True

    def _write(self, shell: LoginShell) -> None:
        size = self._pending_size
        self._pending_size = None
        if size is not None:
            shell.resize(*size)
        with self._lock:
            data = bytes(self._outbox)
        if data:
            sent = shell.write(data)
            with self._lock:
                del self._outbox[:sent]
            if 0 < sent < len(data):
                self._wakeup.set()

    def _on_shell_ended(self, shell: LoginShell) -> None:
        phase, error = (
            (TerminalPhase.LOST, shell.connection_error()) if shell.connection_lost else (TerminalPhase.ENDED, None)
        )
        self.processes = None
        self.status = replace(self.status, phase=phase, since=time.time(), exit_status=shell.exit_status, error=error)
        self._on_change()

    def _wait_to_connect(self, delay: float) -> None:
        """After a lost connection, wait at least `delay` seconds and until the node is back.

        After an exit, wait for the user.
        """
        deadline = time.monotonic() + delay
        while not (self._closed or self._reconnect_requested):
            auto_reconnect = self.status.phase is TerminalPhase.LOST
            remaining = deadline - time.monotonic()
            if auto_reconnect and remaining <= 0 and self._shell_opener.is_online(self.node):
                return
            self._wakeup.wait(max(remaining, 0.05) if auto_reconnect and remaining > 0 else None)

    def _set_phase(self, phase: TerminalPhase, error: NasError | None = None) -> None:
        if phase is TerminalPhase.CONNECTING and self.status.phase is TerminalPhase.LOST:
            return  # keep the time at which the connection was lost
        since = self.status.since if phase is self.status.phase else time.time()
        self.status = replace(self.status, phase=phase, since=since, error=error)
        self._on_change()

    def set_unresponsive(self, since: float | None) -> None:
        """Mark the node as not responding since a monotonic time, or as responding if None. Session thread only."""
        phase = TerminalPhase.OPEN if since is None else TerminalPhase.UNRESPONSIVE
        if self.alive and self.status.phase is not phase:
            age = 0.0 if since is None else time.monotonic() - since
            self.status = replace(self.status, phase=phase, since=time.time() - age)
            self._on_change()

    def set_processes(self, processes: ShellProcesses | None) -> None:
        """Update the processes that run in the shell. Session thread only."""
        if processes is not None and self.terminal.directory:
            processes = replace(processes, directories=(*processes.directories, self.terminal.directory))
        self.processes = processes
        self._on_change()

    def is_node_online(self) -> bool:
        """Return whether the application's main connection to the node is up."""
        return self._shell_opener.is_online(self.node)


class _ShellMonitor:
    """Periodically checks that the node responds and reads the shell's processes. Runs in the session thread."""

    def __init__(self, session: TerminalSession, shell: LoginShell) -> None:
        self._session = session
        self._shell = shell
        self._probe: ProcessProbe | None = None
        self._polled_at = self._requested_at = self._pinged_at = 0.0
        self._node_back_at: float | None = None

    def sleep_seconds(self) -> float:
        """Return how long the thread may sleep unless it is woken."""
        return 0.25 if self._session.visible else 1.0

    def poll(self) -> None:
        now = time.monotonic()
        self._check_liveness(now)
        if self._probe is not None and (text := self._probe.poll_reply()) is not None:
            processes = parse_shell_processes(text)
            self._session.set_processes(replace(processes, read_at=self._requested_at) if processes else None)
        if self._session.status.phase is TerminalPhase.OPEN and now - self._polled_at >= self._poll_interval():
            self._polled_at = now
            if self._probe is None:
                self._probe = self._shell.process_probe()
            elif not self._probe.reply_pending:
                self._requested_at = now
                self._probe.send_request()

    def _poll_interval(self) -> float:
        """Return the seconds between process polls, which are shorter at first and after a line was entered."""
        session = self._session
        if session.processes is None or session.line_entered_at > session.processes.read_at:
            return POLL_INTERVAL_AFTER_INPUT
        return POLL_INTERVAL_VISIBLE if session.visible else POLL_INTERVAL_HIDDEN

    def _check_liveness(self, now: float) -> None:
        last_packet = self._shell.last_received_at
        if last_packet >= self._pinged_at:
            self._session.set_unresponsive(None)
            self._node_back_at = None
            if now - last_packet >= PING_AFTER_SECONDS:
                self._pinged_at = now
                self._shell.ping()
        elif now - self._pinged_at >= PING_TIMEOUT:
            self._session.set_unresponsive(last_packet)
            self._abandon_if_stuck(now)

    def _abandon_if_stuck(self, now: float) -> None:
        """Abandon the shell if the node has been back for a long time but this connection has not recovered."""
        if not self._session.is_node_online():
            self._node_back_at = None
        elif self._node_back_at is None:
            self._node_back_at = now
        elif now - self._node_back_at >= RECOVERY_TIMEOUT:
            self._shell.drop_connection()
