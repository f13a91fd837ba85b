"""Probe pools through one long-lived librados client, because starting one costs far more than a probe."""

import itertools
import json
import threading
import time
from contextlib import suppress
from typing import Any

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.probes import FailureKind, ProbeFailed
from nasclustergui.core.profile import CephProfile
from nasclustergui.core.threads import Deadline, DeadlineExceeded, WakeupEvent
from nasclustergui.core.units import format_duration
from nasclustergui.remote.interactive import InteractiveProcess
from nasclustergui.remote.node import Node, Nodes
from nasclustergui.subsystems.ceph import commands

# In seconds
RESTART_DELAY = 120.0  # After a client that never connected. Some commands cannot run it at all.
PATIENCE = 8.0  # Between the timeouts of a probe's first and second attempt.
FINDING_LIFETIME = 40.0  # Longer than the time between two runs of a failing probe.
_CONNECTED_ID = 0
_FAILURES_BY_ERRNO = {
    "ETIMEDOUT": FailureKind.NO_RESPONSE,
    "ENOSPC": FailureKind.NO_SPACE,
    "EDQUOT": FailureKind.QUOTA,
    # These concern the probe's own client: its key lacks capabilities, it is blocklisted, or the pool was deleted.
    "EPERM": FailureKind.CANNOT_RUN,
    "EACCES": FailureKind.CANNOT_RUN,
    "ESHUTDOWN": FailureKind.CANNOT_RUN,
    "ENOENT": FailureKind.CANNOT_RUN,
    "": FailureKind.CANNOT_RUN,
}


class _ProbeClient:
    """One `probe_pools.py` on a node, which serves several requests at once. Thread-safe."""

    def __init__(self, node: Node, profile: CephProfile) -> None:
        self.node_name = node.name
        self.is_connected = False
        self._started_at = time.monotonic()
        self._lock = threading.Lock()
        self._request_ids = itertools.count(_CONNECTED_ID + 1)
        self._wakeups: dict[int, WakeupEvent] = {}
        self._answers: dict[int, dict[str, Any]] = {}
        self.process = InteractiveProcess(node, commands.python_script(profile, "probe_pools.py"), self._wake_all)

    @property
    def age(self) -> float:
        return time.monotonic() - self._started_at

    def ask(self, request: dict[str, Any], timeout: float, job: Job) -> dict[str, Any]:
        """Return the answer. Raises DeadlineExceeded, and NasError if the process has ended."""
        with Deadline(timeout, job) as deadline:
            with self._lock:
                request_id = next(self._request_ids)
                self._wakeups[request_id] = deadline.wakeup
            try:
                self.process.send(json.dumps({"id": request_id, **request}).encode() + b"\n")
                deadline.wait_until(lambda: self._has_answer(request_id))
                return self._answers[request_id]
            finally:
                with self._lock:
                    del self._wakeups[request_id]
                    self._answers.pop(request_id, None)

    def _has_answer(self, request_id: int) -> bool:
        with self._lock:
            output = self.process.take_answer(lambda received: received.endswith(b"\n")) or b""
            for line in output.splitlines():
                with suppress(ValueError, LookupError, TypeError):  # A wrapper may print messages of its own.
                    answer = json.loads(line)
                    self.is_connected |= answer["id"] == _CONNECTED_ID
                    if answer["id"] in self._wakeups:
                        self._answers[answer["id"]] = answer
                        self._wakeups[answer["id"]].set()
            return request_id in self._answers

    def _wake_all(self) -> None:
        with self._lock:
            for wakeup in self._wakeups.values():
                wakeup.set()


class PoolProber:
    """Runs the pools' probes, and remembers which pools did not respond. Thread-safe."""

    def __init__(self, nodes: Nodes, profile: CephProfile) -> None:
        self._nodes = nodes
        self._profile = profile
        self._lock = threading.Lock()
        self._client: _ProbeClient | None = None
        self._unanswered: dict[tuple[str, bool], float] = {}  # When, by pool and whether the probe writes

    def run(self, node: str, timeout: float, job: Job, *, pool: str, count: int, write: bool) -> None:
        """Read `count` objects that do not exist or, with `write`, write, read and delete them. Raises ProbeFailed."""
        try:
            self._probe(self._client_on(node), {"pool": pool, "count": count, "write": write}, timeout, job)
        except ProbeFailed as error:
            if error.kind is FailureKind.NO_RESPONSE and timeout > PATIENCE:
                self._unanswered[pool, write] = time.monotonic()
            raise
        self._unanswered.pop((pool, write), None)

    def unresponsive_pools(self) -> frozenset[str]:
        """Return the pools that have missed a second attempt, unless that probe is no longer repeated."""
        oldest = time.monotonic() - FINDING_LIFETIME
        return frozenset(pool for (pool, _write), at in self._unanswered.copy().items() if at > oldest)

    def close(self) -> None:
        with self._lock:
            if self._client is not None:
                self._client.process.close()
            self._client = None

    def _probe(self, client: _ProbeClient, request: dict[str, Any], timeout: float, job: Job) -> None:
        try:
            answer = client.ask(request, timeout, job)
        except DeadlineExceeded:
            # A client that is still starting, as in a container, gets the second attempt before it is given up.
            if not client.is_connected and client.age > PATIENCE:
                raise _cannot_run(client) from None
            text = _("The client on {node} got no answer within {time}.")
            detail = text.format(node=client.node_name, time=format_duration(timeout))
            raise ProbeFailed(FailureKind.NO_RESPONSE, detail) from None
        except NasError as error:
            raise _cannot_run(client) from error
        if answer.get("errno") == "ESHUTDOWN":  # A blocklisted client never recovers.
            self.close()
        if "errno" in answer:
            raise ProbeFailed(_FAILURES_BY_ERRNO.get(answer["errno"], FailureKind.IO_ERROR), answer["detail"])

    def _client_on(self, node: str) -> _ProbeClient:
        with self._lock:
            if (client := self._client) is not None:
                is_usable = not client.process.has_ended or (not client.is_connected and client.age < RESTART_DELAY)
                if is_usable and client.node_name == node:
                    return client
                client.process.close()
            self._client = _ProbeClient(self._nodes[node], self._profile)
            return self._client


def _cannot_run(client: _ProbeClient) -> ProbeFailed:
    text = _("No librados client could be run on {node} with the profile's ceph command.")
    return ProbeFailed(FailureKind.CANNOT_RUN, text.format(node=client.node_name))
