"""The dialogs for NFS."""

from collections.abc import Iterator
from unittest.mock import Mock

from PySide6.QtWidgets import QDialog, QWidget

from nasclustergui.subsystems.share.nfs.dialogs import ExportOwnerDialog, NfsExportDialog, NfsSetupDialog
from nasclustergui.ui.dialogs.form import DialogContext
from tests.support.nfs import NOT_SET_UP, SERVING, setup_facts
from tests.support.shares import PROFILE


def nfs_dialogs(window: QWidget) -> Iterator[QDialog]:
    yield NfsExportDialog(DialogContext(SERVING, PROFILE, window, Mock()), "builds")
    yield NfsExportDialog(DialogContext(SERVING, PROFILE, window, Mock()))
    yield ExportOwnerDialog(DialogContext(SERVING, PROFILE, window, Mock()), "builds")
    setup = NfsSetupDialog(DialogContext(NOT_SET_UP, PROFILE, window, Mock()))
    setup.show_facts(setup_facts())
    yield setup
