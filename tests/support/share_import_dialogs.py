"""The dialog “Import files” before and during an import."""

from collections.abc import Iterator

from PySide6.QtWidgets import QDialog, QWidget

from nasclustergui.subsystems.share.file_import.dialogs.import_files import ImportFilesDialog
from nasclustergui.subsystems.share.file_import.model import ImportFinding
from nasclustergui.ui.dialogs.form import DialogContext
from tests.plans.share_import import CHECKED, COPIED, NO_IMPORT, facts_after
from tests.support.manual_reader import ManualReader
from tests.support.shares import OFFICE, PROFILE


def share_import_dialogs(window: QWidget) -> Iterator[QDialog]:
    for facts in (facts_after(CHECKED, COPIED), NO_IMPORT):
        dialog = ImportFilesDialog(DialogContext(OFFICE, PROFILE, window, ManualReader()), "sales")
        dialog.show_facts(facts)
        dialog.show_report([ImportFinding("renamed", "2027/a:b.txt", "2027/a_b.txt")], total=1)
        yield dialog
