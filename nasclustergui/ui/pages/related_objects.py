"""The part of a summary that links to what an object depends on, and to what depends on it."""

from collections import Counter
from collections.abc import Callable, Sequence
from functools import partial

from PySide6.QtCore import Qt
from PySide6.QtGui import QHideEvent, QMouseEvent, QResizeEvent, QShowEvent
from PySide6.QtWidgets import QBoxLayout, QWidget
from shiboken6 import isValid

from nasclustergui.core.bugs import as_nas_error
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.objects import ClusterObject, ObjectGraph
from nasclustergui.core.text import printable
from nasclustergui.ui.pages.object_links import ObjectLinks, links_for
from nasclustergui.ui.pages.table_card import TableCard
from nasclustergui.ui.tables.cell import EMPTY_CELL, Cell, CellKind, Row, natural_sort_key
from nasclustergui.ui.tables.tree import Tree
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import STATE_SORT_RANK, DisplayState
from nasclustergui.ui.widgets.labels import Label
from nasclustergui.ui.widgets.layout import col, row, stretched

MAX_LINKS_PER_OBJECT = 200
_SIDE_BY_SIDE_WIDTH = 900
_KEY_SEPARATOR = "\n"

Neighbours = Callable[[str], list[ClusterObject]]


class LinkTree(Tree):
    """Related objects, each with its own related objects below it. One click on a name opens the object."""

    def __init__(self, name: str) -> None:
        headers = [(_("Name"), -1), (_("Status"), 150), (_("Type"), 130)]
        super().__init__(headers, accessible_name=name, sort_by_severity=False)
        self._pressed_key = ""

    def mousePressEvent(self, event: QMouseEvent) -> None:
        self._pressed_key = self._link_at(event) if event.button() == Qt.MouseButton.LeftButton else ""
        super().mousePressEvent(event)

    def mouseDoubleClickEvent(self, event: QMouseEvent) -> None:
        """Ignore the second click on a name: the first has opened a page, which may have a link in the same place."""
        if not self._link_at(event):
            super().mouseDoubleClickEvent(event)

    def mouseReleaseEvent(self, event: QMouseEvent) -> None:
        key = self._pressed_key
        self._pressed_key = ""
        super().mouseReleaseEvent(event)
        if key and key == self._link_at(event):
            self.row_activated.emit(key)

    def mouseMoveEvent(self, event: QMouseEvent) -> None:
        is_link = bool(self._link_at(event))
        self.viewport().setCursor(Qt.CursorShape.PointingHandCursor if is_link else Qt.CursorShape.ArrowCursor)
        super().mouseMoveEvent(event)

    def _link_at(self, event: QMouseEvent) -> str:
        position = event.position().toPoint()
        index = self.indexAt(position)
        link = self.tree_model.row(index)
        is_on_name = index.column() == 0 and self.visualRect(index).contains(position)
        return link.key if link is not None and link.data and is_on_name else ""


