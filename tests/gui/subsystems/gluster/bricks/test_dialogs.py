"""The dialogs that remove bricks and change the replica count, and how the page shows a removal."""

from dataclasses import replace
from pathlib import Path

import pytest
from PySide6.QtCore import Qt
from PySide6.QtTest import QTest
from pytestqt.qtbot import QtBot

from nasclustergui.core.plan import Plan, Risk
from nasclustergui.core.profile import Environment, Profile
from nasclustergui.subsystems.gluster.actions import REMOVAL_ACTIONS, VolumeAction, volume_actions
from nasclustergui.subsystems.gluster.bricks.dialogs.add_bricks import IncreaseReplicasDialog
from nasclustergui.subsystems.gluster.bricks.dialogs.remove_bricks import RemoveBricksDialog, _brick_set_badge
from nasclustergui.subsystems.gluster.dialogs.draft import SlotPosition
from nasclustergui.subsystems.gluster.model import (
    GlusterState,
    NodeProgress,
    Task,
    TaskKind,
    TaskState,
    Volume,
    VolumeStatus,
    VolumeType,
)
from nasclustergui.subsystems.gluster.page import StoragePage
from nasclustergui.ui.theme import manager as theme
from tests.support import storage_scenes as scenes
from tests.support.storage_page import describe_sets, volume_menu_items


@pytest.fixture
def page(qtbot: QtBot) -> StoragePage:
    out = StoragePage("fra-storage", profile=Profile("fra-storage", (), environment=Environment.PROD))
    qtbot.addWidget(out)
    out.set_state(pool())
    out.set_disks(scenes.disks())
    out.resize(1216, 800)
    out.show()
    return out


def distributed_volume() -> Volume:
    """Return a distributed volume with four bricks and plenty of free space."""
    bricks = tuple(scenes.brick(f"node{n}", "/bricks/sdc/backup", 9, 0.4) for n in (1, 2, 4, 5))
    return Volume("backup", "id-backup", VolumeType.DISTRIBUTE, VolumeStatus.STARTED, bricks)


def replica2_volume() -> Volume:
    """Return a volume with two sets of two replicas."""
    bricks = tuple(scenes.brick(f"node{n}", "/bricks/sdb/office", 12, 0.3) for n in (1, 2, 4, 5))
    return Volume("office", "id-office", VolumeType.REPLICATE, VolumeStatus.STARTED, bricks, replica=2)


def volume_with_removal(state: TaskState, files: int = 4000, failures: int = 0) -> Volume:
    found = distributed_volume()
    last = found.bricks[3]
    node = NodeProgress(
        node="node5",
        host_uuid=last.host_uuid,
        files=files,
        bytes=files * 40_000,
        lookups=files,
        failures=failures,
        skipped=0,
        state=state,
        run_time_seconds=60.0,
    )
    nodes = () if state is TaskState.NOT_STARTED else (node,)
    return replace(found, tasks=(Task(TaskKind.REMOVE_BRICK, state, "t", nodes, (last.name,)),))


def pool(*volumes: Volume) -> GlusterState:
    return replace(scenes.pool(), volumes=volumes or (distributed_volume(), replica2_volume()))


def collect_plans(page: StoragePage) -> list[Plan]:
    out: list[Plan] = []
    page.plan_proposed.connect(out.append)
    return out


def open_remove_dialog(page: StoragePage, name: str) -> RemoveBricksDialog:
    assert page.run_action(f"gluster.remove-brick:{name}")
    found = page.proposals.remove_bricks_dialog
    assert found is not None
    return found


def open_replicas_dialog(page: StoragePage, name: str) -> IncreaseReplicasDialog:
    assert page.run_action(f"gluster.more-copies:{name}")
    found = page.proposals.add_replicas_dialog
    assert found is not None
    return found


def test_brick_selected_by_keyboard_is_migrated_before_removal(page: StoragePage) -> None:
    plans = collect_plans(page)
    dialog = open_remove_dialog(page, "backup")
    assert not dialog.review_button.isEnabled()
    assert dialog.hint.text() == "Select a set"
    assert not dialog.replicas_radio.isEnabled()
    (box,) = dialog.set_selector.rows[3].check_boxes.values()
    box.setFocus()
    QTest.keyClick(box, Qt.Key.Key_Space)
    assert dialog.review_button.isEnabled()
    assert dialog.usable_tile.accessibleName().startswith("Usable afterwards 27.0")
    assert "the other sets can take" in dialog.migration_tile.accessibleName()
    dialog.review_button.setFocus()
    QTest.keyClick(dialog.review_button, Qt.Key.Key_Space)
    (plan,) = plans
    assert [str(step.command).rsplit(" ", 1)[1] for step in plan.steps] == [
        "off",
        "start",
        plan.confirmation_name,
        "commit",
    ]
    assert plan.risk is Risk.CAUTION
    assert not dialog.isVisible()


