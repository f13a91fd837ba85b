"""Drag and drop in the set editor, with synthetic events and, given an X server, with a real mouse."""

import subprocess

import pytest
from PySide6.QtCore import QCoreApplication, QMimeData, QPoint, QPointF, Qt
from PySide6.QtGui import QDrag, QDragEnterEvent, QDragLeaveEvent
from PySide6.QtWidgets import QApplication
from pytestqt.qtbot import QtBot

from nasclustergui.subsystems.gluster.dialogs import slot_paint
from nasclustergui.subsystems.gluster.dialogs.draft import SlotPosition
from nasclustergui.subsystems.gluster.dialogs.set_editor import BrickSetEditor
from nasclustergui.subsystems.gluster.page import StoragePage
from nasclustergui.subsystems.gluster.volumes.dialogs import CreateVolumeDialog
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets import drag_and_drop
from tests.gui.drags import LEFT, MOVE, NONE, drag_over, drop, move_pressed, xdotool_drag_arguments
from tests.support import storage_scenes as scenes


@pytest.fixture
def dialog(qtbot: QtBot) -> CreateVolumeDialog:
    page = StoragePage("lab")
    qtbot.addWidget(page)
    page.set_state(scenes.pool())
    page.set_disks(scenes.disks())
    page.show()
    page.create_new()
    found = page.proposals.create_dialog
    assert found is not None
    QApplication.processEvents()
    return found


def centre(editor: BrickSetEditor, place: SlotPosition) -> QPoint:
    return editor.slot_rect(place).center().toPoint()


def test_dropped_disk_lands_in_slot_under_pointer(dialog: CreateVolumeDialog) -> None:
    disk = scenes.disk("node3", "sde", 10.0)
    assert drop(dialog.set_editor, slot_paint.disk_mime_data(disk), centre(dialog.set_editor, SlotPosition(0, 2)))
    held = dialog.draft.disk_at(SlotPosition(0, 2))
    assert held is not None
    assert held.key == disk.key


def test_drop_on_set_box_uses_first_empty_slot(dialog: CreateVolumeDialog) -> None:
    head = dialog.set_editor.slot_geometry.boxes[0].rect.topLeft().toPoint() + QPoint(100, 10)
    assert drop(dialog.set_editor, slot_paint.disk_mime_data(scenes.disk("node5", "sdc")), head)
    assert dialog.draft.disk_at(SlotPosition(0, 0)) is not None


def test_drop_on_new_set_area_starts_set(dialog: CreateVolumeDialog) -> None:
    drop(
        dialog.set_editor,
        slot_paint.disk_mime_data(scenes.disk("node5", "sdc")),
        centre(dialog.set_editor, SlotPosition(0, 0)),
    )
    strip = dialog.set_editor.slot_geometry.new_set_area
    assert strip is not None
    assert drop(dialog.set_editor, slot_paint.disk_mime_data(scenes.disk("node6", "sdc")), strip.center().toPoint())
    assert len(dialog.draft.sets) == 2


def test_drop_on_occupied_slot_replaces_its_disk(dialog: CreateVolumeDialog) -> None:
    editor = dialog.set_editor
    at = centre(dialog.set_editor, SlotPosition(0, 0))
    drop(editor, slot_paint.disk_mime_data(scenes.disk("node5", "sdc")), at)
    other = slot_paint.disk_mime_data(scenes.disk("node6", "sdc"))
    assert drag_over(editor, other, at)
    assert drop(editor, other, at)
    assert [d.node for _p, d in dialog.draft.assignments()] == ["node6"]


def test_drag_image_never_covers_the_hint_of_the_slot(dialog: CreateVolumeDialog) -> None:
    slot = dialog.set_editor.slot_rect(SlotPosition(0, 0))
    highest_image_top = slot.top() + drag_and_drop.drag_pixmap_offset().y()
    assert highest_image_top >= drag_and_drop.drop_hint_rect(slot).bottom()


def test_foreign_drag_data_is_ignored(dialog: CreateVolumeDialog) -> None:
    text = QMimeData()
    text.setText("node5:/bricks/sdc")
    enter = QDragEnterEvent(QPointF(centre(dialog.set_editor, SlotPosition(0, 0))), MOVE, text, LEFT, NONE)
    enter.ignore()
    QCoreApplication.sendEvent(dialog.set_editor, enter)
    assert not enter.isAccepted()
    unknown = QMimeData()
    unknown.setData(slot_paint.DISK_MIME_TYPE, b"node9:/bricks/x\xff")
    assert not drop(dialog.set_editor, unknown, centre(dialog.set_editor, SlotPosition(0, 0)))
    assert not list(dialog.draft.assignments())


