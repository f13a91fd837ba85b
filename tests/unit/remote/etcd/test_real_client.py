"""Tests of the etcd client against real members that are killed, frozen, filled up or require a login."""

import threading
import time
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path

import pytest

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import Cancelled, NasError, StoreError
from nasclustergui.core.events import Severity
from nasclustergui.core.job import Job
from nasclustergui.core.profile import EtcdProfile
from nasclustergui.remote.etcd import connection as etcd_link
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.remote.etcd.errors import RpcFailed
from nasclustergui.remote.etcd.rpc import etcd_protos
from nasclustergui.remote.etcd.session import CallKind
from nasclustergui.remote.keyvalue.types import (
    Compare,
    CompareTarget,
    Delete,
    EventKind,
    Get,
    Put,
    WatchEvent,
    WatchState,
    WatchStateKind,
)
from nasclustergui.subsystems.etcd.health import problems
from nasclustergui.subsystems.etcd.manager import EtcdManager
from tests.support.etcd_cluster import NO_NODES, EtcdCluster, Pki, require_etcd, wait_for

pytestmark = pytest.mark.extended

ClientFactory = Callable[..., EtcdClient]


@pytest.fixture(scope="module")
def pki(tmp_path_factory: pytest.TempPathFactory) -> Pki:
    require_etcd()
    made = Pki(tmp_path_factory.mktemp("etcd") / "pki")
    made.sign("root")
    made.create_ca("other-ca")
    made.sign("foreign", ca="other-ca")
    return made


@pytest.fixture(scope="module")
def three(pki: Pki, tmp_path_factory: pytest.TempPathFactory) -> Iterator[EtcdCluster]:
    cluster = EtcdCluster(tmp_path_factory.mktemp("three"), pki)
    try:
        cluster.start_all()
        yield cluster
    finally:
        cluster.stop()


@pytest.fixture
def cluster(three: EtcdCluster) -> Iterator[EtcdCluster]:
    """Three members, which are restored after each test."""
    wait_until_healthy(three)
    yield three
    for i in range(three.size):
        if i in three.processes:
            three.thaw(i)
        else:
            three.start(i)


@pytest.fixture
def client(pki: Pki) -> Iterator[ClientFactory]:
    made: list[EtcdClient] = []

    def make(cluster: EtcdCluster, password: str = "", **change: object) -> EtcdClient:
        files = {"ca": pki.path("ca.crt"), "cert": pki.path("root.crt"), "key": pki.path("root.key")}
        profile = EtcdProfile(**{"endpoints": cluster.endpoints, **files, **change})  # type: ignore[arg-type]
        made.append(EtcdClient(profile, Secret(password) if password else None))
        return made[-1]

    yield make
    for each in made:
        each.close()


def wait_until_healthy(cluster: EtcdCluster) -> None:
    """Wait until all members follow the same leader."""
    pki = cluster.pki
    profile = EtcdProfile(cluster.endpoints, pki.path("ca.crt"), pki.path("root.crt"), pki.path("root.key"))
    probe = EtcdClient(profile)
    try:
        wait_for(lambda: len({s.leader_id for s in probe.statuses()} - {0}) == 1 and all_online(probe))
    finally:
        probe.close()


def all_online(client: EtcdClient) -> bool:
    return all(not s.error and s.leader_id for s in client.statuses())


def leader(client: EtcdClient, cluster: EtcdCluster) -> int:
    """Return the index of the leader, after an election that may be under way."""
    found = wait_for(lambda: next((s for s in client.statuses() if s.leader_id and s.member_id == s.leader_id), None))
    return cluster.index(found.endpoint)


class Recorder:
    """Records what a watch delivers, in order."""

    def __init__(self) -> None:
        self.events: list[WatchEvent] = []
        self.states: list[WatchState] = []

    def on_events(self, events: tuple[WatchEvent, ...]) -> None:
        self.events += events

    @property
    def connected(self) -> bool:
        return bool(self.states) and self.states[-1].kind is WatchStateKind.CONNECTED

    def values(self) -> list[str]:
        return [e.kv.text for e in self.events if e.kind is EventKind.PUT]


