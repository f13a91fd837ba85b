"""The dialog that sets up clustered SMB, filled in for a cluster in which one node already runs Samba."""

from unittest.mock import Mock

from PySide6.QtWidgets import QWidget

from nasclustergui.subsystems.share.setup.dialog import SmbSetupDialog
from tests.plans.smb_setup import PROFILE, SPEC, STANDALONE


def smb_setup_dialog(window: QWidget) -> SmbSetupDialog:
    dialog = SmbSetupDialog(PROFILE, Mock(), window)
    dialog.show_facts(STANDALONE)
    dialog.addresses.setText(", ".join(SPEC.addresses))
    return dialog
