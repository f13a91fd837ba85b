"""The navigation sidebar: the cluster's name, the search, the pages in groups, and the connection status."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, NamedTuple

from PySide6.QtCore import QAbstractListModel, QModelIndex, QPersistentModelIndex, QRectF, QSize, Qt, Signal
from PySide6.QtGui import QPainter, QPaintEvent, QResizeEvent
from PySide6.QtWidgets import (
    QAbstractButton,
    QFrame,
    QListView,
    QStyle,
    QStyledItemDelegate,
    QStyleOptionViewItem,
    QWidget,
)

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.ui.qt_translations import native_shortcut_text, with_shortcut
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.manager import RADIUS, px, role_color
from nasclustergui.ui.theme.shapes import draw_focus_ring, draw_line_icon
from nasclustergui.ui.widgets.badge import Icon
from nasclustergui.ui.widgets.buttons import button
from nasclustergui.ui.widgets.environment import environment_color, environment_label, text_role_for
from nasclustergui.ui.widgets.labels import ElidedLabel
from nasclustergui.ui.widgets.layout import FLEXIBLE_SPACE, as_widget, col, row, stretched

if TYPE_CHECKING:
    from nasclustergui.core.profile import Environment

NARROW_BELOW_WIDTH = 1180  # Window width in pixels
MIN_ROW_HEIGHT = 17
SEARCH_SHORTCUT = "Ctrl+K"
_FOOTER_MARGINS = {False: (18, 3, 8, 5), True: (5, 3, 1, 5)}  # Keyed by whether the sidebar is narrow
Index = QModelIndex | QPersistentModelIndex
_SELECTED = QStyle.StateFlag.State_Selected
_HOVERED = QStyle.StateFlag.State_MouseOver
_ROLE = Qt.ItemDataRole
_DISPLAY = _ROLE.DisplayRole.value
_TIP = _ROLE.ToolTipRole.value
_ACCESSIBLE = _ROLE.AccessibleTextRole.value


class PageEntry(NamedTuple):
    """A page in the sidebar. An entry without an ID is the heading of the pages that follow it."""

    id: str
    icon: str = ""
    title: str = ""


@dataclass(frozen=True)
class SidebarBadge:
    """The problem count and state shown to the right of an entry."""

    count: int
    state: str


class PageModel(QAbstractListModel):
    """The pages and their badges."""

    def __init__(self, pages: Sequence[PageEntry], parent: QWidget) -> None:
        super().__init__(parent)
        self.pages = tuple(pages)
        self.badges: dict[str, SidebarBadge | None] = {}

    def rowCount(self, parent: Index = QModelIndex()) -> int:
        return 0 if parent.isValid() else len(self.pages)

    def flags(self, index: Index) -> Qt.ItemFlag:
        is_page = index.isValid() and bool(self.pages[index.row()].id)
        return Qt.ItemFlag.ItemIsEnabled | Qt.ItemFlag.ItemIsSelectable if is_page else Qt.ItemFlag.NoItemFlags

    def data(self, index: Index, role: int = _DISPLAY) -> object:
        page = self.pages[index.row()]
        if role in (_DISPLAY, _TIP):
            return page.title
        if role == _ACCESSIBLE:
            badge = self.badges.get(page.id)
            if badge is None:
                return page.title
            text = ngettext("{page}, {n} problem", "{page}, {n} problems", badge.count)
            if badge.state == "critical":
                text = ngettext("{page}, {n} problem, critical", "{page}, {n} problems, critical", badge.count)
            return text.format(page=page.title, n=badge.count)
        return None

    def set_badge(self, page_id: str, count: int, state: str) -> None:
        new = SidebarBadge(count, state) if count > 0 else None
        if self.badges.get(page_id) == new:
            return
        self.badges[page_id] = new
        for position, page in enumerate(self.pages):
            if page.id == page_id:
                self.dataChanged.emit(self.index(position), self.index(position))


class PageDelegate(QStyledItemDelegate):
    """Draws an entry's icon, title and badge; in a narrow sidebar, only the icon with a small badge."""

    def __init__(self, model: PageModel, view: QListView) -> None:
        super().__init__(view)
        self._model = model
        self._view = view
        self.narrow = False
        self.page_height = theme.size("nav")

    @property
    def heading_height(self) -> int:
        return px(9 if self.narrow else 23)

    def sizeHint(self, _option: QStyleOptionViewItem, index: Index) -> QSize:
        return QSize(40, self.page_height if self._model.pages[index.row()].id else self.heading_height)

    def paint(self, painter: QPainter, option: QStyleOptionViewItem, index: Index) -> None:
        page = self._model.pages[index.row()]
        rect = QRectF(option.rect)
        if not page.id:
            self._draw_heading(painter, rect, page.title)
            return
        painter.save()
        current = bool(option.state & _SELECTED)
        self._draw_background(painter, rect, current, bool(option.state & _HOVERED))
        icon_size = theme.size("icon_nav")
        x = rect.center().x() - icon_size / 2 if self.narrow else rect.x() + 20
        color = role_color("accent_text" if current else "text_secondary")
        theme.draw_icon(painter, name=page.icon, color=color, x=x, y=rect.center().y() - icon_size / 2, size=icon_size)
        badge = self._model.badges.get(page.id)
        if self.narrow:
            if badge is not None:
                small = px(12)
                name, role = theme.STATE_ICON_AND_COLOR[badge.state]
                theme.draw_round_rect(
                    painter, QRectF(x + icon_size - 4, rect.y() + 3, small + 2, small + 2), small, role_color("sidebar")
                )
                theme.draw_icon(painter, name, color=role_color(role), x=x + icon_size - 3, y=rect.y() + 4, size=small)
        else:
            right = self._draw_badge(painter, rect, badge) if badge is not None else rect.right() - 12
            self._draw_title(painter, rect, page.title, right, current=current)
        painter.restore()

    def _draw_heading(self, painter: QPainter, rect: QRectF, title: str) -> None:
        if self.narrow:
            painter.fillRect(QRectF(rect.x() + 12, rect.center().y(), rect.width() - 24, 1), role_color("button"))
        else:
            theme.draw_text(
                painter, rect.adjusted(20, px(7), -12, 0), title, style="label", color_role="text_muted", elide=True
            )

    def _draw_background(self, painter: QPainter, rect: QRectF, current: bool, is_hovered: bool) -> None:
        inner = rect.adjusted(8, 1, -8, -1)
        if current:
            theme.draw_round_rect(painter, inner, RADIUS["control"], role_color("selected"))
            theme.draw_round_rect(
                painter, QRectF(rect.x() + 8, rect.y() + 8, 3, rect.height() - 16), 1.5, role_color("accent")
            )
            by_keyboard = self._view.window().testAttribute(Qt.WidgetAttribute.WA_KeyboardFocusChange)
            if self._view.hasFocus() and by_keyboard:
                draw_focus_ring(painter, inner, RADIUS["control"])
        elif is_hovered:
            theme.draw_round_rect(painter, inner, RADIUS["control"], role_color("hover"))

    def _draw_badge(self, painter: QPainter, rect: QRectF, badge: SidebarBadge) -> float:
        name, role = theme.STATE_ICON_AND_COLOR[badge.state]
        text = str(badge.count)
        icon_size = px(14)
        width = theme.text_width(text, "label")
        right = rect.right() - 12
        theme.draw_text(
            painter,
            rect=QRectF(right - width, rect.y(), width + 2, rect.height()),
            text=text,
            style="label",
            color_role=role,
        )
        draw_line_icon(painter, name, role, x=right - width - icon_size - 3, line=rect, size=icon_size)
        return right - width - icon_size - 6

    def _draw_title(self, painter: QPainter, rect: QRectF, title: str, right: float, current: bool) -> None:
        x = rect.x() + 28 + theme.size("icon_nav")
        style, role = ("strong", "accent_text") if current else ("medium", "text")
        theme.draw_text(
            painter,
            rect=QRectF(x, rect.y(), right - x, rect.height()),
            text=title,
            style=style,
            color_role=role,
            elide=True,
        )


