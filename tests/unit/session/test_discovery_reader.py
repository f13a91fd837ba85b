"""Repeated scans of all nodes, live and in a recording."""

import time
from contextlib import closing
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from unittest.mock import Mock

import pytest

from nasclustergui.core.errors import Cancelled, CommandTimeout, StoreError
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.local.profile_toml import format_profile
from nasclustergui.machines.daemons.model import NodeDaemons
from nasclustergui.recording.file import RecordingFile
from nasclustergui.recording.playback import Playback
from nasclustergui.recording.recorder import Recorder
from nasclustergui.remote.ssh.link import LinkInfo, LinkState
from nasclustergui.session import discovery, shared_settings
from nasclustergui.session.discovery import DiscoveryReader
from tests.recorded.discovery_problems import CEPH

JOB = Job("test", unlisted=True)
PROFILE = Profile("lab", (NodeProfile("nas1", "10.0.0.1"),))
SCAN = NodeDaemons((CEPH,), listening_ports=(6800,))
STORED = {"ceph/nas1": '{"by": "anna", "at": 1.0, "reason": "unused"}', "consul/nas1": "no JSON"}


class OneNode(dict[str, Any]):
    state = LinkState.ONLINE

    def link_info(self, _name: str) -> LinkInfo:
        return LinkInfo(self.state)


@pytest.fixture
def cluster(monkeypatch: pytest.MonkeyPatch) -> Any:
    made = SimpleNamespace(profile=Profile("lab", ()), nodes=OneNode(nas1=None), playback=None, recorder=None)
    made.scan = Mock(return_value=SCAN)
    made.stored = Mock(return_value=STORED)
    monkeypatch.setattr(discovery, "read_daemons", made.scan)
    monkeypatch.setattr(shared_settings, "read", made.stored)
    return made


def test_failed_scan_is_reported_only_while_node_is_connected(cluster: Any) -> None:
    reader = DiscoveryReader(cluster)
    assert reader.read(JOB).scans == {"nas1": SCAN}
    cluster.scan.side_effect = CommandTimeout("nas1", "no answer")
    assert reader.read(JOB).scans == {"nas1": NodeDaemons(error="nas1: no answer")}
    cluster.nodes.state = LinkState.LOST
    assert reader.read(JOB).scans == {"nas1": SCAN}
    assert cluster.scan.call_count == 2


@pytest.mark.parametrize("error", [StoreError("no leader"), Cancelled()])
def test_last_dismissals_are_kept_while_unreadable(cluster: Any, error: Exception) -> None:
    reader = DiscoveryReader(cluster)
    assert list(reader.read(JOB).dismissals) == ["ceph/nas1"]
    cluster.stored.side_effect = error
    state = reader.read(JOB)
    assert (list(state.dismissals), bool(state.dismissals_error)) == (["ceph/nas1"], True)
    assert DiscoveryReader(cluster).read(JOB).dismissals == {}


@pytest.mark.parametrize("scanned", [True, False])
def test_recording_replays_scan_or_reports_unavailable(cluster: Any, tmp_path: Path, scanned: bool) -> None:
    file = RecordingFile.create(tmp_path / "a.nasrec", {"profile": format_profile(PROFILE)})
    cluster.recorder = Recorder(lambda _now: file)
    cluster.recorder.record_answer("nas1", "link", 0, lambda: b"{}")
    if scanned:
        DiscoveryReader(cluster).read(JOB)
    cluster.recorder.close(30.0)
    with closing(Playback([tmp_path / "a.nasrec"], at=time.time())) as playback:
        played: Any = SimpleNamespace(playback=playback, recorder=None)
        state = DiscoveryReader(played).read_once(JOB)
    expected = (True, {"nas1": SCAN}, ["ceph/nas1"]) if scanned else (False, {}, [])
    assert (state.available, state.scans, list(state.dismissals)) == expected
