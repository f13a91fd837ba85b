"""Goes everywhere in a window, as somebody who tries each tab, button and menu, and looks at all that appears."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from typing import TypeVar

from PySide6.QtCore import Qt
from PySide6.QtWidgets import QAbstractButton, QApplication, QDialog, QMenu, QTabBar, QWidget
from shiboken6 import isValid

from nasclustergui.ui.parts import Tree
from nasclustergui.window.frame import Frame

DATA = re.compile(r"\S*\d\S*")  # one of several: node1, 10.0.0.1
MOST = 12  # rows of a table that are tried
W = TypeVar("W", bound=QWidget)
_DIRECT = Qt.FindChildOption.FindDirectChildrenOnly


class Walk:
    """`look` is called with a window and the way to what it shows, whenever that is new; `settle` waits for it.

    Attributes:
        reopen: brings back a view of a page that was left by what was tried in it. dialogs: classes of those opened.
    """

    def __init__(self, frame: Frame, look: Callable[[QWidget, str], object], settle: Callable[[], object]) -> None:
        self.frame, self.look, self.settle = frame, look, settle
        self.reopen: Callable[[], object] = bool
        self.dialogs: set[type[QWidget]] = set()
        self._looked_at: list[QWidget] = []  # windows, each opened from the one before
        self._bars: set[QTabBar] = set()
        self._tried: set[tuple[str, str, str]] = set()

    def everywhere(self) -> None:
        for name in self.frame.pages:
            self.frame.show_page(name)
            self._place(self.frame, name)

    def _place(self, window: QWidget, way: str) -> None:
        self.settle()
        self.look(window, way)
        for bar in self._new_bars(window):
            self._bars.add(bar)
            for n in range(bar.count()):
                if not bar.isVisible():
                    self.reopen()
                if bar.isTabVisible(n) and bar.isTabEnabled(n):
                    bar.setCurrentIndex(n)
                    self._place(window, f"{way} › {bar.tabText(n)}")
        if window is self.frame:
            self._try_all(way)

    def _new_bars(self, window: QWidget) -> list[QTabBar]:
        return [bar for bar in seen(window, QTabBar) if bar not in self._bars]

    def _try_all(self, way: str) -> None:
        self._press_all(way)
        for tree in list(seen(self.frame, Tree)):
            if isValid(tree) and self._is_new("rows", tree, tree.accessibleName()):
                for key in _rows(tree):
                    self._try_row(tree, key, f"{way} › {tree.accessibleName()} › {key}")

    def _press_all(self, way: str) -> None:
        page = self.frame._shown
        while (button := self._untried()) is not None:
            self._press(button, f"{way} › {_name(button)}")
            self.frame.show_page(page)

    def _try_row(self, tree: Tree, key: str, way: str) -> None:
        page = self.frame._shown
        if not isValid(tree) or not tree.isVisible() or not tree.select_key(key):  # something led elsewhere
            return
        self.settle()
        self._press_all(way)
        row = tree.current_row() if isValid(tree) else None
        if row is None:
            return
        if tree._menu is not None and (menu := tree._menu(row)) is not None:
            self._choose_all(menu, way)
        if isValid(tree):
            tree.row_activated.emit(key)
            self.see(way)
        self.frame.show_page(page)

    def _untried(self) -> QAbstractButton | None:
        buttons = (button for button in seen(self.frame, QAbstractButton) if button.isEnabled())
        return next((button for button in buttons if self._is_new("button", button, _name(button))), None)

    def _is_new(self, kind: str, widget: QWidget, name: str) -> bool:
        """Whether nothing like it was tried before; from here on it was."""
        key = (kind, owner(widget), DATA.sub("", name))
        new = key not in self._tried
        self._tried.add(key)
        return new

    def _press(self, button: QAbstractButton, way: str) -> None:
        menu = getattr(button, "menu", bool)()
        if menu:
            self._choose_all(menu, way)
        else:
            button.click()
            self.see(way)

    def _choose_all(self, menu: QMenu, way: str) -> None:
        menu.aboutToShow.emit()
        self.look(menu, way)
        for action in menu.actions():
            if action.isSeparator() or not action.isEnabled():
                continue
            if (inner := action.menu()) is not None:
                self._choose_all(inner, f"{way} › {action.text()}")
            elif self._is_new("action", menu, action.text()):
                action.trigger()
                self.see(f"{way} › {action.text()}")

    def see(self, way: str) -> None:
        """Look at what that opened, and close it."""
        self.settle()
        if isinstance(popup := QApplication.activePopupWidget(), QMenu):
            popup.close()
            self._choose_all(popup, way)
        while dialogs := [w for w in QApplication.topLevelWidgets() if self._is_opened(w)]:
            for dialog in dialogs:
                self.dialogs.add(type(dialog))
                self._looked_at.append(dialog)
                self._place(dialog, way)
                self._go_on(dialog, way)
                self._looked_at.remove(dialog)
                if isinstance(dialog, QDialog) and isValid(dialog):
                    dialog.reject()
                if isValid(dialog):  # a window, or it asks whether to discard what was tried
                    dialog.hide()
        if self._new_bars(self.frame):
            self._place(self.frame, way)

    def _is_opened(self, window: QWidget) -> bool:
        if not window.isVisible() or window is self.frame or window in self._looked_at:
            return False
        return window.windowType() in (Qt.WindowType.Window, Qt.WindowType.Dialog)  # neither menu nor tool tip

    def _go_on(self, dialog: QWidget, way: str) -> None:
        """To what else it can show, and what it leads to."""
        found = (button for button in seen(dialog, QAbstractButton) if button.isEnabled() and _leads_on(button))
        for button in [button for button in found if self._is_new("button", button, _name(button))]:
            if not isValid(dialog):
                return
            dialog.show()
            if not isValid(button) or not button.isVisible() or not button.isEnabled():
                continue  # another one changed that
            name = _name(button)
            self._press(button, f"{way} › {name}")
            if isValid(dialog) and dialog.isVisible():
                self.look(dialog, f"{way} › {name}")


def _leads_on(button: QAbstractButton) -> bool:
    """It doesn't only close the dialog."""
    return button.isCheckable() or "…" in button.text() or getattr(button, "menu", bool)() is not None


def seen(window: QWidget, kind: type[W]) -> Iterator[W]:
    """Widgets of that kind in sight, the window itself too; none of a window that has closed itself."""
    left = [window]
    while left:
        if not isValid(widget := left.pop()):
            continue
        if isinstance(widget, kind):
            yield widget
        inner = widget.findChildren(QWidget, options=_DIRECT)  # most of all the others are on other pages
        left += [child for child in reversed(inner) if child.isVisible() and not child.isWindow()]


def _rows(tree: Tree) -> list[str]:
    """Some of them, those below others too."""
    keys, index = [], tree.model().index(0, 0)
    while index.isValid() and len(keys) < MOST:
        keys.append(tree.rows.key(index))
        index = tree.indexBelow(index)
    return keys


def owner(widget: QWidget) -> str:
    """The part of the program that it belongs to; what is of the toolkit belongs to whoever uses it."""
    above: QWidget | None = widget
    while above is not None:
        module = type(above).__module__
        if module.startswith("nasclustergui.") and not module.startswith("nasclustergui.ui."):
            return type(above).__name__
        above = above.parentWidget()
    return ""


def _name(button: QAbstractButton) -> str:
    return button.text() or button.accessibleName()