class ClusterHeader(QAbstractButton):
    """The sidebar's header: environment tag, cluster name and summary line. When narrow, only the tag."""

    def __init__(self) -> None:
        super().__init__()
        self._name = ""
        self._summary = ""
        self._colour = ""
        self._environment: Environment | None = None
        self._narrow = False
        self.setFocusPolicy(Qt.FocusPolicy.TabFocus)
        self.setAttribute(Qt.WidgetAttribute.WA_Hover)
        self.restyle()

    def restyle(self) -> None:
        self.setFixedHeight(px(60))

    def set_cluster(self, name: str, environment: Environment, summary: str, colour: str = "") -> None:
        """Show a cluster. `summary` is a single line, such as "7 nodes · Frankfurt"."""
        new = (name, environment, summary, colour)
        if new != (self._name, self._environment, self._summary, self._colour):
            self._name, self._environment, self._summary, self._colour = new
            tag_text = environment_label(environment)
            self.setAccessibleName(_("Cluster {name}, {environment}").format(name=name, environment=tag_text))
            self.setAccessibleDescription(summary)
            self.setToolTip(f"{name}\n{summary}".strip())
            self.update()

    def set_narrow(self, narrow: bool) -> None:
        self._narrow = narrow
        self.update()

    def sizeHint(self) -> QSize:
        """Return a nominal size; the sidebar determines the width."""
        return QSize(px(120), px(60))

    def paintEvent(self, _event: QPaintEvent) -> None:
        painter = QPainter(self)
        if self.underMouse() or self.isDown():
            theme.draw_round_rect(
                painter, QRectF(self.rect()).adjusted(6, 6, -6, -4), RADIUS["control"], role_color("hover")
            )
        if self._environment is None:
            return
        tag_text = environment_label(self._environment)
        color = environment_color(self._environment, self._colour)
        width = theme.text_width(tag_text, "label") + 14
        height = theme.size("badge")
        x = (self.width() - width) / 2 if self._narrow else 16.0
        tag = QRectF(x, px(14), width, height)
        theme.draw_round_rect(painter, tag, RADIUS["badge"], color)
        theme.draw_text(
            painter,
            rect=tag,
            text=tag_text,
            style="label",
            color_role=text_role_for(color),
            align=Qt.AlignmentFlag.AlignCenter,
        )
        if not self._narrow:
            self._draw_texts(painter, tag)

    def _draw_texts(self, painter: QPainter, tag: QRectF) -> None:
        icon_size = px(14)
        right = self.width() - 16 - icon_size
        x = tag.right() + 8
        theme.draw_text(painter, QRectF(x, tag.y(), right - x - 8, tag.height()), self._name, "strong", elide=True)
        draw_line_icon(painter, "chevron-down", "text_secondary", x=right, line=tag, size=icon_size)
        below = QRectF(16, tag.bottom() + 2, self.width() - 32, px(18))
        theme.draw_text(painter, rect=below, text=self._summary, style="caption", color_role="text_muted", elide=True)


