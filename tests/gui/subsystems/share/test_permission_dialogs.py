"""The dialogs for permissions and for adopting exports, fed with what the nodes would report."""

import pytest
from PySide6.QtWidgets import QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.core.plan import Risk
from nasclustergui.subsystems.share.adoption.dialogs import AdoptExportsDialog
from nasclustergui.subsystems.share.model.permissions import AclEntry, BindingsMissing
from nasclustergui.subsystems.share.permissions.dialogs import PermissionsDialog
from nasclustergui.ui.dialogs.form import DialogContext
from tests.plans.share_adoption import NFS_FILES
from tests.plans.share_permissions import POSIX_FOLDER, WINDOWS_FOLDER
from tests.support.manual_reader import ManualReader
from tests.support.nfs import NOT_SET_UP
from tests.support.shares import PROFILE


@pytest.fixture
def context(qtbot: QtBot) -> DialogContext:
    window = QWidget()
    qtbot.addWidget(window)
    return DialogContext(NOT_SET_UP, PROFILE, window, ManualReader())


def test_windows_entries_are_set_and_removed(context: DialogContext) -> None:
    dialog = PermissionsDialog(context, "sales")
    context.reader.answers[-1](WINDOWS_FOLDER)
    assert dialog.plan is None
    dialog.table.select_key("1")
    dialog.remove_button.click()
    assert dialog.acl == WINDOWS_FOLDER.acl
    dialog.inheritance.click()
    dialog.remove_button.click()
    dialog.name.setEditText("bob")
    dialog.level.setCurrentText("Read and execute")
    dialog.set_button.click()
    assert dialog.plan is None
    context.reader.answers[-1]({"bob": "S-1-22-1-2002"})
    assert dialog.acl.entries == (WINDOWS_FOLDER.acl.entries[0], AclEntry("S-1-22-1-2002", 0x1200A9, 3))
    assert dialog.table.currentIndex().row() == 1
    dialog.recursive.click()
    assert dialog.plan is None
    context.reader.answers[-1](None)
    assert dialog.plan.risk is Risk.DESTRUCTIVE
    assert "is not opened" in dialog.plan.effect
    dialog.opens_narrower.click()
    assert "is not opened" not in dialog.plan.effect


def test_folder_that_is_typed_during_a_reading_is_kept(context: DialogContext, qtbot: QtBot) -> None:
    dialog = PermissionsDialog(context, "sales")
    qtbot.keyClicks(dialog.path, "/Projects")
    context.reader.answers[-1](POSIX_FOLDER)
    dialog.mode.clear()
    qtbot.keyClicks(dialog.mode, "2750")
    assert (dialog.path.currentText(), dialog.plan) == ("/Projects", None)


def test_plan_names_who_loses_access(context: DialogContext, qtbot: QtBot) -> None:
    dialog = PermissionsDialog(context, "sales")
    context.reader.answers[-1](POSIX_FOLDER)
    dialog.mode.clear()
    qtbot.keyClicks(dialog.mode, "2700")
    (loss,) = (note for note in dialog.plan.consequences if "lose some or all" in note.title)
    assert "group@" in loss.text


def test_plan_is_only_for_the_folder_that_is_shown(context: DialogContext, qtbot: QtBot) -> None:
    dialog = PermissionsDialog(context, "sales")
    dialog.open_button.click()
    outdated, latest = context.reader.answers
    latest(POSIX_FOLDER)
    outdated(WINDOWS_FOLDER)
    dialog.mode.clear()
    qtbot.keyClicks(dialog.mode, "2770")
    assert dialog.acl.mode == 0o2770
    assert dialog.plan
    dialog.path.setEditText("/2028")
    assert dialog.plan is None
    dialog.show_read_error(BindingsMissing("It is missing."))
    assert dialog.plan.title == "Install python3-samba"


def test_differences_of_exports_must_be_accepted(context: DialogContext) -> None:
    dialog = AdoptExportsDialog(context)
    context.reader.answers[-1](NFS_FILES)
    assert not dialog.review_button.isEnabled()
    dialog.accepts_differences.click()
    assert dialog.review_button.isEnabled()
