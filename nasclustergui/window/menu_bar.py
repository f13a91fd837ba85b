"""The menu bar, which also provides the window's shortcuts. On macOS it is the native one."""

from PySide6.QtCore import Qt
from PySide6.QtGui import QAction, QKeySequence
from PySide6.QtWidgets import QMenu, QMenuBar

from nasclustergui.core.i18n import _
from nasclustergui.ui.theme import manager as theme
from nasclustergui.window.commands import WindowCommand, window_menus
from nasclustergui.window.main_window import MainWindow


class MenuBar(QMenuBar):
    """Adds itself to the window, and keeps its entries in step with the open cluster.

    Attributes:
        menus: The groups of commands in each menu, by its title.
        command_actions: The action of each command.
    """

    def __init__(self, window: MainWindow) -> None:
        super().__init__(window)
        self._window = window
        self.setAccessibleName(_("Menu bar"))
        self.menus = window_menus(window)
        self.command_actions: dict[WindowCommand, QAction] = {}
        mnemonics: set[str] = set()
        for title, groups in self.menus.items():
            menu = QMenu(_with_mnemonic(title, mnemonics), self)
            menu.menuAction().setMenuRole(QAction.MenuRole.NoRole)
            menu.setToolTipsVisible(True)
            self.addMenu(menu)
            for group in groups:
                if not menu.isEmpty():
                    menu.addSeparator()
                menu.addActions([self._create_action(command) for command in group])
        window.set_menu_bar(self)
        window.navigation_changed.connect(self._update_actions)
        window.shortcuts_requested.connect(self._show_shortcuts)
        self._update_actions()

    def _create_action(self, command: WindowCommand) -> QAction:
        action = QAction(command.title.replace("&", "&&"), self)
        if command.icon:
            action.setIcon(theme.icon(command.icon))
        action.setMenuRole(command.role)
        action.setShortcuts([QKeySequence(keys) for keys in command.shortcuts])
        action.setAutoRepeat(False)
        if command.widget_handles_shortcut:
            action.setShortcutContext(Qt.ShortcutContext.WidgetShortcut)
        action.triggered.connect(lambda: command.run())
        self.command_actions[command] = action
        return action

    def _update_actions(self) -> None:
        window = self._window
        for command, action in self.command_actions.items():
            reason = command.unavailable_reason(window)
            action.setEnabled(not reason)
            action.setToolTip(reason)
            if command.page_id:
                action.setVisible(window.profile is None or window.is_page_listed(command.page_id))
            else:
                action.setVisible(command.applies_to(window))

    def _show_shortcuts(self) -> None:
        from nasclustergui.window.shortcuts_dialog import ShortcutsDialog

        dialog = ShortcutsDialog(self._window)
        dialog.finished.connect(dialog.deleteLater)
        dialog.open()


def _with_mnemonic(title: str, taken: set[str]) -> str:
    """Mark the first letter that no other menu uses as the Alt key of this one, and add it to `taken`."""
    for position, letter in enumerate(title):
        if letter.isalpha() and letter.lower() not in taken:
            taken.add(letter.lower())
            return f"{title[:position]}&{title[position:]}"
    return title
