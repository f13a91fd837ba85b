"""The join dialog for a machine without a client certificate for etcd."""

from pathlib import Path

from PySide6.QtWidgets import QApplication
from pytestqt.qtbot import QtBot

from nasclustergui.cluster.membership.join.client_certificate import CertificateAuthority, LoginWithNewCertificate
from nasclustergui.cluster.membership.join.dialogs.join_node import JoinDialog
from nasclustergui.cluster.membership.join.model import JoinReport
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.machines.heartbeat.model import HeartbeatLogin
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme import style
from tests.gui.cluster.membership.test_join_dialogs import PLAN, PROFILE, screenshot
from tests.recorded.joining import inspection, verdict


def test_join_requires_a_certificate_and_can_issue_one(qtbot: QtBot, qapp: QApplication, tmp_path: Path) -> None:
    style.install_style(qapp)
    found = verdict(
        inspection(heartbeat_login=HeartbeatLogin("/pki/ca.crt"), heartbeat_login_error=None, certificate_required=True)
    )
    logins = []

    def prepare(_verdict: JoinReport, login: HeartbeatLogin, _job: Job) -> Plan:
        logins.append(login)
        return PLAN

    jobs = JobRunner()
    dialog = JoinDialog("node5", lambda _job, _tell: found, prepare, jobs, PROFILE)
    qtbot.addWidget(dialog)
    dialog.show()
    qtbot.waitUntil(lambda: dialog.validation_error() == "1 problem blocks the join.")
    dialog.login_form.issue_certificate_box.setChecked(True)
    assert dialog.validation_error() == "Select the CA certificate and key."
    dialog.login_form.ca_certificate.edit.setText("/home/anna/ca.crt")
    dialog.login_form.ca_key.edit.setText("/home/anna/ca.key")
    screenshot(qtbot, dialog, tmp_path / "issue.png")
    with qtbot.waitSignal(dialog.plan_ready):
        dialog.review_button.click()
    jobs.close()
    (login,) = logins
    assert isinstance(login, LoginWithNewCertificate)
    assert login.authority == CertificateAuthority("/home/anna/ca.crt", "/home/anna/ca.key")
