"""The dialogs of DRBD's operations."""

import pytest
from PySide6.QtCore import QPoint, Qt
from PySide6.QtWidgets import QWidget

from nasclustergui.core.errors import Unreachable
from nasclustergui.subsystems.drbd.disks.dialogs import ReplaceDiskDialog, ResizeDialog
from nasclustergui.subsystems.drbd.resources import disk_pair_tree
from nasclustergui.subsystems.drbd.resources.dialogs import CreateResourceDialog
from nasclustergui.subsystems.drbd.roles.dialogs import PromoteDialog
from nasclustergui.subsystems.drbd.sync.dialogs import RepairDialog
from tests.plans.drbd import candidates, survey
from tests.support.drbd_dialogs import context_for
from tests.support.drbd_dragging import drop_disk


@pytest.fixture
def window(qtbot):
    widget = QWidget()
    qtbot.addWidget(widget)
    return widget


@pytest.fixture
def create(window):
    dialog = CreateResourceDialog(context_for("mounted", window, *candidates().values()))
    dialog.show()
    yield dialog
    dialog.reject()


def test_dragged_disk_becomes_primary(create):
    assert not drop_disk(create.disks, "node2:/dev/vdc", "node2:/dev/vde")
    assert not drop_disk(create.disks, "node2:/dev/vdc", "node1:/dev/vda")
    assert not create.review_button.isEnabled()
    assert drop_disk(create.disks, "node2:/dev/vdc", "node1:/dev/vdc")
    assert create.plan.title == "Create resource r1"
    assert create.plan.steps[-1].node == "node2"


def test_only_available_disks_can_be_dragged(create, qtbot, monkeypatch):
    dragged = []
    monkeypatch.setattr(disk_pair_tree, "start_drag", lambda _source, _data, name, _size: dragged.append(name))
    tree = create.disks
    for key in ("node1:/dev/vda", "node1:/dev/vdc"):
        start = tree.visualRect(tree.tree_model.find(key)).center()
        qtbot.mousePress(tree.viewport(), Qt.MouseButton.LeftButton, pos=start)
        qtbot.mouseMove(tree.viewport(), start + QPoint(0, 60))
        qtbot.mouseRelease(tree.viewport(), Qt.MouseButton.LeftButton, pos=start)
    assert dragged == ["node1:/dev/vdc"]


def test_pairing_with_the_keyboard(create, qtbot):
    for key in ("node1:/dev/vdc", "node2:/dev/vde", "node2:/dev/vdd"):
        create.disks.select_key(key)
        qtbot.keyClick(create.disks, Qt.Key.Key_Return)
    assert [disk.label for disk in create.disks.pair] == ["node1:/dev/vdc", "node2:/dev/vdd"]
    assert "not blank" in create.validation_error()
    create.overwrite_box.setChecked(True)
    assert create.review_button.isEnabled()


def test_force_is_given_for_one_node_only(window):
    dialog = PromoteDialog(context_for("both-inconsistent", window), "r0", "node1")
    dialog.force_box.setChecked(True)
    assert dialog.review_button.isEnabled()
    dialog.node_box.setCurrentIndex(1)
    assert not dialog.review_button.isEnabled()


def test_source_of_a_repair_between_secondaries_is_not_preselected(window):
    dialog = RepairDialog(context_for("reconnect-of-two-secondaries", window), "r0", "node1")
    assert "choose the node" in dialog.validation_error()


def test_failed_inspection_is_shown(window):
    error = Unreachable("node2")
    assert ResizeDialog(context_for("mounted", window, error), "r0", "").validation_error() == error.message_with_hint


def test_late_survey_of_another_node_is_ignored(window):
    context = context_for("primary-diskless", window)
    dialog = ReplaceDiskDialog(context, "r0", "node1")
    dialog.node_box.setCurrentIndex(1)
    first, second = (call.kwargs["on_done"] for call in context.reader.read.call_args_list)
    second(survey("node2"))
    first(survey("node1"))
    assert dialog.plan.title == "Replace the disk of r0 on node2 with /dev/vdc"
