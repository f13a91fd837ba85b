"""A recorded etcd responds as the real one did at that time, and allows no changes."""

import json
import time
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.core.errors import StoreError
from nasclustergui.core.profile import EtcdProfile, NodeProfile, Profile
from nasclustergui.local.profile_toml import format_profile
from nasclustergui.recording import playback_etcd
from nasclustergui.recording.answers import dump_masked, serialize_error
from nasclustergui.recording.etcd_recorder import ETCD_SOURCE, KEYS_READABLE_REQUEST
from nasclustergui.recording.extract import ExtractSpec, write_extract
from nasclustergui.recording.file import RecordedAnswer, RecordingFile, StreamEntry
from nasclustergui.recording.playback import Playback
from nasclustergui.recording.playback_etcd import PlaybackEtcdClient
from nasclustergui.remote.etcd.client import read_page
from nasclustergui.remote.etcd.users import user_names
from nasclustergui.remote.keyvalue.types import EventKind, KeyValue, WatchEvent, WatchState, WatchStateKind

PROFILE = Profile("lab", (NodeProfile("nas1", "10.0.0.1"),), etcd=EtcdProfile(("https://10.0.0.1:2379",), ca="/gone"))
WHOLE = [["", None]]


def row(key: str, value: str | None, revision: int, version: int = 1) -> list[Any]:
    return [key, value, revision - version + 1 if value is not None else 0, revision, version if value else 0, 0]


STREAM = {  # Three keys at 100; then b changes, c is deleted (repeated at 125) and d is created.
    100: {"revision": 13, "spans": WHOLE, "keys": [row("/a", "1", 11), row("/b", "1", 12), row("/c", "1", 13)]},
    110: [row("/b", "2", 14, 2)],
    120: [row("/c", None, 15)],
    125: [row("/c", None, 15), row("/d", "1", 16)],
}


def write(path: Path, stream: dict[int, Any], answers: list[RecordedAnswer] | None = None) -> Path:
    with closing(RecordingFile.create(path, {"profile": format_profile(PROFILE)})) as file:
        pieces = [StreamEntry(float(at), json.dumps(told).encode()) for at, told in stream.items()]
        file.add([RecordedAnswer("nas1", "link", 90.0, 200.0, b"{}"), *(answers or ())], {ETCD_SOURCE: pieces})
    return path


@pytest.fixture
def playback(tmp_path: Path) -> Iterator[Playback]:
    refused = serialize_error(StoreError("etcd has no leader."))
    answers = [
        RecordedAnswer(ETCD_SOURCE, KEYS_READABLE_REQUEST, 90.0, 129.0, dump_masked({})),
        RecordedAnswer(ETCD_SOURCE, KEYS_READABLE_REQUEST, 130.0, 140.0, dump_masked({"error": refused})),
        RecordedAnswer(ETCD_SOURCE, "user_names", 110.0, 120.0, dump_masked({"answer": ["anna", "root"]})),
    ]
    with closing(Playback([write(tmp_path / "a.nasrec", STREAM, answers)])) as made:
        yield made


@pytest.fixture
def client(playback: Playback) -> Iterator[PlaybackEtcdClient]:
    with closing(PlaybackEtcdClient(playback)) as made:
        yield made


def shown(client: PlaybackEtcdClient, **options: int) -> dict[str, str]:
    return {kv.name: kv.text for kv in client.get_prefix("/", **options).items}


@pytest.mark.parametrize(
    ("at", "keys"),
    [
        (95, {"/a": "1", "/b": "1", "/c": "1"}),  # Before the first listing.
        (115, {"/a": "1", "/b": "2", "/c": "1"}),
        (122, {"/a": "1", "/b": "2"}),
        (128, {"/a": "1", "/b": "2", "/d": "1"}),
    ],
)
def test_keys_match_playback_position(
    client: PlaybackEtcdClient, playback: Playback, at: int, keys: dict[str, str]
) -> None:
    playback.clock.seek(128.0)
    assert len(shown(client)) == 3
    playback.clock.seek(float(at))
    assert shown(client) == keys


