#!/usr/bin/python3
# nascluster-scaling 8
"""Scale Docker Swarm services according to the policies in the cluster's store. Usage: engine.py NODE etcd|consul

The engine runs on every swarm node and reports the resource usage of its tasks. The managers elect a leader, which
makes the decisions.

    /cluster/scaling/policies/NAME       the policy of a service, written by NAS Cluster GUI
    /cluster/scaling/stopped             scaling is paused while this key exists
    /cluster/scaling/engines/NODE        the report of a node's engine; expires with its lease
    /cluster/scaling/leader              the leader; expires with its lease
    /cluster/scaling/decisions/NUMBER    written before Docker is updated, so that the next leader can complete it

The field names and codes in these values are shared with other releases and cannot change.

Written by NAS Cluster GUI; changes are lost at its next update. To remove it from the node:
  systemctl disable --now nascluster-scaling
  rm -r /etc/systemd/system/nascluster-scaling.service /usr/local/lib/nascluster-scaling

Errors go to the journal: journalctl -u nascluster-scaling
"""

from __future__ import annotations

import calendar
import http.client
import json
import math
import os
import signal
import socket
import sys
import time
import urllib.error
import urllib.parse
import urllib.request
from collections import defaultdict, deque
from collections.abc import Iterable, Mapping
from contextlib import suppress
from functools import cache
from typing import Any, NamedTuple

import rules
from cluster_store import Delete, Entry, LeaseExpired, Put, Store, StoreError, open_store

VERSION = 8
KEY_PREFIX = "/cluster/scaling/"
ROUND_SECONDS = float(os.environ.get("SCALING_SECONDS", "10"))
LEASE_SECONDS = int(ROUND_SECONDS * 2 + 10)  # a busy node may be late
DECISIONS_KEPT = 200
MAX_DECISION_AGE = 300.0  # seconds after which a decision is no longer applied
DOCKER_SOCKET = "/run/docker.sock"
SERVICE_LABEL = "com.docker.swarm.service.name"
PROMETHEUS_URL = "http://127.0.0.1:9090/api/v1/query?"
Json = dict[str, Any]


class EngineError(Exception):
    """A message, or an error code that the application translates. `status` is that of Docker's response."""

    def __init__(self, text: str, status: int = 0) -> None:
        super().__init__(text)
        self.status = status


def log(text: str) -> None:
    sys.stderr.write(f"{text}\n")


# ---- Docker


class _DockerConnection(http.client.HTTPConnection):
    def connect(self) -> None:
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.settimeout(self.timeout)
        self.sock.connect(DOCKER_SOCKET)


def _request(path: str, body: object = None) -> tuple[http.client.HTTPResponse, bytes]:
    connection = _DockerConnection("docker", timeout=10)
    try:
        content = None if body is None else json.dumps(body)
        connection.request("POST" if content else "GET", path, content, {"Content-Type": "application/json"})
        response = connection.getresponse()
        return response, response.read()
    except (OSError, http.client.HTTPException) as error:
        raise EngineError(f"Docker: {error}") from error
    finally:
        connection.close()


@cache
def api_prefix() -> str:
    """Return "/vX.Y" for the daemon's own API version, or "", which also selects that version.

    With any older version Docker drops the newer settings of a service that is updated, or refuses the request.
    """
    response, _content = _request("/_ping")
    version = response.getheader("Api-Version")
    return f"/v{version}" if version else ""


def docker(path: str, body: object = None) -> Any:
    """Call Docker's API and return the decoded response. Raises EngineError."""
    response, content = _request(api_prefix() + path, body)
    try:
        result = json.loads(content or "null")
    except ValueError as error:
        raise EngineError(f"Docker: {error}") from error
    if response.status >= 400:
        raise EngineError(result["message"], response.status)
    return result


# ---- Measurements


class CpuSample(NamedTuple):
    cpu_seconds: float
    at: float


