"""Login prompts from worker threads: one at a time, without duplicates, and never blocking the exit."""

import threading
from collections.abc import Callable
from pathlib import Path

import pytest
from PySide6.QtCore import Qt
from PySide6.QtWidgets import QLineEdit, QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.core.command import Secret
from nasclustergui.core.profile import Environment, NodeProfile, Profile
from nasclustergui.core.prompts import LoginPrompt, PromptAnswer, PromptKind
from nasclustergui.local.secret_store import SecretStore, StoreOrPromptCredentials
from nasclustergui.ui.theme import manager as theme
from nasclustergui.window.credential_prompts import CredentialDialog, CredentialPrompter

PROFILE = Profile("fra-storage", tuple(NodeProfile(f"node{n}", f"10.0.0.{n}") for n in (1, 2, 3)))
LOGIN = LoginPrompt(PromptKind.PASSWORD, "Password for admin on 10.0.0.1", "admin@10.0.0.1", can_remember=True)
SUDO = LoginPrompt(PromptKind.SUDO_PASSWORD, "sudo password for admin on 10.0.0.1", "admin@10.0.0.1")


@pytest.fixture
def window(qtbot: QtBot) -> QWidget:
    widget = QWidget()
    qtbot.addWidget(widget)
    widget.show()
    return widget


@pytest.fixture
def asker(window: QWidget) -> CredentialPrompter:
    return CredentialPrompter(window)


class Worker:
    """Runs a prompt in its own thread."""

    def __init__(self, ask: Callable[[], PromptAnswer | Secret | None]) -> None:
        self.answer: PromptAnswer | Secret | None = None
        self.ended = threading.Event()
        self._ask = ask
        threading.Thread(target=self._run, daemon=True).start()

    def _run(self) -> None:
        self.answer = self._ask()
        self.ended.set()


def wait_for_dialog(qtbot: QtBot, asker: CredentialPrompter, text: str = "") -> CredentialDialog:
    """Wait for the dialog whose prompt contains `text`, and return it."""
    qtbot.waitUntil(lambda: asker.dialog is not None and text in asker.dialog.prompt.text)
    assert asker.dialog is not None
    return asker.dialog


def wait_for_workers(qtbot: QtBot, *workers: Worker) -> None:
    qtbot.waitUntil(lambda: all(worker.ended.is_set() for worker in workers))


def secret_of(worker: Worker) -> str:
    assert isinstance(worker.answer, PromptAnswer)
    return worker.answer.secret.reveal()


def test_answer_reaches_the_waiting_thread(qtbot: QtBot, asker: CredentialPrompter) -> None:
    prompts = asker.for_cluster(PROFILE)
    worker = Worker(lambda: prompts(LOGIN))
    dialog = wait_for_dialog(qtbot, asker)
    assert "fra-storage" in dialog.windowTitle()
    assert not dialog.ok_button.isEnabled()
    assert dialog.field.echoMode() == QLineEdit.EchoMode.Password
    qtbot.keyClicks(dialog.field, "geheim")
    dialog.form.remember_check.click()
    qtbot.keyClick(dialog.field, Qt.Key.Key_Return)
    wait_for_workers(qtbot, worker)
    assert worker.answer == PromptAnswer(Secret("geheim"), remember=True)
    assert asker.dialog is None
    assert "geheim" not in repr(worker.answer)


def test_escape_cancels_the_prompt(qtbot: QtBot, asker: CredentialPrompter) -> None:
    prompts = asker.for_cluster(PROFILE)
    worker = Worker(lambda: prompts(LOGIN))
    dialog = wait_for_dialog(qtbot, asker)
    qtbot.keyClicks(dialog.field, "half")
    qtbot.keyClick(dialog.field, Qt.Key.Key_Escape)
    wait_for_workers(qtbot, worker)
    assert worker.answer is None


def test_prompts_are_shown_one_at_a_time(qtbot: QtBot, asker: CredentialPrompter) -> None:
    prompts = asker.for_cluster(PROFILE)
    login = Worker(lambda: prompts(LOGIN))
    first = wait_for_dialog(qtbot, asker, "Password for admin on")
    sudo = Worker(lambda: prompts(SUDO))
    qtbot.waitUntil(lambda: len(asker._waiting) == 1)
    assert asker.dialog is first
    qtbot.keyClicks(first.field, "one")
    first.ok_button.click()
    second = wait_for_dialog(qtbot, asker, "sudo")
    qtbot.keyClicks(second.field, "two")
    second.ok_button.click()
    wait_for_workers(qtbot, login, sudo)
    assert (secret_of(login), secret_of(sudo)) == ("one", "two")


def test_identical_prompts_share_one_dialog(qtbot: QtBot, asker: CredentialPrompter) -> None:
    prompts = asker.for_cluster(PROFILE)
    workers = [Worker(lambda: prompts(LOGIN)) for _ in range(3)]
    dialog = wait_for_dialog(qtbot, asker)
    qtbot.keyClicks(dialog.field, "x")
    dialog.ok_button.click()
    wait_for_workers(qtbot, *workers)
    assert [secret_of(worker) for worker in workers] == ["x", "x", "x"]
    assert asker.dialog is None


