"""The forms offer to accept a risk of NFS once they are refused for it."""

from unittest.mock import Mock

from PySide6.QtWidgets import QWidget

from nasclustergui.subsystems.share.nfs.dialogs import NfsExportDialog
from nasclustergui.subsystems.share.nfs.risks import NfsRisk
from nasclustergui.subsystems.share.smb.dialogs import CreateShareDialog
from nasclustergui.ui.dialogs.form import DialogContext
from tests.support.nfs import SERVING
from tests.support.shares import PROFILE


def accept(dialog, risk):
    assert [each for each, box in dialog.risks.boxes.items() if box.isVisibleTo(dialog)] == [risk]
    assert not dialog.review_button.isEnabled()
    dialog.risks.boxes[risk].setChecked(True)
    assert dialog.review_button.isEnabled()


def test_export_for_a_network():
    context = DialogContext(SERVING, PROFILE, QWidget(), Mock())
    dialog = NfsExportDialog(context)
    dialog.volume.setCurrentText("files")
    dialog.name.setText("new")
    dialog.directory.setText("new")
    dialog.read_write.setText("10.0.0.1")
    assert not dialog.risks.isVisibleTo(dialog)
    dialog.read_write.setText("10.0.0.0/24")
    accept(dialog, NfsRisk.LOST_UPDATES)


def test_restricted_share_of_an_exported_directory():
    context = DialogContext(SERVING, PROFILE, QWidget(), Mock())
    dialog = CreateShareDialog(context, volume="files")
    dialog.name.setText("builds")
    dialog.lists["networks"].set_lines(["10.0.0.0/24"])
    accept(dialog, NfsRisk.BYPASS)
