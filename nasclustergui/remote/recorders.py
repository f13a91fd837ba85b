"""The interfaces through which connections report what they receive. `nasclustergui.recording` implements them.

A recording stores a cluster's responses in a file, so that they can be played back later.
"""

from collections.abc import Callable
from typing import TYPE_CHECKING, Protocol

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import NasError, StoreError
from nasclustergui.core.job import Job

if TYPE_CHECKING:
    from nasclustergui.remote.ssh.link import LinkInfo


class NodeRecorder(Protocol):
    """Records what the nodes send over SSH."""

    def record_result(self, node: str, command: Command, answer: Result | NasError) -> None:
        """Record a command's result or error."""

    def record_link(self, node: str, info: LinkInfo) -> None:
        """Record a change of the connection state."""

    def record_sample(self, node: str, reply: bytes, *, is_facts_reply: bool) -> None:
        """Record a reply of the metrics loop."""


class EtcdCallRecorder(Protocol):
    """Records the responses of etcd."""

    def start(self, read_extras: Callable[[Job], None]) -> None:
        """Start recording key changes, and call `read_extras` periodically to record further queries."""

    def record_call[T](self, request: str, call: Callable[[], T]) -> T:
        """Run `call`, record its result or error, and pass it on."""

    def record_key_read_outcome(self, error: StoreError | None) -> None:
        """Record that keys could be read, or why not."""