def test_disk_can_be_moved_to_another_slot(dialog: CreateVolumeDialog) -> None:
    disk = scenes.disk("node5", "sdc")
    drop(dialog.set_editor, slot_paint.disk_mime_data(disk), centre(dialog.set_editor, SlotPosition(0, 0)))
    assert drop(dialog.set_editor, slot_paint.disk_mime_data(disk), centre(dialog.set_editor, SlotPosition(0, 2)))
    assert dialog.draft.position_of(disk) == SlotPosition(0, 2)


def test_drop_target_is_cleared_when_drag_leaves(dialog: CreateVolumeDialog) -> None:
    drag_over(
        dialog.set_editor,
        slot_paint.disk_mime_data(scenes.disk("node5", "sdc")),
        centre(dialog.set_editor, SlotPosition(0, 1)),
    )
    before = dialog.set_editor.grab().toImage()
    QCoreApplication.sendEvent(dialog.set_editor, QDragLeaveEvent())
    assert dialog.set_editor.grab().toImage() != before


def test_pressing_and_moving_disk_starts_drag(dialog: CreateVolumeDialog, monkeypatch: pytest.MonkeyPatch) -> None:
    target = centre(dialog.set_editor, SlotPosition(0, 1))

    def run(drag: QDrag, *_actions: object) -> Qt.DropAction:
        return MOVE if drop(dialog.set_editor, drag.mimeData(), target) else Qt.DropAction.IgnoreAction

    monkeypatch.setattr(QDrag, "exec", run)
    dialog.disk_tree.select_key("node5:/bricks/sdc")
    viewport = dialog.disk_tree.viewport()
    start = dialog.disk_tree.visualRect(dialog.disk_tree.currentIndex()).center()
    move_pressed(viewport, start, start + QPoint(60, 10))
    held = dialog.draft.disk_at(SlotPosition(0, 1))
    assert held is not None
    assert held.node == "node5"


def test_unusable_disk_cannot_be_dragged(dialog: CreateVolumeDialog, monkeypatch: pytest.MonkeyPatch) -> None:
    started: list[QDrag] = []
    monkeypatch.setattr(QDrag, "exec", lambda drag, *_actions: started.append(drag) or MOVE)
    dialog.disk_tree.select_key("node3:/bricks/sdd")
    start = dialog.disk_tree.visualRect(dialog.disk_tree.currentIndex()).center()
    move_pressed(dialog.disk_tree.viewport(), start, start + QPoint(60, 10))
    assert not started


def test_assigned_disk_can_be_dragged_to_another_slot(
    dialog: CreateVolumeDialog, monkeypatch: pytest.MonkeyPatch
) -> None:
    editor = dialog.set_editor
    disk = scenes.disk("node5", "sdc")
    drop(editor, slot_paint.disk_mime_data(disk), centre(editor, SlotPosition(0, 0)))
    target = centre(editor, SlotPosition(0, 1))

    def run(drag: QDrag, *_actions: object) -> Qt.DropAction:
        return MOVE if drop(editor, drag.mimeData(), target) else Qt.DropAction.IgnoreAction

    monkeypatch.setattr(QDrag, "exec", run)
    start = centre(editor, SlotPosition(0, 0))
    move_pressed(editor, start, start + QPoint(40, 0))
    assert dialog.draft.position_of(disk) == SlotPosition(0, 1)


def test_drag_image_uses_device_pixel_ratio(dialog: CreateVolumeDialog) -> None:
    picture = drag_and_drop.drag_pixmap("node3  sde", "8.0 TiB", 2.0)
    assert picture.devicePixelRatio() == 2.0
    assert picture.deviceIndependentSize().height() == theme.px(36) + 2 * drag_and_drop.SHADOW


@pytest.mark.x11
def test_real_mouse_drags_disk(qtbot: QtBot, dialog: CreateVolumeDialog) -> None:
    """Another process moves the pointer, so the drag goes through the X server."""
    dialog.move(20, 20)
    qtbot.waitExposed(dialog)
    dialog.activateWindow()
    dialog.disk_tree.select_key("node5:/bricks/sdc")
    qtbot.wait(500)  # without a window manager, nothing signals that the window has settled
    start = dialog.disk_tree.viewport().mapToGlobal(
        dialog.disk_tree.visualRect(dialog.disk_tree.currentIndex()).center()
    )
    end = dialog.set_editor.mapToGlobal(centre(dialog.set_editor, SlotPosition(0, 1)))
    with qtbot.waitSignal(dialog.set_editor.changed, timeout=30_000):
        mouse = subprocess.Popen(["xdotool", *xdotool_drag_arguments(start, end)])
    assert mouse.wait(30) == 0
    held = dialog.draft.disk_at(SlotPosition(0, 1))
    assert held is not None
    assert held.key == "node5:/bricks/sdc"
