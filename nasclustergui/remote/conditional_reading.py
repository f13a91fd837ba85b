"""Skips an expensive reading while a cheap command shows that its result cannot have changed."""

import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import CommandTimeout, NodeError, SudoRefused
from nasclustergui.core.job import Job
from nasclustergui.remote.node import Node

MAX_AGE = 60.0  # seconds after which the full reading is repeated in any case


@dataclass(frozen=True)
class FullReading[T]:
    """A value and the node that provided it.

    Attributes:
        results: The commands that it was read with. They are recorded again whenever the value is confirmed.
        cacheable: False if the value depends on more than the checksum covers.
    """

    value: T
    node: str
    results: Mapping[Command, Result]
    cacheable: bool = True


@dataclass(frozen=True)
class _Checksum:
    """The output of the checksum command, which only counts for one connection to one node."""

    node: str
    connected_since: float
    text: str


@dataclass(frozen=True)
class _CachedReading[T]:
    reading: FullReading[T]
    checksum: _Checksum
    read_at: float
    is_stable: bool


class ChecksumCachedReader[T]:
    """Repeats a reading only if a checksum of its sources has changed or is unavailable. Thread-safe.

    A value may change between the checksum and the reading, and change back later. It is therefore reused only after
    two consecutive readings have had the same checksum and the same value.

    Args:
        checksum_command: Prints text that changes whenever the value does, and fails if it cannot tell.
        on_timeout: Receives the name of a node that did not respond to that command, so that the full reading can start
            on another node instead of waiting for this one again.
    """

    def __init__(self, checksum_command: Command, on_timeout: Callable[[str], None] = lambda _node: None) -> None:
        self._on_timeout = on_timeout
        self._checksum_command = replace(checksum_command, include_in_recording=False, read_only=True)
        self._cached: _CachedReading[T] | None = None
        self._refusing_nodes: set[str] = set()

    def read(self, node: Node, read_fully: Callable[[], FullReading[T]], job: Job) -> T:
        """Return the value that this node has just confirmed, or else call `read_fully` and pass on its errors."""
        checksum = self._read_checksum(node, job)
        cached = self._cached
        if cached is not None and cached.checksum != checksum:
            cached = None
        if cached is not None and cached.is_stable and time.monotonic() - cached.read_at < MAX_AGE:
            if node.recorder is not None:
                for command, result in cached.reading.results.items():
                    node.recorder.record_result(node.name, command, result)
            return cached.reading.value
        self._cached = None
        reading = read_fully()
        if checksum is not None and reading.cacheable and reading.node == node.name:
            is_stable = cached is not None and cached.reading.value == reading.value
            self._cached = _CachedReading(reading, checksum, read_at=time.monotonic(), is_stable=is_stable)
        return reading.value

    def invalidate_cache(self) -> None:
        """Make the next reading a full one."""
        self._cached = None

    def _read_checksum(self, node: Node, job: Job) -> _Checksum | None:
        if node.name in self._refusing_nodes:
            return None
        try:
            result = node.run(self._checksum_command, job)
        except SudoRefused:
            self._refusing_nodes.add(node.name)  # every further attempt would be logged on the node
            return None
        except CommandTimeout:
            self._on_timeout(node.name)
            return None
        except NodeError:
            return None
        if result.status or not result.stdout.strip():
            return None
        return _Checksum(node=node.name, connected_since=node.link.info.since, text=result.stdout)
