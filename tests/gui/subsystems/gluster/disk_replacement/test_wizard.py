"""The failed-disk wizard with fake nodes: its diagnosis, the remedies it offers or refuses, and the resulting plan."""

from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

import pytest
from PySide6.QtCore import QCoreApplication, QPoint, QPointF, Qt
from PySide6.QtGui import QDragEnterEvent, QDropEvent
from PySide6.QtTest import QTest
from PySide6.QtWidgets import QApplication, QMenu
from pytestqt.qtbot import QtBot

from nasclustergui.core.disks import Disk
from nasclustergui.core.errors import CommandTimeout
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.machines.block_devices.candidates import unused_disks
from nasclustergui.subsystems.gluster.actions import VolumeAction
from nasclustergui.subsystems.gluster.bricks.only_copy import OnlyGoodCopy
from nasclustergui.subsystems.gluster.dialogs import slot_paint
from nasclustergui.subsystems.gluster.disk_replacement.dialogs.wizard import DiskWizard, DiskWizardMode
from nasclustergui.subsystems.gluster.disk_replacement.model import BrickStorageState, DirectoryState, MountEntry
from nasclustergui.subsystems.gluster.disk_replacement.read import VolumeDiagnosis, diagnose_brick
from nasclustergui.subsystems.gluster.disk_replacement.remedy import BrickRemedy
from nasclustergui.subsystems.gluster.health import find_problems
from nasclustergui.subsystems.gluster.layout import BrickSpec
from nasclustergui.subsystems.gluster.model import PeerState, Volume, VolumeType
from nasclustergui.subsystems.gluster.page import StoragePage
from nasclustergui.ui.theme import manager as theme
from tests.gui.whole_window import LAYOUT_TURNS
from tests.gui.widget_checks import find_nested_scrolling
from tests.support import storage_scenes as scenes
from tests.support.disk_surveys import disk_output, survey_of
from tests.support.storage_page import menu_items

TIB = scenes.TIB
FAILED = "node3:/bricks/sdd/data"
DISK = MountEntry("/dev/sdd1", "/bricks/sdd", "xfs", frozenset({"rw"}))
BROKEN = BrickStorageState(
    "node3",
    "/bricks/sdd/data",
    DirectoryState.UNREADABLE,
    "Input/output error",
    DISK,
    kernel_messages=(
        "[81.3] blk_update_request: I/O error, dev sdd, sector 2312",
        "[81.4] XFS (sdd1): Shutting down filesystem",
    ),
)
EMPTY = BrickStorageState("node3", "/bricks/sdd/data", DirectoryState.ABSENT, mount=DISK, size=12 * TIB, free=12 * TIB)


def make_diagnosis(storage: BrickStorageState, volume: Volume | None = None, only: str = "") -> VolumeDiagnosis:
    """Return a diagnosis in which all other bricks are healthy."""
    found = volume or scenes.data()
    state = scenes.pool(found)
    seen = []
    for brick in found.bricks:
        healthy = BrickStorageState(
            brick.node,
            brick.path,
            DirectoryState.PRESENT,
            mount=DISK,
            volume_id=found.uuid,
            entry_count=9,
            size=12 * TIB,
            free=TIB,
        )
        mine = (brick.node, brick.path) == (storage.node, storage.path)
        seen.append(diagnose_brick(state, found, brick, storage if mine else healthy))
    lost = {FAILED: OnlyGoodCopy(found.name, FAILED, 2, 3, only)} if only else {}
    return VolumeDiagnosis(state, found, tuple(seen), lost, frozenset(b.name for b in found.bricks))


class Requests:
    """Records the wizard's requests and plans."""

    def __init__(self) -> None:
        self.finds: list[str] = []
        self.inspections: list[str] = []
        self.plans: list[Plan] = []


