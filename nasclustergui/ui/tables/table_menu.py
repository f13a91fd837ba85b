"""The menu of a table as a whole: its columns, sorting and export."""

import re
import time
from collections.abc import Callable, Iterable
from functools import partial
from pathlib import Path

from PySide6.QtCore import QObject, QPoint, Qt
from PySide6.QtWidgets import QAbstractItemView, QFileDialog, QHeaderView, QMenu

from nasclustergui.core.i18n import _
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.tables.column_manager import ColumnManager
from nasclustergui.ui.tables.csv_export import format_csv
from nasclustergui.ui.tables.storage import storage_for
from nasclustergui.ui.theme import manager as theme


class TableMenu(QObject):
    """Opens on a right click on the header, and is part of every row's context menu.

    Attributes:
        export_rows: Returns the rows to export. A worker thread iterates over the result.
    """

    def __init__(
        self,
        view: QAbstractItemView,
        header: QHeaderView,
        columns: ColumnManager,
        export_rows: Callable[[], Iterable[Row]],
    ) -> None:
        super().__init__(view)
        self._view = view
        self._header = header
        self._columns = columns
        self._last_menu: QMenu | None = None
        self.export_rows = export_rows
        header.setContextMenuPolicy(Qt.ContextMenuPolicy.CustomContextMenu)
        header.customContextMenuRequested.connect(self._on_header_menu)

    def popup(self, position: QPoint) -> None:
        """Open the menu at a position on the screen."""
        if self._last_menu is not None:
            self._last_menu.deleteLater()
        self._last_menu = QMenu(self._view)
        self.fill(self._last_menu)
        self._last_menu.popup(position)

    def add_to(self, row_menu: QMenu) -> None:
        """Add the menu to a row's context menu, before any destructive entries."""
        submenu = QMenu(_("Table"), row_menu)
        submenu.setIcon(theme.icon("table"))
        self.fill(submenu)
        separators = [action for action in row_menu.actions() if action.isSeparator()]
        if separators and str(row_menu.actions()[-1].property("kind")).startswith("danger"):
            row_menu.insertMenu(separators[-1], submenu)
        else:
            row_menu.addMenu(submenu)

    def fill(self, menu: QMenu) -> None:
        """Add the entries to an empty menu."""
        columns = self._columns
        titled = {column: title.replace("&", "&&") for column, title in enumerate(columns.titles) if title}
        shown = {column: title for column, title in titled.items() if columns.is_shown(column)}
        for column, title in titled.items():
            action = menu.addAction(title)
            action.setCheckable(True)
            action.setChecked(column in shown)
            action.setEnabled(column > 0)
            action.toggled.connect(partial(columns.set_visible, column))
        menu.addSeparator()
        if self._header.sectionsClickable():
            _add_column_menu(menu, _("Sort by"), shown, self._header.sectionClicked.emit)
        _add_column_menu(menu, _("Fit to content"), shown, columns.fit_to_content)
        is_customized = bool(columns.user_choices)
        menu.addAction(theme.icon("rotate-ccw"), _("Reset columns"), columns.reset).setEnabled(is_customized)
        if storage_for(self._view) is not None:
            menu.addSeparator()
            menu.addAction(theme.icon("download"), _("Export to CSV…"), self.choose_export_file)

    def choose_export_file(self) -> None:
        name = re.sub(r"\W+", "-", self._view.accessibleName().lower()).strip("-") or "table"
        suggestion = f"{name}-{time.strftime('%Y-%m-%d-%H%M')}.csv"
        path, _filter = QFileDialog.getSaveFileName(self._view, _("Export to CSV"), suggestion, _("CSV files (*.csv)"))
        if path:
            self.export_to(Path(path))

    def export_to(self, path: Path) -> None:
        """Export the rows as they are filtered and sorted, also with the columns that there is no room for."""
        titles = {column: self._columns.titles[column] for column in self._columns.enabled_columns()}
        if (storage := storage_for(self._view)) is not None:
            storage.export(path, partial(format_csv, titles, self.export_rows()))

    def _on_header_menu(self, position: QPoint) -> None:
        self.popup(self._header.viewport().mapToGlobal(position))


def _add_column_menu(menu: QMenu, title: str, columns: dict[int, str], callback: Callable[[int], object]) -> None:
    submenu = QMenu(title, menu)
    for column, column_title in columns.items():
        submenu.addAction(column_title, partial(callback, column))
    menu.addMenu(submenu)
