"""Read policies, decisions and engine reports from the store, and the engines' status from the nodes."""

import json
import time
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from functools import partial
from typing import TYPE_CHECKING, Any

from nasclustergui.core.clock import wall_time
from nasclustergui.core.codec import from_json_data
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.events import Event
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.profile import Profile
from nasclustergui.core.recipe import PlanInputReader
from nasclustergui.core.store_kind import StoreKind, require_cluster_store_kind
from nasclustergui.execution.checks import CheckTable
from nasclustergui.recording.states import record_and_replay
from nasclustergui.session.shared_settings import read as read_shared_settings
from nasclustergui.subsystem import Cluster, Manager
from nasclustergui.subsystems.scaling.commands import parse_engine_status, shipped_version, status_command
from nasclustergui.subsystems.scaling.health import ClusterLoadTracker, decision_event
from nasclustergui.subsystems.scaling.model import (
    KEY_PREFIX,
    PeakUsage,
    PolicyStatus,
    ScalingDecision,
    ScalingEngineStatus,
    ScalingPause,
    ScalingPolicy,
    ScalingState,
    ServiceUsage,
)
from nasclustergui.subsystems.scaling.rules import (
    error_text,
    parse_decision,
    reason_text,
    simulate_policy,
    validate_policy,
)

if TYPE_CHECKING:
    from nasclustergui.subsystems.scaling.history import PolicyPreview

ENGINE_POLL_INTERVAL = 30.0  # Seconds. Each reading costs a node 0.1 s of CPU, and the store has the data that matters
IDLE_POLL_INTERVAL = 600.0  # For clusters that have never used scaling
PARSE_ERRORS = KeyError, TypeError, ValueError, AttributeError


class ScalingManager(Manager[ScalingState]):
    """Reads the scaling state. The steps of scaling plans run through the drivers of the nodes and the store."""

    check_table = CheckTable("nasclustergui.subsystems.scaling.checks")
    playback_fallback_state = ScalingState()

    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster
        self._engines: tuple[ScalingEngineStatus, ...] = ()
        self._next_node_read = 0.0  # Monotonic time
        self._load = ClusterLoadTracker()
        self._state = ScalingState()

    @property
    def _store(self) -> StoreKind:
        return require_cluster_store_kind(self._cluster.profile)

    @record_and_replay
    def read(self, job: Job) -> ScalingState:
        """Read the current state.

        If the store is unavailable, return the last state with `store_error` set. Services then run without scaling.
        """
        try:
            self._state = self.read_or_raise(job)
        except NasError as error:
            self._state = replace(self._state, store_error=error.message_with_hint, store=self._store)
        return self._state

    def read_or_raise(self, job: Job) -> ScalingState:
        """Read the current state. Raises NasError if the store is unavailable, or Cancelled."""
        texts = read_shared_settings(self._cluster, KEY_PREFIX, job)
        if time.monotonic() >= self._next_node_read:
            results = gather_outcomes(
                {name: partial(self.read_engine, name) for name in self._cluster.nodes}, job
            ).items()
            engines = (
                item
                if isinstance(item, ScalingEngineStatus)
                else ScalingEngineStatus(name, error=str(item), store=self._store)
                for name, item in results
            )
            self._engines = tuple(engines)
            may_be_in_use = texts or any(item.installed_version or item.error for item in self._engines)
            self._next_node_read = time.monotonic() + (ENGINE_POLL_INTERVAL if may_be_in_use else IDLE_POLL_INTERVAL)
        samples = {
            node.name: node.last_sample for node in self._cluster.nodes_manager.current_state().nodes if node.online
        }
        busy_since = self._load.update({name: item.cpu_percent for name, item in samples.items() if item}, wall_time())
        return replace(build_state(texts, self._engines, self._store), at_capacity_since=busy_since)

    def invalidate_cache(self) -> None:
        """Make the next `read` ask the nodes for their engine status again."""
        self._next_node_read = 0.0

    allow_retry = invalidate_cache  # Called when the user asks for a refresh

    def apply_profile(self, profile: Profile) -> None:
        """Expire the cache, because the profile may have a new node."""
        self.invalidate_cache()

    def past_events(self, job: Job) -> tuple[Event, ...]:
        return tuple(decision_event(item) for item in self.read(job).decisions)

    def preview_policy(self, policy: ScalingPolicy, days: float, job: Job) -> PolicyPreview:
        """Return what the policy would have done during the last `days`. Raises NasError if there is no data."""
        from nasclustergui.subsystems.scaling.history import PolicyPreview, load_metric_history

        validate_policy(policy)
        now = wall_time()
        history, tasks = load_metric_history(self._cluster, policy, since=now - days * 86400, until=now, job=job)
        times = [at for at, _value in history]
        return PolicyPreview(since=times[0], until=times[-1], decisions=simulate_policy(policy, history, tasks))

    def check_source(self) -> Cluster:
        return self._cluster

    def read_engine(self, name: str, job: Job) -> ScalingEngineStatus:
        return parse_engine_status(name, self._cluster.nodes[name].run(status_command(self._store), job), self._store)

    def plan_input_readers(self) -> Mapping[type, PlanInputReader]:
        """Return how to read a fresh `ScalingState`, from which a confirmed plan is rebuilt before it runs."""

        def read_again(job: Job) -> ScalingState:
            self.invalidate_cache()
            return self.read_or_raise(job)

        return {ScalingState: lambda _old, replanner: replanner.read_cached(ScalingState, read_again)}