@pytest.fixture
def opened(qtbot: QtBot) -> Callable[..., tuple[DiskWizard, Requests]]:
    def build(
        found: VolumeDiagnosis | None,
        mode: DiskWizardMode = DiskWizardMode.FAILED_DISK,
        brick: str = "",
        volume: Volume | None = None,
    ) -> tuple[DiskWizard, Requests]:
        requests = Requests()
        dialog = DiskWizard(volume or scenes.data(), mode, "lab", requests.finds.append, requests.inspections.append)
        qtbot.addWidget(dialog)
        dialog.plan_ready.connect(requests.plans.append)
        dialog.set_disks(scenes.disks(), str)
        dialog.start_diagnosis(brick)
        dialog.resize(1120, 780)
        dialog.show()
        if found is not None:
            dialog.show_findings(found)
        QApplication.processEvents()
        return dialog, requests

    return build


Opened = Callable[..., tuple[DiskWizard, Requests]]


def answer_inspection(dialog: DiskWizard, requests: Requests, **more: object) -> None:
    """Respond to the wizard's most recent request to inspect a destination."""
    host, _colon, path = requests.inspections[-1].partition(":")
    mount = MountEntry("/dev/new", path.rsplit("/", 1)[0], "xfs", frozenset({"rw"}))
    values: dict[str, object] = {
        "directory_state": DirectoryState.ABSENT,
        "mount": mount,
        "size": 8 * TIB,
        "free": 8 * TIB,
    }
    storage = BrickStorageState(host, path, **(values | more))  # type: ignore[arg-type]
    dialog.show_destination(
        requests.inspections[-1], (BrickSpec(host, path, host, size=storage.size, free=storage.free), storage)
    )


def test_blank_disk_takes_over_the_mount_point_or_gets_its_own(opened: Opened, output: Path) -> None:
    unmounted = replace(EMPTY, mount=MountEntry("/dev/sda1", "/", "ext4"), fstab_mount_point="/bricks/sdd")
    dialog, requests = opened(make_diagnosis(unmounted))
    choice = dialog.remedy_choice
    assert not choice.radios[BrickRemedy.RESET_BRICK].isEnabled()
    disks = unused_disks(survey_of(disk_output("sdx"), "@fstab /bricks/sdd UUID=old", node="node3"), rack="")
    dialog.set_disks(disks, str)
    choice.radios[BrickRemedy.RESET_BRICK].click()
    QApplication.processEvents()
    dialog.grab().save(str(output / "disk-wizard-blank.png"))
    titles = [step.title for step in dialog.make_plan().steps]
    assert titles[:3] == ["Format /dev/sdx with XFS", "Add /bricks/sdd to /etc/fstab", "Mount /bricks/sdd"]
    assert f"Commit the reset of {FAILED}" in titles
    choice.radios[BrickRemedy.REPLACE_BRICK].click()
    choice.disk_slot.set_disk(disks[0])
    assert (dialog.missing_input_text(), requests.inspections) == ("", [])
    assert f"Replace {FAILED} with node3:/bricks/sdx/data" in [step.title for step in dialog.make_plan().steps]


def test_broken_disk_blocks_same_path_until_new_disk_is_mounted(opened: Opened, output: Path) -> None:
    dialog, requests = opened(make_diagnosis(BROKEN))
    assert requests.finds == [""]
    assert dialog.brick == FAILED
    assert any("returns errors" in line.text() for line in dialog.diagnosis_panel.message_labels)
    assert not dialog.remedy_choice.radios[BrickRemedy.RESET_BRICK].isEnabled()
    assert dialog.remedy_choice.remedy() is BrickRemedy.REPLACE_BRICK
    assert not dialog.review_button.isEnabled()
    dialog.remedy_choice.disk_slot.clear()
    assert dialog.hint.text() == "Select a disk for the brick"
    dialog.grab().save(str(output / "disk-broken.png"))
    dialog.refresh_button.click()
    assert requests.finds == ["", FAILED]
    assert not dialog.refresh_button.isEnabled()
    dialog.show_findings(make_diagnosis(EMPTY))
    dialog.remedy_choice.radios[BrickRemedy.RESET_BRICK].click()
    assert dialog.review_button.isEnabled()
    dialog.review_button.click()
    assert requests.plans[0].title == "Replace the disk of data on node3"
    assert not dialog.isVisible()