class TaskUsageMeter:
    """Measures the resource usage of this node's tasks relative to their limits."""

    def __init__(self) -> None:
        self._core_limits: dict[str, float] = {}  # by container ID
        self._samples: dict[str, CpuSample] = {}

    def read(self) -> dict[str, list[tuple[float, float]]]:
        """Return the CPU and memory percentage of each task, by service."""
        filters = urllib.parse.quote(json.dumps({"label": [SERVICE_LABEL]}))
        by_service = defaultdict(list)
        previous_samples = self._samples
        self._samples = {}
        for container in docker(f"/containers/json?filters={filters}"):
            try:
                usage = self._measure(container["Id"], previous_samples.get(container["Id"]))
            except (EngineError, KeyError, ZeroDivisionError):  # the container has just exited
                continue
            if usage:
                by_service[container["Labels"][SERVICE_LABEL]].append(usage)
        self._core_limits = {name: cores for name, cores in self._core_limits.items() if name in self._samples}
        return by_service

    def _measure(self, container: str, previous: CpuSample | None) -> tuple[float, float] | None:
        stats = docker(f"/containers/{container}/stats?stream=false&one-shot=true")
        sample = CpuSample(stats["cpu_stats"]["cpu_usage"]["total_usage"] / 1e9, time.monotonic())
        if container not in self._core_limits:
            limit = docker(f"/containers/{container}/json")["HostConfig"]["NanoCpus"] / 1e9
            self._core_limits[container] = limit or stats["cpu_stats"]["online_cpus"]
        self._samples[container] = sample
        if previous is None:
            return None
        cores_used = (sample.cpu_seconds - previous.cpu_seconds) / (sample.at - previous.at)
        memory = stats["memory_stats"]
        page_cache = memory["stats"].get("total_inactive_file", memory["stats"].get("inactive_file", 0))
        cpu_percent = cores_used / self._core_limits[container] * 100
        memory_percent = (memory["usage"] - page_cache) / memory["limit"] * 100
        return round(cpu_percent, 1), round(memory_percent, 1)


class PeakUsageMeter:
    """Tracks the whole node's mean CPU usage and highest memory usage in each hour of the last week."""

    def __init__(self) -> None:
        self._hourly_cores = deque[float](maxlen=24 * 7)
        self._hourly_memory = deque[int](maxlen=24 * 7)
        self._start_hour()

    def read(self) -> Json:
        """Return the highest usage of all completed hours. Memory is in bytes."""
        with open("/proc/meminfo", encoding="ascii") as file:
            size = {name: int(rest.split()[0]) * 1024 for name, _colon, rest in (line.partition(":") for line in file)}
        self._peak_memory: int = max(self._peak_memory, size["MemTotal"] - size["MemAvailable"])
        cores = os.cpu_count() or 1
        if time.monotonic() - self._hour_started_at >= rules.HOUR:
            idle_before, total_before = self._ticks_at_start
            idle, total = self._read_cpu_ticks()
            self._hourly_cores.append(cores * (1 - (idle - idle_before) / max(total - total_before, 1)))
            self._hourly_memory.append(self._peak_memory)
            self._start_hour()
        return {
            "hours": len(self._hourly_cores),
            "cores": cores,
            "busy": round(max(self._hourly_cores, default=0.0), 2),
            "memory": size["MemTotal"],
            "used": max(self._hourly_memory, default=0),
        }

    def _start_hour(self) -> None:
        self._hour_started_at = time.monotonic()
        self._ticks_at_start = self._read_cpu_ticks()
        self._peak_memory = 0

    @staticmethod
    def _read_cpu_ticks() -> tuple[int, int]:
        """Return the idle and the total ticks of all processors since boot."""
        with open("/proc/stat", encoding="ascii") as file:
            ticks = [int(word) for word in file.readline().split()[1:9]]
        return ticks[3] + ticks[4], sum(ticks)


def query_prometheus(query: str) -> float:
    """Run a query on this node's Prometheus. Raises EngineError unless the result is a single number."""
    without_proxy = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    try:
        with without_proxy.open(PROMETHEUS_URL + urllib.parse.urlencode({"query": query}), timeout=5) as response:
            data = json.load(response)["data"]
        is_scalar = data["resultType"] == "scalar"
        (number,) = data["result"][1:] if is_scalar else [series["value"][1] for series in data["result"]]
        if not math.isfinite(value := float(number)):
            raise ValueError(number)
        return value
    except urllib.error.HTTPError as error:  # the body says what is wrong with the query
        with suppress(ValueError, KeyError):
            error.msg = json.load(error)["error"]
        raise EngineError(f"Prometheus: {error.msg}") from error
    except OSError as error:
        raise EngineError(f"Prometheus: {error}") from error
    except (ValueError, KeyError, TypeError) as error:
        raise EngineError("number") from error