class Writer(threading.Thread):
    """Writes 0, 1, 2, … to one key as fast as possible and records the acknowledged values."""

    def __init__(self, client: EtcdClient, key: str) -> None:
        super().__init__(daemon=True)
        self._client = client
        self._key = key
        self._ended = threading.Event()
        self.written: list[str] = []
        self.error: NasError | None = None

    def run(self) -> None:
        number = 0
        while not self._ended.is_set():
            try:
                self._client.put(self._key, str(number), timeout_seconds=20)
            except NasError as error:
                self.error = error
                return
            self.written.append(str(number))
            number += 1

    def wait_for_writes(self, more: int) -> None:
        """Wait until this many further values have been written."""
        target = len(self.written) + more
        wait_for(lambda: len(self.written) >= target or self.error)

    def end(self) -> list[str]:
        self._ended.set()
        self.join(25)
        assert self.error is None
        return self.written


def assert_delivered_exactly_once(recorder: Recorder, written: list[str]) -> None:
    wait_for(lambda: recorder.events and recorder.values()[-1:] == written[-1:])
    revisions = [e.kv.mod_revision for e in recorder.events]
    assert revisions == sorted(set(revisions))
    assert [e.kv.version for e in recorder.events] == list(range(1, len(revisions) + 1))
    assert list(dict.fromkeys(recorder.values())) == written


def test_keys(cluster: EtcdCluster, client: ClientFactory) -> None:
    c = client(cluster)
    assert c.get("/keys/none") is None
    revision = c.put("/keys/a", b"\xff\x00")
    found = c.get("/keys/a")
    assert found is not None
    assert (found.value, found.mod_revision, found.version, found.lease) == (b"\xff\x00", revision, 1, 0)
    same = Compare("/keys/a", CompareTarget.MOD_REVISION, found.mod_revision)
    assert c.txn([same], [Put("/keys/a", "2")]).succeeded
    assert not c.txn([same], [Put("/keys/a", "3")]).succeeded
    assert c.txn([Compare("/keys/new", CompareTarget.MOD_REVISION, 0)], [Put("/keys/new", "1")]).succeeded
    result = c.txn([Compare("/keys/a", CompareTarget.VALUE, b"2")], [Get("/keys/", prefix=True)], [Put("/keys/no", "")])
    assert result.succeeded
    assert [kv.name for kv in result.results[0]] == ["/keys/a", "/keys/new"]
    assert c.txn([], [Delete("/keys/a")]).succeeded
    assert [kv.name for kv in c.get_prefix("/keys/").items] == ["/keys/new"]
    assert c.txn([], [Delete("/keys/", prefix=True)]).succeeded
    assert c.count_and_revision("/keys/")[0] == 0


def test_long_listing_is_paged_at_one_revision(cluster: EtcdCluster, client: ClientFactory) -> None:
    c = client(cluster)
    for start in range(0, 2400, 120):
        c.txn([], [Put(f"/pages/{n:05}", str(n)) for n in range(start, start + 120)])
    listing = c.get_prefix("/pages/")
    assert [kv.text for kv in listing.items] == [str(n) for n in range(2400)]
    assert not listing.more
    cut = c.get_prefix("/pages/", limit=1500)
    assert (len(cut.items), cut.more) == (1500, True)
    c.txn([], [Delete("/pages/", prefix=True)])


def test_writes_and_watch_survive_a_killed_leader(cluster: EtcdCluster, client: ClientFactory) -> None:
    c = client(cluster)
    recorder = Recorder()
    c.watch_prefix("/kill/", recorder.on_events, recorder.states.append)
    wait_for(lambda: recorder.connected)
    keeper = c.grant_renewing_lease(5)
    c.put("/leased", "here", lease=keeper.id)
    writer = Writer(client(cluster), "/kill/k")
    writer.start()
    writer.wait_for_writes(40)
    victim = leader(c, cluster)
    cluster.kill(victim)
    writer.wait_for_writes(40)
    assert leader(c, cluster) != victim
    cluster.start(victim)
    writer.wait_for_writes(40)
    assert_delivered_exactly_once(recorder, writer.end())
    assert not keeper.lost
    assert c.get("/leased") is not None
    keeper.close()
    assert c.get("/leased") is None