def test_shared_answer_is_reused_until_a_node_rejects_it(qtbot: QtBot, asker: CredentialPrompter) -> None:
    prompts = asker.for_cluster(PROFILE)
    other = LoginPrompt(LOGIN.kind, "Password for admin on 10.0.0.2", "admin@10.0.0.2")
    first = Worker(lambda: prompts(LOGIN))
    dialog = wait_for_dialog(qtbot, asker)
    assert dialog.form.share_check.isVisible()
    dialog.form.share_check.click()
    qtbot.keyClicks(dialog.field, "same")
    dialog.ok_button.click()
    second = Worker(lambda: prompts(other))
    wait_for_workers(qtbot, first, second)
    assert secret_of(second) == "same"
    assert asker.dialog is None
    refused = LoginPrompt(LOGIN.kind, LOGIN.text, LOGIN.subject, is_retry=True)
    third = Worker(lambda: prompts(refused))
    dialog = wait_for_dialog(qtbot, asker)
    fourth = Worker(lambda: prompts(other))
    dialog.reject()
    wait_for_dialog(qtbot, asker, "10.0.0.2").reject()
    wait_for_workers(qtbot, third, fourth)
    assert (third.answer, fourth.answer) == (None, None)


def test_close_releases_all_waiting_threads(qtbot: QtBot, asker: CredentialPrompter) -> None:
    prompts = asker.for_cluster(PROFILE)
    workers = [Worker(lambda: prompts(LOGIN)), Worker(lambda: prompts(SUDO))]
    wait_for_dialog(qtbot, asker)
    qtbot.waitUntil(lambda: len(asker._waiting) == 1)
    asker.close()
    wait_for_workers(qtbot, *workers)
    late = Worker(lambda: prompts(LOGIN))
    wait_for_workers(qtbot, late)
    assert [worker.answer for worker in (*workers, late)] == [None, None, None]
    assert asker.dialog is None


def test_closing_a_cluster_cancels_only_its_prompts(qtbot: QtBot, asker: CredentialPrompter) -> None:
    prompts = asker.for_cluster(PROFILE)
    of_others = asker.for_cluster(Profile("other", PROFILE.nodes, Environment.LAB))
    of_this = Worker(lambda: prompts(LOGIN))
    wait_for_dialog(qtbot, asker)
    of_other = Worker(lambda: of_others(LOGIN))
    qtbot.waitUntil(lambda: len(asker._waiting) == 1)
    prompts.close()
    wait_for_workers(qtbot, of_this)
    dialog = wait_for_dialog(qtbot, asker)
    assert "other" in dialog.windowTitle()
    assert not of_other.ended.is_set()
    dialog.reject()
    wait_for_workers(qtbot, of_other)


def test_prompt_from_gui_thread_raises(asker: CredentialPrompter) -> None:
    with pytest.raises(RuntimeError, match="GUI thread"):
        asker.for_cluster(PROFILE)(LOGIN)


def test_remember_option_is_disabled_without_a_keyring(qtbot: QtBot, asker: CredentialPrompter) -> None:
    credentials = StoreOrPromptCredentials(SecretStore(lambda: None), asker.for_cluster(PROFILE))
    worker = Worker(lambda: credentials.password("admin", "10.0.0.1"))
    dialog = wait_for_dialog(qtbot, asker)
    assert not dialog.form.remember_check.isEnabled()
    assert "no keyring" in dialog.form.remember_check.toolTip()
    qtbot.keyClicks(dialog.field, "x")
    dialog.ok_button.click()
    wait_for_workers(qtbot, worker)
    assert credentials.password("admin", "10.0.0.1") == "x"  # cached for the session, so there is no prompt


def test_input_can_be_revealed(qtbot: QtBot) -> None:
    dialog = CredentialDialog(LOGIN, PROFILE)
    qtbot.addWidget(dialog)
    dialog.form.reveal_button.click()
    assert dialog.field.echoMode() == QLineEdit.EchoMode.Normal
    dialog.form.reveal_button.click()
    assert dialog.field.echoMode() == QLineEdit.EchoMode.Password


@pytest.mark.parametrize(("name", "scale"), [("light", 1.0), ("dark", 1.0), ("light", 1.5)])
def test_screenshots(qtbot: QtBot, output: Path, name: str, scale: float) -> None:
    theme.apply_theme(name, scale)
    again = LoginPrompt(
        PromptKind.SUDO_PASSWORD,
        "sudo password for admin on 10.0.0.1",
        "admin@10.0.0.1",
        is_retry=True,
        cannot_remember_reason="This system has no keyring. Passwords are kept only until the application exits.",
    )
    for what, question in (("question", LOGIN), ("question-again", again)):
        dialog = CredentialDialog(question, PROFILE, can_share=True)
        qtbot.addWidget(dialog)
        dialog.show()
        qtbot.keyClicks(dialog.field, "geheim")
        size = "" if scale == 1.0 else f"-{scale:.0%}".rstrip("%")
        assert dialog.grab().save(str(output / f"dialog-{what}-{name}{size}.png"))


@pytest.mark.parametrize("kind", [PromptKind.SERVER_SECRET, PromptKind.ETCD_PASSWORD])
def test_encryption_is_not_promised_outside_ssh(window: QWidget, kind: PromptKind) -> None:
    dialog = CredentialDialog(LoginPrompt(kind, "Password", "reader"), PROFILE, parent=window)
    dialog.field.setText("secret")
    assert "only if HTTPS is used" in dialog._note.text()
