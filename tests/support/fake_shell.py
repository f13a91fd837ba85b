"""A fake shell for terminal tests: the test supplies its output, and its input is recorded."""

import threading
import time
from collections.abc import Callable

from nasclustergui.core.errors import NasError, Unreachable
from nasclustergui.core.profile import Environment, NodeProfile, Profile
from nasclustergui.core.threads import WakeupEvent

PROFILE = Profile(
    "office",
    tuple(NodeProfile(f"node{n}", f"10.77.0.1{n}") for n in (1, 2, 3)),
    environment=Environment.LAB,
)


class FakeProcessProbe:
    """Returns the process report in `FakeShell.process_report`."""

    def __init__(self, shell: FakeShell) -> None:
        self._shell = shell
        self.reply_pending = False

    def send_request(self) -> None:
        self.reply_pending = True

    def poll_reply(self) -> str | None:
        if not self.reply_pending:
            return None
        self.reply_pending = False
        return self._shell.process_report


class FakeShell:
    """Implements the part of `LoginShell` that a session uses."""

    def __init__(self, wakeup: WakeupEvent, user: str) -> None:
        self.wakeup = wakeup
        self.user = user
        self.process_report = "s 10 10\n"
        self.sizes: list[tuple[int, int]] = []
        self.typed = b""
        self.closed = self.connection_lost = False
        self.exit_status: int | None = None
        self.quiet_since = 0.0
        self._lock = threading.Lock()
        self._out = b""
        self._ended = False

    # ---- Called by the test

    def print(self, text: str | bytes) -> None:
        with self._lock:
            self._out += text.encode() if isinstance(text, str) else text
        self.wakeup.set()

    def end(self, status: int | None = 0, lost: bool = False) -> None:
        self.exit_status = status
        self.connection_lost = lost
        self._ended = True
        self.wakeup.set()

    # ---- Called by the session

    @property
    def last_received_at(self) -> float:
        return self.quiet_since or time.monotonic()

    @property
    def is_finished(self) -> bool:
        return self._ended and not self._out

    def read(self) -> bytes:
        with self._lock:
            data = self._out[: 1 << 15]
            self._out = self._out[1 << 15 :]
        return data

    def write(self, data: bytes) -> int:
        self.typed += data
        return len(data)

    def resize(self, columns: int, lines: int) -> None:
        self.sizes.append((columns, lines))

    def ping(self) -> None:
        pass

    def process_probe(self) -> FakeProcessProbe:
        return FakeProcessProbe(self)

    def connection_error(self) -> Unreachable:
        return Unreachable("node1", "the connection was lost")

    def drop_connection(self) -> None:
        self.end(None, lost=True)

    def close(self) -> None:
        self.closed = True


class FakeShells:
    """Implements `ShellOpener`. `opened` holds every shell that was opened."""

    def __init__(self, user: str = "root") -> None:
        self.user = user
        self.opened: list[FakeShell] = []
        self.refusal: NasError | None = None
        self.online = True
        self._listeners: list[Callable[[], None]] = []

    def open(self, node: str, columns: int, lines: int, wakeup: WakeupEvent) -> FakeShell:
        if self.refusal is not None:
            raise self.refusal
        shell = FakeShell(wakeup, self.user)
        shell.sizes.append((columns, lines))
        self.opened.append(shell)
        return shell

    def is_online(self, node: str) -> bool:
        return self.online

    def add_connection_listener(self, node: str, changed: Callable[[], None]) -> Callable[[], None]:
        self._listeners.append(changed)

        def forget() -> None:
            if changed in self._listeners:
                self._listeners.remove(changed)

        return forget

    def set_online(self, online: bool) -> None:
        self.online = online
        for changed in list(self._listeners):
            changed()
