"""The dialog "Add space"."""

from dataclasses import replace

import pytest
from PySide6.QtCore import QPoint, Qt
from PySide6.QtTest import QTest
from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.storage.add_space.dialog import AddSpaceDialog
from nasclustergui.cluster.storage.add_space.model import SpaceFacts
from nasclustergui.subsystems.gluster.dialogs.slot_paint import disk_mime_data
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.widgets.parts import Label
from tests.gui.drags import drop
from tests.gui.page_pictures import save_screenshot
from tests.support.add_space import GIB, failover_volume, space_facts, surveys
from tests.support.shares import PROFILE


@pytest.fixture
def dialog(qtbot):
    window = QWidget()
    qtbot.addWidget(window)
    dialog = AddSpaceDialog(PROFILE, BackgroundReader(), window, "fast")
    dialog.show_facts(space_facts())
    dialog.show()
    yield dialog
    dialog.close()


def texts(widget: QWidget) -> str:
    labels = (label for label in widget.findChildren(Label) if not label.isHidden())
    return " ".join(label.text() for label in labels).replace("\xa0", " ")


def test_each_disk_shows_what_it_gains(dialog, qtbot, output) -> None:
    card = dialog.cards["fast"]
    assert not dialog.review_button.isEnabled()
    assert drop(card, disk_mime_data(card.candidates[0]), QPoint(20, 20))
    qtbot.waitUntil(lambda: "stays unused without disks for node2, node3" in texts(card))
    assert not dialog.review_button.isEnabled()
    dialog.disk_tree.select_key(card.candidates[1].key)
    QTest.keyClick(dialog.disk_tree, Qt.Key.Key_Return)
    assert len(dialog.disks) == 2
    dialog.add_all_button.click()
    qtbot.waitUntil(lambda: "847.6 GiB more space" in texts(card))
    assert "Any one disk or node may fail." in texts(card)
    assert dialog.plan.title == "Add space to volume fast"
    save_screenshot(dialog, output / "add-space.png")
    assert not any(word in texts(dialog) for word in ("OSD", "PG", "pool"))
    card.remove_buttons[card.candidates[0].key].click()
    assert (len(dialog.disks), dialog.plan) == (2, None)


def test_drop_on_another_volume_takes_the_chosen_disks_along(dialog) -> None:
    dialog.add_all_button.click()
    card = dialog.cards["data"]
    assert drop(card, disk_mime_data(card.candidates[0]), QPoint(20, 20))
    assert (card.choice.isChecked(), len(dialog.disks)) == (True, 3)
    assert dialog.plan.title == "Add space to volume data"
    assert not dialog.volume_size.isVisible()


def test_disk_that_the_volume_cannot_take_is_not_dropped(dialog) -> None:
    dialog.show_facts(space_facts(surveys({"node1": GIB})))
    card = dialog.cards["fast"]
    assert not drop(card, disk_mime_data(card.candidates[0]), QPoint(20, 20))
    assert not dialog.add_all_button.isEnabled()


def test_unused_room_is_offered_without_disks(dialog, qtbot) -> None:
    dialog.show_facts(SpaceFacts((failover_volume(surveys({}), size=500 * GIB),)))
    qtbot.waitUntil(lambda: "Without new disks: 348.6 GiB more space" in texts(dialog))
    assert dialog.review_button.isEnabled()
    dialog.volume_size.setText("600GB")
    assert "600.0" in dialog.plan.effect
    dialog.volume_size.setText("9TB")
    assert dialog.plan is None


def test_advice_follows_the_wanted_space(dialog) -> None:
    dialog.wanted.setText("3TB")
    assert dialog.purchases.text().replace("\xa0", " ").startswith("1 disk of 4.0 TB for each of node1, node2, node3")
    dialog.wanted.setText("much")
    assert "not a valid size" in dialog.purchases.text()


def test_what_could_not_be_read_is_named(dialog) -> None:
    dialog.show_facts(replace(space_facts(), errors=("node2 does not respond.",)))
    assert dialog.gaps.isVisible()
    dialog.reread_button.click()
    assert "no connection" in dialog.gaps.text()
    assert dialog.validation_error() == "No volume could be read."
