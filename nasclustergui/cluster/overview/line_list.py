"""A short list of lines that paint themselves, for the cards of the Overview."""

from collections.abc import Sequence
from typing import Any, NamedTuple, Protocol

from PySide6.QtCore import QAbstractListModel, QModelIndex, QPersistentModelIndex, QRectF, QSize, Qt, Signal
from PySide6.QtGui import QKeyEvent, QPainter
from PySide6.QtWidgets import QFrame, QListView, QSizePolicy, QStyle, QStyledItemDelegate, QStyleOptionViewItem

from nasclustergui.core.i18n import _
from nasclustergui.ui.theme import manager as theme

Index = QModelIndex | QPersistentModelIndex
ALIGN_RIGHT = Qt.AlignmentFlag.AlignRight | Qt.AlignmentFlag.AlignVCenter
_SIDE_MARGIN = 15
_HOVERED_OR_FOCUSED = QStyle.StateFlag.State_MouseOver | QStyle.StateFlag.State_HasFocus
_TEXT_ROLES = (Qt.ItemDataRole.DisplayRole, Qt.ItemDataRole.AccessibleTextRole, Qt.ItemDataRole.ToolTipRole)


class ListLine(Protocol):
    """An entry. `key` identifies it across updates, and `text` is for the tooltip and for screen readers."""

    @property
    def key(self) -> str: ...

    @property
    def text(self) -> str: ...

    @property
    def height(self) -> int: ...

    @property
    def open_action_id(self) -> str: ...

    def paint(self, painter: QPainter, area: QRectF) -> None: ...


class _ToggleLine(NamedTuple):
    """The last line of a long list, which shows or hides the rest."""

    text: str
    key: str = ""
    open_action_id: str = ""

    @property
    def height(self) -> int:
        return theme.px(24)

    def paint(self, painter: QPainter, area: QRectF) -> None:
        theme.draw_text(painter, area, self.text, "label", "accent_text", elide=True)


class _LineModel(QAbstractListModel):
    lines: Sequence[Any] = ()

    def rowCount(self, parent: Index = QModelIndex()) -> int:
        return 0 if parent.isValid() else len(self.lines)

    def data(self, index: Index, role: int = Qt.ItemDataRole.DisplayRole) -> Any:
        return self.lines[index.row()].text if role in _TEXT_ROLES else None


class _LineDelegate(QStyledItemDelegate):
    def __init__(self, model: _LineModel) -> None:
        super().__init__(model)
        self._model = model

    def sizeHint(self, _option: QStyleOptionViewItem, index: Index) -> QSize:
        return QSize(100, self._model.lines[index.row()].height)

    def paint(self, painter: QPainter, option: QStyleOptionViewItem, index: Index) -> None:
        if option.state & _HOVERED_OR_FOCUSED:
            painter.fillRect(option.rect, theme.role_color("hover"))
        self._model.lines[index.row()].paint(painter, QRectF(option.rect).adjusted(_SIDE_MARGIN, 0, -_SIDE_MARGIN, 0))


class LineList[L: ListLine](QListView):
    """It is as high as its lines, and never scrolls. `opened` carries the action ID of the line that was clicked."""

    opened = Signal(str)

    def __init__(self, accessible_name: str, *, max_visible_lines: int) -> None:
        super().__init__()
        self.lines: Sequence[L] = ()
        self._is_expanded = False
        self._max_visible_lines = max_visible_lines
        self._model = _LineModel(self)
        self.setModel(self._model)
        self.setItemDelegate(_LineDelegate(self._model))
        self.setFrameShape(QFrame.Shape.NoFrame)
        self.setHorizontalScrollBarPolicy(Qt.ScrollBarPolicy.ScrollBarAlwaysOff)
        self.setVerticalScrollBarPolicy(Qt.ScrollBarPolicy.ScrollBarAlwaysOff)
        self.setSizePolicy(QSizePolicy.Policy.Ignored, QSizePolicy.Policy.Fixed)
        self.viewport().setAttribute(Qt.WidgetAttribute.WA_Hover)
        self.viewport().setCursor(Qt.CursorShape.PointingHandCursor)
        self.setAccessibleName(accessible_name)
        self.clicked.connect(self._open)

    def show_lines(self, lines: Sequence[L]) -> None:
        """Show these lines, keeping the current one."""
        self.lines = lines
        if len(lines) <= self._max_visible_lines + 1:
            self._set_rows(lines)
        elif self._is_expanded:
            self._set_rows([*lines, _ToggleLine(_("Show fewer"))])
        else:
            toggle = _ToggleLine(_("Show all {n}").format(n=len(lines)))
            self._set_rows([*lines[: self._max_visible_lines], toggle])

    def _set_rows(self, lines: Sequence[ListLine]) -> None:
        old_lines = self._model.lines
        if lines == old_lines:
            return
        if _structure(lines) == _structure(old_lines):
            self._model.lines = lines
            self.viewport().update()
            return
        current = self.currentIndex()
        current_key = old_lines[current.row()].key if current.isValid() else None
        self._model.beginResetModel()
        self._model.lines = lines
        self._model.endResetModel()
        keys = [line.key for line in lines]
        if current_key in keys:
            self.setCurrentIndex(self._model.index(keys.index(current_key)))
        self.updateGeometry()

    def restyle(self) -> None:
        self.scheduleDelayedItemsLayout()

    def sizeHint(self) -> QSize:
        return QSize(100, sum(line.height for line in self._model.lines))

    def minimumSizeHint(self) -> QSize:
        return self.sizeHint()

    def keyPressEvent(self, event: QKeyEvent) -> None:
        if event.key() in (Qt.Key.Key_Return, Qt.Key.Key_Enter):
            self._open(self.currentIndex())
        else:
            super().keyPressEvent(event)

    def _open(self, index: QModelIndex) -> None:
        if not index.isValid():
            return
        line = self._model.lines[index.row()]
        if isinstance(line, _ToggleLine):
            self._is_expanded = not self._is_expanded
            self.show_lines(self.lines)
        elif line.open_action_id:
            self.opened.emit(line.open_action_id)


def _structure(lines: Sequence[ListLine]) -> list[tuple[str, int]]:
    return [(line.key, line.height) for line in lines]
