"""The list of search results."""

from collections.abc import Sequence

from PySide6.QtCore import QAbstractListModel, QModelIndex, QPersistentModelIndex, QRectF, QSize, Qt
from PySide6.QtGui import QPainter
from PySide6.QtWidgets import QFrame, QListView, QStyle, QStyledItemDelegate, QStyleOptionViewItem, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.search import SearchItem, SearchKind
from nasclustergui.core.text import printable
from nasclustergui.ui.accessibility import announce_row
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.manager import RADIUS, px, role_color
from nasclustergui.ui.theme.style import use_fusion

ROW_HEIGHT = 40
MAX_SHOWN_CHARACTERS = 400
Index = QModelIndex | QPersistentModelIndex
_TEXT_ROLES = tuple(
    role.value
    for role in (Qt.ItemDataRole.DisplayRole, Qt.ItemDataRole.ToolTipRole, Qt.ItemDataRole.AccessibleTextRole)
)
_ALIGN_RIGHT = Qt.AlignmentFlag.AlignVCenter | Qt.AlignmentFlag.AlignRight


def _as_shown(item: SearchItem) -> SearchItem:
    """Name the tab beside an action that is not yet for one row, or "Restart… Ceph" would mislead."""
    if item.row_action_id and not item.row_key and item.parent_name and item.category:
        return item._replace(parent_name=f"{item.parent_name} › {item.category}", category="")
    return item


def _category(item: SearchItem) -> str:
    defaults = {SearchKind.PAGE: _("Page"), SearchKind.ACTION: _("Action")}
    return item.category or defaults.get(item.kind, "")


def _one_line(text: str) -> str:
    return printable(text[:MAX_SHOWN_CHARACTERS])


class _ResultModel(QAbstractListModel):
    def __init__(self, parent: QWidget) -> None:
        super().__init__(parent)
        self.items: Sequence[SearchItem] = ()

    def rowCount(self, parent: Index = QModelIndex()) -> int:
        return 0 if parent.isValid() else len(self.items)

    def data(self, index: Index, role: int = _TEXT_ROLES[0]) -> object:
        if role not in _TEXT_ROLES:
            return None
        item = self.items[index.row()]
        parts = (item.title, item.parent_name, _category(item), item.unavailable_reason or item.description)
        return ", ".join(_one_line(part) for part in parts if part)


class _ResultDelegate(QStyledItemDelegate):
    """Draws an item's icon, title, subject and category, and below them its description or why it is unavailable."""

    def __init__(self, model: _ResultModel, view: QListView) -> None:
        super().__init__(view)
        self._model = model

    def sizeHint(self, _option: QStyleOptionViewItem, _index: Index) -> QSize:
        return QSize(px(120), px(ROW_HEIGHT))

    def paint(self, painter: QPainter, option: QStyleOptionViewItem, index: Index) -> None:
        item = _as_shown(self._model.items[index.row()])
        painter.save()
        if option.state & (QStyle.StateFlag.State_Selected | QStyle.StateFlag.State_MouseOver):
            fill = role_color("selected" if option.state & QStyle.StateFlag.State_Selected else "hover")
            theme.draw_round_rect(painter, QRectF(option.rect).adjusted(0, 1, 0, -1), RADIUS["control"], fill)
        rect = QRectF(option.rect).adjusted(10, 0, -10, 0)
        enabled_role = "critical" if item.destructive else "text"
        role = "text_muted" if item.unavailable_reason else enabled_role
        icon_size = theme.size("icon")
        icon_top = rect.center().y() - icon_size / 2
        theme.draw_icon(painter, name=item.icon, color=role_color(role), x=rect.x(), y=icon_top, size=icon_size)
        category = _category(item)
        theme.draw_text(painter, rect, category, style="caption", color_role="text_muted", align=_ALIGN_RIGHT)
        rect.adjust(icon_size + 10, 0, -theme.text_width(category, "caption") - 16, 0)
        if note := item.unavailable_reason or item.description:
            lower_half = rect.adjusted(0, rect.height() / 2, 0, -px(2))
            theme.draw_text(painter, lower_half, _one_line(note), style="caption", color_role="text_muted", elide=True)
            rect.adjust(0, px(2), 0, -rect.height() / 2)
        self._draw_names(painter, rect, item, role)
        painter.restore()

    def _draw_names(self, painter: QPainter, rect: QRectF, item: SearchItem, role: str) -> None:
        """Draw the title, shortened in the middle as it may be a path, and the subject after it."""
        subject = _one_line(item.parent_name)
        subject_width = min(theme.text_width(subject) + 8, rect.width() / 2) if subject else 0
        metrics = theme.font_metrics("medium")
        title = metrics.elidedText(
            _one_line(item.title), Qt.TextElideMode.ElideMiddle, rect.width() - subject_width - 2
        )
        theme.draw_text(painter, rect, title, style="medium", color_role=role)
        subject_rect = rect.adjusted(metrics.horizontalAdvance(title) + 8, 0, 0, 0)
        theme.draw_text(painter, subject_rect, subject, color_role="text_secondary", elide=True)


class ResultList(QListView):
    """Shows search items. It never takes the focus: the search field moves its selection."""

    def __init__(self) -> None:
        super().__init__()
        use_fusion(self)
        self._model = _ResultModel(self)
        self.setModel(self._model)
        self.setItemDelegate(_ResultDelegate(self._model, self))
        self.setAccessibleName(_("Search results"))
        self.setFrameShape(QFrame.Shape.NoFrame)
        self.setFocusPolicy(Qt.FocusPolicy.NoFocus)
        self.setUniformItemSizes(True)
        self.setMouseTracking(True)
        self.setHorizontalScrollBarPolicy(Qt.ScrollBarPolicy.ScrollBarAlwaysOff)
        self.setEditTriggers(QListView.EditTrigger.NoEditTriggers)

    @property
    def items(self) -> Sequence[SearchItem]:
        return self._model.items

    def current_item(self) -> SearchItem | None:
        index = self.currentIndex()
        return self.items[index.row()] if index.isValid() else None

    def show_items(self, items: Sequence[SearchItem], selected: SearchItem | None = None) -> None:
        """Show the items and select the given one, or else the first."""
        if items == self.items and selected is not None:
            return
        self._model.beginResetModel()
        self._model.items = items
        self._model.endResetModel()
        if items:
            self._select(items.index(selected) if selected in items else 0)

    def move_selection(self, rows: int) -> None:
        """Move the selection down or up. A single step wraps around at the ends."""
        if self.items:
            row = self.currentIndex().row() + rows
            self._select(row % len(self.items) if abs(rows) == 1 else min(max(row, 0), len(self.items) - 1))

    def _select(self, row: int) -> None:
        self.setCurrentIndex(self._model.index(row))
        announce_row(self, row)
