"""The dialogs that measure and tune a share."""

from pathlib import Path

from PySide6.QtCore import QSize
from pytestqt.qtbot import QtBot

from nasclustergui.subsystems.share.page.page import SharesPage
from tests.gui.page_pictures import save_screenshot, show_with_header
from tests.support.share_speed import MEASURABLE, volume_options
from tests.support.shares import OFFICE, PROFILE


def test_export_is_measured_on_the_chosen_node(qtbot: QtBot, output: Path) -> None:
    page = SharesPage(PROFILE)
    page.set_state(MEASURABLE)
    window = show_with_header(page, "Shares", qtbot, QSize(1142, 420))
    page.run_action("share.nfs.benchmark:/builds")
    dialog = page.tables["nfs"].dialog
    dialog.node.setCurrentText("node2")
    assert dialog.plan.nodes == ("node2",)
    save_screenshot(dialog, output / "share-benchmark-dialog.png")
    dialog.reject()
    window.close()


def test_without_round_trips_a_share_is_tuned_only_unmeasured(qtbot: QtBot, output: Path) -> None:
    page = SharesPage(PROFILE)
    page.set_state(OFFICE)
    window = show_with_header(page, "Shares", qtbot, QSize(1142, 420))
    page.run_action("share.smb.tune:team")
    dialog = page.tables["smb"].dialog
    assert not dialog.review_button.isEnabled()
    dialog.show_options(volume_options())
    assert "round trips" in dialog.validation_error()
    save_screenshot(dialog, output / "share-tune-refused.png")
    dialog.measure.setChecked(False)
    assert dialog.plan.title == "Tune share team: Office files"
    qtbot.waitUntil(lambda: dialog.consequences_panel.height() > 60)
    save_screenshot(dialog, output / "share-tune-dialog.png")
    dialog.reject()
    window.close()