@pytest.mark.parametrize("look", ["light", "dark", "contrast-light"])
def test_screenshots(opened: Opened, output: Path, look: str) -> None:
    theme.apply_theme(look)
    dialog, _requests = opened(make_diagnosis(EMPTY))
    dialog.grab().save(str(output / f"disk-same-place-{look}.png"))
    assert dialog.remedy_choice.remedy() is BrickRemedy.RESET_BRICK


def test_disk_selected_by_keyboard_is_inspected(opened: Opened, output: Path) -> None:
    dialog, requests = opened(make_diagnosis(BROKEN))
    assert dialog.remedy_choice.disks.select_key("node4:/bricks/sdc")
    QTest.keyClick(dialog.remedy_choice.disks, Qt.Key.Key_Return)
    assert requests.inspections == ["node3:/bricks/sde/data", "node4:/bricks/sdc/data"]
    assert dialog.hint.text() == "Checking the new location"
    answer_inspection(dialog, requests)
    assert dialog.review_button.isEnabled()
    dialog.grab().save(str(output / "disk-elsewhere.png"))
    dialog.remedy_choice.directory_edit.setText("other")
    assert requests.inspections[-1] == "node4:/bricks/sdc/other"
    assert not dialog.review_button.isEnabled()
    # a late result for a previous destination
    dialog.show_destination("node4:/bricks/sdc/data", CommandTimeout("node4", "late"))
    answer_inspection(dialog, requests)
    QTest.keyClick(dialog, Qt.Key.Key_Return, Qt.KeyboardModifier.ControlModifier)
    dialog.accept()
    assert "node4:/bricks/sdc/other" in str(requests.plans[0].steps[1].command)


def test_disk_can_be_dropped_on_slot_and_removed(opened: Opened) -> None:
    dialog, requests = opened(make_diagnosis(BROKEN))
    slot = dialog.remedy_choice.disk_slot
    slot.clear()
    at = QPoint(20, 20)
    none = Qt.KeyboardModifier.NoModifier
    move = Qt.DropAction.MoveAction
    left = Qt.MouseButton.LeftButton
    for key, taken in (("sde", True), ("sdd", False)):
        disk = next(d for d in scenes.disks() if d.key == f"node3:/bricks/{key}")
        mime = slot_paint.disk_mime_data(disk)
        QCoreApplication.sendEvent(slot, QDragEnterEvent(QPointF(at), move, mime, left, none))
        slot.grab()
        QCoreApplication.sendEvent(slot, QDropEvent(QPointF(at), move, mime, left, none))
        assert (slot.disk is not None) is taken
        slot.grab()
        if taken:
            slot.setFocus()
            QTest.keyClick(slot, Qt.Key.Key_Delete)
            assert slot.disk is None
    assert "no file system" in dialog.hint.text()
    assert requests.inspections == ["node3:/bricks/sde/data"]


def test_risky_or_occupied_destination_must_be_accepted(opened: Opened, output: Path) -> None:
    dialog, requests = opened(make_diagnosis(BROKEN))
    disk = next(d for d in scenes.disks() if d.key == "node1:/bricks/sde")
    dialog.remedy_choice.disk_slot.set_disk(disk)
    answer_inspection(dialog, requests, directory_state=DirectoryState.PRESENT, entry_count=4)
    notes = " ".join(dialog.remedy_choice.notes.texts())
    assert "two bricks on node1" in notes
    assert "not empty" in notes
    assert not dialog.review_button.isEnabled()
    dialog.remedy_choice.rename_checkbox.click()
    assert not dialog.review_button.isEnabled()
    dialog.remedy_choice.accept_risk_checkbox.click()
    dialog.grab().save(str(output / "disk-unwise.png"))
    dialog.review_button.click()
    assert "Rename the old directory" in requests.plans[0].steps[0].title


