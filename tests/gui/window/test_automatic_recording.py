"""An open cluster is recorded on this workstation unless the settings disable it."""

import os
from contextlib import closing

import pytest
from pytestqt.qtbot import QtBot

from nasclustergui.core.profile import NodeProfile, Profile, SshDefaults
from nasclustergui.core.settings import LaunchOptions, Settings
from nasclustergui.recording.file import RecordingFile
from nasclustergui.recording.recorder import LINK_STATE_REQUEST
from nasclustergui.recording.retention import cluster_recordings
from nasclustergui.window.cluster_opener import ClusterOpener
from nasclustergui.window.main_window import MainWindow

PROFILE = Profile("gone", (NodeProfile("n1", "127.0.0.1", port=1),), ssh=SshDefaults("root", config=""))


@pytest.mark.extended
@pytest.mark.parametrize("days", [7, 0])
def test_open_cluster_is_recorded_if_enabled(qtbot: QtBot, days: int) -> None:
    frame = MainWindow()
    qtbot.addWidget(frame)
    opener = ClusterOpener(frame, LaunchOptions(), Settings(keep_days=days))
    space = opener.open_profile(None, PROFILE)
    qtbot.waitUntil(lambda: space.session.nodes.link_info("n1").error is not None)
    opener.close()
    found = cluster_recordings(PROFILE.name)
    assert len(found) == bool(days)
    for path in found:
        assert os.name != "posix" or path.stat().st_mode & 0o777 == 0o600
        with closing(RecordingFile(path)) as file:
            assert ("n1", LINK_STATE_REQUEST) in file.requests()
