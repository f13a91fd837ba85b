"""Show the SSH and etcd login prompts of worker threads to the user, one at a time and without duplicates."""

import contextlib
import threading
from collections import deque
from concurrent.futures import Future
from functools import partial
from typing import Any, NamedTuple, Protocol

from PySide6.QtCore import QCoreApplication, QObject, Qt, Signal, Slot
from PySide6.QtWidgets import QCheckBox, QDialog, QLayout, QLineEdit, QWidget

from nasclustergui.core.command import Secret
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.core.prompts import LoginPrompt, PromptAnswer, PromptKind
from nasclustergui.ui.dialogs.frame import SmallDialog
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import Banner, Field, Icon, Label, as_widget, button, col, row, stretched

_NODE_PASSWORD_KINDS = (PromptKind.PASSWORD, PromptKind.SUDO_PASSWORD)
_PASSPHRASE_KINDS = (PromptKind.PASSPHRASE, PromptKind.CA_PASSPHRASE)
SharedKey = tuple[PromptKind, str]  # the kind of password and the user name, for an answer that all nodes share


class PromptView(Protocol):
    """The widget that shows one prompt."""

    form: CredentialForm

    def answer(self) -> PromptAnswer | None: ...

    def reject(self) -> None: ...

    def deleteLater(self) -> None: ...


class _PendingPrompt(Future[PromptAnswer | None]):
    """A prompt whose answer one or more threads are waiting for."""

    def __init__(self, question: LoginPrompt, prompts: ClusterPrompts) -> None:
        super().__init__()
        self.prompt = question
        self.prompts = prompts


class ClusterPrompts:
    """The prompt callback for one cluster's logins. It answers a `LoginPrompt`.

    Call it from any thread but the GUI thread.
    """

    def __init__(self, prompter: PromptQueue[Any], profile: Profile) -> None:
        self._prompter = prompter
        self.profile = profile
        self.shared_answers: dict[SharedKey, PromptAnswer] = {}
        self.is_closed = False

    def __call__(self, question: LoginPrompt) -> PromptAnswer | None:
        """Return the user's answer, or None if the prompt was cancelled or the cluster is closed."""
        return self._prompter.ask(question, self)

    def close(self) -> None:
        """Cancel pending prompts, forget shared answers and stop prompting. Thread-safe."""
        self._prompter.cancel_prompts(self)


