# nascluster-follow 2
"""Keeps an HAProxy backend in step with a registered service.

    follower.py run BACKEND        reads /etc/nascluster-follow/BACKEND.json, and reports in /run/nascluster-follow
    follower.py release BACKEND    returns the backend to the servers of the configuration file

While the store fails or lists no instance, the last known instances stay in effect: Consul also answers with an empty
list if the token lacks a permission.

Written by NAS Cluster GUI; changes are lost at its next update.
"""

from __future__ import annotations

import json
import sys
import threading
import time
from pathlib import Path

from cluster_store import ConsulStore, EtcdStore, StoreError
from haproxy_backend import AddedServers, Backend, Endpoint, HaproxyError, RuntimeApi
from instances import ConsulInstances, EtcdInstances, Resolver
from nascluster_node.files import write_json

RUNTIME_FOLDER = Path("/run/nascluster-follow")
SYNC_SECONDS = 0.5
STALE_SECONDS = 60.0
MAX_DETAILS = 300  # characters


class ServiceWatch(threading.Thread):
    """Reads the instances in the background, so that a slow store does not delay the repair after a reload."""

    def __init__(self, source: ConsulInstances | EtcdInstances, service: str) -> None:
        super().__init__(daemon=True)
        self.instances: dict[Endpoint, bool] = {}
        self._source = source
        self._resolver = Resolver()
        self._service = service
        self._status = {"status": "starting"}
        self._read_at = time.monotonic()

    @property
    def status(self) -> dict[str, str]:
        return self._status if time.monotonic() - self._read_at < STALE_SECONDS else {"status": "store-failed"}

    def run(self) -> None:
        while True:
            self.refresh()
            time.sleep(self._source.poll_seconds)

    def refresh(self) -> None:
        self._status = self._read_instances()
        self._read_at = time.monotonic()

    def _read_instances(self) -> dict[str, str]:
        try:
            instances = self._resolver.health_by_endpoint(self._source.read(self._service))
        except (StoreError, OSError) as error:
            return {"status": "store-failed", "details": str(error)}
        self.instances = instances or self.instances
        if self._resolver.unresolved:
            return {"status": "unresolved", "details": ", ".join(self._resolver.unresolved)[:MAX_DETAILS]}
        return {"status": "ok" if instances else "no-instances"}


def apply_instances(watch: ServiceWatch, backend: Backend) -> dict[str, object]:
    """Bring the backend in step with the last known instances, and return the report for the application."""
    report: dict[str, object] = dict(watch.status)
    try:
        if watch.instances:
            report["excluded"] = backend.synchronise(watch.instances)
    except HaproxyError as error:
        return {"status": "haproxy-failed", "details": str(error)}
    if report["status"] == "ok" and not backend.has_taken_over:
        return {"status": "none-up"}
    return report


def open_backend(name: str, server_options: str = "") -> Backend:
    RUNTIME_FOLDER.mkdir(exist_ok=True)
    return Backend(name, server_options, RuntimeApi(), AddedServers(RUNTIME_FOLDER / f"{name}.servers"))


def follow(name: str) -> None:
    settings = json.loads(Path(f"/etc/nascluster-follow/{name}.json").read_text())
    backend = open_backend(name, settings["server_options"])
    source = ConsulInstances(ConsulStore()) if settings["store"] == "consul" else EtcdInstances(EtcdStore())
    watch = ServiceWatch(source, settings["service"])
    watch.start()
    last_report = None
    while watch.is_alive():
        report = apply_instances(watch, backend)
        if report != last_report:
            last_report = report
            sys.stderr.write(f"{json.dumps(report)}\n")
        # Written every time, as its age tells the application that this program is working.
        write_json(RUNTIME_FOLDER / f"{name}.json", report)
        time.sleep(SYNC_SECONDS)
    sys.exit(1)


def main() -> None:
    command, name = sys.argv[1:]
    try:
        if command == "run":
            follow(name)
        else:
            open_backend(name).release()
    except HaproxyError as error:
        sys.exit(str(error))


if __name__ == "__main__":
    main()
