"""During playback, lists that were recorded earlier do not look current, and missing logs are no error."""

import pytest
from pytestqt.qtbot import QtBot

from nasclustergui.cluster.activity import read as activity_read
from nasclustergui.cluster.activity.model import SHOW_ACTIVITY_ACTION
from nasclustergui.cluster.activity.view import ActivityTab
from nasclustergui.core.clock import wall_time
from nasclustergui.core.units import short_time
from nasclustergui.recording.playback import Playback
from nasclustergui.subsystems.docker import recording as docker_recording
from nasclustergui.subsystems.etcd.access.view.section import AccessSection
from nasclustergui.subsystems.gluster.clients.view.section import ClientsSection
from nasclustergui.subsystems.gluster.peers.view.section import PeersSection
from nasclustergui.subsystems.gluster.quota.view import QuotaSection
from nasclustergui.subsystems.gluster.split_brain.view.section import SplitBrainSection
from nasclustergui.ui.pages.section import DATED_AFTER
from nasclustergui.ui.widgets.banner import Banner
from nasclustergui.ui.widgets.placeholders import EmptyPlaceholder
from tests.gui.demo_window import demo_window
from tests.gui.walk import visible_widgets

pytestmark = pytest.mark.extended


def make_answers_older(monkeypatch: pytest.MonkeyPatch) -> float:
    """Let all further answers date from ten minutes ago, and return that time."""
    recorded_at = wall_time() - 600
    real_answer = Playback.latest_answer

    def older_answer(playback, source, request, at=None):
        answer = real_answer(playback, source, request, at)
        return answer and answer._replace(until=recorded_at)

    monkeypatch.setattr(Playback, "latest_answer", older_answer)
    return recorded_at


def test_lists_of_a_volume_carry_the_time_of_their_recording(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> None:
    with demo_window(qtbot) as demo:
        make_answers_older(monkeypatch)
        demo.workspace.run_action("gluster.clients:projects")
        clients = demo.shown(ClientsSection)
        demo.wait(lambda: clients.listing)
        assert clients.read_at < wall_time() - DATED_AFTER

        demo.workspace.run_action("gluster.split-brain:projects")
        split_brain = demo.shown(SplitBrainSection)
        demo.wait(lambda: split_brain.split_brains is not None)
        assert split_brain.split_brains.read_at < wall_time() - DATED_AFTER

        demo.workspace.run_action("gluster.quota:projects")
        quota = demo.shown(QuotaSection)
        demo.wait(lambda: quota.reading.value)
        assert quota.reading.value.read_at < wall_time() - DATED_AFTER
        quota.stack.show_content()  # as after every poll of the pool
        assert any(banner.title().startswith("As of ") for banner in visible_widgets(quota, Banner))


def test_service_log_and_activity_say_that_they_were_not_recorded(
    qtbot: QtBot, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(docker_recording, "SOURCE", "none")  # Only the demo has these logs.
    monkeypatch.setattr(activity_read, "load_script", lambda *_path: "not recorded")
    with demo_window(qtbot) as demo:
        demo.workspace.run_action("docker.logs:indexer")
        assert demo.shown(EmptyPlaceholder).title.text() == "This log is not in the recording"
        demo.workspace.run_action(SHOW_ACTIVITY_ACTION)
        activity = demo.shown(ActivityTab)
        demo.wait(lambda: activity.reading.value)
        assert "only on a live cluster" in activity.summary.text()
        assert "Not measured" not in activity.summary.text()


def test_peers_and_certificates_show_when_they_were_last_recorded(
    qtbot: QtBot, monkeypatch: pytest.MonkeyPatch
) -> None:
    with demo_window(qtbot) as demo:
        recorded_at = make_answers_older(monkeypatch)
        demo.workspace.run_action("gluster.peers")
        peers = demo.shown(PeersSection)
        demo.wait(lambda: peers.reading.value)
        assert peers.action_bar.status() == f"As of {short_time(recorded_at)}"

        demo.workspace.run_action("config.access")
        access = demo.shown(AccessSection)
        access.select("certificates")
        demo.wait(lambda: access.certificates.tls)
        assert access.certificates.tls.read_at == recorded_at
        assert f"As of {short_time(recorded_at)}" in access.certificates.note.text()
