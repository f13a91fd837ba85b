"""The demo, which has every subsystem, on a small screen."""

import pytest
from PySide6.QtWidgets import QApplication, QPushButton
from pytestqt.qtbot import QtBot

from nasclustergui.cluster.overview.totals import TileWidget
from nasclustergui.core.actions import live_cluster_text
from nasclustergui.core.errors import NotRecorded
from nasclustergui.core.i18n import set_language
from nasclustergui.recording.moments import StoryMoment
from nasclustergui.subsystems.gluster.page.volume_details import VolumeProblemBanner
from nasclustergui.subsystems.k3s.page.detail import ObjectDetail
from nasclustergui.ui.dialogs.errors import ErrorDialog
from nasclustergui.ui.tables.delegate import needed_width
from nasclustergui.ui.tables.tree import Tree
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.placeholders import EmptyPlaceholder, ErrorPlaceholder
from tests.gui.demo_window import demo_window
from tests.gui.walk import visible_widgets

pytestmark = pytest.mark.extended


def test_totals_are_not_clipped(qtbot: QtBot) -> None:
    with demo_window(qtbot) as demo:
        demo.shown(TileWidget)
        demo.wait(
            lambda: all(tile.width() >= tile.sizeHint().width() for tile in visible_widgets(demo.window, TileWidget))
        )


def test_german_status_of_a_degraded_volume_is_not_cut_off(qtbot: QtBot) -> None:
    set_language("de")
    with demo_window(qtbot, at=StoryMoment.FAILED_DISK) as demo:
        demo.window.show_page("gluster")
        tree = demo.shown(Tree)
        demo.wait(tree.tree_model.visible_row_count)
        tree.columns.measure()
        volume = tree.tree_model.row_by_key("projects")
        assert volume is not None
        cells = [cell for row in (volume, *volume.children) for cell in enumerate(row.cells)]
        cut_off = [cell.text for column, cell in cells if 0 < tree.columnWidth(column) < round(needed_width(cell))]
        assert not cut_off


def test_k3s_details_are_played_back(qtbot: QtBot) -> None:
    with demo_window(qtbot) as demo:
        demo.workspace.run_action("k3s.logs:Deployment/office/portal")
        detail = demo.shown(ObjectDetail)
        demo.wait(lambda: detail.logs.panel.console.toPlainText().count("serves port 80") == 2)
        detail.logs.previous.setChecked(True)
        assert demo.shown(EmptyPlaceholder).title.text() == "This log is not in the recording"
        detail.tabs.show_tab("yaml")
        demo.wait(lambda: "kind: Deployment" in detail.yaml.view.toPlainText())


def test_action_that_needs_a_live_cluster_says_so_at_once(qtbot: QtBot) -> None:
    with demo_window(qtbot) as demo:
        demo.workspace.run_action("node.remove:nas4")
        assert [toast.text for toast in demo.window.toasts.visible_toasts] == [live_cluster_text()]
        assert QApplication.activeModalWidget() is None


def test_missing_answer_is_not_shown_as_a_failure() -> None:
    error = NotRecorded("nas1")
    assert ErrorDialog(error).windowTitle() == "The recording does not contain this query."
    placeholder = ErrorPlaceholder(error)
    assert not [button for button in placeholder.findChildren(QPushButton) if button.isVisibleTo(placeholder)]


def test_failed_disk_is_offered_for_replacement_once(qtbot: QtBot) -> None:
    with demo_window(qtbot, at=StoryMoment.FAILED_DISK) as demo:
        demo.workspace.run_action("page:gluster")
        banner = demo.shown(VolumeProblemBanner)
        assert [button.text() for button in visible_widgets(banner, QPushButton)] == ["Replace failed disk…"]


def test_playback_bar_shows_only_icons_with_large_text(qtbot: QtBot) -> None:
    set_language("de")
    theme.apply_theme("light", text_scale=2.0)
    with demo_window(qtbot) as demo:
        player = demo.opener.player
        assert [button.text() for button in (player.story, player.bar.compare_button)] == ["", ""]
        assert player.story.accessibleName() == "Demo-Geschichte"
        assert player.bar.layout().minimumSize().width() <= 1366
