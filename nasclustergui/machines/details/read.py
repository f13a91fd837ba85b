"""Read the details of machines and cache the latest result of each. Call from worker threads; failures raise."""

import threading
from collections.abc import Callable, Iterable
from dataclasses import replace
from functools import partial

from nasclustergui.core.clock import collect_response_timestamps, wall_time
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.machines.details import parse, scripts
from nasclustergui.machines.details.model import MachineDetails
from nasclustergui.machines.joining.read import measure_clock
from nasclustergui.remote.node import Node, Nodes

UPDATES_MAX_AGE = 900.0  # seconds; apt uses seconds of CPU time, and its lists only change once a day
FAILED_UPDATES_MAX_AGE = 60.0


class MachineInspector:
    """Reads and caches the details of all nodes of a cluster. Thread-safe."""

    def __init__(self, nodes: Nodes) -> None:
        self._nodes = nodes
        self._lock = threading.Lock()
        self._details: dict[str, MachineDetails] = {}

    def cached_details(self, name: str) -> MachineDetails | None:
        """Return the node's cached details, however old, or None. Does no I/O."""
        with self._lock:
            return self._details.get(name)

    def clear_cache(self) -> None:
        with self._lock:
            self._details.clear()

    def read_facts(self, name: str, job: Job) -> None:
        """Read hardware, disks, network, software and clock. Raises NasError, in which case older values are kept."""
        self._read_and_store(name, "facts", lambda node: parse.parse_facts(name, node.run(scripts.FACTS, job)))
        self.read_clock(name, job)

    def read_clock(self, name: str, job: Job) -> None:
        self._read_and_store(name, "clock", lambda node: measure_clock(node, job))

    def read_smart(self, name: str, job: Job) -> None:
        """Read the SMART data of all disks, without waking disks in standby."""
        self._read_and_store(name, "smart", lambda node: parse.parse_smart_report(name, node.run(scripts.SMART, job)))

    def read_updates(self, name: str, job: Job, force: bool = False) -> None:
        """Read the available updates, unless a recent result is cached and `force` is not set."""
        cached = self.cached_details(name)
        has_failed = cached is not None and cached.updates is not None and cached.updates.updates is None
        max_age = FAILED_UPDATES_MAX_AGE if has_failed else UPDATES_MAX_AGE
        if force or not cached or not cached.updates_at or wall_time() - cached.updates_at >= max_age:
            self._read_and_store(
                name, "updates", lambda node: parse.parse_updates(name, node.run(scripts.UPDATES, job))
            )

    def read_all(self, names: Iterable[str], job: Job) -> None:
        """Read the facts and SMART data of these nodes in parallel, skipping nodes that fail. Raises Cancelled."""

        def read_node(name: str, inner: Job) -> None:
            self.read_facts(name, inner)
            self.read_smart(name, inner)

        gather_outcomes({name: partial(read_node, name) for name in names}, job)

    def _read_and_store(self, name: str, part: str, read: Callable[[Node], object]) -> None:
        """Run a read and store its result and time, or its error. `part` names a field of `MachineDetails`."""
        try:
            with collect_response_timestamps() as read_times:  # Filled only while a recording is played back.
                value = read(self._nodes[name])
        except NasError as error:
            self._store(name, **_error_fields(part, message=str(error), hint=error.hint))
            raise
        result = {part: value, f"{part}_at": min(read_times, default=wall_time())}
        self._store(name, **result, **_error_fields(part, message="", hint=""))

    def _store(self, name: str, **parts: object) -> None:
        with self._lock:
            cached = self._details.get(name, MachineDetails())
            self._details[name] = replace(cached, **parts)  # type: ignore[arg-type]  # the keys are field names


def _error_fields(part: str, message: str, hint: str) -> dict[str, str]:
    """Return the fields of `MachineDetails` that hold the error of this part."""
    if part == "smart":
        return {"smart_error": message}
    if part == "updates":
        return {"updates_error": message}
    return {"error": message, "hint": hint}
