"""Remembers which vantage points have reached which services, to tell an outage from a closed network."""

import json
import threading
from collections.abc import Collection, Iterable
from contextlib import suppress
from functools import cached_property
from pathlib import Path

from nasclustergui.core.clock import wall_time
from nasclustergui.local.files import DEFAULT_MAX_FILE_BYTES, read_limited, write_private
from nasclustergui.local.paths import probes_dir

# Seconds for which a closed service must stay open to count as reached. A node's firewall ends before its services do.
LASTING_OPENING = 600.0

Pair = tuple[str, str]  # A vantage point and a service


def workstation_name(address: str) -> str:
    """Name the workstation as a vantage point. With another address, it has moved to another network."""
    return f"workstation at {address}"


class ReachedServices:
    """The pairs of vantage point and service for one cluster. Thread-safe.

    It follows what other processes write to the file. If that is damaged or cannot be written, only what this process
    has seen is known.
    """

    def __init__(self, cluster: str) -> None:
        self._cluster = cluster
        self._lock = threading.Lock()
        self._reached: set[Pair] = set()
        self._closed: dict[Pair, float] = {}  # The Unix time since which it has been open after all, or 0.
        self._file_version: tuple[int, ...] = ()

    def __contains__(self, pair: Pair) -> bool:
        with self._lock:
            self._refresh()
            return pair in self._reached

    def note(self, *, opened: Collection[Pair], closed: Collection[Pair]) -> None:
        """Record one round of probes. What is known to be closed counts as reached only after a lasting opening."""
        now = wall_time()
        with self._lock:
            self._refresh()
            earlier = (set(self._reached), dict(self._closed))
            self._closed.update((pair, 0.0) for pair in closed if pair not in self._reached)
            for pair in opened:
                if self._closed.get(pair) == 0.0:
                    self._closed[pair] = now
                if pair not in self._closed or now - self._closed[pair] >= LASTING_OPENING:
                    self._closed.pop(pair, None)
                    self._reached.add(pair)
            if (self._reached, self._closed) != earlier:
                self._save()

    def replace_services(self, vantage: str, prefix: str, services: Iterable[str]) -> None:
        """Replace those services of the vantage point whose names start with the prefix."""
        wanted = {(vantage, service) for service in services}
        with self._lock:
            self._refresh()
            earlier = {pair for pair in self._reached if pair[0] == vantage and pair[1].startswith(prefix)}
            if earlier != wanted:
                self._reached = (self._reached - earlier) | wanted
                self._save()

    def forget(self) -> None:
        """Forget everything, such as after a firewall has been closed on purpose."""
        with self._lock:
            self._refresh()
            self._reached = set()
            self._closed = {}
            self._save()

    @cached_property
    def _file(self) -> Path:
        return probes_dir(self._cluster) / "reached.json"

    def _refresh(self) -> None:
        """Load the file if it has been replaced."""
        with suppress(OSError, ValueError, TypeError, KeyError, AttributeError, RecursionError):
            status = self._file.stat()
            version = (status.st_ino, status.st_mtime_ns, status.st_size)
            if version == self._file_version:
                return
            self._file_version = version
            data = json.loads(read_limited(self._file, DEFAULT_MAX_FILE_BYTES))
            closed = {_parse_pair(entry): float(entry["open_since"]) for entry in data.get("closed", ())}
            self._reached = set(map(_parse_pair, data["reached"]))
            self._closed = closed

    def _save(self) -> None:
        reached = [{"from": vantage, "service": service} for vantage, service in sorted(self._reached)]
        closed = [
            {"from": vantage, "service": service, "open_since": since}
            for (vantage, service), since in sorted(self._closed.items())
        ]
        with suppress(OSError):
            write_private(self._file, json.dumps({"reached": reached, "closed": closed}, indent=1))


def _parse_pair(entry: dict[str, object]) -> Pair:
    return str(entry["from"]), str(entry["service"])
