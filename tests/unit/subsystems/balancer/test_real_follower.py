"""The follower's script against a real HAProxy on loopback. The store is a stub; the lab tests use real ones."""

import json
import shutil
import socket
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from unittest.mock import Mock

import pytest

from nasclustergui.subsystems.balancer.following.server_template import added_server_options, runtime_add_refusal_reason
from tests.support.etcd_cluster import free_ports, wait_for
from tests.support.node_scripts import node_script
from tests.support.real_stores import PATIENCE

HAPROXY = shutil.which("haproxy", path="/usr/sbin:/usr/local/sbin:/usr/bin")
pytestmark = pytest.mark.skipif(HAPROXY is None, reason="HAProxy is not installed")
CONFIG = """global
  stats socket 127.0.0.1:{stats_port} level admin
  maxconn 100
defaults
  timeout connect 30s
  timeout client 5m
  timeout server 5m
  default-server inter 200ms rise 1
listen web
  bind 127.0.0.1:{client_port}
  {directives}
  server first 127.0.0.1:{first_port} {options}
"""


class FollowedBackend:
    """HAProxy with the server "first", a second port that is not in its file, and a follower that runs on demand."""

    def __init__(self, script: Any, folder: Path, first_port: int, second_port: int) -> None:
        self.script = script
        self.config = folder / "haproxy.cfg"
        self.first_port = first_port
        self.second_port = second_port
        self.second = f"discovered-127.0.0.1-{second_port}"
        self.stats_port, self.client_port, self.closed_port = free_ports(3)
        self.api = script.RuntimeApi(f"127.0.0.1:{self.stats_port}")
        self.store = Mock()
        self.watch = script.ServiceWatch(script.EtcdInstances(self.store), "site")
        self.process: subprocess.Popen[bytes] | None = None

    def start(self, directives: str = "", options: str = "check") -> None:
        self.config.write_text(CONFIG.format(directives=directives, options=options, **vars(self)))
        self.restart_haproxy()
        self.restart_follower()

    def restart_haproxy(self) -> None:
        def is_listening() -> bool:
            with socket.socket() as probe:
                return probe.connect_ex(("127.0.0.1", self.stats_port)) == 0

        self.stop()
        self.process = subprocess.Popen([HAPROXY, "-db", "-f", self.config])
        wait_for(is_listening, PATIENCE, 0.05)

    def restart_follower(self) -> None:
        options = added_server_options(self.config.read_bytes(), "web")
        added = self.script.AddedServers(self.config.with_name("web.servers"))
        self.backend = self.script.Backend("web", options, self.api, added)

    def stop(self) -> None:
        if self.process is not None:
            self.process.kill()
            self.process.wait()

    def register(self, *instances: int | str) -> None:
        """Replace the instances, each given by its port or as the key's value."""
        values = [each if isinstance(each, str) else registration(each) for each in instances]
        self.store.read.return_value = {value: SimpleNamespace(value=value) for value in values}
        self.watch.refresh()

    def column(self, name: str) -> dict[str, str]:
        """Return a column of HAProxy's statistics by server."""
        header, *rows = (line.split(",") for line in self.api.send("show stat web 4 -1").splitlines())
        return {row[1]: row[header.index(name)] for row in rows}

    def follow_until(self, status: str, servers: dict[str, str]) -> None:
        def is_reached() -> bool:
            report = self.script.apply_instances(self.watch, self.backend)
            return report["status"] == status and self.column("status") == servers

        wait_for(is_reached, PATIENCE, 0.05)


def registration(port: int, address: str = "127.0.0.1", **fields: object) -> str:
    return json.dumps({"address": address, "port": port, **fields})


@pytest.fixture
def web(tmp_path: Path) -> Iterator[FollowedBackend]:
    with ExitStack() as stack:
        script = stack.enter_context(node_script("services", "follower"))
        listeners = [stack.enter_context(socket.create_server(("127.0.0.1", 0), backlog=2000)) for _server in range(2)]
        backend = FollowedBackend(script, tmp_path, *(listener.getsockname()[1] for listener in listeners))
        stack.callback(backend.stop)
        yield backend