def test_range_requests_behave_like_etcd(client: PlaybackEtcdClient, playback: Playback) -> None:
    playback.clock.seek(128.0)
    page = read_page(client, b"", None, limit=2, keys_only=True)
    assert [(kv.key, kv.value) for kv in page.items] == [(b"/a", b""), (b"/b", b"")]
    assert (page.more, page.total, page.revision) == (True, 3, 16)
    assert read_page(client, b"/b", b"/d", count_only=True).total == 1
    assert client.get("/b") == KeyValue(b"/b", b"2", 13, 14, 2)
    assert client.get("/b", revision=13) == KeyValue(b"/b", b"1", 12, 12, 1)
    assert client.get("/c") is None
    with pytest.raises(StoreError) as refusal:
        client.get("/b", revision=5)
    assert "compacted" in refusal.value.details


def test_history_of_key(client: PlaybackEtcdClient, playback: Playback) -> None:
    playback.clock.seek(128.0)
    past = client.key_history("/c")
    assert past.events == (WatchEvent(EventKind.DELETE, KeyValue(b"/c", mod_revision=15)),)
    assert past.since_revision == 14


def test_watch_delivers_changes_as_playback_advances(
    client: PlaybackEtcdClient, playback: Playback, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(playback_etcd, "TICK_INTERVAL", 0.001)
    playback.clock.seek(105.0)
    told: list[Any] = []
    watch = client.watch_prefix("/", told.extend, told.append, with_previous=True)
    wait_for(lambda: told)
    playback.clock.seek(122.0)
    wait_for(lambda: len(told) == 3)
    assert [(event.kind, event.kv.name, event.prev.text) for event in told[1:]] == [
        ("put", "/b", "1"),
        ("delete", "/c", "1"),
    ]
    playback.clock.seek(101.0)
    wait_for(lambda: len(told) == 4)
    assert told[3] == WatchState(WatchStateKind.COMPACTED, "https://10.0.0.1:2379", 13)
    client.close()
    wait_for(lambda: watch.ended)


def wait_for(until: Any) -> None:
    end = time.monotonic() + 30
    while not until():
        assert time.monotonic() < end
        time.sleep(0.001)


def test_recorded_results_and_errors_are_replayed(client: PlaybackEtcdClient, playback: Playback) -> None:
    playback.clock.seek(115.0)
    assert user_names(client) == {"anna", "root"}
    playback.clock.seek(105.0)
    with pytest.raises(StoreError, match="etcd data is not in the recording"):
        user_names(client)
    playback.clock.seek(135.0)
    with pytest.raises(StoreError, match="has no leader"):
        client.get("/a")


def test_writes_are_refused(client: PlaybackEtcdClient) -> None:
    for change in (lambda: client.put("/a", "2"), lambda: client.grant_lease(10), lambda: client.member_remove(1)):
        with pytest.raises(StoreError, match="in a recording"):
            change()


def test_extract_starts_with_full_listing(playback: Playback, tmp_path: Path) -> None:
    write_extract(ExtractSpec(121.0, 140.0), playback.files, tmp_path / "part.nasrec", {}).close()
    with closing(Playback([tmp_path / "part.nasrec"])) as part, closing(PlaybackEtcdClient(part)) as client:
        part.clock.seek(121.5)
        assert shown(client) == {"/a": "1", "/b": "2"}
        part.clock.seek(128.0)
        assert shown(client) == {"/a": "1", "/b": "2", "/d": "1"}


def test_playback_continues_in_next_file(tmp_path: Path) -> None:
    later = {210: {"revision": 30, "spans": WHOLE, "keys": [row("/e", "1", 20)]}}
    paths = [write(tmp_path / "a.nasrec", STREAM), tmp_path / "b.nasrec"]
    with closing(RecordingFile.create(paths[1], {"profile": format_profile(PROFILE)})) as file:
        file.add([], {ETCD_SOURCE: [StreamEntry(float(at), json.dumps(told).encode()) for at, told in later.items()]})
    with closing(Playback(paths)) as playback, closing(PlaybackEtcdClient(playback)) as client:
        playback.clock.seek(210.0)
        assert shown(client) == {"/e": "1"}
        playback.clock.seek(122.0)
        assert shown(client) == {"/a": "1", "/b": "2"}
