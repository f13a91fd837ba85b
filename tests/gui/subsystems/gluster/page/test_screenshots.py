"""Screenshots of the storage page and its dialogs with realistic data, for visual review."""

from dataclasses import replace
from pathlib import Path

import pytest
from PySide6.QtCore import QMimeData, QPoint, QPointF, QSize, Qt
from PySide6.QtGui import QDragEnterEvent, QDragMoveEvent
from PySide6.QtWidgets import QApplication, QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.profile import Environment, Profile
from nasclustergui.subsystems.gluster.dialogs import slot_paint
from nasclustergui.subsystems.gluster.dialogs.draft import SlotPosition
from nasclustergui.subsystems.gluster.model import VolumeType
from nasclustergui.subsystems.gluster.page import StoragePage
from nasclustergui.subsystems.gluster.volumes.dialogs import CreateVolumeDialog
from nasclustergui.ui.theme import manager as theme
from tests.gui.page_pictures import save_screenshot, show_with_header
from tests.support import storage_scenes as scenes

PROD = Profile("fra-storage", (), environment=Environment.PROD)
DOWN = ServiceDown(
    "glusterd does not run on node1, and node2 and node3 do not answer.", hint="Start it on one of them."
)
WINDOW = {"light": QSize(1216, 864), "1280": QSize(1056, 764), "wide": QSize(1696, 960)}


@pytest.fixture
def page() -> StoragePage:
    return StoragePage("fra-storage", profile=PROD)


def fill(page: StoragePage) -> None:
    """Feed two readings, so that progress can be estimated."""
    page.set_disks(scenes.disks())
    volumes = (scenes.healthy(), scenes.media(0.3), scenes.vm_images(1400), scenes.archive(), scenes.scratch())
    page.set_state(scenes.pool(*volumes, at=scenes.AT - 3000))
    page.set_state(scenes.pool())
    page.tree.select_key("data")


@pytest.mark.extended
def test_storage(page: StoragePage, qtbot: QtBot, output: Path) -> None:
    fill(page)
    window = show_with_header(page, "GlusterFS", qtbot, WINDOW["light"])
    for name in ("light", "dark", "contrast-dark"):
        theme.apply_theme(name)
        QApplication.processEvents()
        save_screenshot(window, output / f"storage-{name}.png")
    theme.apply_theme("light")
    window.resize(WINDOW["1280"])
    QApplication.processEvents()
    save_screenshot(window, output / "storage-1280.png")
    save_screenshot(window, output / "storage-2x.png", 2.0)
    window.resize(WINDOW["wide"])
    QApplication.processEvents()
    save_screenshot(window, output / "storage-wide.png")


def test_large_text(page: StoragePage, qtbot: QtBot, output: Path) -> None:
    theme.apply_theme("light", 1.5)
    fill(page)
    save_screenshot(show_with_header(page, "GlusterFS", qtbot, WINDOW["1280"]), output / "storage-1280-150.png")


def test_storage_states(page: StoragePage, qtbot: QtBot, output: Path) -> None:
    page.set_disks(scenes.disks())
    page.set_state(None, DOWN)
    window = show_with_header(page, "GlusterFS", qtbot, QSize(1056, 560))
    save_screenshot(window, output / "storage-failed.png")
    page.set_state(replace(scenes.pool(), volumes=()))
    save_screenshot(window, output / "storage-empty.png")
    page.set_state(scenes.pool(), DOWN)
    QApplication.processEvents()
    save_screenshot(window, output / "storage-stale.png")
    peers = tuple(replace(p, hostnames=("node2", "10.20.0.12")) if p.node == "node2" else p for p in scenes.peers())
    page.set_state(scenes.with_peers(peers))
    page.tabs.show_tab("peers")
    QApplication.processEvents()
    save_screenshot(window, output / "storage-peers.png")


def test_storage_loading(page: StoragePage, qtbot: QtBot, output: Path) -> None:
    page.set_loading("Reading volumes from 7 nodes…")
    window = show_with_header(page, "GlusterFS", qtbot, QSize(1056, 560))
    qtbot.waitUntil(lambda: page.volume_stack._loading_placeholder.findChildren(QWidget)[0].isVisible())
    save_screenshot(window, output / "storage-loading.png")
    assert page.volume_stack.current_view_name() == "loading"


def arranged(page: StoragePage, qtbot: QtBot) -> CreateVolumeDialog:
    """Return the dialog with two sets that lack only the last disk."""
    qtbot.addWidget(page)
    fill(page)
    dialog = page.proposals.open_create_volume_dialog(page)
    dialog.resize(1120, 780)
    dialog.form.name.setText("projects")
    found = {disk.key: disk for disk in scenes.disks()}
    keys = ("node4:/bricks/sdc", "node5:/bricks/sdc", "node6:/bricks/sdc", "node1:/bricks/sde", "node2:/bricks/sde")
    for n, key in enumerate(keys):
        dialog.set_editor.assign(found[key], SlotPosition(n // 3, n % 3))
    dialog.disk_tree.select_key("node3:/bricks/sde")
    QApplication.processEvents()
    return dialog


def hover(dialog: CreateVolumeDialog, place: SlotPosition) -> QMimeData:
    """Drag node3's disk over a slot. Keep the returned data alive while it hovers."""
    data = slot_paint.disk_mime_data(scenes.disk("node3", "sde", 10.0))
    at: QPoint = dialog.set_editor.slot_rect(place).center().toPoint()
    buttons = Qt.MouseButton.LeftButton
    keys = Qt.KeyboardModifier.NoModifier
    QApplication.sendEvent(
        dialog.set_editor, QDragEnterEvent(QPointF(at), Qt.DropAction.MoveAction, data, buttons, keys)
    )
    QApplication.sendEvent(
        dialog.set_editor, QDragMoveEvent(QPointF(at), Qt.DropAction.MoveAction, data, buttons, keys)
    )
    return data


def test_create_volume(page: StoragePage, qtbot: QtBot, output: Path) -> None:
    dialog = arranged(page, qtbot)
    over = hover(dialog, SlotPosition(1, 2))
    for name in ("light", "dark"):
        theme.apply_theme(name)
        QApplication.processEvents()
        save_screenshot(dialog, output / f"create-volume-{name}.png")
    theme.apply_theme("light")
    QApplication.processEvents()
    save_screenshot(dialog, output / "create-volume-2x.png", 2.0)
    refused = hover(dialog, SlotPosition(0, 0))
    save_screenshot(dialog, output / "create-volume-refused.png")
    assert slot_paint.dragged_disk_key(over) == slot_paint.dragged_disk_key(refused)


def test_create_volume_on_a_small_screen(page: StoragePage, qtbot: QtBot, output: Path) -> None:
    dialog = arranged(page, qtbot)
    dialog.form.type.setCurrentIndex(dialog.form.type.findData(VolumeType.DISPERSE))
    dialog.auto_assign()
    dialog.resize(1100, 700)
    QApplication.processEvents()
    save_screenshot(dialog, output / "create-volume-1280.png")
    dialog.form.type.setCurrentIndex(dialog.form.type.findData(VolumeType.DISTRIBUTE))
    dialog.clear()
    dialog.auto_assign()
    dialog.reject()
    QApplication.processEvents()
    save_screenshot(dialog, output / "create-volume-discard.png")


def test_add_bricks(page: StoragePage, qtbot: QtBot, output: Path) -> None:
    qtbot.addWidget(page)
    fill(page)
    dialog = page.proposals.open_add_bricks_dialog(scenes.vm_images(), page)
    dialog.auto_assign()
    QApplication.processEvents()
    save_screenshot(dialog, output / "add-bricks-light.png")