def run_queries(queries: Iterable[str]) -> Json | None:
    """Return each query's value or error text, and the number of targets; None if the node has no Prometheus."""
    values: dict[str, float | str] = {}
    target_count = 0.0
    for query in queries:
        try:
            target_count = target_count or query_prometheus("count(up) or vector(0)")
        except EngineError:
            return None
        try:
            values[query] = query_prometheus(query)
        except EngineError as error:
            values[query] = str(error)
    return {"known": target_count, "values": values}


# ---- The engine


class Engine:
    """The scaling engine of one node.

    Attributes:
        lease: The lease of this node's keys, or "" if it has none.
        policy_errors: Why a service's policy cannot be applied, as a message or an error code.
        evaluations: The leader's latest evaluation of each service's policy.
        queries: The PromQL queries of all policies.
        target_counts: The highest number of targets of any Prometheus, for each round of the last day.
        history: The (Unix time, value) measurements of each policy.
    """

    def __init__(self, node: str, store: Store) -> None:
        self.node = node
        self.store = store
        self.lease = ""
        self.task_usage = TaskUsageMeter()
        self.peak_usage = PeakUsageMeter()
        self.policy_errors: dict[str, str] = {}
        self.evaluations: dict[str, Json] = {}
        self.queries: set[str] = set()
        self.target_counts = deque[float](maxlen=8640)
        self.history: dict[tuple[str, ...], deque[tuple[float, float]]] = defaultdict(lambda: deque(maxlen=2000))
        self._has_campaigned = False

    def run_round(self) -> None:
        """Report this node's usage and, as the leader, apply the policies. Raises EngineError or StoreError."""
        report = self._build_report()
        if not self.lease:
            self.lease = self.store.grant_lease(LEASE_SECONDS, purpose="nascluster-scaling")
        self.store.renew_lease(self.lease)
        write_report = Put(f"{KEY_PREFIX}engines/{self.node}", json.dumps(report), self.lease)
        if report["manages"]:
            self._run_as_manager(write_report)
        else:
            self._run_as_worker(write_report)

    def release_lease(self) -> None:
        """Delete this node's keys at once, so that another manager takes over. If that fails, they expire."""
        with suppress(StoreError):
            self.store.revoke_lease(self.lease)

    @property
    def _leadership(self) -> Put:
        """The leader key as it is while this engine leads."""
        return Put(f"{KEY_PREFIX}leader", json.dumps(f"{self.node} {self.lease}"), self.lease)

    def _build_report(self) -> Json:
        peak_usage = self.peak_usage.read()  # first, so that it keeps counting while Docker is down
        api_prefix.cache_clear()  # Docker may have been upgraded
        swarm = docker("/info")["Swarm"]
        return {
            "version": VERSION,
            "manages": swarm["ControlAvailable"] and not swarm.get("Error"),
            "uses": self.task_usage.read(),
            "at": time.time(),
            "week": peak_usage,
            "answers": run_queries(sorted(self.queries)),
            "faults": self.policy_errors,
            "verdicts": self.evaluations,
        }

    def _run_as_worker(self, write_report: Put) -> None:
        if self._has_campaigned:  # the node was demoted, or is cut off from the other managers
            self.store.transact([Delete(self._leadership.key)], if_holding=self._leadership)
            self._has_campaigned = False
        entries = self.store.transact([write_report], read_prefix=f"{KEY_PREFIX}policies/") or {}
        self.queries = _queries_of(parse_values(entries))

    def _run_as_manager(self, write_report: Put) -> None:
        """Keep the history on every manager, so that the next leader has it too."""
        entries = self.store.transact([write_report], read_prefix=KEY_PREFIX) or {}
        if "leader" not in entries or not entries["leader"].is_leased:
            self._has_campaigned = True
            if self.store.acquire(self._leadership):
                entries = self.store.read(KEY_PREFIX)
        policies = parse_values(entries, "policies/")
        self.queries = _queries_of(policies)
        reports = [report for report in parse_values(entries, "engines/").values() if isinstance(report, dict)]
        self._record_metrics(policies, reports)
        self.evaluations = {}
        if entries.get("leader") == Entry(self._leadership.value, is_leased=True):
            decisions = list(parse_values(entries, "decisions/0").values())
            self._lead(policies, decisions, is_paused="stopped" in entries)

    def _record_metrics(self, policies: Mapping[str, Any], reports: list[Json]) -> None:
        self.policy_errors = {}
        current_series = set()
        query_results = [report["answers"] for report in reports if report.get("answers")]
        self.target_counts.append(max((result["known"] for result in query_results), default=0.0))
        for name, policy in policies.items():
            try:
                series = _series_key(name, policy)
                current_series.add(series)
                if policy["metric"] == "query":
                    value = self._query_value(policy["query"], query_results)
                else:
                    value = _mean_usage(name, policy["metric"], reports)
                if value is not None:
                    self.history[series].append((time.time(), value))
            except EngineError as error:
                self.policy_errors[name] = str(error)
            except (KeyError, TypeError, ValueError):
                self.policy_errors[name] = "policy"
        for series in self.history.keys() - current_series:
            del self.history[series]

    def _query_value(self, query: str, results: list[Json]) -> float | None:
        """Return the value from the Prometheus with the most targets, or None until all have run the query."""
        if any(query not in result["values"] for result in results):
            return None
        if not results or 2 * self.target_counts[-1] < max(self.target_counts):
            raise EngineError("prometheus")  # the remaining servers cover only their own nodes
        value = max(results, key=lambda result: float(result["known"]))["values"][query]
        if isinstance(value, str):
            raise EngineError(value)
        return float(value)

    def _lead(self, policies: Mapping[str, Any], decisions: list[Json], *, is_paused: bool) -> None:
        for decision in decisions:
            if decision["state"] == "wanted":
                self._apply(decision, is_paused=is_paused)
        if is_paused:
            return
        number = decisions[-1]["number"] if decisions else 0
        for name, policy in policies.items():
            earlier = [decision for decision in decisions if decision["service"] == name]
            if name in self.policy_errors or any(decision["state"] == "wanted" for decision in earlier):
                continue
            try:
                if not policy["enabled"]:
                    continue
                evaluation = self._evaluate(name, policy, earlier)
            except EngineError as error:
                self.policy_errors[name] = str(error)
                continue
            except (KeyError, TypeError, ValueError):
                self.policy_errors[name] = "mode"
                continue
            self.evaluations[name] = evaluation
            if evaluation["after"] != evaluation["before"]:
                number += 1
                state = "observed" if policy["observe"] else "wanted"
                header = {"number": number, "at": time.time(), "service": name, "by": self.node}
                self._record_and_apply({**header, **evaluation, "state": state, "error": ""})

    def _evaluate(self, name: str, policy: Mapping[str, Any], decisions: list[Json]) -> Json:
        service = docker(f"/services/{urllib.parse.quote(name)}")
        replicas = service["Spec"]["Mode"]["Replicated"]["Replicas"]
        changes = [
            rules.Change(item["at"], item["before"], item["after"], only_observed=item["state"] == "observed")
            for item in decisions
        ]
        changes += _manual_changes(service, replicas, changes)
        history = self.history[_series_key(name, policy)]
        evaluation = rules.decide(policy, history, replicas, changes, now=time.time(), max_gap=LEASE_SECONDS)
        return {"before": replicas, "metric": policy["metric"], **evaluation._asdict()}

    def _record_and_apply(self, decision: Json) -> None:
        """Store a decision and apply it, unless the leadership was lost or scaling was paused in the meantime."""
        key = _decision_key(decision["number"])
        changes = (Put(key, json.dumps(decision)), Delete(_decision_key(decision["number"] - DECISIONS_KEPT)))
        if self.store.transact(changes, if_absent=[key, f"{KEY_PREFIX}stopped"], if_holding=self._leadership) is None:
            return
        log("{service}: {before} → {after} tasks, {state} ({why}: {value:.4g}, limit {limit:.4g})".format(**decision))
        if decision["state"] == "wanted":
            self._apply(decision)

    def _apply(self, decision: Json, *, is_paused: bool = False) -> None:
        """Scale the service if its replica count is unchanged. If the outcome is unknown, the next round retries."""
        failure = ""
        api_prefix.cache_clear()
        try:
            service = docker(f"/services/{urllib.parse.quote(decision['service'])}")
            replicated = service["Spec"]["Mode"]["Replicated"]
            if replicated["Replicas"] == decision["after"]:
                pass  # a leader applied it, but died before it could record that
            elif is_paused:
                failure = "stopped"
            elif abs(time.time() - decision["at"]) > MAX_DECISION_AGE:
                failure = "late"
            elif replicated["Replicas"] != decision["before"]:
                failure = "changed"
            else:
                # A leader that was frozen may have been replaced. If that happens after this check, Docker rejects
                # the update, because the service's version has changed.
                if self.store.transact(if_holding=self._leadership) is None:
                    return
                replicated["Replicas"] = decision["after"]
                docker(f"/services/{service['ID']}/update?version={service['Version']['Index']}", service["Spec"])
        except EngineError as error:
            if not 400 <= error.status < 500:
                log(f"{decision['service']}: {error}")
                return
            failure = str(error)
        decision.update(state="failed" if failure else "done", error=failure)
        self.store.transact([Put(_decision_key(decision["number"]), json.dumps(decision))], if_holding=self._leadership)


