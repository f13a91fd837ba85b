"""The details of the selected row of a section, together with the actions on that row."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import partial
from typing import NamedTuple

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.core.i18n import _
from nasclustergui.ui.pages.detail_page import DetailsPane
from nasclustergui.ui.pages.section import tool_button
from nasclustergui.ui.theme.status_badge import StatusBadge
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Button, CopyableLine, Label, col


class CardAction(NamedTuple):
    """An action on a row: its action ID, text, icon and button style."""

    action: str
    text: str
    icon: str
    kind: str = "normal"


class SelectionCard(DetailsPane):
    """Shows a name, badge, summary, note and a command to copy.

    Attributes:
        buttons: The button of each action, by its ID. The section puts them into its action bar and menus. They are
            disabled while they do not apply to the item.

    Signals:
        action_requested: The action ID of the clicked button.
    """

    action_requested = Signal(str)

    def __init__(self, actions: Sequence[CardAction], parent: QWidget, extra_widgets: Sequence[QWidget] = ()) -> None:
        self._facts = Label("", "caption", "text_muted", wrap=True)
        self.note = Label("", "body", "text_secondary", wrap=True)
        self.command_line = CopyableLine("")
        super().__init__(col(self._facts, self.note, self.command_line, *extra_widgets, FLEXIBLE_SPACE, gap=8))
        self.setParent(parent)
        self.buttons = {
            action: tool_button(text, icon, partial(self.action_requested.emit, action), kind)
            for action, text, icon, kind in actions
        }
        self._disabled_reasons: Mapping[str, str] = {}
        self.clear()

    def relevant_buttons(self) -> list[Button]:
        """Return the buttons that apply to the current item."""
        return [action_button for action, action_button in self.buttons.items() if action in self._disabled_reasons]

    def clear(self) -> None:
        """Hide the card and disable the actions, because no row is selected."""
        self._set_actions({})
        self.hide()

    def show_item(
        self,
        name: str,
        badge: StatusBadge | None,
        summary: str,
        note: str,
        disabled_reason_by_action: Mapping[str, str],
        copyable_command: str = "",
    ) -> None:
        """Show an item. `disabled_reason_by_action` maps each relevant action ID to why it is disabled, or to ""."""
        if badge is None:
            self.set_title(name)
        else:
            self.set_title(name, badge.state, badge.label)
        for widget, text in ((self._facts, summary), (self.note, note), (self.command_line, copyable_command)):
            widget.set_text(text)
            widget.setVisible(bool(text))
        self._set_actions(disabled_reason_by_action)
        self.show()

    def _set_actions(self, disabled_reasons: Mapping[str, str]) -> None:
        self._disabled_reasons = disabled_reasons
        for action, action_button in self.buttons.items():
            reason = disabled_reasons.get(action, _("This does not apply to the selected row."))
            action_button.set_enabled(not reason, reason)
