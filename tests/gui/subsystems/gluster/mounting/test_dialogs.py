"""The mount instructions: where they are offered and what they copy to the clipboard."""

from collections.abc import Iterator

import pytest
from PySide6.QtCore import Qt
from PySide6.QtGui import QGuiApplication
from PySide6.QtWidgets import QApplication
from pytestqt.qtbot import QtBot

from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.layout import VolumeSpec
from nasclustergui.subsystems.gluster.model import VolumeType
from nasclustergui.subsystems.gluster.mounting.dialogs import MountDialog
from nasclustergui.subsystems.gluster.placement import brick_on_disk
from nasclustergui.subsystems.gluster.volumes import plans
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import Button
from nasclustergui.window.main_window import MainWindow
from nasclustergui.window.workspace import Workspace
from tests.gui.test_problem_buttons import IdleJobs, StaticSession
from tests.support import cluster_scenes, storage_scenes

pytestmark = pytest.mark.extended

BACKUPS = "backup-volfile-servers=node2:node3:node4:node5:node6"


@pytest.fixture
def space(qapp: QApplication) -> Iterator[Workspace]:
    jobs = IdleJobs()
    frame = MainWindow()
    workspace = Workspace(frame, StaticSession(cluster_scenes.PROFILE), jobs)
    frame.resize(1440, 900)
    frame.show()
    workspace.controller.state = cluster_scenes.healthy()
    workspace.refresh()
    yield workspace
    workspace.close()
    jobs.close()
    frame.close()


def visible_dialog() -> MountDialog:
    (found,) = (
        widget for widget in QApplication.topLevelWidgets() if isinstance(widget, MountDialog) and widget.isVisible()
    )
    return found


def test_instructions_are_offered_after_volume_creation(space: Workspace, qtbot: QtBot) -> None:
    state = storage_scenes.pool()
    bricks = tuple(brick_on_disk(disk, "my-files", state) for disk in storage_scenes.disks()[:5:2])
    plan = plans.plan_create_volume(VolumeSpec("my-files", VolumeType.REPLICATE, bricks, 3), state, "fra-storage")
    space.controller.plan_ended.emit(Job(plan.title), plan, None)
    (toast,) = space.main_window.toasts.visible_toasts
    assert toast.text == "Volume my-files is ready"
    toast_button = next(widget for widget in toast.findChildren(Button) if widget.text())
    qtbot.mouseClick(toast_button, Qt.MouseButton.LeftButton)  # the new volume has not been polled yet
    dialog = visible_dialog()
    qtbot.mouseClick(dialog.fstab_line.copy_button, Qt.MouseButton.LeftButton)
    line = f"node1:/my-files /mnt/my-files glusterfs defaults,_netdev,{BACKUPS} 0 0"
    assert QGuiApplication.clipboard().text() == line
    dialog.tabs.setCurrentIndex(1)
    assert r"/etc/systemd/system/mnt-my\x2dfiles.mount" in dialog.unit.instruction.text()
    qtbot.mouseClick(dialog.unit.copy_button, Qt.MouseButton.LeftButton)
    assert f"Options=_netdev,{BACKUPS}" in QGuiApplication.clipboard().text().splitlines()
    dialog.accept()


def test_other_plans_do_not_offer_instructions(space: Workspace) -> None:
    plan = plans.plan_stop(storage_scenes.healthy(), storage_scenes.pool(), "fra-storage")
    space.controller.plan_ended.emit(Job(plan.title), plan, None)
    assert [toast.text for toast in space.main_window.toasts.visible_toasts] == ["Done: Stop volume data"]


def test_instructions_are_offered_on_the_volume_page(space: Workspace, qtbot: QtBot) -> None:
    space.run_action("gluster.options:data")
    qtbot.mouseClick(space.services["gluster"].volume_page.buttons.present_buttons()[0], Qt.MouseButton.LeftButton)
    assert visible_dialog().fstab_line.text().startswith("node4:/data /mnt/data ")  # the node of its first brick
    visible_dialog().accept()


def test_instructions_are_offered_above_the_table(space: Workspace) -> None:
    space.main_window.show_page("gluster")
    space.services["gluster"].tree.select_key("archive")
    space.services["gluster"].mount_button.click()
    assert ":/archive /mnt/archive " in visible_dialog().fstab_line.text()
    visible_dialog().accept()


def test_invalid_mount_point_is_rejected_with_a_reason(space: Workspace) -> None:
    space.run_action("gluster.mount:data")
    dialog = visible_dialog()
    dialog.mount_point_edit.setText("/mnt/two words")
    assert "a space in its name" in dialog.mount_point_edit.accessibleDescription()
    assert (dialog.fstab_line.text(), dialog.fstab_line.copy_button.isEnabled()) == ("", False)
    dialog.mount_point_edit.setText("/srv/data")
    assert " /srv/data glusterfs " in dialog.fstab_line.text()
    dialog.accept()


@pytest.mark.parametrize("look", ["light", "dark"])
def test_screenshots(space: Workspace, output: object, look: str) -> None:
    theme.apply_theme(look)
    space.run_action("gluster.mount:data")
    dialog = visible_dialog()
    dialog.tabs.setCurrentIndex(1)
    QApplication.processEvents()
    assert dialog.grab().save(f"{output}/mount-{look}.png")
    dialog.accept()