def parse_values(entries: Mapping[str, Entry], prefix: str = "") -> Json:
    """Return the JSON values under a prefix by the rest of their key, in key order. Malformed values are None."""
    values: Json = {}
    for key in sorted(entries):
        if key.startswith(prefix):
            try:
                values[key.removeprefix(prefix)] = json.loads(entries[key].value)
            except ValueError:
                values[key.removeprefix(prefix)] = None
    return values


def _decision_key(number: int) -> str:
    return f"{KEY_PREFIX}decisions/{number:08}"


def _queries_of(policies: Mapping[str, Any]) -> set[str]:
    well_formed = (policy for policy in policies.values() if isinstance(policy, dict))
    return {str(policy.get("query")) for policy in well_formed if policy.get("metric") == "query"}


def _mean_usage(service: str, metric: str, reports: list[Json]) -> float | None:
    column = ("cpu", "memory").index(metric)
    percentages = [task[column] for report in reports for task in report["uses"].get(service, ())]
    return sum(percentages) / len(percentages) if percentages else None


def _series_key(service: str, policy: Mapping[str, Any]) -> tuple[str, ...]:
    """Identify what a policy measures, so that its history starts afresh when that changes."""
    return service, policy["metric"], policy["query"]


def _manual_changes(service: Json, replicas: int, changes: list[rules.Change]) -> list[rules.Change]:
    """Return the manual change since the last decision, if there was one. It also starts a cooldown."""
    last = next((change for change in reversed(changes) if not change.only_observed), None)
    updated_at = calendar.timegm(time.strptime(service["UpdatedAt"][:19], "%Y-%m-%dT%H:%M:%S"))
    if last and last.after != replicas and updated_at > last.at:
        return [rules.Change(updated_at, before=last.after, after=replicas)]
    return []


def notify_systemd(message: str) -> None:
    """Report readiness or an error to systemd, where the application can read it even if the store is down."""
    if address := os.environ.get("NOTIFY_SOCKET"):
        with suppress(OSError), socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as connection:
            connection.sendto(message.encode(), address.replace("@", "\0", 1))


def main() -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    store_name = sys.argv[2] if len(sys.argv) > 2 else "etcd"  # the units of earlier releases name no store
    engine = Engine(node=sys.argv[1], store=open_store(store_name))
    last_failure = ""
    try:
        while True:
            started_at = time.monotonic()
            try:
                engine.run_round()
                notify_systemd("READY=1")
                failure = ""
            except (EngineError, StoreError) as error:
                failure = str(error)
                if isinstance(error, LeaseExpired):
                    engine.lease = ""
            if failure != last_failure:  # a long outage must not flood the journal
                log(failure or "working again")
                notify_systemd("STATUS=" + " ".join(failure.split()))
            last_failure = failure
            time.sleep(max(0.5, ROUND_SECONDS - (time.monotonic() - started_at)))
    finally:
        engine.release_lease()


if __name__ == "__main__":
    main()
