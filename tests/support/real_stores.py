"""Three real etcd members or Consul servers on loopback, with the same controls."""

import io
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from nasclustergui.core.errors import StoreError
from nasclustergui.core.profile import EtcdProfile
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.remote.consul.client import ConsulClient
from nasclustergui.remote.consul.connect import loopback_client
from nasclustergui.remote.consul.kv import ConsulStore
from nasclustergui.remote.etcd.client import EtcdClient
from tests.lab.consul_settings import MANAGEMENT_TOKEN
from tests.support.consul_cluster import ConsulCluster, running_consul
from tests.support.etcd_cluster import EtcdCluster, Pki, require_etcd, wait_for

PATIENCE = 90.0  # seconds


class EtcdServers:
    def __init__(self, cluster: EtcdCluster) -> None:
        self.cluster = cluster

    def connect(self) -> EtcdClient:
        """Return a client that uses the leader first."""
        leader = self._leader()
        return self._client(sorted(self.cluster.endpoints, key=lambda endpoint: endpoint != leader))

    def _client(self, endpoints: list[str]) -> EtcdClient:
        path = self.cluster.pki.path
        return EtcdClient(
            EtcdProfile(tuple(endpoints), ca=path("ca.crt"), cert=path("root.crt"), key=path("root.key")), None
        )

    def _leader(self) -> str:
        client = self._client(list(self.cluster.endpoints))

        def find() -> list[str]:
            return [status.endpoint for status in client.statuses() if status.member_id == status.leader_id != 0]

        try:
            return wait_for(find, PATIENCE, 0.2)[0]
        finally:
            client.close()

    @contextmanager
    def without_leader(self) -> Iterator[None]:
        leader = self.cluster.index(self._leader())
        self.cluster.kill(leader)
        try:
            yield
        finally:
            self.cluster.start(leader)

    @contextmanager
    def restored_afterwards(self) -> Iterator[None]:
        """Take a snapshot, and restore it at the end of the block."""
        cluster = self.cluster
        snapshot = str(cluster.folder / "snapshot.db")
        path = cluster.pki.path
        login = [f"--cacert={path('ca.crt')}", f"--cert={path('root.crt')}", f"--key={path('root.key')}"]
        save = ["etcdctl", f"--endpoints={self._leader()}", "--dial-timeout=30s", *login, "snapshot", "save", snapshot]
        subprocess.run(save, check=True, capture_output=True)
        yield
        cluster.stop()
        members = ",".join(f"m{n}={cluster.peer(n)}" for n in range(cluster.size))
        for n in range(cluster.size):
            directory = cluster.folder / f"m{n}"
            shutil.rmtree(directory)
            restore = [shutil.which("etcdutl") or "etcdctl", "snapshot", "restore", snapshot, f"--data-dir={directory}"]
            restore += [
                f"--name=m{n}",
                f"--initial-cluster={members}",
                f"--initial-advertise-peer-urls={cluster.peer(n)}",
            ]
            subprocess.run(restore, check=True, capture_output=True)
        cluster.start_all()


class ConsulServers:
    def __init__(self, cluster: ConsulCluster) -> None:
        self.cluster = cluster

    def connect(self, token: str = MANAGEMENT_TOKEN) -> ConsulStore:
        """Return a store that uses the leader first."""
        return ConsulStore(self.client(token))

    def client(self, token: str = MANAGEMENT_TOKEN) -> ConsulClient:
        leader = wait_for(self.cluster.leader, PATIENCE, 0.2)
        numbers = sorted(self.cluster.numbers, key=lambda n: n != leader)
        return loopback_client({f"node{n}": self.cluster.port(n) for n in numbers}, token)

    @contextmanager
    def without_leader(self) -> Iterator[None]:
        leader = wait_for(self.cluster.leader, PATIENCE, 0.2)
        self.cluster.kill(leader)
        try:
            yield
        finally:
            self.cluster.start(leader)
            self.cluster.wait_healthy()

    @contextmanager
    def restored_afterwards(self) -> Iterator[None]:
        """Take a snapshot, and restore it at the end of the block."""
        client = self.client()
        snapshot = io.BytesIO()
        client.download("/v1/snapshot", None, snapshot.write)
        yield
        client.request("PUT", "/v1/snapshot", None, body=snapshot.getvalue(), timeout_seconds=PATIENCE)


Servers = EtcdServers | ConsulServers


@contextmanager
def running_servers(kind: StoreKind, folder: Path) -> Iterator[Servers]:
    if kind is StoreKind.CONSUL:
        with running_consul(folder, size=3) as consul:
            yield ConsulServers(consul)
        return
    require_etcd()
    pki = Pki(folder / "pki")
    pki.sign("root")
    etcd = EtcdCluster(folder, pki)
    try:
        etcd.start_all()
        yield EtcdServers(etcd)
    finally:
        etcd.stop()


def put_patiently(store: EtcdClient | ConsulStore, key: str, value: str) -> None:
    """Write a key, retrying during an election."""

    def is_written() -> bool:
        try:
            store.put(key, value)
        except StoreError:
            return False
        return True

    wait_for(is_written, PATIENCE, 0.2)
