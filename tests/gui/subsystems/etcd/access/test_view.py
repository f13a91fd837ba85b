"""Tests of the Access tab with prepared data. See tests/lab/test_window_access.py for a real etcd."""

import time
from dataclasses import replace
from pathlib import Path

import pytest
from PySide6.QtTest import QTest
from PySide6.QtWidgets import QApplication, QLabel
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import StoreError
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.local.certificates import Certificate
from nasclustergui.remote.etcd.certs import EndpointTls, ProfileCertificate
from nasclustergui.subsystems.etcd.access.dialogs import (
    ChangePasswordDialog,
    EnableAuthDialog,
    RolePermissionDialog,
    UserRoleDialog,
)
from nasclustergui.subsystems.etcd.access.model import AccessState, EtcdRole, EtcdUser, build_permission
from nasclustergui.subsystems.etcd.access.read import TlsState
from nasclustergui.subsystems.etcd.access.view.rows import certificate_rows
from nasclustergui.subsystems.etcd.access.view.section import AccessSection, AdminLoginDialog
from nasclustergui.subsystems.etcd.health import SECONDS_PER_DAY
from nasclustergui.subsystems.etcd.page.section import EtcdReader
from nasclustergui.ui.dialogs.errors import ErrorDialog
from nasclustergui.ui.theme import style
from tests.gui.page_pictures import save_screenshot

PROFILE = Profile("fra-storage", (NodeProfile("node1", "10.0.0.11"),))
DENIED = StoreError("This etcd user does not have permission for this operation.", permission_denied=True)
ACCESS = AccessState(
    True,
    (EtcdUser("nasadmin", ("nas",)), EtcdUser("root", ("root",))),
    (EtcdRole("nas", (build_permission("readwrite", "prefix", "/cluster/"), build_permission("read", "all", ""))),),
    profile_user="nasadmin",
    admin_user="root",
    read_at=1e9,
)


@pytest.fixture
def section(qtbot: QtBot, qapp: QApplication) -> AccessSection:
    style.install_style(qapp)
    widget = AccessSection(EtcdReader(PROFILE))
    qtbot.addWidget(widget)
    widget.resize(1100, 700)
    widget.show()
    for dialog in open_error_dialogs():
        dialog.close()
    return widget


def open_error_dialogs() -> list[ErrorDialog]:
    return [d for d in QApplication.topLevelWidgets() if isinstance(d, ErrorDialog) and d.isVisible()]


def visible_text(section: AccessSection) -> str:
    return " ".join(each.text() for each in section.findChildren(QLabel) if each.isVisible())


def test_unreadable_users_are_not_shown_as_empty(section: AccessSection) -> None:
    section.access_query._on_value(AccessState(True, profile_user="nasadmin", error=DENIED, read_at=1e9))
    assert "The users cannot be listed" in visible_text(section)
    assert "log in as root" in visible_text(section)
    assert "has no users" not in visible_text(section)
    assert not section.users.buttons["create"].isEnabled()
    assert not section.header.toggle_button.isEnabled()
    assert section.header.login_button.isEnabled()
    section.access_query._on_value(AccessState(False, profile_user="nasadmin", read_at=1e9))
    assert "etcd has no users" in visible_text(section)
    assert section.header.toggle_button.isEnabled()
    assert not section.header.login_button.isEnabled()
    assert "Not logged in" in section.header.login_label.text()
    section.access_query._on_value(AccessState(False, profile_user="nasadmin", admin_user="root", read_at=1e9))
    assert "root remains logged in" in section.header.login_label.text()
    assert section.header.logout_button.isVisible()


def test_stale_data_is_marked_and_disables_changes(section: AccessSection, output: Path) -> None:
    section.access_query._on_value(ACCESS)
    section.select("users:nasadmin")
    assert section.users.buttons["password"].isEnabled()
    save_screenshot(section, output / "access-users.png")
    section.access_query._on_failed(StoreError("No etcd endpoint is reachable."))
    assert "Values below are from" in visible_text(section)
    assert not section.users.buttons["password"].isEnabled()
    row = section.users.tree.current_row()
    assert row is not None
    assert all(cell.stale for cell in row.cells)