class SearchButton(QAbstractButton):
    """A button that looks like a search field and opens the search. When narrow, only its icon."""

    def __init__(self) -> None:
        super().__init__()
        self.narrow = False
        self._shortcut_text = native_shortcut_text(SEARCH_SHORTCUT)
        self.setAccessibleName(_("Search or run…"))
        self.setToolTip(_("Search or run a command ({shortcut})").format(shortcut=self._shortcut_text))
        self.setFocusPolicy(Qt.FocusPolicy.TabFocus)
        self.setAttribute(Qt.WidgetAttribute.WA_Hover)
        self.restyle()

    def restyle(self) -> None:
        self.setFixedHeight(theme.size("input"))

    def sizeHint(self) -> QSize:
        """Return a nominal size; the sidebar determines the width."""
        return QSize(px(32), theme.size("input"))

    def paintEvent(self, _event: QPaintEvent) -> None:
        painter = QPainter(self)
        rect = QRectF(self.rect())
        outline = role_color("control" if self.underMouse() else "button")
        theme.draw_round_rect(painter, rect, RADIUS["control"], fill=role_color("surface"), border=outline)
        icon_size = theme.size("icon")
        x = rect.center().x() - icon_size / 2 if self.narrow else 12.0
        y = rect.center().y() - icon_size / 2
        theme.draw_icon(painter, name="search", color=role_color("text_muted"), x=x, y=y, size=icon_size)
        if self.narrow:
            return
        shortcut_left = rect.right() - 10 - theme.text_width(self._shortcut_text, "caption")
        theme.draw_text(painter, rect.adjusted(shortcut_left, 0, 0, 0), self._shortcut_text, "caption", "text_muted")
        left = x + icon_size + 8
        prompt_rect = QRectF(left, 0, shortcut_left - left - 4, rect.height())
        theme.draw_text(painter, prompt_rect, self.accessibleName(), color_role="text_muted", elide=True)


