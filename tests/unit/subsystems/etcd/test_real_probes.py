"""etcd's probes and the reboot check's test write, against real members."""

from collections.abc import Iterator
from contextlib import closing

import pytest

from nasclustergui.core.errors import StoreError
from nasclustergui.core.job import Job
from nasclustergui.core.probes import FailureKind, ProbeFailed
from nasclustergui.core.profile import EtcdProfile
from nasclustergui.core.store_probes import StoreProbe
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.subsystems.etcd import reboot
from nasclustergui.subsystems.etcd.endpoints import endpoints, run_probe
from nasclustergui.subsystems.etcd.manager import EtcdManager
from nasclustergui.subsystems.etcd.model import EtcdState
from tests.support.cluster_scenes import PROFILE
from tests.support.etcd_cluster import NO_NODES, EtcdCluster, Pki, require_etcd, wait_for

JOB = Job("test", unlisted=True)


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[EtcdCluster]:
    require_etcd()
    folder = tmp_path_factory.mktemp("etcd")
    cluster = EtcdCluster(folder, Pki(folder / "pki"), extra=(f"--quota-backend-bytes={2 << 20}",))
    try:
        cluster.start_all()
        yield cluster
    finally:
        cluster.stop()


@pytest.fixture
def client(cluster: EtcdCluster) -> Iterator[EtcdClient]:
    files = map(cluster.pki.path, ("ca.crt", "server.crt", "server.key"))
    with closing(EtcdClient(EtcdProfile(cluster.endpoints, *files))) as client:
        wait_for(lambda: all(status.leader_id for status in client.statuses()), 60)
        yield client


def read_state(client: EtcdClient) -> EtcdState:
    return EtcdManager(client, {}, NO_NODES).read()


def failures(client: EtcdClient, state: EtcdState, timeout: float = 20.0) -> dict[tuple[str, str], FailureKind]:
    (endpoint,) = endpoints(state, PROFILE)
    found = {}
    for probe in endpoint.probes:
        try:
            run_probe(client, probe, timeout, JOB)
        except ProbeFailed as failure:
            found[probe.kind, probe.arguments["url"]] = failure.kind
    return found


def test_round_trip_is_committed_but_leaves_no_revision(client: EtcdClient) -> None:
    before = read_state(client)
    assert failures(client, before) == {}
    after = read_state(client)
    assert after.leader.raft_index > before.leader.raft_index
    assert after.leader.revision == before.leader.revision
    assert client.get_prefix("").items == ()


def test_hung_follower(cluster: EtcdCluster, client: EtcdClient, monkeypatch: pytest.MonkeyPatch) -> None:
    state = read_state(client)
    hung = next(member for member in state.members if not member.is_leader)
    remaining = (state.leader, hung)
    assert list(reboot.check_commits(client, remaining, 2, JOB)) == []
    monkeypatch.setattr(reboot, "COMMIT_TIMEOUT", 2.0)
    cluster.freeze(cluster.index(hung.endpoint))
    try:
        assert failures(client, state, timeout=2.0)[StoreProbe.READ, hung.endpoint] is FailureKind.NO_RESPONSE
        (effect,) = reboot.check_commits(client, remaining, 2, JOB)
    finally:
        cluster.thaw(cluster.index(hung.endpoint))
    assert hung.label in effect.text


def test_full_database_fails_access_but_not_reads(client: EtcdClient) -> None:
    def is_full() -> bool:
        try:
            client.put("/large", bytes(500_000))
        except StoreError as error:
            return "space exceeded" in error.details
        return False

    wait_for(is_full, 60)
    state = wait_for(lambda: (state := read_state(client)).alarms and state)
    found = {kind: failure for (kind, _url), failure in failures(client, state).items()}
    assert found == {StoreProbe.ALARMS: FailureKind.NO_SPACE, StoreProbe.ROUND_TRIP: FailureKind.NO_SPACE}
