"""Build rows and columns in a single expression: `row(icon, stretched(name), FLEXIBLE_SPACE, button("Edit…"))`."""

from typing import Final

from PySide6.QtWidgets import QBoxLayout, QHBoxLayout, QLayout, QVBoxLayout, QWidget

Margins = tuple[int, int, int, int]
LayoutItem = QWidget | QLayout | int | tuple[QWidget | QLayout, int] | None

FLEXIBLE_SPACE: Final = None  # Empty space that grows with the layout


def fixed_space(pixels: int) -> LayoutItem:
    return pixels


def stretched(content: QWidget | QLayout, factor: int = 1) -> LayoutItem:
    """Let a widget or layout take the spare space, in proportion to `factor`."""
    return content, factor


def row(*items: LayoutItem, gap: int = 8, margins: Margins = (0, 0, 0, 0)) -> QHBoxLayout:
    """Build a horizontal layout.

    Each item is a widget, a layout, `stretched(…)`, `fixed_space(…)` or `FLEXIBLE_SPACE`.
    """
    layout = QHBoxLayout()
    _add_items(layout, items, gap, margins)
    return layout


def col(*items: LayoutItem, gap: int = 8, margins: Margins = (0, 0, 0, 0)) -> QVBoxLayout:
    """Build a vertical layout from the same kinds of items as `row`."""
    layout = QVBoxLayout()
    _add_items(layout, items, gap, margins)
    return layout


def as_widget(layout: QLayout) -> QWidget:
    """Wrap a layout in a plain widget."""
    widget = QWidget()
    widget.setLayout(layout)
    return widget


def _add_items(layout: QBoxLayout, items: tuple[LayoutItem, ...], gap: int, margins: Margins) -> None:
    layout.setSpacing(gap)
    layout.setContentsMargins(*margins)
    for item in items:
        content, stretch = item if isinstance(item, tuple) else (item, 0)
        if content is FLEXIBLE_SPACE:
            layout.addStretch(1)
        elif isinstance(content, int):
            layout.addSpacing(content)
        elif isinstance(content, QWidget):
            layout.addWidget(content, stretch)
        else:
            layout.addLayout(content, stretch)


def clear_layout(layout: QLayout) -> None:
    """Remove everything from a layout and schedule its widgets for deletion."""
    while (item := layout.takeAt(0)) is not None:
        widget = item.widget()
        inner = item.layout()
        if widget is not None:
            widget.hide()
            widget.deleteLater()
        elif inner is not None:
            clear_layout(inner)