class Sidebar(QWidget):
    """The window's left sidebar. In a narrow window it shrinks to 56 px of icons.

    Signals:
        current_changed: Carries the ID of the page to show.
    """

    current_changed = Signal(str)

    def __init__(self, pages: Sequence[PageEntry]) -> None:
        super().__init__()
        self._model = PageModel(pages, self)
        self._narrow = False
        self.header = ClusterHeader()
        self.search_button = SearchButton()
        self.view = self._make_view()
        self._delegate = PageDelegate(self._model, self.view)
        self.view.setItemDelegate(self._delegate)
        self.view.selectionModel().currentChanged.connect(self._on_current_changed)
        self.add_service_button = button(_("Add service…"), "quiet", "plus", small=True, tip=_("Add service…"))
        self._add_service_row = as_widget(row(self.add_service_button, FLEXIBLE_SPACE, margins=(12, 2, 8, 2)))
        self._add_service_row.hide()
        self.settings_button = button("", "quiet", "settings", small=True, tip=with_shortcut(_("Settings"), "Ctrl+,"))
        self._connection = ElidedLabel("", "caption", "text_muted")
        self._connection_icon = Icon("link", "text_muted", 14)
        self._footer_layout = row(
            self._connection_icon,
            self._connection,
            FLEXIBLE_SPACE,
            self.settings_button,
            gap=6,
            margins=_FOOTER_MARGINS[False],
        )
        self._footer = as_widget(self._footer_layout)
        self._layout = col(
            self.header,
            row(self.search_button, margins=(8, 0, 8, 6)),
            stretched(self.view),
            self._add_service_row,
            self._footer,
            gap=0,
            margins=(0, 0, 1, 0),
        )
        self.setLayout(self._layout)
        self.restyle()

    def _make_view(self) -> QListView:
        view = QListView()
        view.setModel(self._model)
        view.setFrameShape(QFrame.Shape.NoFrame)
        view.setAccessibleName(_("Pages"))
        view.setMouseTracking(True)
        view.setHorizontalScrollBarPolicy(Qt.ScrollBarPolicy.ScrollBarAlwaysOff)
        view.setVerticalScrollMode(QListView.ScrollMode.ScrollPerPixel)
        view.setEditTriggers(QListView.EditTrigger.NoEditTriggers)
        return view

    def restyle(self) -> None:
        theme.set_colors(self.view, Base="sidebar")
        self.setFixedWidth(theme.size("sidebar_narrow" if self._narrow else "sidebar"))
        self._fit_rows()

    def resizeEvent(self, event: QResizeEvent) -> None:
        super().resizeEvent(event)
        self._fit_rows()

    def _fit_rows(self) -> None:
        """Reduce the row height on a small screen, so that the list scrolls only if that is not enough."""
        pages = len(self.shown_pages())
        headings = sum(not self.view.isRowHidden(row) for row in range(self._model.rowCount())) - pages
        fitting = (self.view.height() - headings * self._delegate.heading_height) // max(pages, 1)
        self._delegate.page_height = min(max(fitting, px(MIN_ROW_HEIGHT)), theme.size("nav"))
        self.view.doItemsLayout()

    def show_only(self, page_ids: Collection[str]) -> None:
        """Hide all other pages, and the headings of groups that are left empty."""
        group_has_pages = False
        for position, entry in reversed(list(enumerate(self._model.pages))):
            is_shown = entry.id in page_ids if entry.id else group_has_pages
            group_has_pages = bool(entry.id) and (is_shown or group_has_pages)
            if self.view.isRowHidden(position) == is_shown:
                self.view.setRowHidden(position, not is_shown)
        self._fit_rows()

    def shown_pages(self) -> list[str]:
        """Return the IDs of the pages that are not hidden, from top to bottom."""
        entries = enumerate(self._model.pages)
        return [entry.id for position, entry in entries if entry.id and not self.view.isRowHidden(position)]

    def offer_adding_services(self, offered: bool) -> None:
        if offered == self._add_service_row.isHidden():
            self._add_service_row.setVisible(offered)
            self._layout.activate()
            self._fit_rows()

    def set_connection(self, text: str, state: str = "") -> None:
        """Show a text such as "SSH 6 of 7 · etcd 3 of 3" in the footer; `state` colours its icon."""
        self._connection.set_text(text)
        self._footer.setToolTip(text)
        if state and state != "ok":
            self._connection_icon.set_state(state)
        else:
            self._connection_icon.set_icon("link", "text_muted")

    def set_badge(self, page_id: str, count: int, state: str) -> None:
        """Show an icon and count next to a page; a count of 0 removes them."""
        self._model.set_badge(page_id, count, state)

    def set_current(self, page_id: str) -> None:
        """Select a page, which emits `current_changed`. Raises KeyError for an unknown page."""
        for position, page in enumerate(self._model.pages):
            if page.id == page_id:
                self.view.setCurrentIndex(self._model.index(position))
                return
        raise KeyError(page_id)

    def current(self) -> str:
        """Return the ID of the selected page, or "" if there is none yet."""
        index = self.view.currentIndex()
        return self._model.pages[index.row()].id if index.isValid() else ""

    def set_narrow(self, narrow: bool) -> None:
        if narrow != self._narrow:
            self._narrow = narrow
            self._delegate.narrow = narrow
            self.search_button.narrow = narrow
            self.header.set_narrow(narrow)
            self._connection.setVisible(not narrow)
            self.add_service_button.set_text("" if narrow else _("Add service…"))
            self._footer_layout.setContentsMargins(*_FOOTER_MARGINS[narrow])
            self.restyle()

    def adapt_to_width(self, window_width: int) -> None:
        """Switch between wide and narrow. Call this from the window's resizeEvent."""
        self.set_narrow(window_width < theme.px(NARROW_BELOW_WIDTH))

    def _on_current_changed(self, current: QModelIndex, _previous: QModelIndex) -> None:
        if current.isValid():
            self.current_changed.emit(self._model.pages[current.row()].id)

    def paintEvent(self, _event: QPaintEvent) -> None:
        painter = QPainter(self)
        painter.fillRect(self.rect(), role_color("sidebar"))
        painter.fillRect(self.width() - 1, 0, 1, self.height(), role_color("line"))
