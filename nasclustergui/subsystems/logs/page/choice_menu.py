"""A drop-down list in which several items can be selected."""

from collections.abc import Iterable

from PySide6.QtCore import QSignalBlocker, Signal
from PySide6.QtGui import QAction
from PySide6.QtWidgets import QComboBox, QMenu

from nasclustergui.core.i18n import ngettext


class MultiSelectBox(QComboBox):
    """Looks like any other drop-down list, but opens a menu of checkable items. The first item selects all.

    Signals:
        changed: The selection has changed.
    """

    changed = Signal()

    def __init__(self, all_text: str, name: str) -> None:
        super().__init__()
        self.addItem(all_text)
        self.setAccessibleName(name)
        self.setToolTip(name)
        self.setSizeAdjustPolicy(QComboBox.SizeAdjustPolicy.AdjustToContents)
        self._all_text = all_text
        self._menu = QMenu(self)
        self._actions: dict[str, QAction] = {}
        self._submenus: dict[str, QMenu] = {}
        self._menu.addAction(all_text, lambda: self.select(()))
        self._menu.addSeparator()

    def showPopup(self) -> None:
        self._menu.popup(self.mapToGlobal(self.rect().bottomLeft()))
        self.hidePopup()  # Releases the pressed look of the box

    def add_items(self, items: Iterable[tuple[str, str]], submenu: str = "") -> None:
        """Add (ID, text) items, optionally in a submenu. The selection is kept."""
        menu = self._menu
        if submenu:
            menu = self._submenus.get(submenu) or self._submenus.setdefault(submenu, self._menu.addMenu(submenu))
        for item_id, text in items:
            if item_id not in self._actions:
                action = self._actions[item_id] = menu.addAction(text)
                action.setCheckable(True)
                action.toggled.connect(lambda _on: self._on_toggled())

    def selected(self) -> tuple[str, ...]:
        """Return the selected IDs. An empty selection means all."""
        return tuple(item_id for item_id, action in self._actions.items() if action.isChecked())

    def select(self, items: Iterable[str]) -> None:
        """Select exactly these IDs."""
        wanted = set(items)
        before = self.selected()
        for item_id, action in self._actions.items():
            with QSignalBlocker(action):
                action.setChecked(item_id in wanted)
        if before != self.selected():
            self._on_toggled()

    def _on_toggled(self) -> None:
        selected = self.selected()
        text = self._all_text
        if len(selected) == 1:
            text = self._actions[selected[0]].text()
        elif selected:
            text = ngettext("{n} selected", "{n} selected", len(selected)).format(n=len(selected))
        self.setItemText(0, text)
        self.changed.emit()