def test_losing_only_good_copy_must_be_accepted(opened: Opened, output: Path) -> None:
    dialog, requests = opened(make_diagnosis(EMPTY, only="3 entries have no other good copy."))
    assert any("no other good copy" in line.text() for line in dialog.diagnosis_panel.message_labels)
    assert not dialog.review_button.isEnabled()
    dialog.grab().save(str(output / "disk-only-copy.png"))
    dialog.remedy_choice.accept_data_loss_checkbox.click()
    dialog.review_button.click()
    assert requests.plans[0].risk is Risk.DESTRUCTIVE


def test_brick_with_healthy_disk_is_only_restarted(opened: Opened) -> None:
    healthy = replace(EMPTY, directory_state=DirectoryState.PRESENT, volume_id="id-data", entry_count=3)
    dialog, requests = opened(make_diagnosis(healthy))
    assert dialog.remedy_choice.remedy() is BrickRemedy.RESTART
    dialog.review_button.click()
    assert requests.plans[0].title == f"Restart brick {FAILED}"


def test_wizard_opened_during_heal_continues_it(opened: Opened, output: Path) -> None:
    hurt = scenes.data()
    used = {"inodes": 1000, "inodes_free": 400}
    bricks = [replace(b, **used, free=4 * TIB) for b in hurt.bricks]  # type: ignore[arg-type]
    bricks[5] = replace(
        bricks[5], online=True, size=12 * TIB, free=10 * TIB, heal_pending=0, inodes=1000, inodes_free=800
    )
    volume = replace(hurt, bricks=tuple(bricks), peak_heal_backlog=1284)
    healthy = replace(EMPTY, directory_state=DirectoryState.PRESENT, volume_id="id-data", entry_count=3)
    dialog, requests = opened(make_diagnosis(healthy, volume), brick=FAILED)
    assert dialog.remedy_choice.remedy() is BrickRemedy.HEAL_AND_VERIFY
    texts = [line[2].text() for line in dialog.stages._lines]
    assert "1,284 entries are pending heal. The disk holds 25 % of its set's files." in texts[3].replace("\xa0", " ")
    dialog.grab().save(str(output / "disk-finish.png"))
    nearly = [replace(b, heal_pending=b.heal_pending and 10) for b in bricks]
    dialog.set_state(scenes.pool(replace(volume, bricks=tuple(nearly)), at=scenes.AT + 5))
    assert "10 entries" in dialog.stages._lines[3][2].text()
    assert len(requests.finds) == 1
    down = [*nearly[:5], replace(nearly[5], online=False)]
    dialog.set_state(scenes.pool(replace(volume, bricks=tuple(down)), at=scenes.AT + 9))
    assert len(requests.finds) == 2  # the brick went offline, so it was diagnosed again
    dialog.show_findings(make_diagnosis(healthy, volume))
    dialog.review_button.click()
    assert requests.plans[0].title == f"Heal and verify {FAILED}"


def test_failed_diagnosis_is_shown_as_unknown(opened: Opened, output: Path) -> None:
    dialog, _requests = opened(None)
    assert not dialog.review_button.isEnabled()
    dialog.show_diagnosis_error(CommandTimeout("node1", "connection timeout", hint="Warning."))
    dialog.grab().save(str(output / "disk-failed.png"))
    assert not dialog.review_button.isEnabled()
    unknown = BrickStorageState("node3", "/bricks/sdd/data", inspection_error="node3: no answer within 20 s")
    dialog.show_findings(make_diagnosis(unknown))
    assert any("unknown" in line.text() for line in dialog.diagnosis_panel.message_labels)
    assert not dialog.remedy_choice.radios[BrickRemedy.RESET_BRICK].isEnabled()


