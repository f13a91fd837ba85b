"""Holds the latest result of each probe, and the causes that were found for failures."""

import threading
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import replace

from nasclustergui.core.events import Problem
from nasclustergui.core.probes import Endpoint, EndpointStatus, Probe, ProbeResult, ProbesState
from nasclustergui.core.unchanged import reuse_last_result
from nasclustergui.session.probes.endpoints import failing_with_dependencies, with_results
from nasclustergui.session.probes.large_packets import has_timeouts

NETWORK_CAUSES = "network"  # In place of a subsystem's ID, for causes that can explain any failure.
DIAGNOSIS_INTERVAL = 30.0  # seconds


class ProbeFindings:
    """Thread-safe. `on_change` is called from the thread that stores something.

    Attributes:
        diagnosed_at: The monotonic time at which a search for causes last began, by the key of the endpoint.
        revision: Counts the changes.
    """

    def __init__(self, on_change: Callable[[], None] = lambda: None) -> None:
        self._on_change = on_change
        self._lock = threading.Lock()
        self._results: dict[str, ProbeResult] = {}
        self._causes: dict[str, tuple[Problem, ...]] = {}
        self._with_results = reuse_last_result(with_results)
        self.diagnosed_at: dict[str, float] = {}
        self.revision = 0

    def is_failing(self, probe: Probe) -> bool:
        result = self._results.get(probe.key)
        return result is not None and result.has_missed

    def has_results_for(self, probes: Iterable[Probe]) -> bool:
        return all(probe.key in self._results for probe in probes)

    def keep_only(self, probes: Iterable[Probe]) -> None:
        """Forget the results of probes that are no longer declared."""
        with self._lock:
            self._results = {probe.key: self._results[probe.key] for probe in probes if probe.key in self._results}

    def store_results(self, results: Iterable[ProbeResult]) -> None:
        """Store results. A failure that continues keeps its start time."""
        with self._lock:
            for result in results:
                earlier = self._results.get(result.probe.key)
                if earlier is not None and earlier.failures and result.failures:
                    self._results[result.probe.key] = replace(result, failing_since=earlier.failing_since)
                else:
                    self._results[result.probe.key] = result
            self.revision += 1
        self._on_change()

    def claim_diagnosis(self, keys: Sequence[str]) -> bool:
        """Return whether a search for causes is due for any of these keys. If so, it counts as begun for all."""
        now = time.monotonic()
        with self._lock:
            is_due = any(now - self.diagnosed_at.get(key, float("-inf")) >= DIAGNOSIS_INTERVAL for key in keys)
            if is_due:
                self.diagnosed_at.update(dict.fromkeys(keys, now))
        return is_due

    def store_causes(self, subsystem_id: str, causes: Iterable[Problem]) -> None:
        with self._lock:
            self._causes[subsystem_id] = tuple(causes)
            self.revision += 1
        self._on_change()

    def statuses(
        self, endpoints: Sequence[Endpoint], unconfirmed: Mapping[str, ProbeResult] = {}
    ) -> tuple[EndpointStatus, ...]:
        with self._lock:
            return self._with_results(endpoints, {**self._results, **unconfirmed})

    def snapshot(self, endpoints: Sequence[Endpoint], *, is_complete: bool, has_read_errors: bool) -> ProbesState:
        """Return the state. Causes count only while an endpoint or a reading that they could explain still fails."""
        statuses = self.statuses(endpoints)
        sources = list(failing_with_dependencies(statuses))
        if has_read_errors or has_timeouts(statuses):
            sources.append(NETWORK_CAUSES)
        with self._lock:
            causes = [cause for name in sources for cause in self._causes.get(name, ())]
        read_at = max((result.at for status in statuses for result in status.results), default=0.0)
        return ProbesState(statuses, tuple(causes), read_at, is_complete)