def test_refused_removal_shows_full_reason(page: StoragePage) -> None:
    dialog = open_remove_dialog(page, "backup")
    dialog.set_selector.select_bricks([b.name for b in distributed_volume().bricks])
    assert "The last set of backup cannot be removed" in dialog.refusal
    assert not dialog.review_button.isEnabled()
    dialog.set_selector.select_bricks([b.name for b in distributed_volume().bricks[1:]])
    assert "do not have enough free space" in dialog.refusal
    dialog.force_box.click()
    assert dialog.refusal == ""
    assert dialog.notes.texts()[0].startswith("All files on node2:/bricks/sdc/backup")
    dialog.reject()
    assert page.proposals.remove_bricks_dialog is None


def test_refresh_keeps_selection_and_updates_refusal(page: StoragePage) -> None:
    dialog = open_remove_dialog(page, "backup")
    chosen = distributed_volume().bricks[3].name
    dialog.set_selector.select_bricks([chosen])
    assert dialog.review_button.isEnabled()
    down = replace(
        distributed_volume(),
        bricks=(*distributed_volume().bricks[:3], replace(distributed_volume().bricks[3], online=False)),
    )
    page.set_state(pool(down, replica2_volume()))
    assert dialog.set_selector.selected_bricks() == (chosen,)
    assert "Files cannot be migrated from that set now" in dialog.refusal
    page.set_state(pool())
    assert dialog.review_button.isEnabled()


def test_removing_sets_and_removing_replicas_are_separate_modes(page: StoragePage) -> None:
    plans = collect_plans(page)
    dialog = open_remove_dialog(page, "office")
    assert dialog.sets_radio.isChecked()
    dialog.replicas_radio.click()
    assert dialog.suggest_button.isVisible()
    dialog.suggest_button.click()
    assert dialog.set_selector.selected_bricks() == tuple(replica2_volume().bricks[n].name for n in (1, 3))
    assert dialog.migration_tile.accessibleName() == "To migrate Nothing every file keeps 1 replica"
    dialog.review_button.click()
    (plan,) = plans
    assert (plan.risk, plan.confirmation_name) == (Risk.DESTRUCTIVE, "office")
    assert "replica 1" in str(plan.steps[0].command)


def test_removing_only_good_copy_requires_extra_check_box(page: StoragePage) -> None:
    found = replica2_volume()
    source = replace(found.bricks[0], heal_pending=12)
    page.set_state(pool(replace(found, bricks=(source, *found.bricks[1:]))))
    dialog = open_remove_dialog(page, "office")
    dialog.replicas_radio.click()
    assert not dialog.force_box.isVisible()
    dialog.set_selector.select_bricks([source.name, found.bricks[2].name])
    assert "12 entries are pending heal" in dialog.refusal
    assert dialog.force_box.isVisible()
    dialog.force_box.click()
    assert dialog.review_button.isEnabled()
    assert "12 entries are pending heal" in dialog.notes.texts()[0]
    dialog.set_selector.select_bricks([found.bricks[1].name, found.bricks[2].name])
    assert not dialog.force_box.isChecked()


def test_new_replicas_are_added_to_existing_sets(page: StoragePage, qtbot: QtBot) -> None:
    plans = collect_plans(page)
    dialog = open_replicas_dialog(page, "office")
    assert [dialog.layout_box.itemText(n) for n in range(3)] == [
        "3 replicas",
        "2 replicas and an arbiter",
        "4 replicas",
    ]
    fixed = SlotPosition(0, 0)
    assert dialog.draft.holds_existing_brick(fixed)
    dialog.set_editor.remove(fixed)
    assert dialog.draft.disk_at(fixed) is not None
    dialog.auto_assign()
    qtbot.waitUntil(lambda: not dialog.missing_input_text())
    dialog.review_button.click()
    (plan,) = plans
    words = str(plan.steps[0].command)
    assert "add-brick office replica 3" in words
    assert len(dialog.bricks()) == 2
    for number, (disk, _path) in enumerate(dialog.bricks()):
        assert disk.node not in {b.node for b in replica2_volume().brick_sets[number]}
    assert plan.steps[1].background_task == "heal"


