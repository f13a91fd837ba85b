"""Finds the instances of a service in Consul or etcd, and whether each is healthy.

Written by NAS Cluster GUI; changes are lost at its next update.
"""

from __future__ import annotations

import json
import socket
import time
from collections.abc import Iterable, Iterator
from typing import Any
from urllib.parse import quote

from cluster_store import ConsulStore, Store
from health_checks import check_all

MAX_INTERVAL = 3600.0  # seconds

Instance = tuple[str, int, bool]  # The host, the port, and whether it is healthy


class ConsulInstances:
    poll_seconds = 2.0

    def __init__(self, store: ConsulStore) -> None:
        self._store = store

    def read(self, service: str) -> Iterator[Instance]:
        for entry in self._store.get(f"/v1/health/service/{quote(service, safe='')}"):
            host = entry["Service"]["Address"] or entry["Node"]["Address"]
            is_healthy = all(check["Status"] in ("passing", "warning") for check in entry["Checks"] or ())
            yield host, entry["Service"].get("Port", 0), is_healthy


class EtcdInstances:
    poll_seconds = 5.0

    def __init__(self, store: Store) -> None:
        self._store = store
        self._results: dict[str, tuple[bool, float]] = {}  # Registration → whether it passed, and its next check's time

    def read(self, service: str) -> Iterator[Instance]:
        values = [entry.value for entry in self._store.read(f"/cluster/services/{service}/instances/").values()]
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
        interval = min(MAX_INTERVAL, float((check or {}).get("interval_seconds", 10)))
        if not isinstance(data["address"], str):
            return None
        return {"address": data["address"], "port": int(data["port"]), "check": check, "interval": interval}
    except (ValueError, TypeError, KeyError, AttributeError, OverflowError, RecursionError):
        return None


class Resolver:
    """Resolves host names, as HAProxy reports and accepts only IP addresses at runtime.

    A name that no longer resolves keeps its last address.

    Attributes:
        unresolved: The hosts of the healthy instances that the last call left out.
    """

    def __init__(self) -> None:
        self._addresses: dict[str, str] = {}
        self.unresolved: list[str] = []

    def health_by_endpoint(self, instances: Iterable[Instance]) -> dict[tuple[str, int], bool]:
        usable = [(host, port, is_healthy) for host, port, is_healthy in instances if host and 0 < port < 2**16]
        self._addresses = {host: self._resolve(host) for host in {host for host, _port, _is_healthy in usable}}
        self.unresolved = []
        endpoints: dict[tuple[str, int], bool] = {}
        for host, port, is_healthy in usable:
            if address := self._addresses[host]:
                endpoints[address, port] = is_healthy or endpoints.get((address, port), False)
            elif is_healthy:
                self.unresolved.append(host)
        return endpoints

    def _resolve(self, host: str) -> str:
        try:
            results = socket.getaddrinfo(host, None, type=socket.SOCK_STREAM)
        except (OSError, ValueError):
            return self._addresses.get(host, "")
        *_kind, socket_address = min(results)  # IPv4 first, and the same address whatever the order of the answers
        return str(socket_address[0])
