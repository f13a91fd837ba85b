"""Incident bundles: contents, omitted parts and anonymization."""

import json
import sqlite3
import time
from collections.abc import Iterator
from contextlib import closing
from dataclasses import replace
from pathlib import Path

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.job import Job
from nasclustergui.core.profile import EtcdProfile, NodeProfile, Profile
from nasclustergui.local.audit import AuditEntry, AuditLog
from nasclustergui.local.audit_reader import AuditChangeReader, verify_log
from nasclustergui.recording import bundle
from nasclustergui.recording.audit_stream import playback_audit_file
from nasclustergui.recording.bundle import BundleDraft
from nasclustergui.recording.etcd_keys import PlaybackKeys
from nasclustergui.recording.etcd_recorder import ETCD_SOURCE
from nasclustergui.recording.file import RecordedAnswer, RecordingFile, StreamEntry
from nasclustergui.recording.metadata import recording_metadata
from nasclustergui.recording.playback import Playback
from tests.support.platforms import needs_posix
from tests.unit.recording.test_secrets import all_contents

PROFILE = Profile("Meyer", (NodeProfile("fra-a", "192.168.7.11"), NodeProfile("fra-b", "192.168.7.12")))
NOW = 1_790_000_000.0
OLD_NAMES = (b"fra-a", b"fra-b", b"192.168.7", b"meyer", b"tims-laptop")


def row(key: str, value: str | None, revision: int) -> list[object]:
    return [key, value, 1, revision, 1, 0]


@pytest.fixture
def source(tmp_path: Path) -> Path:
    """A ten-minute recording."""
    path = tmp_path / "kept.nasrec"
    answers = [
        RecordedAnswer("fra-a", "ip addr", NOW, NOW + 200, b'{"status": 0, "stdout": "192.168.7.11/24", "stderr": ""}'),
        RecordedAnswer(
            "fra-a", "ip addr", NOW + 300, NOW + 600, b'{"status": 0, "stdout": "192.168.7.99/24", "stderr": ""}'
        ),
        RecordedAnswer("fra-b", "asked early", NOW, NOW, b'{"status": 0, "stdout": "fra-a", "stderr": ""}'),
        RecordedAnswer("fra-b", "asked late", NOW + 590, NOW + 590, b'{"status": 0, "stdout": "", "stderr": ""}'),
    ]
    listing = {"revision": 5, "spans": [["", None]], "keys": [row("/nodes/fra-a", "up", 4), row("/x", "1", 5)]}
    keys = [
        StreamEntry(NOW, json.dumps(listing).encode()),
        StreamEntry(NOW + 100, json.dumps([row("/x", "2", 6), row("/nodes/fra-a", None, 7)]).encode()),
        StreamEntry(NOW + 400, json.dumps([row("/x", "3", 8)]).encode()),
        StreamEntry(NOW + 595, json.dumps([row("/x", "4", 9)]).encode()),
    ]
    metrics = [StreamEntry(NOW + 10 * n, b"%d.0 1.0\nload\ncpu" % n) for n in range(60)]
    with closing(RecordingFile.create(path, recording_metadata(PROFILE))) as file:
        file.add(
            answers,
            {
                ETCD_SOURCE: keys,
                "metrics fra-a": metrics,
                "logs fra-b syslog": [StreamEntry(NOW + 420, b'"hello fra-a"')],
            },
        )
    return path