def test_servers_and_drains_return_after_restarts_while_the_store_is_down(web: FollowedBackend) -> None:
    web.start()
    web.register(web.second_port)
    web.follow_until("ok", {"first": "DOWN", web.second: "UP"})
    web.api.send(f"set server web/{web.second} state drain")
    web.store.read.side_effect = web.script.StoreError("etcd: no response")
    web.watch.refresh()
    web.follow_until("store-failed", {"first": "DOWN", web.second: "DRAIN"})
    web.restart_haproxy()
    web.restart_follower()
    web.follow_until("store-failed", {"first": "DOWN", web.second: "DRAIN"})
    web.backend.release()
    wait_for(lambda: web.column("status") == {"first": "UP"}, PATIENCE, 0.05)


def test_a_service_without_a_working_instance_does_not_cut_off_the_clients(web: FollowedBackend) -> None:
    web.start()
    web.register(registration(web.closed_port, check={}))
    web.follow_until("none-up", {"first": "UP"})
    web.register(web.closed_port)
    web.follow_until("none-up", {"first": "UP", f"discovered-127.0.0.1-{web.closed_port}": "DOWN"})
    web.register(web.first_port)
    web.follow_until("ok", {"first": "UP"})
    web.register(registration(web.closed_port, check={}))
    web.follow_until("ok", {"first": "DOWN"})


def test_a_busy_server_is_not_left_in_maintenance_by_an_earlier_follower(web: FollowedBackend) -> None:
    web.start()
    web.register(web.second_port)
    web.follow_until("ok", {"first": "DOWN", web.second: "UP"})
    with socket.create_connection(("127.0.0.1", web.client_port)):
        wait_for(lambda: web.column("scur")[web.second] == "1", PATIENCE, 0.05)
        web.backend.release()
        assert web.column("status")[web.second] == "MAINT"
        web.restart_follower()
        web.follow_until("ok", {"first": "DOWN", web.second: "UP"})
        assert web.column("scur")[web.second] == "1"


def test_bad_registrations_do_not_hold_up_the_others(web: FollowedBackend) -> None:
    web.start(options="")
    malformed = ['{"address": "127.0.0.1", "port": 1e999}', '{"address": 1, "port": 80}', "[" * 100_000, "null"]
    no_host_name = registration(80, address="a..b")  # It is rejected without a DNS query.
    web.register(web.second_port, 70_000, registration(80, address=""), no_host_name, *malformed)
    web.follow_until("unresolved", {"first": "DOWN", web.second: "no check"})
    assert web.watch.status["details"] == "a..b"
    web.register(registration(web.first_port, address="localhost"))
    web.follow_until("ok", {"first": "no check"})


def test_agent_checks_run_only_for_healthy_instances(web: FollowedBackend) -> None:
    web.start(options=f"check agent-check agent-port {web.closed_port}")
    web.register(web.second_port)
    web.follow_until("ok", {"first": "DOWN", web.second: "UP"})
    assert [name for name, status in web.column("agent_status").items() if status] == [web.second]
    web.register(web.first_port)
    web.follow_until("ok", {"first": "UP"})
    assert web.column("agent_status")["first"]


@pytest.mark.parametrize(
    ("directives", "options"),
    [
        ("balance leastconn", "check"),
        ("balance static-rr", "check"),
        ("balance source", "check"),
        ("balance source\nhash-type consistent", "check"),
        ("mode http\nbalance hdr(host)", "check"),
        ("mode http\ncookie SERVER insert", "check cookie first"),
    ],
)
def test_the_plan_predicts_whether_haproxy_adds_servers(web: FollowedBackend, directives: str, options: str) -> None:
    web.start(directives, options)
    web.register(web.second_port)
    if runtime_add_refusal_reason(web.config.read_bytes(), "web", version=web.api.send("show version")):
        web.follow_until("haproxy-failed", {"first": "UP"})
    else:
        web.follow_until("ok", {"first": "DOWN", web.second: "UP"})
