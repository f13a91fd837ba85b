"""Operate the setup wizard against three bare nodes."""

from pathlib import Path

from PySide6.QtWidgets import QApplication

from nasclustergui.core.events import Severity
from nasclustergui.ui.plans.dialog import PlanDialog
from nasclustergui.window.credential_prompts import CredentialDialog
from nasclustergui.window.host_key_dialog import HostKeyDialog, HostKeyRow
from nasclustergui.window.setup_wizard.wizard import SetupWizard
from tests.lab.full_window import FullWindow

NUMBERS = (1, 2, 3)
TIMEOUT = 400


def answer_prompt(window: FullWindow, secret: str) -> None:
    prompt = window.dialog(CredentialDialog, TIMEOUT)
    window.type(prompt.field, secret)
    prompt.accept()


def wait_for_next(window: FullWindow, wizard: SetupWizard) -> None:
    window.wait(lambda: wizard.job is None, "the wizard's job", TIMEOUT)
    assert wizard.next_button.isEnabled(), window.describe()


def log_in(window: FullWindow, wizard: SetupWizard, pictures: Path, *, is_office: bool = False) -> None:
    if not is_office:
        window.click(wizard.machines_step.purpose.other)
    window.type(wizard.machines_step.name, "office")
    window.type(wizard.machines_step.user, "admin")
    QApplication.clipboard().setText("".join(f"10.77.0.1{n} nas{n}\n" for n in NUMBERS))
    window.click(wizard.machines_step.nodes_form.paste_button)
    window.shot(pictures, "setup-machines", wizard)
    window.click(wizard.next_button)
    host_keys = window.dialog(HostKeyDialog, TIMEOUT)
    for row in host_keys.findChildren(HostKeyRow):
        row.check.setChecked(True)
    host_keys.accept()
    answer_prompt(window, "mistyped")
    answer_prompt(window, "lab-admin")
    wait_for_next(window, wizard)
    window.shot(pictures, "setup-checks", wizard)


def confirm_plan(window: FullWindow, wizard: SetupWizard) -> None:
    window.click(wizard.next_button)
    plan = window.dialog(PlanDialog)
    if plan.confirm_field is not None:
        window.type(plan.confirm_field, "office")
    window.click(plan.run_button)


def wait_until_healthy(window: FullWindow) -> None:
    window.wait(lambda: window.opener.workspace, "the cluster to open")
    window.wait_online()
    window.wait(lambda: window.controller.verdict.severity is Severity.OK, "a healthy cluster", 180)