@pytest.fixture
def audit(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    log = AuditLog(tmp_path / "audit.jsonl")
    log._author = {"user": "tim", "host": "tims-laptop"}
    for cluster in ("Meyer", "other"):
        log.write(AuditEntry("start", cluster, plan="p", title=f"Heal on fra-a of {cluster}"))
        log.write(AuditEntry("end", cluster, plan="p", title="Heal", outcome="done"))
    return log.path


@pytest.fixture
def draft(source: Path, audit: Path) -> Iterator[BundleDraft]:
    with closing(BundleDraft(PROFILE, NOW + 320, NOW + 560, [source], audit)) as made:
        yield made


def keys_now(playback: Playback) -> list[tuple[bytes, bytes]]:
    store, revision = PlaybackKeys(playback).store_and_revision()
    return [(kv.key, kv.value) for kv in store.range(b"", None, revision)]


def test_anonymized_time_range(draft: BundleDraft, tmp_path: Path) -> None:
    target = tmp_path / "sent.nasrec"
    aliases = draft.create_anonymizer()
    draft.save(target, anonymizer=aliases)
    for text in all_contents(target):
        assert [name for name in OLD_NAMES if name in text.lower()] == []
    with closing(Playback([target])) as playback:
        assert [node.host for node in playback.profile.nodes] == [aliases("192.168.7.11"), aliases("192.168.7.12")]
        assert (playback.clock.start_time, playback.clock.end_time) == (NOW + 320, NOW + 560)
        said = playback.latest_answer("node1", "ip addr")
        assert said is not None
        assert json.loads(said.body)["stdout"] == aliases("192.168.7.99/24")
        assert playback.latest_answer("node2", "asked early").until == NOW, "its age stays true"
        assert playback.latest_answer("node2", "asked late") is None
        assert keys_now(playback) == [(b"/x", b"2")]
        playback.clock.seek(NOW + 410)
        assert keys_now(playback) == [(b"/x", b"3")]
        assert aliases.replacements["fra-a"] == "node1"


def test_parts_can_be_omitted(draft: BundleDraft, tmp_path: Path) -> None:
    parts = {part.id: part.size for part in draft.parts()}
    assert list(parts) == ["readings", "metrics", "etcd", "logs"]
    assert all(size > 10 for size in parts.values())
    target = tmp_path / "sent.nasrec"
    target.write_text("what was there before")
    draft.save(target, excluded_parts=["logs", "etcd"])
    with closing(RecordingFile(target)) as file:
        assert file.stream_names() == ["metrics fra-a"]
        assert file.metadata["versions"].startswith("nasclustergui")


def test_audit_entries_are_included_and_anonymized(source: Path, audit: Path, tmp_path: Path) -> None:
    target = tmp_path / "sent.nasrec"
    now = time.time()
    with closing(BundleDraft(PROFILE, NOW, now + 60, [source], audit)) as draft:
        assert "audit" in {part.id for part in draft.parts()}
        draft.save(target, anonymizer=draft.create_anonymizer())
    with closing(Playback([target])) as playback:
        path = playback_audit_file(playback)
        changes = AuditChangeReader(path, playback.profile.name).read(Job("read"))
        assert [(change.title, change.user, change.outcome) for change in changes] == [
            ("Heal on node1 of cluster", "admin1", "done")
        ]
        assert verify_log(path).intact
    assert not path.exists()


def test_other_administrators_are_anonymized(audit: Path, tmp_path: Path) -> None:
    """Their names are in etcd's keys, not in this workstation's audit log."""
    path = tmp_path / "kept.nasrec"
    target = tmp_path / "sent.nasrec"
    held = json.dumps({"who": "jürgen@büro-pc", "title": "Heal"})
    keys = [row("/cluster/operation/last", held, 4), row("/x", '"who"', 5), row("/y", '["who"]', 5)]
    listing = {"revision": 5, "spans": [["", None]], "keys": keys}
    said = RecordedAnswer("etcd", "lock", NOW, NOW + 60, json.dumps({"answer": "jürgen@büro-pc runs it"}).encode())
    with closing(RecordingFile.create(path, recording_metadata(PROFILE))) as file:
        file.add([said], {ETCD_SOURCE: [StreamEntry(NOW, json.dumps(listing).encode())]})
    with closing(BundleDraft(PROFILE, NOW, NOW + 60, [path], audit)) as draft:
        draft.save(target, anonymizer=draft.create_anonymizer())
    with closing(Playback([target])) as playback:
        found = playback.latest_answer("etcd", "lock")
        assert found is not None
        assert json.loads(found.body) == {"answer": "admin1@workstation2 runs it"}
        assert json.loads(dict(keys_now(playback))[b"/cluster/operation/last"])["who"] == "admin1@workstation2"


def test_empty_time_range_is_rejected(source: Path, audit: Path) -> None:
    with pytest.raises(InvalidInput, match="Nothing was recorded in this time range"):
        BundleDraft(PROFILE, NOW + 5000, NOW + 6000, [source], audit)


def test_full_disk_is_reported(draft: BundleDraft, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    full = sqlite3.OperationalError("database or disk is full")
    full.sqlite_errorcode = sqlite3.SQLITE_FULL

    def write(*_about: object, **_options: object) -> None:
        raise full

    monkeypatch.setattr(bundle, "write_extract", write)
    with pytest.raises(InvalidInput, match=r"sent.nasrec cannot be written: No space left on device\."):
        draft.save(tmp_path / "sent.nasrec")


@needs_posix("the variable HOME")
def test_workstation_paths_and_certificates_are_removed(
    source: Path, audit: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("HOME", "/home/jürgen")
    profile = replace(PROFILE, etcd=EtcdProfile(ca="~/pki/ca.crt", cert="/mnt/stick-of-tim/client.crt"))
    pem = "-----BEGIN CERTIFICATE-----\nMIIBszCC\n-----END CERTIFICATE-----"
    own_files = {"answer": [{"path": "/home/jürgen/pki/ca.crt", "pem": pem}, {"path": profile.etcd.cert}]}
    error = {"said": "/home/jürgen/.ssh/id_ed25519 can't be read"}
    with closing(RecordingFile(source, write=True)) as file:
        answers = {"own_files": own_files, "error": error}
        file.add(
            [RecordedAnswer(ETCD_SOURCE, name, NOW, NOW, json.dumps(body).encode()) for name, body in answers.items()],
            {},
        )
    target = tmp_path / "sent.nasrec"
    with closing(BundleDraft(profile, NOW + 320, NOW + 560, [source], audit)) as made:
        made.save(target)
    with closing(Playback([target])) as playback:
        sent = {name: json.loads(playback.latest_answer(ETCD_SOURCE, name).body) for name in answers}
    assert sent["own_files"] == {"answer": [{"path": "ca.crt", "pem": "***"}, {"path": "client.crt"}]}
    assert sent["error"] == {"said": "~/.ssh/id_ed25519 can't be read"}
