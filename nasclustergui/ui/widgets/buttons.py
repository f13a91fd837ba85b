"""Buttons styled by risk, and button rows that overflow into a "More" menu."""

from collections.abc import Callable, Sequence

from PySide6.QtCore import QEvent, QSize
from PySide6.QtGui import QIcon, QResizeEvent
from PySide6.QtWidgets import QMenu, QPushButton, QSizePolicy, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.style_buttons import BUTTON_COLORS

_GAP = 8  # Between buttons in a row


class Button(QPushButton):
    """A button as wide as its text. `kind` is normal, primary, danger, caution, danger-quiet, quiet or link.

    A button without text needs a `tip`, which also serves as its accessible name. `has_menu` adds a drop-down arrow.
    """

    def __init__(
        self,
        text: str,
        kind: str = "normal",
        icon: str = "",
        small: bool = False,
        has_menu: bool = False,
        tip: str = "",
        on_click: Callable[[], object] | None = None,
    ) -> None:
        super().__init__(text)
        self._tip = tip
        self.setProperty("small", small)
        self.setProperty("menu", has_menu)
        self.setAutoDefault(False)
        self.setSizePolicy(QSizePolicy.Policy.Fixed, QSizePolicy.Policy.Fixed)
        self.set_kind(kind)
        self.set_icon(icon)
        self._update_accessibility()
        self.restyle()
        if on_click is not None:
            self.clicked.connect(lambda: on_click())

    def restyle(self) -> None:
        self.setFont(theme.font("label" if self.property("small") else "medium"))

    @property
    def kind(self) -> str:
        return str(self.property("kind"))

    @property
    def is_destructive(self) -> bool:
        return self.kind.startswith("danger")

    @property
    def icon_name(self) -> str:
        """The name of the Lucide icon, or "" for none."""
        return str(self.property("iconName") or "")

    def set_kind(self, kind: str) -> None:
        if kind not in BUTTON_COLORS:
            raise KeyError(kind)
        self.setProperty("kind", kind)
        self.update()

    def set_icon(self, name: str) -> None:
        """Change the icon; "" removes it."""
        if name != self.icon_name:
            self.setProperty("iconName", name)
            self.setIcon(theme.icon(name) if name else QIcon())

    def set_text(self, text: str, tip: str | None = None) -> None:
        tip = self._tip if tip is None else tip
        if (text, tip) != (self.text(), self._tip):
            self._tip = tip
            self.setText(text)
            self._update_accessibility()

    def set_enabled(self, enabled: bool, disabled_reason: str = "") -> None:
        self.setEnabled(enabled)
        self.setToolTip(disabled_reason if not enabled and disabled_reason else self._tip)

    def _update_accessibility(self) -> None:
        self.setToolTip(self._tip)
        self.setAccessibleName(self.text() or self._tip)
        self.setAccessibleDescription(self._tip if self.text() else "")


button = Button  # Lower-case alias to match `row` and `col` in layout code


