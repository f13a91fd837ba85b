"""The tab of NFS exports, fed with states."""

from pathlib import Path

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QApplication
from pytestqt.qtbot import QtBot

from nasclustergui.subsystems.share.model.nfs import UnmanagedExport
from nasclustergui.subsystems.share.nfs.risks import NfsRisk
from nasclustergui.subsystems.share.page.page import SharesPage
from tests.gui.page_pictures import save_screenshot, show_with_header
from tests.support import failover_nfs
from tests.support.nfs import NOT_SET_UP, SERVING, with_servers
from tests.support.shares import PROFILE


def test_exports_are_listed_and_edited(qtbot: QtBot, output: Path) -> None:
    page = SharesPage(PROFILE)
    page.set_state(NOT_SET_UP)
    window = show_with_header(page, "Shares", qtbot, QSize(1142, 420))
    table = page.tables["nfs"]
    page.run_action("share.nfs")
    assert table.stack.current_view_name() == "empty"
    page.set_state(with_servers(SERVING, "node3", unmanaged_exports=(UnmanagedExport("/scans"),)))
    page.run_action("share.nfs:node3:/scans")
    assert not table.trigger_action("remove")
    page.run_action("share.nfs.copy:/builds")
    assert QApplication.clipboard().text() == "mount -t nfs -o hard,vers=4,lookupcache=none 10.20.0.203:/builds /mnt"
    save_screenshot(window, output / "nfs-exports.png")
    table.trigger_action("edit")
    assert not table.dialog.review_button.isEnabled()
    table.dialog.read_only.setText("*")
    assert not table.dialog.review_button.isEnabled()
    table.dialog.risks.boxes[NfsRisk.LOST_UPDATES].setChecked(True)
    assert table.dialog.plan.rebuild_recipe.args[2] == {"read_only": ("*",)}
    panel = table.dialog.consequences_panel
    qtbot.waitUntil(lambda: panel.height() > 100)
    save_screenshot(table.dialog, output / "nfs-export-dialog.png")
    table.dialog.setFixedHeight(320)
    QApplication.processEvents()
    assert panel.height() >= panel.heightForWidth(panel.width()) > 100
    table.dialog.reject()
    window.close()


def test_owner_is_chosen_for_a_new_or_an_existing_export(qtbot: QtBot, output: Path) -> None:
    page = SharesPage(PROFILE)
    page.set_state(SERVING)
    window = show_with_header(page, "Shares", qtbot, QSize(1142, 640))
    table = page.tables["nfs"]
    page.run_action("share.nfs.owner:/builds")
    assert table.dialog.plan.steps[0].title.endswith("the mode 777")
    table.dialog.owner.setText("alice")
    assert not table.dialog.review_button.isEnabled()
    save_screenshot(table.dialog, output / "nfs-owner-dialog.png")
    table.dialog.reject()
    save_screenshot(window, output / "nfs-export-details.png")
    table.trigger_action("create")
    for field, text in {"name": "new", "directory": "new", "read_write": "10.20.0.9", "owner": "7:8"}.items():
        getattr(table.dialog, field).setText(text)
    assert any(step.title.endswith("the owner 7:8 and the mode 2775") for step in table.dialog.plan.steps)
    panel = table.dialog.consequences_panel
    qtbot.waitUntil(lambda: panel.height() >= panel.heightForWidth(panel.width()) > 100)
    save_screenshot(table.dialog, output / "nfs-create-dialog.png")
    table.dialog.reject()
    window.close()


def test_a_failover_volume_is_exported(qtbot: QtBot, output: Path) -> None:
    page = SharesPage(PROFILE)
    page.set_state(failover_nfs.SERVING)
    window = show_with_header(page, "Shares", qtbot, QSize(1142, 640))
    table = page.tables["nfs"]
    page.run_action("share.nfs.copy:/projects")
    assert "port=2050" in QApplication.clipboard().text()
    save_screenshot(window, output / "nfs-failover-export.png")
    table.trigger_action("create")
    table.dialog.volume.setCurrentIndex(table.dialog.volume.findData("fast"))
    table.dialog.name.setText("new")
    table.dialog.read_write.setText("10.20.0.9")
    assert not table.dialog.review_button.isEnabled()
    table.dialog.directory.setText("projects")
    assert "Clients mount from 10.20.0.210, port 2050" in [note.title for note in table.dialog.plan.consequences]
    panel = table.dialog.consequences_panel
    qtbot.waitUntil(lambda: panel.height() >= panel.heightForWidth(panel.width()) > 100)
    save_screenshot(table.dialog, output / "nfs-failover-dialog.png")
    table.dialog.reject()
    window.close()
