"""During playback, lists that were recorded earlier do not look current, and missing logs are no error."""

from __future__ import annotations

from pytestqt.qtbot import QtBot

from nasclustergui.core.clock import wall_time
from nasclustergui.subsystems.gluster.clients.view.section import ClientsSection
from nasclustergui.subsystems.gluster.quota.view import QuotaSection
from nasclustergui.subsystems.gluster.split_brain.view.section import SplitBrainSection
from nasclustergui.ui.pages.section import DATED_AFTER
from nasclustergui.ui.widgets.banner import Banner
from nasclustergui.ui.widgets.placeholders import EmptyPlaceholder
from tests.gui.demo_window import demo_window
from tests.gui.walk import visible_widgets


def test_lists_of_a_volume_carry_the_time_of_their_recording(qtbot: QtBot) -> None:
    with demo_window(qtbot) as demo:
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


def test_service_log_says_that_it_was_not_recorded(qtbot: QtBot) -> None:
    with demo_window(qtbot) as demo:
        demo.workspace.run_action("docker.logs:indexer")
        assert demo.shown(EmptyPlaceholder).title.text() == "This log is not in the recording"
