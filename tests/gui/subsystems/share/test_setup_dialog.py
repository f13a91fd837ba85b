"""The dialog that sets up clustered SMB."""

from pathlib import Path
from unittest.mock import Mock

import pytest
from PySide6.QtWidgets import QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.subsystems.share.setup.dialog import SmbSetupDialog
from tests.plans.smb_setup import FRESH, PROFILE, TWO_MEMBERS, changed
from tests.support.smb_setup_dialog import smb_setup_dialog


@pytest.fixture
def window(qtbot: QtBot) -> QWidget:
    widget = QWidget()
    widget.resize(1366, 768)
    qtbot.addWidget(widget)
    return widget


def test_plan_follows_the_input(window: QWidget, qtbot: QtBot, output: Path) -> None:
    dialog = smb_setup_dialog(window)
    with qtbot.waitExposed(dialog):
        dialog.show()
    dialog.grab().save(str(output / "smb-setup.png"))
    dialog.nodes["node2"].setChecked(False)
    assert dialog.make_plan().nodes == ("node1", "node3")
    dialog.addresses.setText("10.0.0.2")
    assert "in use on node2" in dialog.validation_error()
    assert not dialog.review_button.isEnabled()


def test_existing_cluster_can_only_gain_nodes(window: QWidget) -> None:
    dialog = SmbSetupDialog(PROFILE, Mock(), window)
    dialog.show_facts(TWO_MEMBERS)
    assert "already set up" in dialog.validation_error()
    assert not dialog.addresses.isEnabled()
    dialog.nodes["node3"].setChecked(True)
    assert dialog.make_plan().title == "Add nodes to clustered SMB"


def test_cluster_without_a_volume_is_told_to_create_one(window: QWidget) -> None:
    dialog = SmbSetupDialog(PROFILE, Mock(), window)
    dialog.show_facts(changed(FRESH, *FRESH.nodes, volumes={}))
    assert dialog.validation_error() == "Create and start a volume first."
