"""The dialogs that create users offer a deleted user's ID, but never choose it."""

from pathlib import Path

import pytest
from PySide6.QtWidgets import QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.core.job import Job
from nasclustergui.subsystems.share.users.dialogs import AddSmbUserDialog
from nasclustergui.subsystems.share.users.import_dialog import ImportUsersDialog
from nasclustergui.ui.dialogs.form import DialogContext, FormDialog
from tests.support.shares import PROFILE
from tests.unit.subsystems.share.test_namesakes import BOB_DELETED


class ImmediateReader:
    def read(self, owner, work, on_done, on_failed) -> Job:
        job = Job("read")
        on_done(work(None, job))
        return job


@pytest.fixture
def context(qtbot: QtBot) -> DialogContext:
    window = QWidget()
    qtbot.addWidget(window)
    return DialogContext(BOB_DELETED, PROFILE, window, ImmediateReader())


def renames_user(dialog: FormDialog) -> bool:
    return any(step.command.argv[0] == "usermod" for step in dialog.plan.steps)


def test_option_applies_only_to_the_name_that_it_was_chosen_for(context: DialogContext) -> None:
    dialog = AddSmbUserDialog(context)
    dialog.password.first_edit.setText("Anvil-77")
    dialog.password.repeat_edit.setText("Anvil-77")
    dialog.name.setText("bob")
    assert not dialog.same_person.isHidden()
    assert renames_user(dialog)
    dialog.same_person.click()
    assert not renames_user(dialog)
    dialog.name.setText("bobby")
    assert dialog.same_person.isHidden()
    assert not dialog.same_person.isChecked()


def test_import_offers_the_option_for_a_list_with_a_deleted_user(context: DialogContext, tmp_path: Path) -> None:
    (tmp_path / "people.csv").write_text("User,Password\nbob,Anvil-77\ncarol,Tulip-12\n")
    dialog = ImportUsersDialog(context)
    dialog.file.edit.setText(str(tmp_path / "people.csv"))
    assert not dialog.same_person.isHidden()
    assert renames_user(dialog)
    dialog.same_person.click()
    assert not renames_user(dialog)
