"""The existing Prometheus or compatible server that the profile names. It is only ever read."""

import math
import time
from collections.abc import Callable, Mapping
from http import HTTPStatus
from typing import Any, NamedTuple

from nasclustergui.core.errors import CommandFailed, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.profile import Profile, ServerKind
from nasclustergui.remote.http import DEFAULT_TIMEOUT
from nasclustergui.remote.http_server import ExternalServerClient
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.subsystems.monitoring import parse as api
from nasclustergui.subsystems.monitoring.labels import node_of
from nasclustergui.subsystems.monitoring.metrics import NODE_LABEL
from nasclustergui.subsystems.monitoring.model import Alert, ScrapeTarget


class ExternalSnapshot(NamedTuple):
    """The server's targets and alerts that concern this cluster's nodes, or why they could not be read."""

    targets: tuple[ScrapeTarget, ...] = ()
    alerts: tuple[Alert, ...] = ()
    error: str = ""


class ExternalPrometheus:
    """Queries the server, and assigns its series to the profile's nodes."""

    def __init__(self, profile: Profile, nodes: SshNodes) -> None:
        self.server = ExternalServerClient(profile, ServerKind.PROMETHEUS, nodes)
        self._hosts = profile.node_names_by_host
        self._snapshot = ExternalSnapshot()
        self._read_at = -math.inf

    def get[T](
        self,
        path: str,
        job: Job,
        parse: Callable[[Any], T],
        query: Mapping[str, object] | None = None,
        timeout: float = DEFAULT_TIMEOUT,
    ) -> T:
        return api.parse_response(
            self.server.name, self.server.request(path, job, query, timeout_seconds=timeout), parse
        )

    def find_node(self, labels: Mapping[str, str]) -> str:
        """Return the node that a series describes, or ""."""
        if name := self.server.settings.node_label:
            labels = {"instance": labels.get(name, "")}
        return node_of(labels, self._hosts, self.server.hosting_node if labels.get("instance") else "")

    def with_node_label(self, labels: Mapping[str, str]) -> Mapping[str, str]:
        node = self.find_node(labels)
        return {**labels, NODE_LABEL: node} if node else labels

    def adapt_chart_query(self, query: str) -> str:
        """Make the aggregations of a `NodeMetric` keep the label that names the node."""
        return query.replace(f"by ({NODE_LABEL},", f"by ({self.server.settings.node_label or NODE_LABEL},")

    def mark_due(self) -> None:
        self._read_at = -math.inf

    def read(self, job: Job, max_age: float) -> ExternalSnapshot:
        if time.monotonic() - self._read_at >= max_age:
            try:
                self.get("/api/v1/query", job, lambda data: data["result"], {"query": "1"})
                self._snapshot = ExternalSnapshot(
                    targets=self._read_list("/api/v1/targets", "activeTargets", api.parse_targets, job),
                    alerts=self._read_list("/api/v1/alerts", "alerts", api.parse_alerts, job),
                )
            except NasError as error:
                self._snapshot = ExternalSnapshot(error=error.message_with_hint)
            self._read_at = time.monotonic()
        return self._snapshot

    def _read_list[T](
        self, path: str, key: str, parse: Callable[[Any, Mapping[str, str], str], tuple[T, ...]], job: Job
    ) -> tuple[T, ...]:
        """Read the entries about this cluster's nodes. A server that only answers queries has none."""

        def parse_own(data: Any) -> tuple[T, ...]:
            own = [entry for entry in data[key] or () if self.find_node(entry["labels"])]
            labelled = [entry | {"labels": self.with_node_label(entry["labels"])} for entry in own]
            return parse({key: labelled}, self._hosts, self.server.name)

        try:
            return self.get(path, job, parse_own)
        except CommandFailed as error:
            if error.status in (HTTPStatus.BAD_REQUEST, HTTPStatus.FORBIDDEN, HTTPStatus.NOT_FOUND):
                return ()
            raise


def check_server(profile: Profile, nodes: SshNodes, job: Job) -> tuple[bool, str]:
    """Return whether the server has metrics of all nodes, and a sentence that describes the result."""
    prometheus = ExternalPrometheus(profile, nodes)
    series = prometheus.get("/api/v1/query", job, api.parse_series, {"query": "node_memory_MemTotal_bytes"})
    found = {prometheus.find_node(item.labels) for item in series}
    missing = [node.name for node in profile.nodes if node.name not in found]
    if not missing:
        text = _("{server} has metrics of all nodes.")
    elif series:
        text = _(
            "{server} responds, but has no metrics of {nodes}. Check its targets and the label that names the node."
        )
    else:
        text = _("{server} responds, but has no node exporter metrics. Check its targets and the tenant.")
    return not missing, text.format(server=prometheus.server.name, nodes=", ".join(missing))