def test_distributed_volume_offers_no_other_disk(opened: Opened) -> None:
    media = scenes.media()
    plain = replace(media, tasks=(), bricks=(replace(media.bricks[0], online=False), *media.bricks[1:]))
    assert plain.type is VolumeType.DISTRIBUTE
    storage = replace(BROKEN, node="node1", path="/bricks/sdc/media", mount=replace(DISK, mount_point="/bricks/sdc"))
    dialog, _requests = opened(make_diagnosis(storage, plain), volume=plain)
    assert not dialog.remedy_choice.radios[BrickRemedy.REPLACE_BRICK].isEnabled()
    assert "add a brick" in dialog.remedy_choice.reason_labels[BrickRemedy.REPLACE_BRICK].text()
    assert not dialog.review_button.isEnabled()


# ---- The storage page


@pytest.fixture
def page(qtbot: QtBot) -> StoragePage:
    out = StoragePage("lab")
    qtbot.addWidget(out)
    out.resize(1200, 760)
    out.set_state(scenes.pool())
    out.set_disks(scenes.disks())
    out.show()
    QApplication.processEvents()
    return out


def test_failed_disk_button_is_visible_only_after_disk_failure(page: StoragePage) -> None:
    page.set_problems(find_problems(scenes.pool()))
    page.tree.select_key("data")
    assert page.details.banner.failed_disk_button.isVisible()
    page.tree.select_key("archive")
    assert not page.details.banner.failed_disk_button.isVisible()
    gone = [
        replace(p, state=PeerState.DISCONNECTED, connected=False) if p.node == "node3" else p for p in scenes.peers()
    ]
    page.set_state(scenes.with_peers(tuple(gone)))
    page.tree.select_key("data")
    # the node is offline, so the state of its disk is unknown
    assert not page.details.banner.failed_disk_button.isVisible()


def test_brick_context_menu_opens_wizard(page: StoragePage) -> None:
    page.tree.expand_key("data/1")
    assert page.tree.select_key(f"data/{FAILED}")
    row = page.tree.current_row()
    assert row is not None
    menu = page._context_menu(row)
    assert isinstance(menu, QMenu)
    menu_items(menu)["Replace brick…"].trigger()
    dialog = page.proposals.disk_wizard
    assert dialog is not None
    assert (dialog.mode, dialog.brick) == (DiskWizardMode.REPLACE, FAILED)
    assert not dialog.review_button.isEnabled()  # this test has no connection, which the wizard reports
    dialog.reject()
    assert page.proposals.disk_wizard is None
    assert page.run_action(f"gluster.{VolumeAction.REPLACE_FAILED_DISK}:data")
    assert page.proposals.disk_wizard is not None


@pytest.mark.parametrize("with_warnings", [False, True])
def test_disks_are_in_sight_on_a_small_screen(opened: Opened, output: Path, with_warnings: bool) -> None:
    dialog, requests = opened(make_diagnosis(BROKEN))
    choice = dialog.remedy_choice
    choice.radios[BrickRemedy.REPLACE_BRICK].click()
    if with_warnings:
        choice.disk_slot.set_disk(next(disk for disk in scenes.disks() if disk.usable and disk.node == "node1"))
        answer_inspection(dialog, requests)
    dialog.resize(1280, 670)  # What the desktop leaves of 1366 x 768
    for _turn in range(LAYOUT_TURNS):
        QApplication.processEvents()
    dialog.grab().save(str(output / f"disk-wizard-small-{with_warnings}.png"))
    assert dialog.height() == 670
    assert not find_nested_scrolling(dialog)
    assert choice.disks.viewport().visibleRegion().boundingRect().height() >= 3 * theme.size("row")


