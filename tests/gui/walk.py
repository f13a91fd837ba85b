"""Walk through a window, trying every tab, button and menu, and inspect everything that appears."""

import re
from collections.abc import Callable, Iterator

from PySide6.QtCore import Qt
from PySide6.QtWidgets import QAbstractButton, QApplication, QDialog, QMenu, QTabBar, QWidget
from shiboken6 import isValid

from nasclustergui.ui.pages.tab_row import TabRow
from nasclustergui.ui.pages.view_switcher import ViewSwitcher
from nasclustergui.ui.search.palette import SearchPalette
from nasclustergui.ui.widgets.parts import Tree
from nasclustergui.window.main_window import MainWindow

DATA = re.compile(r"\S*\d\S*")  # words that name one of many similar things, such as node1 or 10.0.0.1
MAX_ROWS = 12  # rows tried per table
_DIRECT = Qt.FindChildOption.FindDirectChildrenOnly


class Walk:
    """Visits everything that can be reached in the main window.

    `inspect` is called with each newly shown window and the path that led to it; `settle` waits for the window to be
    ready.

    Attributes:
        reopen: Brings back a view of a page that an action has left.
        dialogs: The classes of the dialogs that were opened.
    """

    def __init__(
        self, frame: MainWindow, inspect: Callable[[QWidget, str], object], settle: Callable[[], object]
    ) -> None:
        self.frame = frame
        self.inspect = inspect
        self.settle = settle
        self.reopen: Callable[[], object] = bool
        self.dialogs: set[type[QWidget]] = set()
        self._open_windows: list[QWidget] = []  # the stack of open windows
        self._bars: set[QTabBar] = set()
        self._switchers: set[ViewSwitcher] = set()
        self._triggered: set[tuple[str, str, str]] = set()

    def visit_all_pages(self) -> None:
        for name in self.frame.pages:
            self.frame.show_page(name)
            self._visit(self.frame, name)

    def _visit(self, window: QWidget, path: str) -> None:
        self.settle()
        self.inspect(window, path)
        for bar in self._new_bars(window):
            self._bars.add(bar)
            for n in range(bar.count()):
                if not bar.isVisible():
                    self.reopen()
                if is_offered(bar, n) and bar.isTabEnabled(n):
                    bar.setCurrentIndex(n)
                    self._visit(window, f"{path} › {bar.tabText(n)}")
        for switcher in [found for found in visible_widgets(window, ViewSwitcher) if found not in self._switchers]:
            self._switchers.add(switcher)
            for n in range(switcher.selector.count()):
                if isValid(switcher) and switcher.isVisible():
                    switcher.selector.setCurrentIndex(n)
                    self._visit(window, f"{path} › {switcher.selector.itemText(n)}")
        if window is self.frame:
            self._try_all(path)

    def _new_bars(self, window: QWidget) -> list[QTabBar]:
        return [bar for bar in visible_widgets(window, QTabBar) if bar not in self._bars]

    def _try_all(self, path: str) -> None:
        self._press_all(path)
        for tree in list(visible_widgets(self.frame, Tree)):
            if isValid(tree) and self._is_new("rows", tree, tree.accessibleName()):
                for key in _rows(tree):
                    self._try_row(tree, key, f"{path} › {tree.accessibleName()} › {key}")

    def _press_all(self, path: str) -> None:
        page = self.frame._current_page_id
        while (button := self._untried()) is not None:
            self._press(button, f"{path} › {_name(button)}")
            self.frame.show_page(page)

    def _try_row(self, tree: Tree, key: str, path: str) -> None:
        page = self.frame._current_page_id
        if not isValid(tree) or not tree.isVisible() or not tree.select_key(key):  # an earlier action navigated away
            return
        self.settle()
        self._press_all(path)
        row = tree.current_row() if isValid(tree) else None
        if row is None:
            return
        if tree._build_menu is not None and (menu := tree._build_menu(row)) is not None:
            self._trigger_all(menu, path)
        if isValid(tree):
            tree.row_activated.emit(key)
            self.visit_opened(path)
        self.frame.show_page(page)

    def _untried(self) -> QAbstractButton | None:
        buttons = (button for button in visible_widgets(self.frame, QAbstractButton) if button.isEnabled())
        return next((button for button in buttons if self._is_new("button", button, _name(button))), None)

    def _is_new(self, kind: str, widget: QWidget, name: str) -> bool:
        """Return whether nothing similar has been tried yet, and mark it as tried."""
        key = (kind, owner(widget), DATA.sub("", name))
        new = key not in self._triggered
        self._triggered.add(key)
        return new

    def _press(self, button: QAbstractButton, path: str) -> None:
        menu = getattr(button, "menu", bool)()
        if menu:
            self._trigger_all(menu, path)
        else:
            button.click()
            self.visit_opened(path)

    def _trigger_all(self, menu: QMenu, path: str) -> None:
        menu.aboutToShow.emit()
        self.inspect(menu, path)
        for action in menu.actions():
            if action.isSeparator() or not action.isEnabled():
                continue
            if (inner := action.menu()) is not None:
                self._trigger_all(inner, f"{path} › {action.text()}")
            elif self._is_new("action", menu, action.text()):
                action.trigger()
                self.visit_opened(f"{path} › {action.text()}")

    def visit_opened(self, path: str) -> None:
        """Inspect whatever the last action opened, then close it."""
        self.settle()
        if isinstance(popup := QApplication.activePopupWidget(), QMenu):
            popup.close()
            self._trigger_all(popup, path)
        for palette in visible_widgets(self.frame, SearchPalette):
            self.inspect(self.frame, path)
            palette.dismiss()
        while dialogs := [w for w in QApplication.topLevelWidgets() if self._is_opened(w)]:
            for dialog in dialogs:
                self.dialogs.add(type(dialog))
                self._open_windows.append(dialog)
                self._visit(dialog, path)
                self._continue_in(dialog, path)
                self._open_windows.remove(dialog)
                if isinstance(dialog, QDialog) and isValid(dialog):
                    dialog.reject()
                if isValid(dialog):  # a plain window, or a dialog that asks whether to discard changes
                    dialog.hide()
        if self._new_bars(self.frame):
            self._visit(self.frame, path)

    def _is_opened(self, window: QWidget) -> bool:
        if not window.isVisible() or window is self.frame or window in self._open_windows:
            return False
        return window.windowType() in (Qt.WindowType.Window, Qt.WindowType.Dialog)  # excludes menus and tooltips

    def _continue_in(self, dialog: QWidget, path: str) -> None:
        """Press the dialog's buttons that reveal or open something else."""
        found = (
            button for button in visible_widgets(dialog, QAbstractButton) if button.isEnabled() and _opens_more(button)
        )
        for button in [button for button in found if self._is_new("button", button, _name(button))]:
            if not isValid(dialog):
                return
            dialog.show()
            if not isValid(button) or not button.isVisible() or not button.isEnabled():
                continue  # an earlier button changed the dialog
            name = _name(button)
            self._press(button, f"{path} › {name}")
            if isValid(dialog) and dialog.isVisible():
                self.inspect(dialog, f"{path} › {name}")


