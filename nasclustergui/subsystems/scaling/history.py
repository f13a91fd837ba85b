"""Past values of a policy's metric: from Prometheus for a query, otherwise from this workstation's recordings."""

import json
from collections.abc import Iterator
from contextlib import closing, suppress
from datetime import date
from functools import partial
from typing import Any, NamedTuple

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.machines.service_catalog import PROMETHEUS_PORT
from nasclustergui.recording.file import InvalidRecording
from nasclustergui.recording.playback import open_files
from nasclustergui.recording.retention import cluster_recordings
from nasclustergui.recording.states import STATE_REQUEST
from nasclustergui.remote.http import NodeHttpClient
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.scaling.model import ScalingDecision, ScalingPolicy

STEP_SECONDS = 30.0  # Between two values
MAX_POINTS = 10_000  # Per Prometheus query
TimedValues = list[tuple[float, float]]  # (Unix time, value), oldest first


class PolicyPreview(NamedTuple):
    """The decisions that a policy would have made between two Unix times."""

    since: float
    until: float
    decisions: tuple[ScalingDecision, ...]


def load_metric_history(
    cluster: Cluster, policy: ScalingPolicy, since: float, until: float, job: Job
) -> tuple[TimedValues, int]:
    """Return the past values of the policy's metric and the initial number of tasks.

    Raises NasError if there is no data.
    """
    usage_history = list(_recorded_usage(cluster, policy.service, since, job))
    tasks = next((int(usage["tasks"]) for _at, usage in usage_history), policy.minimum)
    if policy.metric == "query":
        return _query_prometheus(cluster, policy.query, since, until, job=job), tasks
    if not usage_history:
        hint = _(
            "Leave the policy in observe mode for a while and keep this window open, so that it records the "
            "usage of services."
        )
        raise NasError(_("No usage has been recorded for {service} yet.").format(service=policy.service), hint=hint)
    # Normalize the CPU usage to the initial number of tasks.
    factors = [usage["tasks"] / tasks if policy.metric == "cpu" else 1.0 for _at, usage in usage_history]
    values = [(at, usage[policy.metric] * factor) for (at, usage), factor in zip(usage_history, factors, strict=True)]
    return values, tasks


def _recorded_usage(cluster: Cluster, service: str, since: float, job: Job) -> Iterator[tuple[float, dict[str, Any]]]:
    """Yield (Unix time, `ServiceUsage` as a dict) from the recordings."""
    # A recording can run past midnight
    first_day = str(date.fromtimestamp(since - 86400))
    last_sample_at = 0.0
    with suppress(InvalidRecording):
        for file in open_files(path for path in cluster_recordings(cluster.profile.name) if path.name >= first_day):
            with closing(file):
                for at in file.change_times("scaling", STATE_REQUEST, since):
                    job.raise_if_cancelled()
                    if (
                        at < last_sample_at + STEP_SECONDS
                        or (record := file.answer_at("scaling", STATE_REQUEST, at)) is None
                    ):
                        continue
                    for usage in json.loads(record.body).get("uses", ()):  # The stored name of `ScalingState.usage`
                        if usage["service"] == service:
                            yield at, usage
                            last_sample_at = at


def _query_prometheus(cluster: Cluster, query: str, since: float, until: float, job: Job) -> TimedValues:
    """Run the query on the Prometheus with the most targets, as the engines do."""
    servers = {name: NodeHttpClient(cluster.nodes[name], PROMETHEUS_PORT) for name in cluster.nodes}
    results = gather_outcomes({name: partial(_count_targets, server) for name, server in servers.items()}, job)
    target_counts = {name: number for name, number in results.items() if isinstance(number, float)}
    if not target_counts:
        raise NasError(_("No Prometheus server is responding on any node."))
    step = max(STEP_SECONDS, (until - since) / MAX_POINTS)
    params = {"query": query, "start": since, "end": until, "step": step}
    response = servers[max(target_counts, key=lambda name: target_counts[name])].request(
        "/api/v1/query_range", job, params, timeout_seconds=30.0
    )
    with suppress(KeyError, TypeError, ValueError):
        (series,) = json.loads(response)["data"]["result"]
        return [(float(at), float(value)) for at, value in series["values"]]
    raise NasError(_("The query does not return a single number."))


def _count_targets(server: NodeHttpClient, job: Job) -> float:
    """Return the server's number of scrape targets. Raises NasError."""
    response = server.request("/api/v1/query", job, {"query": "count(up) or vector(0)"})
    with suppress(KeyError, TypeError, ValueError):
        (series,) = json.loads(response)["data"]["result"]
        return float(series["value"][1])
    raise NasError(_("The query does not return a single number."))