def test_failed_disk_is_named_gets_a_spare_once_and_can_be_unmounted(opened: Opened, output: Path) -> None:
    dead = Disk("node3", "/dev/sdd1", "/bricks/sdd", "xfs", 99 * TIB, 99 * TIB)
    spare = Disk("node3", "/dev/sdx", "/bricks/sdx", "xfs", 20 * TIB, 20 * TIB)
    disks = (replace(dead, node="node1"), dead, replace(dead, mount="/bricks/sde", used_by_volumes=("web",)), spare)
    found = make_diagnosis(BROKEN)
    named = [replace(brick, physical_disks=("/dev/sdd (12 TiB, ST12, serial number ZC1)",)) for brick in found.bricks]
    dialog, _requests = opened(None)
    dialog.set_disks(disks, str)
    dialog.show_findings(replace(found, bricks=tuple(named)))
    choice = dialog.remedy_choice
    assert choice.disk_slot.disk == spare
    assert "ZC1" in dialog.diagnosis_panel.message_labels[0].text()
    for _turn in range(LAYOUT_TURNS):
        QApplication.processEvents()
    dialog.grab().save(str(output / "disk-spare.png"))
    choice.disk_slot.clear()
    dialog.set_disks(disks, str)
    assert choice.disk_slot.disk is None
    choice.radios[BrickRemedy.UNMOUNT].click()
    assert dialog.make_plan().steps[-1].title.startswith("Unmount /bricks/sdd on /dev/sdd (")


def test_unknown_heals_are_no_loss_and_are_read_again(opened: Opened, qtbot: QtBot) -> None:
    unknown = replace(make_diagnosis(BROKEN, only="Unknown."), bricks_with_unknown_heals=frozenset({FAILED}))
    dialog, requests = opened(unknown)
    dialog.remedy_choice.radios[BrickRemedy.UNMOUNT].click()
    assert dialog.missing_input_text() == "The pending heals are unknown, and are being read again"
    assert "losing" not in dialog.remedy_choice.accept_data_loss_checkbox.text()
    dialog._reread_timer.start(0)
    qtbot.waitUntil(lambda: len(requests.finds) == 2)
    dialog.show_findings(make_diagnosis(BROKEN))
    assert (dialog.remedy_choice.remedy(), dialog.missing_input_text()) == (BrickRemedy.UNMOUNT, "")
    assert not dialog._reread_timer.isActive()


def test_accepting_unknown_heals_does_not_accept_a_loss(opened: Opened) -> None:
    known_loss = make_diagnosis(BROKEN, only="Lost.")
    dialog, _requests = opened(replace(known_loss, bricks_with_unknown_heals=frozenset({FAILED})))
    dialog.remedy_choice.radios[BrickRemedy.UNMOUNT].click()
    dialog.remedy_choice.accept_data_loss_checkbox.click()
    assert not dialog.missing_input_text()
    dialog.show_findings(known_loss)
    assert "accept the loss" in dialog.missing_input_text()


@pytest.mark.parametrize("is_listed_first", [True, False])
def test_swapped_disk_is_preselected_at_the_same_path(opened: Opened, is_listed_first: bool) -> None:
    unmounted = replace(EMPTY, mount=MountEntry("/dev/sda1", "/", "ext4"), fstab_mount_point="/bricks/sdd")
    disks = unused_disks(survey_of(disk_output("sdx"), "@fstab /bricks/sdd UUID=old", node="node3"), rack="")
    dialog, _requests = opened(None if is_listed_first else make_diagnosis(unmounted))
    dialog.set_disks(tuple(disks), str)
    if is_listed_first:
        dialog.show_findings(make_diagnosis(unmounted))
    assert dialog.remedy_choice.remedy() is BrickRemedy.RESET_BRICK
    assert not any("Install a blank disk" in label.text() for label in dialog.diagnosis_panel.message_labels)
    dialog.remedy_choice.radios[BrickRemedy.REPLACE_BRICK].click()
    dialog.show_findings(make_diagnosis(unmounted))
    assert dialog.remedy_choice.remedy() is BrickRemedy.REPLACE_BRICK
