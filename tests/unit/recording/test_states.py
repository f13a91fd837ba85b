"""Writing subsystem states to a recording and reading them back."""

import json
from contextlib import closing
from dataclasses import replace
from functools import partial
from pathlib import Path
from types import SimpleNamespace

import pytest

from nasclustergui.core.codec import from_json_data, to_json_data
from nasclustergui.core.errors import NasError, ServiceDown
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.local.profile_toml import format_profile
from nasclustergui.recording import GAP_SECONDS, states
from nasclustergui.recording import recorder as recording
from nasclustergui.recording.file import RecordingFile
from nasclustergui.recording.playback import Playback
from nasclustergui.recording.recorder import Recorder
from nasclustergui.recording.states import StateRecorder
from nasclustergui.registry import subsystems
from nasclustergui.subsystem import Manager
from nasclustergui.subsystems.gluster.manager import GlusterManager
from nasclustergui.subsystems.gluster.model import GlusterState
from nasclustergui.subsystems.share.manager import ShareManager
from nasclustergui.subsystems.share.model.sessions import OpenFile, SmbSession
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.model.usage import ShareUsage
from tests.recorded.troubles import troubles
from tests.support import failover_states

PROFILE = Profile("lab", (NodeProfile("nas1", "10.0.0.1"),))


@pytest.mark.parametrize(("what", "cluster"), [pytest.param(*each, id=each[0]) for each in troubles()])
def test_every_state_round_trips(what: str, cluster: object) -> None:
    for name, state in cluster.states_by_subsystem.items():
        assert from_json_data(type(state), json.loads(json.dumps(to_json_data(state)))) == state, name


def test_unknown_fields_are_ignored_and_missing_fields_get_defaults() -> None:
    assert from_json_data(GlusterState, {"version": "10.3", "new": 1}) == GlusterState(version="10.3")


def test_every_manager_reads_through_recorded_states() -> None:
    source = SimpleNamespace(
        playback=SimpleNamespace(
            latest_answer=lambda *_about: None,
            next_change_after=lambda *_about: None,
            clock=SimpleNamespace(now=lambda: 1.0),
        ),
        recorder=None,
    )
    for subsystem in subsystems():
        if subsystem.has_state:
            manager = subsystem.create_manager(
                SimpleNamespace(profile=PROFILE, nodes={"nas1": SimpleNamespace(host="")}, user="", playback=None)
            )
            assert isinstance(manager, Manager)
            manager.state_recorder = StateRecorder(subsystem.id, subsystem.name, type(manager).read, source)
            with pytest.raises(NasError, match=f"no recorded state of {subsystem.name}"):
                manager.read(Job("read", unlisted=True))


def test_playback_returns_state_or_error_at_clock_time(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    now = 990.0
    monkeypatch.setattr(recording.time, "time", lambda: now)
    file = RecordingFile.create(tmp_path / "a.nasrec", {"profile": format_profile(PROFILE)})
    source = SimpleNamespace(playback=None, recorder=Recorder(lambda _now: file))
    states = StateRecorder("gluster", "GlusterFS", GlusterManager.read, source)
    first = GlusterState(version="10.3", read_at=999.0, status_read_at=990.0)

    def down() -> GlusterState:
        raise ServiceDown("glusterd is not running", hint="Start it.")

    source.recorder.record_answer("nas1", "link", 0, lambda: b"{}")
    now = 1000.0
    states.read(lambda: first)
    now = 1010.0
    states.read(lambda: replace(first, read_at=1009.0, status_read_at=1000.0))
    now = 1020.0
    with pytest.raises(ServiceDown):
        states.read(down)
    now = 1030.0
    states.read(lambda: replace(first, version="11.1", read_at=1030.0, status_read_at=700.0))
    source.recorder.close()

    with closing(Playback([tmp_path / "a.nasrec"])) as playback:
        assert len(playback.files[0].change_times("gluster", "state")) == 2, (
            "a reading that tells the same is no other State"
        )
        source.playback = playback
        playback.clock.end_time = 2000.0

        def at(when: float) -> GlusterState:
            playback.clock.seek(when)
            return states.read(down)

        assert at(1005.0) == replace(first, read_at=1005.0, status_read_at=996.0)
        with pytest.raises(ServiceDown, match="glusterd is not running") as caught:
            at(1025.0)
        assert caught.value.hint == "Start it."
        assert states.last_good_state_and_time == (replace(first, read_at=1010.0, status_read_at=1001.0), 1010.0)
        assert at(1040.0) == replace(first, version="11.1", read_at=1030.0, status_read_at=700.0), (
            "old brick states stay old"
        )
        with pytest.raises(NasError, match="no recorded state of GlusterFS at that time"):
            at(1031.0 + GAP_SECONDS)
        assert at(992.0) == replace(first, read_at=1000.0, status_read_at=991.0), "some moments before all was read"


@pytest.mark.parametrize(("file_count", "recorded"), [(10, [10, 11, 12, 90, 91]), (2000, [10, 90, 91])])
def test_activity_in_a_large_state_is_recorded_less_often(
    file_count: int, recorded: list[int], monkeypatch: pytest.MonkeyPatch
) -> None:
    bodies: dict[int, bytes] = {}

    def record_answer(_source: str, request: str, fingerprint: int, serialize) -> None:
        if request == states.STATE_REQUEST and fingerprint not in bodies:
            bodies[fingerprint] = serialize()

    clock = SimpleNamespace(now=0.0, monotonic=lambda: clock.now)
    monkeypatch.setattr(states, "time", clock)
    source = SimpleNamespace(playback=None, recorder=SimpleNamespace(record_answer=record_answer))
    recorder = states.StateRecorder("share", "Shares", ShareManager.read, source)
    files = tuple(OpenFile(str(number), "name", "/srv") for number in range(file_count))
    sessions = (SmbSession("1", "node1", 1, "alice", "10.0.0.9", files=files),)
    for seconds, percent in ((0, 10), (5, 11), (10, 12), (15, 90), (700, 91)):
        clock.now = seconds
        recorder.read(partial(ShareState, sessions=sessions, usage=(ShareUsage("team", percent, 100),)))
    assert [json.loads(body)["usage"][0]["used"] for body in bodies.values()] == recorded


def test_space_of_a_failover_volume_is_activity_until_it_changes_much() -> None:
    def compared(used: int) -> ShareState:
        agent = replace(failover_states.HOLDER, space=replace(failover_states.SPACE, used=used))
        nodes = tuple(replace(node, volume_agents=(agent,)) for node in failover_states.HEALTHY.nodes)
        return replace(failover_states.HEALTHY, nodes=nodes).without_activity()

    assert compared(21 * failover_states.GIB) == compared(22 * failover_states.GIB)
    assert compared(21 * failover_states.GIB) != compared(26 * failover_states.GIB)
