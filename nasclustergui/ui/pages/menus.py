"""Grouped menus. One description serves both a row's context menu and the visible "Actions" button."""

from collections.abc import Callable, Iterable, Sequence
from typing import NamedTuple

from PySide6.QtGui import QGuiApplication
from PySide6.QtWidgets import QMenu, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.ui.tables.tree import Tree
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.buttons import Button


class MenuEntry(NamedTuple):
    """An item of a menu.

    Attributes:
        icon: The name of a Lucide icon, or "" for none.
        disabled_reason: Why the item is disabled, shown as its tooltip; empty if it is enabled.
        destructive: Whether it removes something. Such items are red and come last, in a group of their own.
    """

    icon: str
    text: str
    callback: Callable[[], object]
    disabled_reason: str = ""
    destructive: bool = False


class Submenu(NamedTuple):
    """An item that opens a further menu. It is left out if it has no entries."""

    icon: str
    text: str
    entries: Sequence[MenuEntry | Button]


MenuItem = MenuEntry | Submenu | Button  # An item copies a button's text, icon, state and action
MenuGroups = Iterable[Iterable[MenuItem]]


class ActionsButton(Button):
    """A button with a menu, which is filled from `groups` each time it opens."""

    def __init__(self, groups: Callable[[], MenuGroups], text: str = "", small: bool = True) -> None:
        super().__init__(text or _("Actions"), small=small, has_menu=True)
        self._groups = groups
        self._menu = QMenu(self)
        self._menu.aboutToShow.connect(self.filled_menu)
        self.setMenu(self._menu)

    def filled_menu(self) -> QMenu:
        """Bring the menu up to date and return it."""
        fill_menu(self._menu, self._groups())
        return self._menu


def build_menu(groups: MenuGroups, parent: QWidget | None = None) -> QMenu:
    """Build a menu with a separator between the groups."""
    menu = QMenu(parent)
    fill_menu(menu, groups)
    return menu


def build_row_menu(tree: Tree, groups: MenuGroups) -> QMenu:
    """Build a row's context menu from these groups and "Copy row"."""
    copy = MenuEntry("copy", _("Copy row"), lambda: QGuiApplication.clipboard().setText(tree.selection_as_text()))
    return build_menu([*groups, [copy]], tree)


def fill_menu(menu: QMenu, groups: MenuGroups) -> None:
    """Replace the menu's items. Destructive ones move to the end, and empty groups are left out."""
    menu.clear()
    for submenu in menu.children():
        if isinstance(submenu, QMenu):
            submenu.deleteLater()
    menu.setToolTipsVisible(True)
    listed = [[item for item in group if not isinstance(item, Submenu) or item.entries] for group in groups]
    harmless = [[item for item in group if not _is_destructive(item)] for group in listed]
    destructive = [item for group in listed for item in group if _is_destructive(item)]
    for group in (*harmless, destructive):
        if group and not menu.isEmpty():
            menu.addSeparator()
        for item in group:
            _add_item(menu, item)


def _is_destructive(item: MenuItem) -> bool:
    if isinstance(item, Button):
        return item.is_destructive
    return isinstance(item, MenuEntry) and item.destructive


def _add_item(menu: QMenu, item: MenuItem) -> None:
    if isinstance(item, Submenu):
        submenu = build_menu([item.entries], menu)
        submenu.setTitle(item.text)
        if item.icon:
            submenu.setIcon(theme.icon(item.icon))
        menu.addMenu(submenu)
        return
    entry = _entry_for(item) if isinstance(item, Button) else item
    action = menu.addAction(entry.text)
    action.triggered.connect(lambda: entry.callback())
    if entry.icon:
        action.setIcon(theme.icon(entry.icon, "critical" if entry.destructive else "text_secondary"))
    action.setEnabled(not entry.disabled_reason)
    action.setToolTip(entry.disabled_reason)
    if entry.destructive:
        action.setProperty("kind", "danger-quiet")
    if isinstance(item, Button) and item.menu() is not None:
        action.setMenu(item.menu())


def _entry_for(button: Button) -> MenuEntry:
    text = button.text() or button.accessibleName()
    return MenuEntry(
        icon=button.icon_name,
        text=text,
        callback=button.click,
        disabled_reason="" if button.isEnabled() else button.toolTip() or text,
        destructive=_is_destructive(button),
    )
