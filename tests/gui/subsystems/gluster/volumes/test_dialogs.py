"""The dialogs for creating and expanding volumes, operated by keyboard and mouse."""

from dataclasses import replace

import pytest
from PySide6.QtCore import Qt
from PySide6.QtTest import QTest
from PySide6.QtWidgets import QApplication, QDialog
from pytestqt.qtbot import QtBot

from nasclustergui.core.plan import Plan, Risk
from nasclustergui.core.profile import Environment, Profile
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.gluster.dialogs.draft import SlotPosition
from nasclustergui.subsystems.gluster.model import VolumeType
from nasclustergui.subsystems.gluster.page import StoragePage
from nasclustergui.subsystems.gluster.volumes.dialogs import CreateVolumeDialog
from nasclustergui.ui.theme import manager as theme
from tests.support import storage_scenes as scenes

Key = Qt.Key


@pytest.fixture
def page(qtbot: QtBot) -> StoragePage:
    out = StoragePage("fra-storage", profile=Profile("fra-storage", (), environment=Environment.PROD))
    qtbot.addWidget(out)
    out.set_state(scenes.pool())
    out.set_disks(scenes.disks())
    out.resize(1216, 800)
    out.show()
    return out


@pytest.fixture
def dialog(page: StoragePage) -> CreateVolumeDialog:
    page.create_button.click()
    found = page.proposals.create_dialog
    assert found is not None
    return found


def plans_of(page: StoragePage) -> list[Plan]:
    out: list[Plan] = []
    page.plan_proposed.connect(out.append)
    return out


def put_by_enter(dialog: CreateVolumeDialog, *keys: str) -> None:
    for key in keys:
        assert dialog.disk_tree.select_key(key)
        QTest.keyClick(dialog.disk_tree, Key.Key_Return)


def test_replica_3_by_keyboard_produces_exact_commands(page: StoragePage, dialog: CreateVolumeDialog) -> None:
    plans = plans_of(page)
    QTest.keyClicks(dialog.form.name, "projects")
    assert dialog.form.directory_name() == "projects"
    put_by_enter(dialog, "node1:/bricks/sde", "node2:/bricks/sde", "node3:/bricks/sde")
    assert dialog.review_button.isEnabled()
    QTest.mouseClick(dialog.review_button, Qt.MouseButton.LeftButton)
    assert [step.command.argv[4:] for step in plans[0].steps] == [
        (
            "volume",
            "create",
            "projects",
            "replica",
            "3",
            "node1:/bricks/sde/projects",
            "node2:/bricks/sde/projects",
            "node3:/bricks/sde/projects",
        ),
        ("volume", "start", "projects"),
    ]
    assert plans[0].cluster == "fra-storage"
    assert dialog.isHidden()