class PromptQueue[View: PromptView](QObject):
    """Queues login prompts and shows them in the GUI thread.

    Use it as `StoreOrPromptCredentials(store, prompter.for_cluster(profile))`. A prompt blocks its worker thread until
    the user answers or cancels, or until `close`. The waiting threads are daemons, so they never delay the exit.

    Attributes:
        dialog: The view of the current prompt, or None.
    """

    _posted = Signal()  # a prompt was queued; emitted in a worker thread
    _dropped = Signal()  # a cluster's prompts were cancelled; emitted in any thread

    def __init__(self, window: QWidget | None = None) -> None:
        super().__init__(window)
        self._window = window
        self._gui_thread = threading.get_ident()
        self._lock = threading.Lock()
        self._waiting: deque[_PendingPrompt] = deque()
        self._shown: _PendingPrompt | None = None
        self._closed = False
        self.dialog: View | None = None
        self._posted.connect(self._show_next, Qt.ConnectionType.QueuedConnection)
        self._dropped.connect(self._on_dropped)
        app = QCoreApplication.instance()
        if app is not None:
            app.aboutToQuit.connect(self.close)

    def for_cluster(self, profile: Profile) -> ClusterPrompts:
        """Return the callback for one cluster, whose dialogs show its name and environment stripe.

        Close it with the cluster.
        """
        return ClusterPrompts(self, profile)

    def open_view(self, question: LoginPrompt, profile: Profile) -> View:
        """Show a prompt, and arrange for `_on_finished` to be called once it is answered or cancelled."""
        raise NotImplementedError

    def ask(self, question: LoginPrompt, prompts: ClusterPrompts) -> PromptAnswer | None:
        if threading.get_ident() == self._gui_thread:
            raise RuntimeError("prompting from the GUI thread would deadlock")
        with self._lock:
            if self._closed or prompts.is_closed:
                return None
            shared_answer = _shared_answer(question, prompts)
            if shared_answer is not None:
                return shared_answer
            pending = self._find(question, prompts)
            if pending is None:
                pending = _PendingPrompt(question, prompts)
                self._waiting.append(pending)
        try:
            self._posted.emit()
        except RuntimeError:  # the application has quit
            return None
        return pending.result()

    def _find(self, question: LoginPrompt, prompts: ClusterPrompts) -> _PendingPrompt | None:
        all_pending = (pending for pending in (self._shown, *self._waiting) if pending is not None)
        return next(
            (pending for pending in all_pending if pending.prompt == question and pending.prompts is prompts), None
        )

    @Slot()
    def _show_next(self) -> None:
        while self.dialog is None:
            with self._lock:
                if not self._waiting or self._closed:
                    return
                pending = self._waiting.popleft()
                shared_answer = _shared_answer(pending.prompt, pending.prompts)
                self._shown = pending if shared_answer is None else None
            if shared_answer is not None:  # answered for all nodes while this prompt was queued
                pending.set_result(shared_answer)
                continue
            self.dialog = self.open_view(pending.prompt, pending.prompts.profile)

    def _on_finished(self, dialog: View, _result: int) -> None:
        answer = dialog.answer()
        shared = dialog.form.share_check.isChecked()
        dialog.form.field.clear()
        dialog.deleteLater()
        self.dialog = None
        self._resolve(answer, shared)
        self._show_next()

    def _resolve(self, answer: PromptAnswer | None, shared: bool) -> None:
        with self._lock:
            pending = self._shown
            self._shown = None
            if pending is None:
                return
            key = _shared_key(pending.prompt)
            if answer is not None and shared and key is not None and not pending.prompts.is_closed:
                pending.prompts.shared_answers[key] = answer
        pending.set_result(answer)

    def cancel_prompts(self, prompts: ClusterPrompts) -> None:
        with self._lock:
            prompts.is_closed = True
            prompts.shared_answers.clear()
            cancelled = [pending for pending in self._waiting if pending.prompts is prompts]
            for pending in cancelled:
                self._waiting.remove(pending)
        for pending in cancelled:
            pending.set_result(None)
        with contextlib.suppress(RuntimeError):  # the application has quit
            self._dropped.emit()

    @Slot()
    def _on_dropped(self) -> None:
        if self.dialog is not None and self._shown is not None and self._shown.prompts.is_closed:
            self.dialog.reject()

    @Slot()
    def close(self) -> None:
        """Cancel all pending prompts and stop prompting."""
        with self._lock:
            self._closed = True
            waiting = list(self._waiting)
            self._waiting.clear()
        for pending in waiting:
            pending.set_result(None)
        if self.dialog is not None:
            with contextlib.suppress(RuntimeError):  # already deleted with its window
                self.dialog.reject()
        self._resolve(None, shared=False)


class CredentialPrompter(PromptQueue["CredentialDialog"]):
    """Shows each prompt in a dialog of its own."""

    def open_view(self, question: LoginPrompt, profile: Profile) -> CredentialDialog:
        dialog = CredentialDialog(question, profile, can_be_shared(question) and len(profile.nodes) > 1, self._window)
        dialog.finished.connect(partial(self._on_finished, dialog))
        dialog.open()
        return dialog


def can_be_shared(question: LoginPrompt) -> bool:
    """Return whether other nodes may accept the same answer."""
    return _shared_key(question) is not None


def _shared_answer(question: LoginPrompt, prompts: ClusterPrompts) -> PromptAnswer | None:
    """Return the answer shared between the nodes, discarding it if it was rejected. Call with the lock held."""
    key = _shared_key(question)
    if key is None:
        return None
    if question.is_retry:
        prompts.shared_answers.pop(key, None)
    return prompts.shared_answers.get(key)


def _shared_key(question: LoginPrompt) -> SharedKey | None:
    """Return the key under which an answer can be shared: the same user on every node of the cluster."""
    user, at, _host = question.subject.rpartition("@")
    return (question.kind, user) if question.kind in _NODE_PASSWORD_KINDS and at else None


class PromptTexts(NamedTuple):
    title: str
    verb: str
    empty_field_hint: str


def _prompt_texts(kind: PromptKind) -> PromptTexts:
    password = _("Enter the password")
    texts = {
        PromptKind.PASSPHRASE: (_("Unlock SSH key"), _("Unlock key"), _("Enter the passphrase")),
        PromptKind.CA_PASSPHRASE: (_("Certificate authority"), _("Use passphrase"), _("Enter the passphrase")),
        PromptKind.PASSWORD: (_("Log in"), _("Log in"), password),
        PromptKind.SUDO_PASSWORD: (_("sudo password"), _("Use password"), password),
        PromptKind.ETCD_PASSWORD: (_("Log in to etcd"), _("Log in"), password),
        PromptKind.CONSUL_TOKEN: (_("Log in to Consul"), _("Log in"), _("Enter the token's secret ID")),
        PromptKind.SERVER_SECRET: (_("Log in"), _("Log in"), _("Enter the password or token")),
        PromptKind.ANSWER: (_("Server prompt"), _("Send answer"), _("Enter the answer")),
    }
    return PromptTexts(*texts[kind])


