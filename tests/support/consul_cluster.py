"""Runs real Consul servers as plain processes on loopback, in a temporary directory."""

import json
import subprocess
import sys
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest

from tests.lab.consul_settings import ENVIRONMENT, acl_settings, agent_settings
from tests.support.etcd_cluster import free_ports

if sys.platform == "linux":  # the lab's modules import fcntl
    from tests.lab.consul_api import ConsulApi
    from tests.lab.procs import wait_until
    from tests.lab.requirements import require_programs
    from tests.lab.services.consul import CONSUL_PROGRAMS, START_SECONDS, program
    from tests.lab.shell import run

PORT_NAMES = ("http", "server", "serf_lan", "serf_wan")


@contextmanager
def running_consul(
    folder: Path, *, size: int = 1, acl: bool = True, settings: Mapping[str, Any] | None = None
) -> Iterator[ConsulCluster]:
    """Run `size` servers for the duration of the block. `settings` replace those of the same name on every server."""
    if sys.platform != "linux":
        pytest.skip("the tests install Consul only on Linux")
    require_programs(CONSUL_PROGRAMS)
    cluster = ConsulCluster(folder, size=size, acl=acl, settings=settings or {})
    try:
        for n in cluster.numbers:
            cluster.start(n)
        cluster.wait_healthy()
        yield cluster
    finally:
        for n in list(cluster.processes):
            cluster.kill(n)


class ConsulCluster:
    """The servers node1, node2, … with plain HTTP."""

    def __init__(self, folder: Path, *, size: int, acl: bool, settings: Mapping[str, Any]) -> None:
        self.numbers = range(1, size + 1)
        self.processes: dict[int, subprocess.Popen[bytes]] = {}
        self._folder = folder
        self._acl = acl
        self._settings = settings
        ports = iter(free_ports(size * len(PORT_NAMES)))
        self._ports = {n: {name: next(ports) for name in PORT_NAMES} for n in self.numbers}

    def port(self, n: int = 1) -> int:
        """Return the HTTP port of server `n`."""
        return self._ports[n]["http"]

    def api(self, n: int = 1) -> ConsulApi:
        return ConsulApi(run, self.port(n))

    def leader(self) -> int:
        """Return the number of the leader, or 0."""
        return int(self.api(min(self.processes)).leader().removeprefix("node") or 0)

    def start(self, n: int) -> None:
        """Start server `n` with the data that it had, without waiting for it."""
        directory = self._folder / f"node{n}"
        directory.mkdir(parents=True, exist_ok=True)
        settings = agent_settings(f"node{n}", address="127.0.0.1", data_directory=str(directory / "data"))
        settings |= acl_settings() if self._acl else {}
        if len(self.numbers) == 1:  # It cannot lose an election, and with short timers it holds the first one sooner.
            settings["performance"]["raft_multiplier"] = 1
        settings |= {
            "server": True,
            "bootstrap_expect": len(self.numbers),
            "ports": self._ports[n] | {"dns": -1},
            "retry_join": [f"127.0.0.1:{self._ports[peer]['serf_lan']}" for peer in self.numbers if peer != n],
            **self._settings,
        }
        (directory / "agent.json").write_text(json.dumps(settings))
        argv = [str(program()), "agent", f"-config-file={directory}/agent.json"]
        with (directory / "log").open("ab") as log:
            self.processes[n] = subprocess.Popen(argv, stdout=log, stderr=log, env=ENVIRONMENT)

    def kill(self, n: int) -> None:
        process = self.processes.pop(n)
        process.kill()
        process.wait()

    def wait_healthy(self) -> None:
        """Wait until the running servers vote and have a leader."""
        count = len(self.processes)

        def is_healthy() -> bool:
            return all(self.api(n).is_ready(voters=count, nodes=count, acl=self._acl) for n in self.processes)

        assert wait_until(is_healthy, START_SECONDS, pause=0.3), f"Consul is not ready; see the logs in {self._folder}"
