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

from cluster_store import StoreError
from haproxy_backend import Backend, Endpoint, HaproxyError
from instances import ConsulInstances, EtcdInstances, health_by_endpoint

SYNC_SECONDS = 0.5
STALE_SECONDS = 60.0


class ServiceWatch(threading.Thread):
    """Reads the instances in the background, so that a slow store does not delay the repair after a reload."""

    def __init__(self, store: str, service: str) -> None:
        super().__init__(daemon=True)
        self.instances: dict[Endpoint, bool] = {}
        self._source = ConsulInstances() if store == "consul" else EtcdInstances()
        self._service = service
        self._status = {"status": "starting"}
        self._read_at = time.monotonic()

    @property
    def status(self) -> dict[str, str]:
        return self._status if time.monotonic() - self._read_at < STALE_SECONDS else {"status": "store-failed"}

    def run(self) -> None:
        while True:
            try:
                instances = health_by_endpoint(self._source.read(self._service))
            except (StoreError, OSError) as error:
                self._status = {"status": "store-failed", "details": str(error)}
            else:
                self.instances = instances or self.instances
                self._status = {"status": "ok" if instances else "no-instances"}
            self._read_at = time.monotonic()
            time.sleep(self._source.poll_seconds)


def follow(name: str) -> None:
    settings = json.loads(Path(f"/etc/nascluster-follow/{name}.json").read_text())
    backend = Backend(name, settings["server_options"])
    watch = ServiceWatch(settings["store"], settings["service"])
    watch.start()
    report_file = Path(f"/run/nascluster-follow/{name}.json")
    last_report = None
    while watch.is_alive():
        report: dict[str, object] = dict(watch.status)
        try:
            if watch.instances:
                report["excluded"] = backend.synchronise(watch.instances)
        except HaproxyError as error:
            report = {"status": "haproxy-failed", "details": str(error)}
        if report != last_report:
            last_report = report
            sys.stderr.write(f"{json.dumps(report)}\n")
        # Written every time, as its age tells the application that this program is working.
        new_file = report_file.with_suffix(".new")
        new_file.write_text(json.dumps(report))
        new_file.replace(report_file)
        time.sleep(SYNC_SECONDS)
    sys.exit(1)


def main() -> None:
    command, name = sys.argv[1:]
    try:
        if command == "run":
            follow(name)
        else:
            Backend(name, server_options="").release()
    except HaproxyError as error:
        sys.exit(str(error))


if __name__ == "__main__":
    main()