def privacy_note(kind: PromptKind) -> str:
    if kind in _PASSPHRASE_KINDS:
        return _("The passphrase stays on this workstation and is never logged")
    if kind in (PromptKind.SERVER_SECRET, PromptKind.ETCD_PASSWORD):
        return _("Your input is encrypted only if HTTPS is used, and is never logged")
    return _("Your input is sent encrypted and never logged")


class CredentialForm(QWidget):
    """The input for one secret. With `can_share`, it offers to use the answer for the cluster's other nodes."""

    def __init__(self, question: LoginPrompt, can_share: bool) -> None:
        super().__init__()
        self.texts = _prompt_texts(question.kind)
        self.prompt = question
        self.field = QLineEdit()
        self.field.setEchoMode(QLineEdit.EchoMode.Password)
        self.reveal_button = button("", "quiet", "eye", tip=_("Show input"), on_click=self._on_reveal)
        self.remember_check = QCheckBox(_("Save in the system keyring"))
        self.share_check = QCheckBox(_("Also use for the other nodes of this cluster"))
        self.share_check.setToolTip(
            _("The password is tried once on every node with the same user name, without prompting you again.")
        )
        self.setLayout(self._body())
        self.share_check.setVisible(can_share)

    def _body(self) -> QLayout:
        question = self.prompt
        items: list[QWidget] = []
        if question.is_retry:
            passphrase = question.kind in _PASSPHRASE_KINDS
            reason = _("Wrong passphrase") if passphrase else _("The password was rejected")
            items.append(
                Banner(DisplayState.CRITICAL, reason, _("Your input was tried once and will not be used again."))
            )
        field = Field(question.text, self.field)
        field.label.setWordWrap(True)
        line = row(stretched(field), self.reveal_button, gap=4)
        line.setAlignment(self.reveal_button, Qt.AlignmentFlag.AlignBottom)
        items += [as_widget(line), self.share_check]
        if question.kind is not PromptKind.ANSWER:
            self.remember_check.setEnabled(question.can_remember)
            self.remember_check.setToolTip(question.cannot_remember_reason)
            items.append(self.remember_check)
            if not question.can_remember and question.cannot_remember_reason:
                items.append(Label(question.cannot_remember_reason, "caption", "text_muted", wrap=True))
        else:
            self.remember_check.hide()
        return col(*items, gap=10)

    def _on_reveal(self) -> None:
        hidden = self.field.echoMode() == QLineEdit.EchoMode.Password
        self.field.setEchoMode(QLineEdit.EchoMode.Normal if hidden else QLineEdit.EchoMode.Password)
        self.reveal_button.set_text("", _("Hide input") if hidden else _("Show input"))
        self.field.setFont(theme.font("mono" if hidden else "body"))
        self.field.setFocus()

    def answer(self) -> PromptAnswer | None:
        """Return what has been entered, or None if the field is empty."""
        if not self.field.text():
            return None
        return PromptAnswer(
            Secret(self.field.text()), self.remember_check.isEnabled() and self.remember_check.isChecked()
        )


class CredentialDialog(SmallDialog):
    """Prompts for a password or passphrase. Show it with `open()`, then call `answer()`."""

    def __init__(
        self,
        question: LoginPrompt,
        profile: Profile | None = None,
        can_share: bool = False,
        parent: QWidget | None = None,
    ) -> None:
        form = CredentialForm(question, can_share)
        icon = Icon("key-round", "text_secondary", 20)
        super().__init__(form.texts.title, question.subject, profile, icon=icon, parent=parent)
        self.form = form
        self.prompt = question
        self.field = form.field
        self.ok_button = button(form.texts.verb, "primary", on_click=self.accept)
        self.cancel_button = button(_("Cancel"), on_click=self.reject)
        self._note = Label("", "caption", "text_secondary", wrap=True)
        self.set_body_and_footer(
            col(form), row(Icon("info", "text_muted"), stretched(self._note), self.cancel_button, self.ok_button)
        )
        self.field.textChanged.connect(self._update)
        self.ok_button.setDefault(True)
        self.field.setFocus()
        self._update()

    def _update(self) -> None:
        missing = not self.field.text()
        hint = self.form.texts.empty_field_hint
        self._note.set_text(hint if missing else privacy_note(self.prompt.kind))
        self.ok_button.set_enabled(not missing, disabled_reason=hint)

    def answer(self) -> PromptAnswer | None:
        """Return the entered answer, or None if the dialog was not accepted."""
        return self.form.answer() if self.result() == QDialog.DialogCode.Accepted else None