@pytest.mark.parametrize(
    ("kind", "data", "words"),
    [
        (VolumeType.ARBITER, 0, "replica 3 arbiter 1 "),
        (VolumeType.DISTRIBUTE, 0, "create projects node"),
        (VolumeType.DISPERSE, 4, "disperse 6 redundancy 2 "),
        (VolumeType.DISPERSE, 3, "disperse 4 redundancy 1 "),
    ],
)
def test_creates_every_volume_type(
    page: StoragePage, dialog: CreateVolumeDialog, kind: VolumeType, data: int, words: str
) -> None:
    plans = plans_of(page)
    dialog.form.name.setText("projects")
    dialog.form.type.setCurrentIndex(dialog.form.type.findData(kind))
    if data:
        dialog.form.data_bricks.setCurrentIndex(dialog.form.data_bricks.findData(data))
        dialog.form.redundancy.setCurrentIndex(dialog.form.redundancy.findData(data // 2 if data == 4 else 1))
    QTest.mouseClick(dialog.auto_assign_button, Qt.MouseButton.LeftButton)
    dialog.accept()
    assert words in str(plans[0].steps[0].command)
    assert plans[0].risk is Risk.SAFE


def test_two_sets_make_a_distributed_replicated_volume(page: StoragePage, dialog: CreateVolumeDialog) -> None:
    plans = plans_of(page)
    dialog.form.name.setText("projects")
    dialog.form.replicas.setCurrentIndex(0)
    put_by_enter(dialog, "node1:/bricks/sde", "node2:/bricks/sde", "node3:/bricks/sde", "node4:/bricks/sdc")
    assert [verdict for verdict in dialog.notes.texts() if "split-brain" in verdict]
    dialog.accept()
    assert "replica 2 node1:/bricks/sde/projects node2:" in str(plans[0].steps[0].command)
    assert len(plans[0].steps[0].command.argv) == 4 + 5 + 4
    assert plans[0].auto_confirmed_prompts, "the question about two copies is shown"


@pytest.mark.parametrize("name", ["x y", "-x", "all", "a;b", "a'b", "ä", "x" * 200])
def test_invalid_names_are_rejected_while_typing(dialog: CreateVolumeDialog, name: str) -> None:
    put_by_enter(dialog, "node1:/bricks/sde", "node2:/bricks/sde", "node3:/bricks/sde")
    dialog.form.name.setText(name)
    assert dialog.form.name.property("invalid")
    assert not dialog.review_button.isEnabled()
    assert dialog.hint.text() not in ("", dialog.ready_text())


def test_existing_name_is_rejected(dialog: CreateVolumeDialog) -> None:
    dialog.form.name.setText("media")
    assert dialog.hint.text() == "A volume named media already exists"


def test_replica_2_with_thin_arbiter(page: StoragePage, dialog: CreateVolumeDialog) -> None:
    plans = plans_of(page)
    dialog.form.name.setText("projects")
    dialog.form.replicas.setCurrentIndex(0)
    put_by_enter(dialog, "node1:/bricks/sde", "node2:/bricks/sde")
    dialog.form.thin_arbiter.setText("witness.example:/srv/thin")
    assert not [verdict for verdict in dialog.notes.texts() if "split-brain" in verdict]
    dialog.accept()
    command = str(plans[0].steps[0].command)
    assert "replica 2 thin-arbiter 1" in command
    assert command.endswith("/projects witness.example:/srv/thin")


@pytest.mark.parametrize("directory", ["a b", "../x", "a//b", "a:b", 'a"b', "a\nb", "a;rm -rf"])
def test_invalid_directories_are_rejected(dialog: CreateVolumeDialog, directory: str) -> None:
    dialog.form.name.setText("projects")
    put_by_enter(dialog, "node1:/bricks/sde", "node2:/bricks/sde", "node3:/bricks/sde")
    dialog.form.directory.setText(directory)
    assert dialog.form.directory.property("invalid")
    assert not dialog.review_button.isEnabled()
    assert dialog.hint.text() == dialog.path_error()


def test_existing_brick_directory_is_rejected(dialog: CreateVolumeDialog) -> None:
    dialog.form.name.setText("vm2")
    dialog.form.directory.setText("vm-images")
    put_by_enter(dialog, "node1:/bricks/sde", "node2:/bricks/sde", "node3:/bricks/sde")
    assert dialog.hint.text() == "/bricks/sde/vm-images on node1 is already a brick; choose a different directory"


def test_directory_follows_name_until_edited(dialog: CreateVolumeDialog) -> None:
    QTest.keyClicks(dialog.form.name, "pro")
    dialog.form.directory.selectAll()
    QTest.keyClicks(dialog.form.directory, "mine")
    QTest.keyClicks(dialog.form.name, "jects")
    assert (dialog.form.volume_name(), dialog.form.directory_name()) == ("projects", "mine")


def test_footer_shows_next_missing_input(dialog: CreateVolumeDialog) -> None:
    assert dialog.hint.text() == "Enter a name for the volume"
    assert dialog.review_button.toolTip() == "Enter a name for the volume"
    QTest.keyClicks(dialog.form.name, "projects")
    assert dialog.hint.text() == "Set 1 needs 3 disks, each on a different node"
    put_by_enter(dialog, "node1:/bricks/sde", "node2:/bricks/sde")
    assert dialog.hint.text() == "Set 1 needs 1 more disk, on a node other than node1 and node2"
    assert not dialog.review_button.isEnabled()
    put_by_enter(dialog, "node1:/bricks/sdf")
    assert dialog.hint.text() == "node1 is already in every set; to add a second brick on it, drag the disk to a slot"


def test_set_editor_supports_arrows_enter_and_delete(dialog: CreateVolumeDialog, qtbot: QtBot) -> None:
    dialog.resize(1200, dialog.height())  # All slots of a set fit in one row.
    qtbot.waitUntil(lambda: dialog.set_editor.width() > 600)
    editor = dialog.set_editor
    editor.setFocus()
    dialog.disk_tree.select_key("node5:/bricks/sdc")
    QTest.keyClick(editor, Key.Key_Right)
    QTest.keyClick(editor, Key.Key_Return)
    assert editor.draft.disk_at(SlotPosition(0, 1)) is not None
    assert editor.current_slot == SlotPosition(0, 1)
    QTest.keyClick(editor, Key.Key_Down)
    assert editor.current_slot == SlotPosition(1, 0), "the strip where the next set begins"
    QTest.keyClick(editor, Key.Key_Up)
    QTest.keyClick(editor, Key.Key_Right)
    QTest.keyClick(editor, Key.Key_Delete)
    QTest.keyClick(editor, Key.Key_Left)
    QTest.keyClick(editor, Key.Key_Delete)
    assert not list(editor.draft.assignments())
    assert "slot" in editor.accessibleDescription()


def test_delete_in_disk_list_unassigns_disk(dialog: CreateVolumeDialog) -> None:
    put_by_enter(dialog, "node1:/bricks/sde")
    row = dialog.disk_tree.current_row()
    assert row is not None
    assert row.cells[0].secondary_text == "assigned"
    QTest.keyClick(dialog.disk_tree, Key.Key_Delete)
    assert not list(dialog.draft.assignments())


def test_remove_button_clears_slot(qtbot: QtBot, dialog: CreateVolumeDialog) -> None:
    put_by_enter(dialog, "node1:/bricks/sde", "node2:/bricks/sde")
    slot = next(s for s in dialog.set_editor.slot_geometry.slots if s.position == SlotPosition(0, 0))
    QTest.mouseClick(dialog.set_editor, Qt.MouseButton.LeftButton, pos=slot.remove_rect.center().toPoint())
    assert [d.node for _p, d in dialog.draft.assignments()] == ["node2"]


def test_two_bricks_on_one_node_can_be_assigned_manually_and_use_force(
    page: StoragePage, dialog: CreateVolumeDialog
) -> None:
    plans = plans_of(page)
    dialog.form.name.setText("projects")
    put_by_enter(dialog, "node1:/bricks/sde", "node2:/bricks/sde")
    dialog.disk_tree.select_key("node1:/bricks/sdf")
    dialog.set_editor.current_slot = SlotPosition(0, 2)
    QTest.keyClick(dialog.set_editor, Key.Key_Return)
    assert "Set 1 has 2 bricks on node1, so one failure takes them all offline" in dialog.notes.texts()
    dialog.accept()
    assert plans[0].steps[0].command.argv[-1] == "force"
    assert plans[0].risk is Risk.CAUTION


def test_reusing_old_bricks_adds_force(page: StoragePage, dialog: CreateVolumeDialog) -> None:
    plans = plans_of(page)
    dialog.form.name.setText("projects")
    put_by_enter(dialog, "node1:/bricks/sde", "node2:/bricks/sde", "node3:/bricks/sde")
    dialog.force_box.click()
    dialog.accept()
    assert plans[0].steps[0].command.argv[-1] == "force"


def test_unusable_disks_show_reason_and_cannot_be_assigned(dialog: CreateVolumeDialog) -> None:
    dialog.disk_tree.select_key("node6:/bricks/sdg")
    row = dialog.disk_tree.current_row()
    assert row is not None
    assert row.cells[0].icon == "lock"
    assert "extended attributes" in row.cells[0].tip
    QTest.keyClick(dialog.disk_tree, Key.Key_Return)
    assert not list(dialog.draft.assignments())


def test_disks_of_nodes_outside_pool_are_unavailable(page: StoragePage, dialog: CreateVolumeDialog) -> None:
    peers = scenes.peers()[:-1]
    page.set_state(scenes.with_peers(peers))
    dialog.disk_tree.select_key("node6:/bricks/sdc")
    row = dialog.disk_tree.current_row()
    assert row is not None
    assert row.cells[0].secondary_text == "its node is not in the pool"


def test_filter_narrows_disk_list(dialog: CreateVolumeDialog) -> None:
    QTest.keyClicks(dialog.filter, "nvme")
    assert dialog.disk_tree.tree_model.visible_row_count() == 1
    QTest.keyClick(dialog.filter, Key.Key_Escape)
    assert dialog.disk_tree.tree_model.visible_row_count() == 6
    assert dialog.isVisible()


def test_escape_asks_before_discarding_input(page: StoragePage, dialog: CreateVolumeDialog) -> None:
    QTest.keyClicks(dialog.form.name, "projects")
    QTest.keyClick(dialog, Key.Key_Escape)
    assert dialog.isVisible()
    assert dialog.discard_button.isVisible()
    assert dialog.cancel_button.text() == "Keep editing"
    QTest.keyClick(dialog, Key.Key_Escape)
    assert dialog.discard_button.isHidden()
    assert dialog.form.volume_name() == "projects"
    QTest.mouseClick(dialog.cancel_button, Qt.MouseButton.LeftButton)
    QTest.mouseClick(dialog.discard_button, Qt.MouseButton.LeftButton)
    assert dialog.isHidden()
    assert dialog.result() == QDialog.DialogCode.Rejected
    assert page.proposals.create_dialog is None


def test_escape_closes_empty_dialog_immediately(page: StoragePage, dialog: CreateVolumeDialog) -> None:
    QTest.keyClick(dialog, Key.Key_Escape)
    assert dialog.isHidden()


def test_enter_does_not_submit_incomplete_dialog(dialog: CreateVolumeDialog) -> None:
    QTest.keyClicks(dialog.form.name, "projects")
    QTest.keyClick(dialog.form.name, Key.Key_Return)
    assert dialog.isVisible()


def test_assignment_is_kept_until_volume_exists(page: StoragePage, dialog: CreateVolumeDialog) -> None:
    dialog.form.name.setText("projects")
    dialog.auto_assign()
    dialog.accept()
    page.create_new()
    assert page.proposals.create_dialog is dialog
    assert dialog.isVisible()
    assert len(dialog.draft.complete_set_indices()) == 2
    dialog.accept()
    made = scenes.archive()
    page.set_state(scenes.pool(scenes.renamed(made, "projects")))
    assert page.proposals.create_dialog is None


def test_disk_refresh_keeps_slots_and_selection(page: StoragePage, dialog: CreateVolumeDialog) -> None:
    put_by_enter(dialog, "node1:/bricks/sde", "node2:/bricks/sde")
    dialog.disk_tree.select_key("node3:/bricks/sde")
    page.set_disks(scenes.disks())
    assert [d.node for _p, d in dialog.draft.assignments()] == ["node1", "node2"]
    assert dialog.disk_tree.current_key() == "node3:/bricks/sde"


def test_planning_error_is_shown_in_footer(page: StoragePage, dialog: CreateVolumeDialog) -> None:
    plans = plans_of(page)
    dialog.form.name.setText("projects")
    put_by_enter(dialog, "node1:/bricks/sde", "node2:/bricks/sde", "node3:/bricks/sde")
    page.proposals._state = scenes.with_peers(scenes.peers()[:2])  # node3 has just left the pool
    dialog.accept()
    assert dialog.isVisible()
    assert "not a member of the pool" in dialog.hint.text()
    assert not plans


def test_summary_tiles_follow_assignment(dialog: CreateVolumeDialog) -> None:
    assert "no set is complete" in dialog.summary.one_failure.accessibleName()
    put_by_enter(dialog, "node1:/bricks/sde", "node2:/bricks/sde", "node3:/bricks/sde")
    assert "Yes and any 1 rack reads and writes continue" in dialog.summary.one_failure.accessibleName()
    assert "Data only no access until one node is back" in dialog.summary.two_failures.accessibleName()
    assert "8.0 of 26.0\u00a0TiB raw" in dialog.summary.usable.accessibleName()


@pytest.mark.parametrize(
    ("kind", "told"), [(VolumeType.REPLICATE, "921.0\u00a0MiB"), (VolumeType.DISTRIBUTE, "2.7\u00a0GiB")]
)
def test_dialog_and_plan_show_same_usable_size(page: StoragePage, kind: VolumeType, told: str) -> None:
    """A new 960 MiB file system has 921 MiB free."""
    mib = 2**20
    new = [replace(d, size=960 * mib, free=921 * mib) for d in scenes.disks() if d.key.endswith("/bricks/sde")]
    page.set_disks(tuple(new[:3]))
    plans = plans_of(page)
    page.create_button.click()
    dialog = page.proposals.create_dialog
    assert dialog is not None
    dialog.form.name.setText("projects")
    dialog.form.type.setCurrentIndex(dialog.form.type.findData(kind))
    put_by_enter(dialog, *(disk.key for disk in new[:3]))
    assert format_size(dialog.draft.usable_bytes()) == told
    dialog.accept()
    assert f"{told} usable" in [each.title for each in plans[0].consequences]


def test_add_bricks_adds_complete_sets_and_rebalances(page: StoragePage) -> None:
    plans = plans_of(page)
    page.proposals.open_add_bricks_dialog(scenes.data(), page)
    adding = page.proposals.add_bricks_dialog
    assert adding is not None
    assert adding.draft.first_set_number == 3
    assert adding.hint.text() == "Set 3 needs 3 disks, each on a different node"
    for key in ("node4:/bricks/sdc", "node5:/bricks/sdc", "node6:/bricks/sdc"):
        adding.disk_tree.select_key(key)
        QTest.keyClick(adding.disk_tree, Key.Key_Return)
    adding.accept()
    _protect, add, copy, *rebalance = plans[0].steps
    assert copy.title == "Copy and verify the directory attributes of data"
    assert [str(step.command).split("--xml ")[1] for step in (add, *rebalance)] == [
        "volume add-brick data node4:/bricks/sdc/data node5:/bricks/sdc/data node6:/bricks/sdc/data",
        "volume set data cluster.lookup-optimize off",
        "volume rebalance data start",
    ]


def test_add_bricks_appends_number_to_used_directory(page: StoragePage) -> None:
    page.proposals.open_add_bricks_dialog(scenes.vm_images(), page)
    adding = page.proposals.add_bricks_dialog
    assert adding is not None
    adding.auto_assign()
    taken = {path for disk, path in adding.bricks() if disk.key == "node1:/bricks/sde"}
    assert taken == {"/bricks/sde/vm-images-2"}
    assert adding.review_button.isEnabled()


def test_long_german_texts_do_not_truncate_buttons(page: StoragePage, dialog: CreateVolumeDialog) -> None:
    dialog.review_button.set_text("Änderungsplan überprüfen und freigeben…")
    dialog.cancel_button.set_text("Bearbeitung abbrechen")
    dialog.auto_assign_button.set_text("Automatisch anordnen lassen")
    QApplication.processEvents()
    for one in (dialog.review_button, dialog.cancel_button, dialog.auto_assign_button, dialog.clear_button):
        assert one.width() >= one.sizeHint().width()
        assert one.geometry().right() <= one.parentWidget().width()


def test_large_text_fits_slots(page: StoragePage, dialog: CreateVolumeDialog) -> None:
    theme.apply_theme("light", 1.5)
    dialog.auto_assign()
    QApplication.processEvents()
    for slot in dialog.set_editor.slot_geometry.slots:
        assert slot.rect.right() <= dialog.set_editor.width()
    assert dialog.form.name.height() >= theme.font_metrics().height()