class OverflowButtonRow(QWidget):
    """A right-aligned row of buttons that moves those that do not fit into a "More" menu.

    Destructive buttons are always in the menu, so that they never stand out. The others overflow from the right, and
    the primary button last. To hide a button, use `set_button_available` instead of `hide`.
    """

    def __init__(self, buttons: Sequence[Button] = (), small: bool = True, lists_destructive: bool = True) -> None:
        """Without `lists_destructive`, the caller offers `destructive_buttons` in a menu of its own."""
        super().__init__()
        self._lists_destructive = lists_destructive
        self._buttons: list[Button] = []
        self._unavailable_buttons: set[Button] = set()
        self.overflowed: list[Button] = []  # The buttons that are currently in the menu
        self._more_button = Button("", "quiet", "ellipsis", small=small, tip=_("More"))
        self._more_button.setParent(self)
        self._menu = QMenu(self)
        self._menu.aboutToShow.connect(self._fill_menu)
        self._more_button.clicked.connect(
            lambda: self._menu.popup(self._more_button.mapToGlobal(self._more_button.rect().bottomLeft()))
        )
        self.setSizePolicy(QSizePolicy.Policy.Preferred, QSizePolicy.Policy.Fixed)
        self.set_buttons(buttons)

    def set_buttons(self, buttons: Sequence[Button]) -> None:
        """Replace the buttons. The old ones are hidden and detached, not deleted."""
        for old in self._buttons:
            if old not in buttons:
                old.hide()
                old.setParent(None)
        self._buttons = list(buttons)
        self._unavailable_buttons = set()
        for new in buttons:
            new.setParent(self)
        self._more_button.raise_()
        self.restyle()

    def set_button_available(self, button: Button, present: bool) -> None:
        """Show or hide a button that does not always apply."""
        if present == (button in self._unavailable_buttons):
            self._unavailable_buttons.symmetric_difference_update({button})
            self.restyle()

    def restyle(self) -> None:
        self.updateGeometry()
        self._lay_out()

    def event(self, event: QEvent) -> bool:
        """Lay out again when a child's size hint changes."""
        if event.type() == QEvent.Type.LayoutRequest:
            self.restyle()
        return super().event(event)

    def present_buttons(self) -> list[Button]:
        """Return the buttons that have not been hidden with `set_button_available`."""
        return [item for item in self._buttons if item not in self._unavailable_buttons]

    def destructive_buttons(self) -> list[Button]:
        return [item for item in self.present_buttons() if item.is_destructive]

    def _harmless_buttons(self) -> list[Button]:
        return [item for item in self.present_buttons() if not item.is_destructive]

    def _always_in_menu(self) -> list[Button]:
        return self.destructive_buttons() if self._lists_destructive else []

    def _width(self, buttons: Sequence[QWidget]) -> int:
        return sum(item.sizeHint().width() for item in buttons) + _GAP * max(0, len(buttons) - 1)

    def sizeHint(self) -> QSize:
        height = max(
            (item.sizeHint().height() for item in self._buttons), default=self._more_button.sizeHint().height()
        )
        more = [self._more_button] if self._always_in_menu() else []
        return QSize(self._width([*self._harmless_buttons(), *more]), height)

    def minimumSizeHint(self) -> QSize:
        """Return the size of the "More" button plus the primary button, if any."""
        kept: list[QWidget] = [item for item in self.present_buttons() if item.kind == "primary"]
        if len(self._harmless_buttons()) > len(kept) or self._always_in_menu():
            kept.append(self._more_button)
        return QSize(self._width(kept), self.sizeHint().height())

    def resizeEvent(self, event: QResizeEvent) -> None:
        super().resizeEvent(event)
        self._lay_out()

    def _lay_out(self) -> None:
        present = self._harmless_buttons()
        order = sorted(range(len(present)), key=lambda i: _overflow_rank(present[i], i))
        kept = list(present)
        folded = self._always_in_menu()
        for i in order:
            more: list[QWidget] = [self._more_button] if folded else []
            if self._width([*kept, *more]) <= self.width():
                break
            kept.remove(present[i])
            folded.append(present[i])
        self.overflowed = [item for item in self._buttons if item in folded]
        self._more_button.setVisible(bool(folded))
        x = self.width() - self._width([*kept, self._more_button] if folded else kept)
        for item in self._buttons:
            item.setVisible(item in kept)
        for item in [*kept, self._more_button] if folded else kept:
            hint = item.sizeHint()
            item.setGeometry(x, (self.height() - hint.height()) // 2, hint.width(), hint.height())
            x += hint.width() + _GAP

    def _fill_menu(self) -> None:
        self._menu.clear()
        plain = [item for item in self.overflowed if not item.is_destructive]
        danger = [item for item in self.overflowed if item.is_destructive]
        for group in (plain, danger):
            if group and not self._menu.isEmpty():
                self._menu.addSeparator()
            for item in group:
                self._add_action(item)

    def _add_action(self, item: Button) -> None:
        text = item.text() or item.accessibleName()
        action = self._menu.addAction(text)
        if item.icon_name:
            action.setIcon(theme.icon(item.icon_name, "critical" if item.is_destructive else "text_secondary"))
        action.setEnabled(item.isEnabled())
        action.setToolTip(item.toolTip())
        action.setProperty("kind", item.kind)
        if (submenu := item.menu()) is not None:
            action.setMenu(submenu)
        else:
            action.triggered.connect(item.click)


def _overflow_rank(item: Button, position: int) -> tuple[int, int]:
    return item.kind == "primary", -position
