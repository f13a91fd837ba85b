"""The dialog “Import files”."""

from collections.abc import Iterator

import pytest
from PySide6.QtWidgets import QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.core.plan import Risk
from nasclustergui.subsystems.share.file_import.dialogs.import_files import ImportFilesDialog
from nasclustergui.subsystems.share.file_import.model import ImportFacts
from nasclustergui.ui.dialogs.form import DialogContext
from tests.plans.share_import import CHECKED, COPIED, COPYING, NO_IMPORT, VERIFIED, facts_after
from tests.support.manual_reader import ManualReader
from tests.support.shares import OFFICE, PROFILE


@pytest.fixture
def dialog(qtbot: QtBot) -> Iterator[ImportFilesDialog]:
    window = QWidget()
    qtbot.addWidget(window)
    dialog = ImportFilesDialog(DialogContext(OFFICE, PROFILE, window, ManualReader()), "sales")
    yield dialog
    dialog.reject()


def test_new_import_asks_for_the_credentials_of_its_kind(dialog: ImportFilesDialog) -> None:
    dialog.show_facts(NO_IMPORT)
    dialog.settings.source.setText("smb://anna@old-nas/sales")
    assert dialog.plan is None
    assert dialog.fields["ssh_key"].isHidden()
    dialog.settings.password.setText("password of anna")
    assert dialog.plan.steps[0].title == "Install rclone"


def test_corrected_mapping_is_stored_before_the_next_pass(dialog: ImportFilesDialog) -> None:
    dialog.show_facts(facts_after(CHECKED))
    assert dialog.plan.title == "Import files into sales"
    dialog.delete.click()
    assert dialog.plan.risk is Risk.DESTRUCTIVE
    dialog.accounts.table.select_key("group:1001")
    dialog.accounts.target.setEditText("@sales")
    dialog.accounts.map_button.click()
    assert dialog.plan.title == "Change the import into sales"
    assert b'"@staff": "@sales"' in dialog.plan.steps[0].command.stdin


def test_lost_node_does_not_leave_old_progress_on_display(dialog: ImportFilesDialog) -> None:
    dialog.show_facts(facts_after(CHECKED, COPYING))
    assert dialog.plan.title.startswith("Cancel")
    dialog.show_facts(ImportFacts({}, errors={"node1": "down"}))
    assert dialog.plan is None
    assert not dialog.summary.values_by_name()
    dialog.show_facts(facts_after(CHECKED, COPIED, VERIFIED))
    assert dialog.plan.title.startswith("Finish")
