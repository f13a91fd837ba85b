"""Password prompts that are shown inside the connect dialog."""

from collections.abc import Callable
from functools import partial

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.core.prompts import LoginPrompt, PromptAnswer
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Label, button, col, row, stretched
from nasclustergui.window.credential_prompts import CredentialForm, PromptQueue, can_be_shared, privacy_note


class PromptStep(QWidget):
    """Asks for one secret. Emits `finished` once it has been answered or skipped."""

    finished = Signal(int)

    def __init__(self, question: LoginPrompt) -> None:
        super().__init__()
        self._is_accepted = False
        self.form = CredentialForm(question, can_share=can_be_shared(question))
        self.form.share_check.setChecked(can_be_shared(question) and not question.is_retry)
        self.skip_button = button(_("Skip"), on_click=self.reject)
        note = Label(privacy_note(question.kind), "caption", "text_muted", wrap=True)
        self.setLayout(col(self.form, row(stretched(note), self.skip_button), FLEXIBLE_SPACE, gap=14))

    def accept(self) -> None:
        self._is_accepted = True
        self.finished.emit(1)

    def reject(self) -> None:
        self.finished.emit(0)

    def answer(self) -> PromptAnswer | None:
        return self.form.answer() if self._is_accepted else None


class InlinePrompter(PromptQueue[PromptStep]):
    """Passes each prompt to `show` instead of opening a dialog."""

    def __init__(self, window: QWidget, show: Callable[[LoginPrompt], PromptStep]) -> None:
        super().__init__(window)
        self._show = show

    def open_view(self, question: LoginPrompt, profile: Profile) -> PromptStep:
        prompt_step = self._show(question)
        prompt_step.finished.connect(partial(self._on_finished, prompt_step))
        return prompt_step
