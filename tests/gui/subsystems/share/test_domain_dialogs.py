"""The dialogs that join, check and search a domain."""

from unittest.mock import Mock

import pytest
from PySide6.QtWidgets import QAbstractButton, QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.subsystems.share.domain.search_dialog import DomainSearchDialog
from nasclustergui.subsystems.share.domain.status_dialog import DomainStatusDialog
from nasclustergui.subsystems.share.model.domain import DomainAccount
from nasclustergui.subsystems.share.setup.dialog import SmbSetupDialog
from nasclustergui.subsystems.share.smb.dialogs import CreateShareDialog
from nasclustergui.subsystems.share.users.page import PeoplePage
from nasclustergui.ui.dialogs.form import DialogContext
from tests.plans.domain import JOINED, ONE_MEMBER
from tests.support.domain_dialogs import join_dialog
from tests.support.shares import PROFILE


@pytest.fixture
def window(qtbot: QtBot) -> QWidget:
    widget = QWidget()
    qtbot.addWidget(widget)
    return widget


def test_join_needs_a_password_and_a_check_of_the_entered_domain(window: QWidget) -> None:
    dialog = join_dialog(window)
    assert dialog.validation_error() == "Enter the password."
    dialog.login_fields.password.setText("join-dialog-secret")
    assert dialog.review_button.isEnabled()
    dialog.domain.setText("other.example.com")
    assert dialog.success_row.isHidden()
    assert not dialog.review_button.isEnabled()


def test_found_group_goes_into_the_share(qtbot: QtBot, window: QWidget) -> None:
    def start_search(text: str):
        reader.reset_mock()
        search.name.setText(text)
        qtbot.waitUntil(lambda: reader.read.called)
        return reader.read.call_args.kwargs["on_done"]

    reader = Mock()
    form = CreateShareDialog(DialogContext(JOINED, PROFILE, window, reader))
    buttons = form.fields["users"].findChildren(QAbstractButton)
    next(button for button in buttons if button.text() == "Search the domain…").click()
    search = form.findChild(DomainSearchDialog)
    answer_earlier = start_search("of")
    answer_latest = start_search("off")
    answer_latest([DomainAccount("@AD\\Office Staff", is_group=True)])
    answer_earlier([DomainAccount("AD\\outdated", is_group=False)])
    search.choose_button.click()
    assert form.lists["users"].lines() == ("@AD\\Office Staff",)


def test_setup_asks_for_a_login_only_with_a_member(window: QWidget) -> None:
    dialog = SmbSetupDialog(ONE_MEMBER.profile, Mock(), window)
    dialog.show_facts(ONE_MEMBER)
    dialog.addresses.setText("10.0.0.201")
    assert dialog.login_fields.password.isVisibleTo(dialog)
    assert dialog.validation_error() == "Enter the password."
    dialog.nodes["node2"].setChecked(False)
    assert not dialog.login_fields.password.isVisibleTo(dialog)
    assert dialog.review_button.isEnabled()


def test_page_opens_the_status(qtbot: QtBot) -> None:
    page = PeoplePage(PROFILE)
    qtbot.addWidget(page)
    page.set_state(JOINED)
    page.run_action("share.users.domain-status")
    dialog = page.tables["users"].dialog
    assert isinstance(dialog, DomainStatusDialog)
    dialog.reject()
