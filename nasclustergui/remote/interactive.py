"""A long-lived process on a node that answers requests on its standard input."""

import threading
from collections.abc import Callable
from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.errors import Cancelled, CommandFailed, NasError
from nasclustergui.core.job import Job
from nasclustergui.core.threads import WakeupEvent
from nasclustergui.remote.node import Node

# A hung program would not notice the end of its input, nor `cat` the end of the program. Whichever ends first therefore
# ends the process group, which `timeout` (here without a limit) creates for the two.
_SUPERVISOR = ("timeout", "0", "sh", "-c", 'trap "exit 1" TERM; { cat; kill 0; } | { "$@"; kill 0; }', "sh")


class InteractiveProcess:
    """Starts the command in the background. No method blocks.

    `on_change` is called from another thread when there is new output or the process has ended.
    """

    def __init__(self, node: Node, command: Command, on_change: Callable[[], None]) -> None:
        self._on_change = on_change
        self._lock = threading.Lock()
        self._input = b""
        self._output = bytearray()
        self._error: NasError | None = None
        self._input_ready = WakeupEvent()
        self._job = Job("interactive process", unlisted=True)
        threading.Thread(target=self._run, args=(node, command), name=f"process on {node.name}", daemon=True).start()

    @property
    def has_ended(self) -> bool:
        return self._error is not None

    def send(self, request: bytes) -> None:
        with self._lock:
            self._input += request
        self._input_ready.set()

    def take_answer(self, is_complete: Callable[[bytearray], bool]) -> bytes | None:
        """Return the output since the last answer once it is complete. Raises NasError if the process has ended."""
        with self._lock:
            if is_complete(self._output):
                answer = bytes(self._output)
                self._output.clear()
                return answer
        if self._error is not None:
            raise self._error
        return None

    def close(self) -> None:
        self._job.cancel()

    def _run(self, node: Node, command: Command) -> None:
        supervised = replace(command, argv=(*_SUPERVISOR, *command.argv))
        try:
            result = node.stream(supervised, self, self._job, input_ready=self._input_ready)
        except Cancelled:
            return
        except NasError as error:
            self._error = error
        else:
            messages = (line for line in result.stderr.splitlines() if line != "Terminated")
            self._error = CommandFailed(node.name, str(command), result.status, "\n".join(messages))
        self._on_change()

    # ---- The `StreamHandler` protocol

    def received(self, data: bytes) -> None:
        with self._lock:
            self._output += data
        self._on_change()

    def to_send(self) -> bytes:
        with self._lock:
            request = self._input
            self._input = b""
        return request
