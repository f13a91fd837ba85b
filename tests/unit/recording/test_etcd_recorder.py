"""Recording a real etcd: all keys and changes, or only the application's keys if the store is large."""

import json
import time
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest

from nasclustergui.core.errors import StoreError
from nasclustergui.core.profile import EtcdProfile
from nasclustergui.recording import etcd_recorder as recording
from nasclustergui.recording.etcd_keys import RecordedKeyStore
from nasclustergui.recording.etcd_recorder import ETCD_SOURCE, EtcdRecorder
from nasclustergui.recording.file import StreamEntry
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.remote.etcd.users import call_auth_method, user_add
from nasclustergui.remote.keyvalue.types import Delete, KeyValue, Put
from tests.support.etcd_cluster import EtcdCluster, Pki, require_etcd, wait_for


class FakeRecorder:
    """A stand-in for the recorder. `listings` counts the full listings."""

    def __init__(self) -> None:
        self.store = RecordedKeyStore()
        self.listings = 0
        self.spans = None

    def record_entry(self, stream: str, data: bytes) -> None:
        assert stream == ETCD_SOURCE
        told = json.loads(data)
        if isinstance(told, dict):
            self.listings = self.listings + 1
            self.spans = told["spans"]
        self.store.apply(StreamEntry(time.time(), data))

    def record_answer(self, *_answer: Any) -> None: ...

    def keys(self) -> list[KeyValue]:
        return self.store.range(b"", None, self.store.revision(time.time()))


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[EtcdCluster]:
    require_etcd()
    folder: Path = tmp_path_factory.mktemp("one")
    made = EtcdCluster(folder, Pki(folder / "pki"), size=1)
    made.pki.sign("client")
    try:
        made.start_all()
        yield made
    finally:
        made.stop()


@pytest.fixture
def client(cluster: EtcdCluster) -> Iterator[EtcdClient]:
    pki = cluster.pki
    files = {"ca": pki.path("ca.crt"), "cert": pki.path("client.crt"), "key": pki.path("client.key")}
    with closing(EtcdClient(EtcdProfile(cluster.endpoints, **files))) as made:
        made.txn((), (Delete("/", prefix=True),))
        made.txn((), [Put(f"/cluster/config/smb/{n}", f"{n}") for n in range(5)])
        made.txn((), [Put(f"/other/{n}", b"\xff\x00") for n in range(5)])
        yield made


def start_recording(client: EtcdClient) -> FakeRecorder:
    notes = FakeRecorder()
    EtcdRecorder(notes, client).start(lambda _job: None)
    wait_for(lambda: notes.listings)
    return notes


def wait_until_in_sync(notes: FakeRecorder, client: EtcdClient, prefix: str = "") -> None:
    there = list(client.get_prefix(prefix).items)
    wait_for(lambda: notes.keys() == there)


def test_all_keys_and_changes_are_recorded(client: EtcdClient, cluster: EtcdCluster) -> None:
    notes = start_recording(client)
    wait_until_in_sync(notes, client)
    client.put("/cluster/config/smb/0", "changed")
    client.txn((), (Delete("/other/1"), Put("/other/new", "")))
    wait_until_in_sync(notes, client)
    notes.on_new_file()  # A new file starts.
    wait_for(lambda: notes.listings == 2)
    cluster.kill(0)
    cluster.start(0)
    client.put("/cluster/config/smb/0", "after a restart", timeout_seconds=30.0)
    wait_until_in_sync(notes, client)


def test_large_store_records_only_own_keys(client: EtcdClient, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(recording, "MAX_KEYS", 7)
    notes = start_recording(client)
    client.put("/other/0", "changed")
    client.put("/cluster/config/smb/0", "changed")
    wait_until_in_sync(notes, client, "/cluster/")
    monkeypatch.setattr(recording, "MAX_KEYS", 20_000)
    monkeypatch.setattr(recording, "MAX_BYTES", 3)
    notes = start_recording(client)
    assert (notes.spans, notes.keys()) == ([], [])


def test_only_an_outage_marks_all_keys_unreadable(tmp_path: Path, request: pytest.FixtureRequest) -> None:
    require_etcd()
    pki = Pki(tmp_path / "pki")
    cluster = EtcdCluster(tmp_path, pki, size=1)
    request.addfinalizer(cluster.stop)
    pki.sign("client")
    cluster.start_all()
    files = {"ca": pki.path("ca.crt"), "cert": pki.path("client.crt"), "key": pki.path("client.key")}
    with closing(EtcdClient(EtcdProfile(cluster.endpoints, **files))) as client:
        client.recorder = Mock()
        with pytest.raises(StoreError, match="revision"):
            client.get("/a", revision=1000)
        user_add(client, "root", password=None)
        call_auth_method(client, "UserGrantRole", user="root", role="root")
        call_auth_method(client, "Enable")
        with pytest.raises(StoreError, match="permission to read /a"):
            client.get("/a")
        client.recorder.record_key_read_outcome.assert_not_called()
        cluster.kill(0)
        with pytest.raises(StoreError) as outage:
            client.get("/a", timeout_seconds=1.0)
        client.recorder.record_key_read_outcome.assert_called_once_with(outage.value)