def test_lagging_watch_receives_large_changes_in_fragments(
    cluster: EtcdCluster, client: ClientFactory, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Together, the changes exceed gRPC's message limit, so the watch must request them in fragments."""
    limit = 4 << 20
    options = tuple((name, limit if "message_length" in name else value) for name, value in etcd_link._CHANNEL_OPTIONS)
    monkeypatch.setattr(etcd_link, "_CHANNEL_OPTIONS", options)
    c = client(cluster)
    recorder = Recorder()
    first = c.put("/large/k", "0")
    for number in range(1, 9):
        c.txn([], [Put(f"/large/{key}", str(number) * (400 << 10)) for key in "kl"])
    c.watch_prefix("/large/", recorder.on_events, recorder.states.append, start_revision=first)
    wait_for(lambda: len(recorder.events) == 17)
    assert [state.kind for state in recorder.states] == [WatchStateKind.CONNECTED]
    revisions = [event.kv.mod_revision for event in recorder.events]
    assert revisions == sorted(revisions)
    assert len(set(revisions)) == 9
    assert len(c.key_history("/large/k", until_revision=revisions[-1]).events) == 9
    c.txn([], [Delete("/large/", prefix=True)])


def test_watch_fails_over_from_a_frozen_member(cluster: EtcdCluster, client: ClientFactory) -> None:
    c = client(cluster)
    recorder = Recorder()
    c.watch_prefix("/freeze/", recorder.on_events, recorder.states.append)
    wait_for(lambda: recorder.connected)
    writer = Writer(client(cluster), "/freeze/k")
    writer.start()
    writer.wait_for_writes(30)
    victim = cluster.index(recorder.states[-1].endpoint)
    cluster.freeze(victim)
    writer.wait_for_writes(30)
    wait_for(lambda: recorder.states[-1].kind is WatchStateKind.CONNECTED and len(recorder.states) > 2)
    assert recorder.states[-1].endpoint != cluster.endpoint(victim)
    frozen = c.status(cluster.endpoint(victim), timeout_seconds=0.5)
    assert frozen.error == "timed out"
    cluster.thaw(victim)
    writer.wait_for_writes(30)  # requests sent to the frozen member may be applied only now
    assert_delivered_exactly_once(recorder, writer.end())


def test_two_of_three_members_are_down(cluster: EtcdCluster, client: ClientFactory) -> None:
    c = client(cluster)
    c.put("/quorum", "1")
    manager = EtcdManager(c, {}, NO_NODES)
    changed = threading.Event()
    manager.watch(changed.set)
    assert manager.read().quorum.online_voters == 3
    changed.clear()
    cluster.kill(0)
    cluster.kill(1)
    wait_for(lambda: c.status(cluster.endpoint(2)).leader_id == 0)
    changed.clear()  # the watch may have moved to the third member while that still had a leader
    state = manager.read()
    assert [(m.name, m.healthy) for m in state.members] == [("m0", False), ("m1", False), ("m2", True)]
    assert "connection refused" in state.members[0].error
    assert state.leader is None
    worst = problems(state)[0]
    assert (worst.severity, worst.title) == (Severity.CRITICAL, "etcd has no leader")
    with pytest.raises(StoreError, match="etcd has no leader"):
        c.put("/quorum", "2", timeout_seconds=2)
    with pytest.raises(StoreError, match="etcd has no leader"):
        c.get("/quorum", timeout_seconds=2)
    wait_for(changed.is_set)  # a member without a leader eventually ends its watches
    changed.clear()
    cluster.start(0)
    wait_for(changed.is_set)
    wait_for(lambda: manager.read().leader)
    found = c.get("/quorum")
    assert found is not None
    assert found.text in ("1", "2")


def test_call_can_be_cancelled_while_all_members_are_frozen(cluster: EtcdCluster, client: ClientFactory) -> None:
    c = client(cluster)
    job = Job("read")
    c.get("/x")
    ended = threading.Event()

    def read() -> None:
        with pytest.raises(Cancelled):
            c.get("/x", timeout_seconds=60, job=job)
        ended.set()

    for i in range(3):
        cluster.freeze(i)
    reader = threading.Thread(target=read, daemon=True)
    reader.start()
    job.cancel()
    assert ended.wait(10)


def test_close_ends_calls_and_threads(cluster: EtcdCluster, client: ClientFactory) -> None:
    before = set(threading.enumerate())
    c = client(cluster)
    recorder = Recorder()
    watch = c.watch_prefix("/close/", recorder.on_events, recorder.states.append)
    c.grant_renewing_lease(60)
    wait_for(lambda: recorder.connected)
    c.close()
    watch.stop()
    wait_for(lambda: not watch._thread.is_alive())
    with pytest.raises(Cancelled):
        c.get("/x")
    wait_for(lambda: not [t for t in set(threading.enumerate()) - before if t.name.startswith("etcd-")])


def test_watch_reports_compaction(cluster: EtcdCluster, client: ClientFactory) -> None:
    c = client(cluster)
    recorder = Recorder()
    first = c.put("/compact/k", "1")
    last = c.put("/compact/k", "2")
    c._call("KV.Compact", etcd_protos().CompactionRequest(revision=last))
    c.watch_prefix("/compact/", recorder.on_events, recorder.states.append, start_revision=first)
    wait_for(lambda: [s for s in recorder.states if s.kind is WatchStateKind.COMPACTED and s.revision >= last])
    wait_for(lambda: recorder.connected)
    c.put("/compact/k", "3")
    wait_for(lambda: recorder.values() == ["3"])


@pytest.mark.parametrize(
    ("change", "sentence"),
    [
        ({"ca": "other-ca.crt"}, "is not signed by the CA in"),
        ({"ca": ""}, "the profile has no CA certificate"),
        ({"cert": "", "key": ""}, "requires a client certificate"),
        ({"cert": "foreign.crt", "key": "foreign.key"}, "rejected the client certificate"),
        ({"key": "foreign.key"}, "does not match the certificate"),
    ],
)
def test_mismatched_certificates_are_explained(
    cluster: EtcdCluster,
    client: ClientFactory,
    pki: Pki,
    capfd: pytest.CaptureFixture[str],
    change: dict[str, str],
    sentence: str,
) -> None:
    c = client(cluster, **{field: name and pki.path(name) for field, name in change.items()})
    with pytest.raises(NasError, match=sentence) as caught:
        c.get("/x", timeout_seconds=60)
    assert caught.value.hint
    if "ca" in change:
        assert "restart them" in caught.value.hint
        assert caught.value.settings_section == "etcd"
    assert capfd.readouterr().err == ""  # gRPC's core would otherwise log the error there


def test_plain_http_to_a_tls_endpoint_is_explained(cluster: EtcdCluster, client: ClientFactory) -> None:
    plain = tuple(url.replace("https", "http") for url in cluster.endpoints)
    with pytest.raises(StoreError, match=r"uses TLS\. Change the endpoint to https"):
        client(cluster, endpoints=plain).get("/x", timeout_seconds=60)


def test_wrong_host_name_and_expired_certificate_are_explained(pki: Pki, client: ClientFactory, tmp_path: Path) -> None:
    for name, san, days, sentence in (
        ("named", "DNS:node9", 2, "issued for a different host name"),
        ("old", "IP:127.0.0.1", -1, "has expired"),
    ):
        pki.sign(name, san, days=days)
        one = EtcdCluster(tmp_path / name, pki, size=1, certificate=name)
        try:
            one.start_all()
            with pytest.raises(StoreError, match=sentence):
                client(one).get("/x", timeout_seconds=20)
        finally:
            one.stop()


def fill(client: EtcdClient) -> None:
    """Write until it fails. etcd checks its size only at each commit, every 100 ms."""
    for n in range(500):
        client.put(f"/big/{n % 4}", "x" * 500_000)


def test_a_full_database(pki: Pki, client: ClientFactory, tmp_path: Path) -> None:
    one = EtcdCluster(tmp_path / "full", pki, size=1, extra=("--quota-backend-bytes=3000000",))
    try:
        one.start_all()
        c = client(one)
        c.get("/x", timeout_seconds=20)
        with pytest.raises(StoreError, match="exceeds etcd's size limit"):
            c.put("/big", "x" * 2_000_000)
        with pytest.raises(StoreError, match="database is full"):
            fill(c)
        state = EtcdManager(c, {}, NO_NODES).read()
        assert [alarm.kind for alarm in state.alarms] == ["NOSPACE"]
        assert [alarm.kind for alarm in c.alarms()] == ["NOSPACE"]
        assert problems(state)[0].severity is Severity.CRITICAL
    finally:
        one.stop()


@pytest.fixture(scope="module")
def locked(pki: Pki, tmp_path_factory: pytest.TempPathFactory) -> Iterator[EtcdCluster]:
    """One member with authentication: root, and `nas`, restricted to /cluster/. Tokens expire after 1 s."""
    one = EtcdCluster(tmp_path_factory.mktemp("locked"), pki, size=1, client_auth=False, extra=("--auth-token-ttl=1",))
    try:
        one.start_all()
        c = EtcdClient(EtcdProfile(one.endpoints, pki.path("ca.crt")))
        c.get("/x", timeout_seconds=20)
        change = partial(c._call, call_kind=CallKind.WRITE_NO_RETRY)
        m = etcd_protos()
        change("Auth.RoleAdd", m.AuthRoleAddRequest(name="nas"))
        grant = m.AuthRoleGrantPermissionRequest(name="nas")
        grant.perm.permType = 2
        grant.perm.key = b"/cluster/"
        grant.perm.range_end = b"/cluster0"
        change("Auth.RoleGrantPermission", grant)
        for user, role in (("root", "root"), ("nas", "nas")):
            change("Auth.UserAdd", m.AuthUserAddRequest(name=user, password=f"{user}-pw"))
            change("Auth.UserGrantRole", m.AuthUserGrantRoleRequest(user=user, role=role))
        change("Auth.AuthEnable", m.AuthEnableRequest())
        c.close()
        yield one
    finally:
        one.stop()


def with_user(client: ClientFactory, locked: EtcdCluster, user: str, password: str) -> EtcdClient:
    return client(locked, password, user=user, cert="", key="")


def test_user_is_limited_to_its_permissions(locked: EtcdCluster, client: ClientFactory) -> None:
    c = with_user(client, locked, "nas", "nas-pw")
    c.put("/cluster/config/smb/workgroup", "NAS")
    assert [kv.text for kv in c.get_prefix("/cluster/config/").items] == ["NAS"]
    with pytest.raises(StoreError, match="does not have permission to change /other"):
        c.put("/other", "1")
    with pytest.raises(StoreError, match="does not have permission to read /other"):
        c.get("/other")
    assert EtcdManager(c, {}, NO_NODES).read().quorum.online_voters == 1


def test_a_wrong_login_is_explained(locked: EtcdCluster, client: ClientFactory) -> None:
    with pytest.raises(StoreError, match="rejected the user nas with this password") as caught:
        with_user(client, locked, "nas", "secret-guess").get("/cluster/x")
    assert caught.value.login_failed
    assert "secret-guess" not in repr(caught.value.__dict__) + str(caught.value) + repr(caught.value.__cause__)
    with pytest.raises(StoreError, match="the profile has no etcd user"):
        with_user(client, locked, "", "").get("/cluster/x")
    with pytest.raises(StoreError, match="requires the password for user nas"):
        with_user(client, locked, "nas", "").get("/cluster/x")


def test_expired_token_is_renewed_transparently(locked: EtcdCluster, client: ClientFactory) -> None:
    c = with_user(client, locked, "nas", "nas-pw")
    recorder = Recorder()
    c.watch_prefix("/cluster/token/", recorder.on_events, recorder.states.append)
    wait_for(lambda: recorder.connected)
    c.put("/cluster/token/k", "1")
    link = c._connection_to(c.endpoints[0])
    time.sleep(2.5)  # wait for the token to expire
    with pytest.raises(RpcFailed, match="invalid auth token"):
        link.unary("KV.Range", etcd_protos().RangeRequest(key=b"/cluster/x"), 5)
    c.put("/cluster/token/k", "2")
    wait_for(lambda: recorder.values() == ["1", "2"])


def test_client_logs_in_again_after_a_member_restart(locked: EtcdCluster, client: ClientFactory) -> None:
    c = with_user(client, locked, "nas", "nas-pw")
    recorder = Recorder()
    c.watch_prefix("/cluster/again/", recorder.on_events, recorder.states.append)
    wait_for(lambda: recorder.connected)
    c.put("/cluster/again/k", "1")
    locked.kill(0)
    locked.start(0)
    c.put("/cluster/again/k", "2", timeout_seconds=20)
    wait_for(lambda: list(dict.fromkeys(recorder.values())) == ["1", "2"])


def test_watch_without_permission_reports_the_error(locked: EtcdCluster, client: ClientFactory) -> None:
    c = with_user(client, locked, "nas", "nas-pw")
    recorder = Recorder()
    c.watch_prefix("/other/", recorder.on_events, recorder.states.append, start_revision=1)
    # On a busy machine, the short-lived token can expire before the first attempt.
    wait_for(lambda: any(state.error == "permission denied" for state in recorder.states))
    assert {state.kind for state in recorder.states} == {WatchStateKind.LOST}
