"""Banners for ongoing conditions, shown at the top of a page until the condition ends."""

from collections.abc import Sequence

from PySide6.QtCore import Qt, Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.core.events import Problem
from nasclustergui.core.i18n import join_sentences
from nasclustergui.ui.accessibility import announce_to_screen_reader
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.badge import state_icon
from nasclustergui.ui.widgets.buttons import Button
from nasclustergui.ui.widgets.card import Panel
from nasclustergui.ui.widgets.labels import Label
from nasclustergui.ui.widgets.layout import col, row, stretched


class Banner(Panel):
    """A status icon, title, text and buttons. Update it with `set_message` and hide it when the condition ends."""

    def __init__(self, state: str, title: str, text: str = "", buttons: Sequence[QWidget] = ()) -> None:
        super().__init__(fill=_fill_role(state), radius=8)
        self._icon = state_icon(state)
        self._title = Label(title, "strong", wrap=True)
        self._text = Label(text, "body", "text_secondary", wrap=True)
        self._text.setVisible(bool(text))
        texts = col(self._title, self._text, gap=2)
        self._row = row(self._icon, stretched(texts), *buttons, gap=10, margins=(14, 10, 12, 10))
        self._buttons = list(buttons)
        self.setLayout(self._row)
        for item in (self._icon, *buttons):
            self._row.setAlignment(item, Qt.AlignmentFlag.AlignVCenter)
        self.state = state
        self.setAccessibleName(f"{title} {text}".strip())

    def title(self) -> str:
        return self._title.text()

    def set_message(self, state: str, title: str, text: str = "") -> None:
        """Change the message. Screen readers are told of a new title or state, but not of changes to `text`."""
        should_announce = (state, title) != (self.state, self._title.text())
        self.state = state
        self._icon.set_state(state)
        self._title.set_text(title)
        self._text.set_text(text)
        self._text.setVisible(bool(text))
        self.set_colors(fill=_fill_role(state))
        self.setAccessibleName(f"{title} {text}".strip())
        if should_announce:
            announce_to_screen_reader(self)

    def set_buttons(self, buttons: Sequence[QWidget]) -> None:
        """Replace the buttons. The old ones are detached, not deleted."""
        for old in self._buttons:
            self._row.removeWidget(old)
            old.hide()
            old.setParent(None)
        self._buttons = list(buttons)
        for button in buttons:
            self._row.addWidget(button)
            self._row.setAlignment(button, Qt.AlignmentFlag.AlignVCenter)
            button.show()


class ProblemBanner(Banner):
    """Shows a problem that affects a whole page, with its action button. Hidden while there is no problem.

    Signals:
        action_requested: Carries the action ID of the button.
    """

    action_requested = Signal(str)

    def __init__(self, *buttons: QWidget) -> None:
        """`buttons` are placed before the action button."""
        self.problem: Problem | None = None
        self._action_button = Button("", small=True, on_click=self._on_action)
        super().__init__("info", title="", text="", buttons=[*buttons, self._action_button])
        self.hide()

    def show_problem(self, problem: Problem | None) -> None:
        self.problem = problem
        self.setVisible(problem is not None)
        self._action_button.setVisible(problem is not None and problem.action is not None)
        if problem is not None and problem.action is not None:
            self._action_button.set_text(problem.action.label)
        self.update_message()

    def update_message(self) -> None:
        """Display the current problem and its advice on what to do. Subclasses may add details."""
        if (problem := self.problem) is not None:
            self.set_message(
                problem.severity.name.lower(), problem.title, join_sentences(problem.text, *problem.advice)
            )

    def _on_action(self) -> None:
        if self.problem is not None and self.problem.action is not None:
            self.action_requested.emit(self.problem.action.command)


def _fill_role(state: str) -> str:
    return "inset" if state == "info" else theme.tint_role(state)
