"""A layout whose number of columns can change."""

from __future__ import annotations

from collections.abc import Iterable

from PySide6.QtWidgets import QGridLayout, QWidget


class ColumnLayout(QGridLayout):
    """Arranges widgets row by row in columns of equal width, without margins."""

    def __init__(self, widgets: Iterable[QWidget], *, column_count: int, gap: int) -> None:
        super().__init__()
        self._widgets = tuple(widgets)
        self._column_count = 0
        self.setContentsMargins(0, 0, 0, 0)
        self.setSpacing(gap)
        self.set_column_count(column_count)

    def set_column_count(self, column_count: int) -> None:
        if column_count == self._column_count:
            return
        self._column_count = column_count
        for index, widget in enumerate(self._widgets):
            self.removeWidget(widget)
            self.addWidget(widget, *divmod(index, column_count))
            self.setColumnStretch(index, 1 if index < column_count else 0)