def test_changing_replica_count_keeps_assigned_disks(page: StoragePage) -> None:
    dialog = open_replicas_dialog(page, "office")
    dialog.auto_assign()
    before = [disk.key for disk, _path in dialog.bricks()]
    dialog.layout_box.setCurrentIndex(1)
    assert [disk.key for disk, _path in dialog.bricks()] == before
    dialog.clear()
    assert dialog.bricks() == ()
    assert not dialog.has_unsaved_input()


def menu_entries(page: StoragePage) -> dict[str, bool]:
    """Return the visible entries of the brick menu and whether each is enabled."""
    return {text: item.isEnabled() for text, item in volume_menu_items(page).items()}


@pytest.mark.parametrize(
    ("found", "offered", "badge"),
    [
        (distributed_volume(), set(), "Healthy"),
        (
            volume_with_removal(TaskState.RUNNING),
            {VolumeAction.REMOVAL_FINISH, VolumeAction.REMOVAL_STOP},
            "Migrating data",
        ),
        (volume_with_removal(TaskState.COMPLETED), set(REMOVAL_ACTIONS), "Removal pending"),
        (
            volume_with_removal(TaskState.COMPLETED, failures=3),
            {VolumeAction.REMOVAL_RETRY, VolumeAction.REMOVAL_STOP},
            "Removal pending",
        ),
        (
            volume_with_removal(TaskState.NOT_STARTED),
            {VolumeAction.REMOVAL_FINISH, VolumeAction.REMOVAL_STOP},
            "Removal pending",
        ),
        (volume_with_removal(TaskState.FAILED), {VolumeAction.REMOVAL_RETRY, VolumeAction.REMOVAL_STOP}, "Task failed"),
    ],
)
def test_removal_in_progress_shows_status_and_actions(
    page: StoragePage, found: Volume, offered: set[VolumeAction], badge: str
) -> None:
    page.set_state(pool(found))
    shown = menu_entries(page)
    words = {action: volume_actions()[action].text for action in REMOVAL_ACTIONS}
    assert {action for action, text in words.items() if shown.get(text)} == offered
    assert shown[volume_actions()[VolumeAction.REMOVE_BRICKS].text] is (not offered)
    first = page.tree.tree_model.row(page.tree.tree_model.index(0, 0))
    assert first is not None
    assert first.cells[2].text == badge
    sentence = describe_sets(page, found.name)
    assert ("Removing" in sentence or "Emptied" in sentence) is bool(offered)


def test_running_removal_can_be_stopped(page: StoragePage) -> None:
    plans = collect_plans(page)
    page.set_state(pool(volume_with_removal(TaskState.RUNNING)))
    assert page.run_action("gluster.remove-brick-stop:backup")
    assert [str(step.command).rsplit(" ", 1)[1] for step in plans[0].steps] == ["stop"]


@pytest.mark.extended
@pytest.mark.parametrize("name", ["light", "dark", "contrast-light"])
def test_screenshots(page: StoragePage, output: Path, name: str) -> None:
    theme.apply_theme(name)
    dialog = open_remove_dialog(page, "office")
    (box,) = dialog.set_selector.rows[1].check_boxes.values()
    box.click()
    assert dialog.grab().save(str(output / f"bricks-remove-{name}.png"))
    dialog.reject()
    more = open_replicas_dialog(page, "office")
    more.auto_assign()
    assert more.grab().save(str(output / f"bricks-more-{name}.png"))
    page.set_state(pool(volume_with_removal(TaskState.COMPLETED, failures=3), replica2_volume()))
    page.tree.expand_key("backup")
    assert page.grab().save(str(output / f"bricks-page-{name}.png"))


@pytest.mark.parametrize(("offline", "text"), [(1, "Brick offline"), (2, "2 bricks offline")])
def test_set_badge_counts_offline_bricks(offline: int, text: str) -> None:
    volume = replica2_volume()
    brick_set = tuple(replace(brick, online=index >= offline) for index, brick in enumerate(volume.bricks[:2]))
    assert _brick_set_badge(volume, brick_set) == ("critical", text)