class RelatedObjects(QWidget):
    """The cards "Depends on" and "Used by". They keep themselves up to date, and an empty one is hidden."""

    def __init__(self) -> None:
        super().__init__()
        self.path = ""
        self._depends_on: Sequence[str] = ()
        self._links: ObjectLinks | None = None
        self.dependencies = TableCard(_("Depends on"), LinkTree(_("Depends on")))
        self.dependents = TableCard(_("Used by"), LinkTree(_("Used by")))
        self._error = Label("", "caption", "text_secondary", wrap=True)
        self._cards = row(stretched(self.dependencies), stretched(self.dependents), gap=12)
        self.setLayout(col(self._cards, self._error, gap=0))
        self._error.hide()
        for card in (self.dependencies, self.dependents):
            card.hide()
            self._cards.setAlignment(card, Qt.AlignmentFlag.AlignTop)
            card.tree.row_activated.connect(lambda key, tree=card.tree: self._open(tree.tree_model.row_by_key(key)))
            card.tree.expanded.connect(self._update, Qt.ConnectionType.QueuedConnection)

    def show_object(self, path: str, depends_on: Sequence[str] = ()) -> None:
        """Show the links of the object with this path. One that is not in the graph names what it `depends_on`."""
        if (path, depends_on) != (self.path, self._depends_on):
            self.path = path
            self._depends_on = depends_on
            self._update()

    def showEvent(self, event: QShowEvent) -> None:
        super().showEvent(event)
        if self._links is None and (links := links_for(self)) is not None:
            self._links = links
            links.changed.connect(self._update)
        if self._links is not None:
            self._links.add_viewer(self)
        self._update()

    def hideEvent(self, event: QHideEvent) -> None:
        super().hideEvent(event)
        if self._links is not None and isValid(self._links):
            self._links.remove_viewer(self)

    def resizeEvent(self, event: QResizeEvent) -> None:
        is_wide = self.width() >= theme.px(_SIDE_BY_SIDE_WIDTH)
        self._cards.setDirection(QBoxLayout.Direction.LeftToRight if is_wide else QBoxLayout.Direction.TopToBottom)
        super().resizeEvent(event)

    def _update(self) -> None:
        if self._links is None or not self.isVisible():
            return
        graph = self._links.graph or ObjectGraph()

        def dependencies(path: str) -> list[ClusterObject]:
            is_own = path == self.path and path not in graph.objects and bool(graph.objects)
            return graph.resolve(self._depends_on) if is_own else graph.dependencies(path)

        for card, neighbours in ((self.dependencies, dependencies), (self.dependents, graph.dependents)):
            rows = _link_rows(card.tree, neighbours, chain=(self.path,))
            card.show_rows(rows)
            card.setVisible(bool(rows))
        error = self._links.error
        self._error.setVisible(error is not None)
        if error is not None:
            self._error.set_text(_("The related objects are unknown: {reason}").format(reason=as_nas_error(error)))

    def _open(self, link: Row | None) -> None:
        if self._links is not None and link is not None and link.data:
            self._links.open_requested.emit(link.data)


def _link_rows(tree: Tree, neighbours: Neighbours, chain: Sequence[str], is_shown: bool = True) -> list[Row]:
    """Build the rows for the neighbours of the last object in `chain`, worst first. A row's data is its action ID.

    Rows get their children only if they are shown, since the whole tree can be very large.
    """
    items = [item for item in neighbours(chain[-1]) if item.path not in chain]
    counts = Counter(item.category for item in items)
    items.sort(key=partial(_sort_key, list(counts)))
    rows = []
    for item in items[:MAX_LINKS_PER_OBJECT]:
        longer_chain = (*chain, item.path)
        key = _KEY_SEPARATOR.join(longer_chain)
        is_expanded = is_shown and tree.isExpanded(tree.tree_model.find(key))
        children = _link_rows(tree, neighbours, longer_chain, is_shown=is_expanded) if is_shown else []
        starts_expanded = len(chain) == 1 and counts[item.category] == 1
        rows.append(
            Row(key, _link_cells(item), tuple(children), data=item.open_action_id, initially_expanded=starts_expanded)
        )
    if (n := len(items) - MAX_LINKS_PER_OBJECT) > 0:
        text = ngettext("{n} more is not listed", "{n} more are not listed", n).format(n=n)
        rows.append(Row(_KEY_SEPARATOR.join((*chain, "")), (Cell(text, color_role="text_muted"),)))
    return rows


def _sort_key(categories: Sequence[str], item: ClusterObject) -> tuple[object, ...]:
    """Sort what needs attention first, and the rest by category in the order of declaration."""
    rank = min(STATE_SORT_RANK[item.display_state or DisplayState.OK], STATE_SORT_RANK[DisplayState.INFO])
    return rank, categories.index(item.category), natural_sort_key(item.name)


def _link_cells(item: ClusterObject) -> tuple[Cell, ...]:
    color_role = "accent_text" if item.open_action_id else ""
    name = Cell(printable(item.name), CellKind.NAME, item.icon, printable(item.detail), color_role=color_role)
    status = EMPTY_CELL
    if item.status:
        _state, text, *remarks = item.status
        status = Cell(text, CellKind.STATE, state=item.display_state, stale=item.is_stale, tip=" ".join(remarks))
    return name, status, Cell(item.category, color_role="text_secondary")