def test_every_button_proposes_a_plan_or_shows_an_error(section: AccessSection, qtbot: QtBot) -> None:
    proposed: list[Plan] = []
    section.plan_proposed.connect(proposed.append)
    section.access_query._on_value(ACCESS)
    section.select("users:root")
    section.users.buttons["password"].click()
    assert isinstance(section.dialog, ChangePasswordDialog)
    QTest.keyClicks(section.dialog.password.first_edit, "one-of-them")
    QTest.keyClicks(section.dialog.password.repeat_edit, "another")
    assert "do not match" in section.dialog.validation_error()
    section.dialog.password.repeat_edit.setText("one-of-them")
    section.dialog.review_button.click()
    assert str(proposed.pop().steps[0].command) == "etcdctl user passwd --interactive=false root"
    section.select("users:nasadmin")
    section.users.buttons["grant"].click()
    assert isinstance(section.dialog, UserRoleDialog)
    section.dialog.review_button.click()
    assert str(proposed.pop().steps[0].command) == "etcdctl user grant-role nasadmin root"
    section.users.buttons["remove"].click()
    (refused,) = open_error_dialogs()
    assert not proposed
    refused.close()
    section.select("roles:nas")
    assert section.roles.buttons["remove"].text() == "Delete role…"
    section.roles.buttons["grant"].click()
    assert isinstance(section.dialog, RolePermissionDialog)
    section.dialog.scope.setCurrentIndex(2)
    section.dialog.key.setText("/a")
    section.dialog.end.setText("/c")
    section.dialog.review_button.click()
    assert str(proposed.pop().steps[0].command) == "etcdctl role grant-permission nas readwrite /a /c"
    rows = section.roles.tree.tree_model
    assert section.roles.tree.select_key(rows.row(rows.index(0, 0)).children[1].key)  # type: ignore[union-attr]
    assert section.roles.buttons["remove"].text() == "Revoke permission…"
    section.roles.buttons["remove"].click()
    assert str(proposed.pop().steps[0].command) == "etcdctl role revoke-permission --prefix=true nas ''"


def test_auth_toggle_depends_on_current_state(section: AccessSection) -> None:
    proposed: list[Plan] = []
    section.plan_proposed.connect(proposed.append)
    section._toggle_auth(ACCESS)
    assert proposed.pop().confirmation_name == "fra-storage"
    section._toggle_auth(AccessState(False, profile_user="nas", read_at=1e9))
    dialog = section.dialog
    assert isinstance(dialog, EnableAuthDialog)
    for edit in (dialog.root_password.first_edit, dialog.root_password.repeat_edit):
        edit.setText("the-root-password")
    assert "Enter the password of nas" in dialog.validation_error()
    dialog.profile_password.setText("x")
    dialog.review_button.click()
    assert proposed.pop().steps[-1].command.argv == ("etcdctl", "auth", "enable")


def test_failed_login_shows_error_and_clears_password(section: AccessSection) -> None:
    section.access_query._on_value(ACCESS)
    section.log_in()
    dialog = section.dialog
    assert isinstance(dialog, AdminLoginDialog)
    assert not dialog.login_button.isEnabled()
    dialog.password.setText("x")
    dialog.login_button.click()  # fails: there is no connection
    assert dialog.isVisible()
    assert dialog.banner.isVisible()
    assert dialog.password.text() == ""
    dialog.reject()


def certificate(days: float) -> Certificate:
    now = time.time()
    return Certificate(
        subject="node1",
        issuer="CA",
        not_before=now - SECONDS_PER_DAY,
        not_after=now + days * SECONDS_PER_DAY,
        alt_names=("10.0.0.11",),
        usages=(),
        public_key=b"",
        pem=b"",
    )


def test_certificate_rows_show_problems(section: AccessSection) -> None:
    endpoints = (
        EndpointTls("https://10.0.0.11:2379", True, True, certificate(400)),
        EndpointTls("https://10.0.0.12:2379", True, False, certificate(20)),
        EndpointTls("http://10.0.0.13:2379", False),
        EndpointTls("https://10.0.0.14:2379", read_error="connection refused"),
    )
    files = (
        ProfileCertificate("cert", "/c.crt", certificate(-2)),
        ProfileCertificate("ca", "/ca.crt", read_error="Permission denied"),
    )
    found = TlsState(endpoints, files, 1e9)
    said = [(row.cells[0].text, row.cells[1].text) for row in certificate_rows(found, {"10.0.0.11": "node1"})]
    assert said == [
        ("node1", "Encrypted"),
        ("https://10.0.0.12:2379", "Expires soon"),
        ("http://10.0.0.13:2379", "Not encrypted"),
        ("https://10.0.0.14:2379", "Not responding"),
        ("The profile's certificate", "Expired"),
        ("The profile's CA file", "Not readable"),
    ]
    section.access_query._on_value(replace(ACCESS, admin_user=""))
    section.certificates._on_tls_read(found)
    section.select("certificates")
    assert section.certificates.tree.isVisible()
