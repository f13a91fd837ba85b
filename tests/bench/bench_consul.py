"""Connections and traffic while 1,000 services and 50,000 keys are watched, against polling them every 5 seconds.

Consul is real and runs on loopback. Both sides are counted as HTTP bytes with compressed responses, without SSH. The
baseline is the cheapest polling: one request for the catalog and one for all keys.
"""

import base64
import tempfile
import threading
import time
from collections.abc import Iterator
from contextlib import closing
from dataclasses import dataclass, field
from pathlib import Path

from nasclustergui.core.job import Job
from nasclustergui.core.profile import ConsulProfile, NodeProfile, Profile
from nasclustergui.core.secret import Secret
from nasclustergui.core.settings import Settings
from nasclustergui.remote.consul.agent import Agent
from nasclustergui.remote.consul.client import ConsulClient
from nasclustergui.remote.consul.kv import ConsulStore
from nasclustergui.remote.consul.token import TokenSource
from nasclustergui.remote.http import LOOPBACK_HOST
from nasclustergui.remote.http_transport import DirectConnection
from nasclustergui.session.session import Session
from nasclustergui.subsystems.consul.catalog import CATALOG_PATH
from nasclustergui.subsystems.consul.manager import ConsulManager
from tests.bench.measure import Figure, fraction
from tests.lab.consul_settings import MANAGEMENT_TOKEN
from tests.support.consul_cluster import running_consul

SERVICES = 1000
KEYS = 50_000
SECONDS = 60
POLL_INTERVAL = 5
MAX_CONNECTIONS = 8
TRANSACTION_SIZE = 64
LAB = True  # For the Consul program.
TIMEOUT = 600
TINY = {"SERVICES": 3, "KEYS": 10, "SECONDS": 2}
JOB = Job("bench", unlisted=True)
PROFILE = Profile("bench", (NodeProfile("node1", LOOPBACK_HOST),), consul=ConsulProfile(("node1",)))


@dataclass
class Traffic:
    chunk_sizes: list[int] = field(default_factory=list)
    open_connections: set[object] = field(default_factory=set)
    most_connections: int = 0


class CountingConnection(DirectConnection):
    def __init__(self, port: int, traffic: Traffic) -> None:
        super().__init__(LOOPBACK_HOST, port)
        self._traffic = traffic
        traffic.open_connections.add(self)
        traffic.most_connections = max(traffic.most_connections, len(traffic.open_connections))

    def sendall(self, data: bytes) -> None:
        self._traffic.chunk_sizes.append(len(data))
        super().sendall(data)

    def receive(self, max_bytes: int) -> bytes:
        data = super().receive(max_bytes)
        self._traffic.chunk_sizes.append(len(data))
        return data

    def close_underlying(self) -> None:
        self._traffic.open_connections.discard(self)
        super().close_underlying()


def run() -> Iterator[Figure]:
    with tempfile.TemporaryDirectory() as folder, running_consul(Path(folder)) as consul:
        traffic = Traffic()
        agent = Agent("node1", lambda: CountingConnection(consul.port(), traffic))
        client = ConsulClient(lambda: [agent.name], lambda _name: agent, TokenSource(Secret(MANAGEMENT_TOKEN)))
        fill(client)
        baseline = polling_bytes(client, traffic)
        ours = watching_bytes(client, traffic)
    detail = f"{ours / 1000:,.0f} kB / {baseline / 1000:,.0f} kB in {SECONDS} s, {SERVICES:,} services, {KEYS:,} keys"
    yield fraction("Consul: a quiet minute / polling", ours, baseline, 10, detail)
    most = traffic.most_connections
    yield Figure("Consul: simultaneous connections", str(most), f"≤ {MAX_CONNECTIONS}", met=most <= MAX_CONNECTIONS)


def fill(client: ConsulClient) -> None:
    for n in range(SERVICES):
        service = {"Service": f"app{n}", "Port": 10_000 + n, "Tags": ["nas"]}
        check = {"Name": f"service:app{n}", "ServiceID": f"app{n}", "Status": "passing", "Output": "200 OK"}
        entry = {"Node": f"host{n % 50}", "Address": f"127.0.1.{n % 50}", "Service": service, "Check": check}
        client.request("PUT", "/v1/catalog/register", JOB, body=entry)
    operations = [
        {"KV": {"Verb": "set", "Key": f"app/{n % 100}/{n}", "Value": base64.b64encode(b'{"n": %d}' % n).decode()}}
        for n in range(KEYS)
    ]
    for start in range(0, KEYS, TRANSACTION_SIZE):
        client.request("PUT", "/v1/txn", JOB, body=operations[start : start + TRANSACTION_SIZE])


def polling_bytes(client: ConsulClient, traffic: Traffic) -> float:
    traffic.chunk_sizes.clear()
    client.get(CATALOG_PATH, JOB)
    assert len(client.get("/v1/kv/", JOB, {"recurse": True})) == KEYS
    return sum(traffic.chunk_sizes) * SECONDS / POLL_INTERVAL


def watching_bytes(client: ConsulClient, traffic: Traffic) -> int:
    """Count from after the first listing, and then make sure that changes are still noticed."""
    interval = Settings().poll_seconds
    connected = threading.Event()
    changed = threading.Event()
    with closing(Session(PROFILE)) as session, closing(ConsulManager(session, client)) as manager:
        session.is_polling = True  # As in the window, which also watches the cluster lock.
        watch = ConsulStore(client).watch_prefix("/", lambda _events: changed.set(), lambda _state: connected.set())
        try:
            assert connected.wait(TIMEOUT)
            assert len(manager.read(JOB).user_services) == SERVICES
            traffic.chunk_sizes.clear()
            for _reading in range(round(SECONDS / interval)):
                time.sleep(interval)
                manager.read(JOB)
            transferred = sum(traffic.chunk_sizes)
            client.request("PUT", "/v1/kv/app/new", JOB)
            client.request("PUT", "/v1/catalog/deregister", JOB, body={"Node": "host0", "ServiceID": "app0"})
            assert changed.wait(TIMEOUT)
            assert "app0" not in manager.read(JOB).services
            return transferred
        finally:
            watch.stop()
