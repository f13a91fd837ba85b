"""The forms for acquiring a lock and campaigning in an election."""

import pytest
from PySide6.QtWidgets import QLabel, QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.subsystems.etcd.coordination.dialogs import AcquireLockDialog, CampaignDialog
from tests.plans.add_service import PROFILE


@pytest.mark.parametrize("form", [AcquireLockDialog, CampaignDialog])
def test_suggested_prefix_is_not_an_error(qtbot: QtBot, form: type[AcquireLockDialog | CampaignDialog]) -> None:
    parent = QWidget()
    qtbot.addWidget(parent)
    dialog = form(PROFILE, parent)

    def shows_error() -> bool:
        return any("not a valid name" in label.text() for label in dialog.findChildren(QLabel))

    assert not shows_error()
    assert not dialog.review_button.isEnabled()
    dialog.name.insert("backup")
    assert dialog.review_button.isEnabled()
    dialog.name.insert("/")
    assert shows_error()
