"""Finds the instances of a service in Consul or etcd, and whether each is healthy.

Written by NAS Cluster GUI; changes are lost at its next update.
"""

from __future__ import annotations

import json
import socket
import time
from collections.abc import Iterator
from typing import Any
from urllib.parse import quote

from cluster_store import ConsulStore, EtcdStore
from health_checks import check_all

Instance = tuple[str, int, bool]  # The host, the port, and whether it is healthy


class ConsulInstances:
    poll_seconds = 2.0

    def read(self, service: str) -> Iterator[Instance]:
        for entry in ConsulStore().get(f"/v1/health/service/{quote(service, safe='')}"):
            host = entry["Service"]["Address"] or entry["Node"]["Address"]
            is_healthy = all(check["Status"] in ("passing", "warning") for check in entry["Checks"] or ())
            yield host, entry["Service"].get("Port", 0), is_healthy


class EtcdInstances:
    poll_seconds = 5.0

    def __init__(self) -> None:
        self._results: dict[str, tuple[bool, float]] = {}  # Registration → whether it passed, and its next check's time

    def read(self, service: str) -> Iterator[Instance]:
        values = [entry.value for entry in EtcdStore().read(f"/cluster/services/{service}/instances/").values()]
        registrations = {value: parsed for value in values if (parsed := _parse_registration(value))}
        now = time.monotonic()
        self._results = {value: result for value, result in self._results.items() if result[1] > now}
        due = [value for value in registrations if value not in self._results]
        failures = check_all([registrations[value] for value in due])
        for index, value in enumerate(due):
            self._results[value] = (not failures[index], now + registrations[value]["interval"])
        for value, registration in registrations.items():
            yield registration["address"], registration["port"], self._results[value][0]


def _parse_registration(value: str) -> dict[str, Any] | None:
    try:
        data = json.loads(value)
        check = data.get("check")
        interval = float((check or {}).get("interval_seconds", 10))
        return {"address": str(data["address"]), "port": int(data["port"]), "check": check, "interval": interval}
    except (ValueError, TypeError, KeyError, AttributeError):
        return None


def health_by_endpoint(instances: Iterator[Instance]) -> dict[tuple[str, int], bool]:
    """Resolve host names, as HAProxy reports and accepts only IP addresses at runtime. Raises OSError."""
    endpoints: dict[tuple[str, int], bool] = {}
    for host, port, is_healthy in instances:
        if not 0 < port < 2**16:
            continue
        try:
            addresses = socket.getaddrinfo(host, port, type=socket.SOCK_STREAM)
        except (OSError, ValueError) as error:
            if is_healthy:
                raise OSError(f"{host}: {error}") from error
            continue
        endpoint = (str(min(addresses)[4][0]), port)
        endpoints[endpoint] = is_healthy or endpoints.get(endpoint, False)
    return endpoints
