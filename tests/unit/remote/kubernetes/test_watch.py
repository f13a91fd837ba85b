"""Listing and watching, with a stand-in for the API."""

import json
from collections.abc import Iterator
from queue import Queue
from typing import Any

import pytest

from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.job import Job
from nasclustergui.remote.kubernetes import watch as watch_module
from nasclustergui.remote.kubernetes.watch import ApiCollection, CollectionWatch

TIMEOUT = 60
NAMES = ApiCollection("/api/v1/pods", lambda raw: raw["metadata"]["name"])


def named(name: str, version: str = "1") -> dict[str, Any]:
    return {"metadata": {"name": name, "resourceVersion": version}}


class ScriptedApi:
    """Lists "b" and "a" on two pages. Each watch delivers one event and ends."""

    name = "node1"

    def __init__(self) -> None:
        self.events: Queue[bytes | None] = Queue()
        self.watched_versions: Queue[str] = Queue()

    def get(self, _path, _job, query, **_options) -> dict[str, Any]:
        if "continue" in query:
            return {"items": [named("a")], "metadata": {"resourceVersion": "5"}}
        return {"items": [named("b")], "metadata": {"resourceVersion": "5", "continue": "next"}}

    def stream_lines(self, _path, _job, on_lines, *, query, **_options) -> None:
        self.watched_versions.put(query["resourceVersion"])
        if (event := self.events.get()) is None:
            raise ServiceDown("closed")
        on_lines([event])

    def send(self, event_type: str, body: dict[str, Any]) -> str:
        """Return the version from which the next watch continues."""
        self.events.put(json.dumps({"type": event_type, "object": body}).encode())
        return self.watched_versions.get(timeout=TIMEOUT)


@pytest.fixture
def watch(monkeypatch: pytest.MonkeyPatch) -> Iterator[CollectionWatch[str]]:
    monkeypatch.setattr(watch_module, "RESUME_DELAY", 0)
    api = ScriptedApi()
    started = CollectionWatch(NAMES, api)
    assert api.watched_versions.get(timeout=TIMEOUT) == "5"
    yield started
    api.events.put(None)


def test_events_are_applied_and_the_watch_resumes(watch: CollectionWatch[str]) -> None:
    listed = watch.snapshot(Job("test"))
    assert listed == ("a", "b")
    assert watch.client.send("BOOKMARK", {"metadata": {"resourceVersion": "6"}}) == "6"
    assert watch.client.send("MODIFIED", named("a", "7")) == "7"
    assert watch.snapshot(Job("test")) is listed
    watch.client.send("ADDED", named("c", "8"))
    watch.client.send("DELETED", named("a", "9"))
    assert watch.snapshot(Job("test")) == ("b", "c")


def test_expired_version_replaces_everything(watch: CollectionWatch[str]) -> None:
    watch.client.send("ADDED", named("deleted-meanwhile", "8"))
    assert watch.client.send("ERROR", {"code": 410, "message": "too old resource version"}) == "5"
    assert watch.snapshot(Job("test")) == ("a", "b")


def test_broken_watch_gives_no_old_objects(watch: CollectionWatch[str]) -> None:
    watch.client.events.put(None)
    with watch._changed:
        assert watch._changed.wait_for(lambda: watch.has_ended, TIMEOUT)
    with pytest.raises(ServiceDown):
        watch.snapshot(Job("test"))
