"""A 30-minute recording in which a brick fails after 10 minutes and recovers after 20."""

import time
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

from nasclustergui.core.codec import to_json_data
from nasclustergui.core.events import Event, Severity
from nasclustergui.core.profile import EtcdProfile
from nasclustergui.local.profile_toml import format_profile
from nasclustergui.recording.answers import dump_masked, serialize_link_info
from nasclustergui.recording.event_stream import EVENT_STREAM, EventBatch, serialize_batch
from nasclustergui.recording.file import RecordedAnswer, RecordingFile, StreamEntry
from nasclustergui.recording.recorder import LINK_STATE_REQUEST
from nasclustergui.recording.states import ERROR, STATE_REQUEST
from nasclustergui.remote.ssh.link import LinkInfo, LinkState
from tests.support import storage_scenes
from tests.support.cluster_scenes import PROFILE

FIRST = time.mktime((2026, 3, 12, 3, 0, 0, 0, 0, -1))  # 03:00 in the local time zone.
FAILS = FIRST + 600
BACK = FIRST + 1200
LAST = FIRST + 1800
CLUSTER = replace(PROFILE, name="office", etcd=EtcdProfile())
PROBLEM_KEY = "gluster/data/set/2"


def recording(path: Path) -> Path:
    file = RecordingFile.create(path, {"profile": format_profile(CLUSTER)})
    batches = [
        EventBatch(
            FAILS, (Event(FAILS, Severity.CRITICAL, "data: brick went offline", "node3", "data"),), {PROBLEM_KEY: FAILS}
        ),
        EventBatch(BACK, (Event(BACK, Severity.OK, "data: brick is back online", "node3", "data"),), {}),
    ]
    file.add(_answers(), {EVENT_STREAM: [StreamEntry(batch.at, serialize_batch(batch)) for batch in batches]})
    file.close()
    return path


def _answers() -> Iterator[RecordedAnswer]:
    online = serialize_link_info(LinkInfo(LinkState.ONLINE, since=FIRST))
    for node in CLUSTER.nodes:
        yield RecordedAnswer(node.name, LINK_STATE_REQUEST, FIRST, LAST, online)
    healthy, degraded = (storage_scenes.pool(volume) for volume in (storage_scenes.healthy(), storage_scenes.data()))
    yield RecordedAnswer("gluster", ERROR, FIRST, LAST, dump_masked({}))
    for since, until, state in ((FIRST, FAILS, healthy), (FAILS, BACK, degraded), (BACK, LAST, healthy)):
        yield RecordedAnswer(
            "gluster", STATE_REQUEST, since, until - 0.001, dump_masked(to_json_data(_read(state, since)))
        )


def _read(state: Any, at: float) -> Any:
    return replace(state, read_at=at, status_read_at=at)
