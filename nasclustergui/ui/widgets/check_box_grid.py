"""A choice of several names, such as nodes."""

from collections.abc import Collection

from PySide6.QtWidgets import QCheckBox, QGridLayout, QWidget

from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import as_widget
from nasclustergui.ui.widgets.scrolling import FormScrollArea

COLUMNS = 5
MAX_VISIBLE = 20


def check_box_grid(check_boxes: Collection[QCheckBox]) -> QWidget:
    """Arrange check boxes in rows, which scroll if there are many."""
    grid = QGridLayout()
    grid.setContentsMargins(0, 0, 0, 0)
    for index, check_box in enumerate(check_boxes):
        grid.addWidget(check_box, index // COLUMNS, index % COLUMNS)
    if len(check_boxes) <= MAX_VISIBLE:
        return as_widget(grid)
    area = FormScrollArea(as_widget(grid))
    area.setFixedHeight(theme.px(120))
    return area
