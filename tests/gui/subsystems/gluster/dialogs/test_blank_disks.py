"""Blank disks in the dialogs that assign disks to sets."""

import pytest
from pytestqt.qtbot import QtBot

from nasclustergui.machines.block_devices.candidates import unused_disks
from nasclustergui.subsystems.gluster.page import StoragePage
from tests.support import storage_scenes as scenes
from tests.support.disk_surveys import disk_output, survey_of
from tests.support.thin_pools import thin_volume

NODES = ("node1", "node2", "node4")
UNUSED = tuple(
    disk
    for node in NODES
    for disk in unused_disks(survey_of(disk_output("sdx"), disk_output("sdy", "data"), node=node), rack="")
)


@pytest.fixture
def page(qtbot: QtBot) -> StoragePage:
    page = StoragePage("lab")
    qtbot.addWidget(page)
    page.set_state(scenes.pool())
    page.set_disks(UNUSED)
    page.show()
    return page


def test_added_blank_disks_are_prepared_first(page: StoragePage) -> None:
    dialog = page.proposals.open_add_bricks_dialog(scenes.data(), page)
    dialog.rebalance_box.setChecked(False)
    assert not dialog.thin_box.isVisible()
    dialog.auto_assign()
    assert dialog.thin_box.isVisible()
    steps = dialog.make_plan().steps
    assert [step.node for step in steps if step.title == "Format /dev/sdx with XFS"] == list(NODES)
    (addition,) = (step for step in steps if "add-brick" in step.command.argv)
    assert addition.command.argv[-3:] == tuple(f"{node}:/bricks/sdx/data" for node in NODES)
    assert not any(step.title.startswith("Format") for step in steps[steps.index(addition) :])


def test_auto_assign_prefers_formatted_disks(page: StoragePage) -> None:
    page.set_disks(UNUSED + scenes.disks())
    dialog = page.proposals.open_create_volume_dialog(page)
    dialog.auto_assign()
    assert {disk.is_blank for disk in dialog.draft.added_disks()} == {False}


def test_thin_lvm_without_kernel_support_is_refused(page: StoragePage) -> None:
    dialog = page.proposals.open_create_volume_dialog(page)
    dialog.form.name.setText("projects")
    dialog.auto_assign()
    dialog.thin_box.setChecked(True)
    dialog.review_button.click()
    assert "does not support thin LVM" in dialog.hint.text()


def test_thin_volume_gets_thin_bricks(page: StoragePage) -> None:
    assert page.proposals.open_add_bricks_dialog(thin_volume(), page).thin_box.isChecked()
