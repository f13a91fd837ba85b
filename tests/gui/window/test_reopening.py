"""An action that waits for the cluster to be reopened runs once, and only in that cluster."""

from contextlib import closing
from unittest.mock import Mock

import pytest
from pytestqt.qtbot import QtBot

from nasclustergui.core.profile import Profile
from nasclustergui.core.settings import LaunchOptions, Settings
from nasclustergui.window.cluster_opener import ClusterOpener
from nasclustergui.window.main_window import MainWindow
from nasclustergui.window.workspace import Workspace

pytestmark = pytest.mark.extended

ACTION = "share.create-on:files"


@pytest.mark.parametrize(("next_cluster", "expected"), [("office", [ACTION]), ("other", [])])
def test_deferred_action(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch, next_cluster: str, expected: list[str]) -> None:
    actions: list[str] = []
    monkeypatch.setattr(Workspace, "start", Mock())
    monkeypatch.setattr(Workspace, "run_action", lambda _workspace, action: actions.append(action))
    window = MainWindow()
    qtbot.addWidget(window)
    with closing(ClusterOpener(window, LaunchOptions(), Settings(keep_days=0))) as opener:
        opener.open_profile(None, Profile("office", ())).share_flow.action_deferred.emit(ACTION)
        for name in (next_cluster, "office"):
            opener.open_profile(None, Profile(name, ()))
    assert actions == expected
