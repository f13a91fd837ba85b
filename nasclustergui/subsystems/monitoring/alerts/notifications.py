"""Check whether firing alerts reach Alertmanager, and whether its notifications reach the receivers."""

import json
import re
from collections.abc import Callable, Mapping
from functools import partial
from typing import Any, NamedTuple
from urllib.parse import urlsplit

from nasclustergui.core.errors import CommandFailed, ServiceDown
from nasclustergui.core.job import Job
from nasclustergui.core.masking import mask_secrets
from nasclustergui.subsystems.monitoring import parse
from nasclustergui.subsystems.monitoring.model import ALERTMANAGER, PORTS, PROMETHEUS_SERVER

Fetch = Callable[[int, str], bytes]  # (port, path) on the node → response body
_LOOPBACK = ("localhost", "127.0.0.1")


class DeliveryAttempts(NamedTuple):
    """Request counters for one destination since the sender started.

    `failing` means that all recent requests failed.
    """

    total: float = 0.0
    failed: float = 0.0
    failing: bool = False

    def updated(self, total: float, failed: float) -> DeliveryAttempts:
        """Return the attempts after a newer reading of the counters."""
        # Lower counters mean a restart
        earlier = self if total >= self.total and failed >= self.failed else DeliveryAttempts()
        if total == earlier.total:
            return earlier
        return DeliveryAttempts(total, failed, failing=failed - earlier.failed >= total - earlier.total)


class DeliveryTracker:
    """Tracks the delivery counters of one node's Prometheus and Alertmanager across readings."""

    def __init__(self, node: str) -> None:
        self._node = node
        self._alertmanagers: dict[str, DeliveryAttempts] = {}
        self._integrations: dict[str, DeliveryAttempts] = {}

    def unreached_alertmanagers(self, fetch: Fetch, job: Job) -> tuple[str, ...]:
        """Return the URLs of Prometheus' Alertmanagers if none of them accepts its alerts."""
        urls = parse.parse_response(self._node, fetch(PORTS[PROMETHEUS_SERVER], "/api/v1/alertmanagers"), _active_urls)
        if not urls:
            return ()
        read = partial(
            sum_counters, fetch(PORTS[PROMETHEUS_SERVER], "/metrics").decode(errors="replace"), label="alertmanager"
        )
        requests = read("prometheus_notifications_latency_seconds_count")
        errors = read("prometheus_notifications_errors_total")
        sent = read("prometheus_notifications_sent_total")
        version_3 = any(version.startswith("3.") for version in read("prometheus_build_info", label="version"))
        # Since version 3 the error counter counts alerts; before, it counted requests
        totals = sent if version_3 else requests
        self._alertmanagers = _update_attempts(self._alertmanagers, totals, errors)

        def fails(url: str) -> bool:
            attempts = self._alertmanagers.get(url, DeliveryAttempts())
            is_in_doubt = attempts.failed > 0 or attempts.total == 0
            return attempts.failing or (is_in_doubt and _is_refusing(url, fetch, job))

        return tuple(map(mask_secrets, urls)) if all(map(fails, urls)) else ()

    def failing_integrations(self, fetch: Fetch) -> tuple[str, ...]:
        """Return the receiver types, such as "email", to which Alertmanager cannot deliver."""
        read = partial(
            sum_counters, fetch(PORTS[ALERTMANAGER], "/metrics").decode(errors="replace"), label="integration"
        )
        totals = read("alertmanager_notification_requests_total")
        failures = read("alertmanager_notification_requests_failed_total")
        self._integrations = _update_attempts(self._integrations, totals, failures)
        return tuple(sorted(name for name, attempts in self._integrations.items() if attempts.failing))


def sum_counters(exposition: str, metric: str, label: str) -> dict[str, float]:
    """Sum a metric in Prometheus' text format by one of its labels."""
    sums: dict[str, float] = {}
    pattern = rf'^{metric}{{(?:.*,)?{label}=("(?:[^"\\]|\\["\\n])*").*}} (\d+(?:\.\d+)?(?:e\+\d+)?)$'
    for quoted, number in re.findall(pattern, exposition, re.MULTILINE):
        value = json.loads(quoted, strict=False)
        sums[value] = sums.get(value, 0.0) + float(number)
    return sums


def _update_attempts(
    earlier: Mapping[str, DeliveryAttempts], totals: Mapping[str, float], failures: Mapping[str, float]
) -> dict[str, DeliveryAttempts]:
    return {
        name: earlier.get(name, DeliveryAttempts()).updated(total, failures.get(name, 0.0))
        for name, total in totals.items()
    }


def _active_urls(response: Any) -> list[str]:
    return [alertmanager["url"] for alertmanager in response["activeAlertmanagers"]]


def _is_refusing(url: str, fetch: Fetch, job: Job) -> bool:
    """Probe an Alertmanager on the same node, because a single reading does not show how old the errors are."""
    parts = urlsplit(url)
    if parts.scheme != "http" or parts.hostname not in _LOOPBACK or parts.port != PORTS[ALERTMANAGER]:
        return False
    try:
        fetch(parts.port, parts.path.removesuffix("/alerts") + "/receivers")
    except CommandFailed as error:
        return error.status not in (401, 403)  # Prometheus may have valid credentials
    except ServiceDown:
        job.raise_if_cancelled()
        return True
    return False