def _opens_more(button: QAbstractButton) -> bool:
    """Return whether the button does more than close the dialog."""
    return button.isCheckable() or "…" in button.text() or getattr(button, "menu", bool)() is not None


def visible_widgets[W: QWidget](window: QWidget, kind: type[W]) -> Iterator[W]:
    """Yield the visible widgets of a type, including the window itself. Deleted windows yield nothing."""
    left = [window]
    while left:
        if not isValid(widget := left.pop()):
            continue
        if isinstance(widget, kind):
            yield widget
        # direct children only, because most descendants are on hidden pages
        inner = widget.findChildren(QWidget, options=_DIRECT)
        left += [child for child in reversed(inner) if child.isVisible() and not child.isWindow()]


def is_offered(bar: QTabBar, index: int) -> bool:
    """Return whether a tab is in the row or in its "More" menu, or in another group."""
    if bar.property("secondary"):
        return True
    parent = bar.parentWidget()
    return bar.isTabVisible(index) or (isinstance(parent, TabRow) and index in parent.overflowed)


def _rows(tree: Tree) -> list[str]:
    """Return the keys of the first rows, including child rows."""
    keys = []
    index = tree.model().index(0, 0)
    while index.isValid() and len(keys) < MAX_ROWS:
        keys.append(tree.tree_model.key(index))
        index = tree.indexBelow(index)
    return keys


def owner(widget: QWidget) -> str:
    """Return the name of the class that owns the widget. Toolkit widgets belong to their user."""
    above: QWidget | None = widget
    while above is not None:
        module = type(above).__module__
        if module.startswith("nasclustergui.") and not module.startswith("nasclustergui.ui."):
            return type(above).__name__
        above = above.parentWidget()
    return ""


def _name(button: QAbstractButton) -> str:
    return button.text() or button.accessibleName()
