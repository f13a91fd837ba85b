"""A row that turns into a column when it runs out of width."""

from PySide6.QtCore import QEvent, QSize
from PySide6.QtWidgets import QBoxLayout, QWidget


class FoldingRow(QWidget):
    """Shows the items of a `row` side by side while their minimum widths fit, and otherwise below each other."""

    def __init__(self, layout: QBoxLayout) -> None:
        self._box = layout
        super().__init__()
        self.setLayout(layout)

    def minimumSizeHint(self) -> QSize:
        width = max(self._minimum_widths(), default=0) + self._margin_width()
        return QSize(width, super().minimumSizeHint().height())

    def event(self, event: QEvent) -> bool:
        if event.type() in (QEvent.Type.Resize, QEvent.Type.LayoutRequest):
            self._update_direction()
        return super().event(event)

    def _update_direction(self) -> None:
        widths = self._minimum_widths()
        fits = sum(widths) + self._box.spacing() * (len(widths) - 1) + self._margin_width() <= self.width()
        direction = QBoxLayout.Direction.LeftToRight if fits else QBoxLayout.Direction.TopToBottom
        if direction != self._box.direction():
            self._box.setDirection(direction)

    def _minimum_widths(self) -> list[int]:
        items = (self._box.itemAt(index) for index in range(self._box.count()))
        return [item.minimumSize().width() for item in items if item is not None and not item.isEmpty()]

    def _margin_width(self) -> int:
        margins = self._box.contentsMargins()
        return margins.left() + margins.right()