def build_state(
    values: Mapping[str, str], engines: tuple[ScalingEngineStatus, ...], store: StoreKind = StoreKind.ETCD
) -> ScalingState:
    """Build the state from the values under `KEY_PREFIX` and the engine status read from the nodes."""
    policies: list[ScalingPolicy] = []
    decisions: list[ScalingDecision] = []
    invalid_keys: list[str] = []
    for name in sorted(values):
        folder, _slash, rest = name.partition("/")
        try:
            value = json.loads(values[name])
            if folder == "policies":
                policy = from_json_data(ScalingPolicy, value | {"service": rest})
                validate_policy(policy)
                policies.append(policy)
            elif folder == "decisions":
                decisions.append(parse_decision(value))
        except (*PARSE_ERRORS, InvalidInput):
            invalid_keys.append(name)
    usage = list(_service_usage(_json_value(values, name, dict) for name in values if name.startswith("engines/")))
    leader = _json_value(values, "leader", str).partition(" ")[0]
    pause = _json_value(values, "stopped", dict)
    reports = {engine.node: _json_value(values, f"engines/{engine.node}", dict) for engine in engines}
    merged = (
        _with_report(engine, reports[engine.node])._replace(is_leader=engine.node == leader) for engine in engines
    )
    return ScalingState(
        engines=tuple(merged),
        policies=tuple(policies),
        decisions=tuple(reversed(decisions)),
        statuses=tuple(_policy_statuses(reports.get(leader, {}))),
        usage=tuple(sorted(usage)),
        pause=ScalingPause(pause.get("by", ""), pause.get("at", 0.0)) if "stopped" in values else None,
        invalid_keys=tuple(invalid_keys),
        read_at=wall_time(),
        store=store,
    )


def _with_report(engine: ScalingEngineStatus, report: Mapping[str, Any]) -> ScalingEngineStatus:
    """Merge in the engine's report. It may be running even if its node is too busy to respond over SSH."""
    with suppress(*PARSE_ERRORS):
        engine = engine._replace(reported_at=float(report["at"]))
        if engine.is_unknown:
            version = int(report["version"])
            is_manager = bool(report["manages"])
            engine = engine._replace(installed_version=version, up_to_date=version == shipped_version(), running=True)
            engine = engine._replace(is_swarm_manager=is_manager, in_swarm=True)
        engine = engine._replace(peak_usage=from_json_data(PeakUsage, report["week"]))  # The peak of the past week
    return engine


def _service_usage(reports: Iterable[Mapping[str, Any]]) -> Iterator[ServiceUsage]:
    """Yield each service's mean usage from the measurements of all engines."""
    samples = defaultdict[str, list[tuple[float, float]]](list)
    for report in reports:
        with suppress(*PARSE_ERRORS):
            for service, task_usage in report["uses"].items():
                samples[service] += [(float(cpu), float(memory)) for cpu, memory in task_usage]
    for service, task_usage in samples.items():
        if task_usage:
            mean_cpu = sum(cpu for cpu, _memory in task_usage) / len(task_usage)
            mean_memory = sum(memory for _cpu, memory in task_usage) / len(task_usage)
            yield ServiceUsage(service, tasks=len(task_usage), cpu=round(mean_cpu, 1), memory=round(mean_memory, 1))


def _json_value(texts: Mapping[str, str], name: str, kind: type[Any]) -> Any:
    """Return the key's JSON value, or an empty value if it is not of that type."""
    with suppress(ValueError):
        if isinstance(value := json.loads(texts.get(name, "")), kind):
            return value
    return kind()


def _policy_statuses(report: Mapping[str, Any]) -> Iterator[PolicyStatus]:
    """Yield the status of each policy from the leader's report. Reasons that only a newer engine knows are skipped.

    By service, "faults" says why a policy cannot be applied, and "verdicts" holds the result of its latest evaluation.
    """
    for name, text in report.get("faults", {}).items():
        yield PolicyStatus(name, text=error_text(text), has_error=True)
    for name, verdict in report.get("verdicts", {}).items():
        with suppress(*PARSE_ERRORS):
            yield PolicyStatus(name, verdict["before"], reason_text(verdict))
