"""The bar above a table that holds the actions on its rows."""

from collections.abc import Callable, Sequence

from PySide6.QtWidgets import QSizePolicy, QWidget

from nasclustergui.ui.pages.menus import ActionsButton, MenuGroups
from nasclustergui.ui.widgets.buttons import Button, OverflowButtonRow
from nasclustergui.ui.widgets.card import Separator
from nasclustergui.ui.widgets.labels import ElidedLabel
from nasclustergui.ui.widgets.layout import FLEXIBLE_SPACE, col, row


def buttons_and_menu(
    buttons: Sequence[Button], menu: Callable[[], MenuGroups] | None
) -> tuple[OverflowButtonRow, ActionsButton | None]:
    """Build a row of buttons and its "Actions" button, whose menu also gets the destructive buttons that it lacks."""
    if menu is None:
        return OverflowButtonRow(buttons), None
    button_row = OverflowButtonRow(buttons, lists_destructive=False)

    def groups() -> MenuGroups:
        listed = [list(group) for group in menu()]
        texts = {item.text() if isinstance(item, Button) else item.text for group in listed for item in group}
        return [*listed, [button for button in button_row.destructive_buttons() if button.text() not in texts]]

    return button_row, ActionsButton(groups)


class ActionBar(QWidget):
    """Controls and a status text on the left; buttons and the "Actions" menu on the right.

    Disable a button that does not apply instead of hiding it, so that the others stay in place. A destructive button
    is never shown: it becomes the last entry of a menu.

    Attributes:
        buttons: The row of buttons.
        actions_button: Opens the menu; None if there is no menu.
    """

    def __init__(
        self,
        buttons: Sequence[Button] = (),
        menu: Callable[[], MenuGroups] | None = None,
        left_widgets: Sequence[QWidget] = (),
    ) -> None:
        """`menu` returns the groups of the "Actions" menu. The `left_widgets` come before the status text."""
        super().__init__()
        self.buttons, self.actions_button = buttons_and_menu(buttons, menu)
        self._status = ElidedLabel("", "caption", "text_secondary")
        self._separator = Separator()
        # The stretch keeps the buttons on the right, however short the status is
        self._row = row(*left_widgets, self._status, FLEXIBLE_SPACE, self.buttons, gap=8, margins=(12, 8, 12, 8))
        if self.actions_button is not None:
            self._row.addWidget(self.actions_button)
        self.setLayout(col(self._row, self._separator, gap=0))
        self.setSizePolicy(QSizePolicy.Policy.Preferred, QSizePolicy.Policy.Minimum)

    def set_status(self, text: str) -> None:
        self._status.set_text(text)

    def status(self) -> str:
        return self._status.text()

    def remove_frame(self) -> None:
        """Drop the margins and the line below, because the bar becomes part of another row."""
        self._row.setContentsMargins(4, 0, 0, 0)
        self._separator.hide()
