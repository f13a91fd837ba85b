"""Check visible widgets for missing accessible names, truncated text and untranslated text."""

import re
from collections.abc import Iterable, Iterator

from PySide6.QtCore import QPoint, QSize, Qt
from PySide6.QtGui import QAccessible
from PySide6.QtWidgets import (
    QAbstractButton,
    QAbstractScrollArea,
    QAbstractSpinBox,
    QComboBox,
    QHeaderView,
    QLabel,
    QLineEdit,
    QMenu,
    QRadioButton,
    QScrollArea,
    QScrollBar,
    QSplitterHandle,
    QTabBar,
    QWidget,
)

from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import CopyableLine, ElidedLabel, Tree
from tests.gui.walk import owner, visible_widgets

# Treated as a single control, whatever they consist of
_COMPOUND_CONTROLS = (QComboBox, QAbstractSpinBox, QTabBar, QLineEdit)
_PARTS = (QScrollBar, QHeaderView, QSplitterHandle)
MARK = "\N{COMBINING GRAPHEME JOINER}"  # Added to translated texts; it has no width and counts as printable
_WORD = re.compile(r"[^\W\d_]{3,}")
_DATA = re.compile(  # Not translated: names in the cluster, products, units, dates, and anything with a digit or slash
    r"\d+ \w{3}\b|user@host:port|mount -t glusterfs|tcp|http|ssh://|"
    r"\b(?:[Cc]eph|Consul|DRBD|StatefulSet)\b|^(?:min_size|default)$|"
    r"^(?:pause|no(?:out|in|down|up|rebalance|backfill|recover|scrub|deep-scrub|snaptrim))$|"  # Ceph's flags
    r"^(?:DOWN|DRAIN|MAINT|NOLB)$|"  # HAProxy's server states
    r"^@?(?:alice|bob|interns|sales)$|"  # SMB users and groups
    r"^admin(?:@|$)|"  # An SSH user
    r"\b(?:web|office|fra-storage|data|fast|media|archive|scratch|vm-images|smb|nfs|api|grafana|"
    r"Rack|root|sd[a-z]|HDD|SSD|NVMe|Debian|GNU|Linux|bookworm|GlusterFS|HAProxy|etcd|min|cpu|xff|[KMGT]iB)\b|"
    r"[\w.-]*[\d/][\w./-]*"
)
_FACTS = re.compile(r"\d| · ")  # Summary lines may be elided, because their tooltip has the full text
TOLERANCE = 1  # Pixels


def visible_controls(window: QWidget) -> Iterator[QWidget]:
    for widget in visible_widgets(window, QWidget):
        parent = widget.parentWidget()
        inside = isinstance(parent, _COMPOUND_CONTROLS) or widget.objectName().startswith("qt_")
        inside |= isinstance(parent, QAbstractScrollArea) and widget is parent.viewport()
        if not inside and not isinstance(widget, _PARTS):
            yield widget


def find_unnamed(root: QWidget, widgets: Iterable[QWidget] = ()) -> list[str]:
    """Report focusable widgets without an accessible name, and buttons that the keyboard cannot reach."""
    flaws = []
    for widget in widgets or visible_controls(root):
        by_keyboard = bool(widget.focusPolicy() & Qt.FocusPolicy.TabFocus)
        # Radio buttons are reached with the arrow keys
        if isinstance(widget, QAbstractButton) and not by_keyboard and not isinstance(widget, QRadioButton):
            flaws.append(f"{_location(widget)} {widget.text() or widget.accessibleName()!r} is not reached by keyboard")
        if not by_keyboard and not isinstance(widget, QAbstractButton):
            continue
        interface = QAccessible.queryAccessibleInterface(widget)
        if not interface.text(QAccessible.Text.Name).strip():
            flaws.append(f"{_location(widget)} has no name")
    return flaws


def find_truncated(root: QWidget, widgets: Iterable[QWidget] = ()) -> list[str]:
    """Report texts that have less space than they need."""
    flaws = []
    for widget in widgets or visible_controls(root):
        text = _truncated_text(widget)
        if text:
            flaws.append(f"{_location(widget)}: {text!r}")
    return flaws


def find_squeezed_tables(root: QWidget, widgets: Iterable[QWidget] = ()) -> list[str]:
    """Report tables that have rows, but no room to show one."""
    trees = (widget for widget in widgets or visible_controls(root) if isinstance(widget, Tree))
    return [
        f"{_location(tree)} has no room for a row"
        for tree in trees
        if tree.tree_model.visible_row_count() and tree.viewport().height() + TOLERANCE < theme.size("row")
    ]


def find_oversized(window: QWidget, screen: QSize) -> list[str]:
    """Report a window that is larger than the screen, which puts its buttons out of reach."""
    if window.size().boundedTo(screen) == window.size():
        return []
    return [f"{_location(window)} needs {window.width()} × {window.height()} pixels"]


def find_nested_scrolling(root: QWidget) -> list[str]:
    """Report the areas that scroll vertically inside another one that does."""
    areas = [area for area in visible_widgets(root, QAbstractScrollArea) if area.verticalScrollBar().isVisible()]
    return [
        f"{_location(inner)} scrolls inside {_location(outer)}"
        for outer in areas
        for inner in areas
        if inner is not outer and outer.isAncestorOf(inner)
    ]


def find_untranslated(window: QWidget, widgets: Iterable[QWidget] = ()) -> list[str]:
    """Report texts that were not translated. Translated ones contain `MARK`."""
    flaws = []
    for widget in widgets or visible_controls(window):
        if isinstance(widget, CopyableLine) or isinstance(widget.parentWidget(), CopyableLine):  # Commands
            continue
        texts = (*_texts(widget), widget.accessibleName(), widget.toolTip())
        plain = (text for text in texts if MARK not in text and _WORD.search(_DATA.sub("", text)))
        flaws += [f"{_location(widget)}: {text!r} is not translated" for text in plain]
    return flaws


def _texts(widget: QWidget) -> Iterable[str]:
    if isinstance(widget, QLabel | QAbstractButton | ElidedLabel):
        return (widget.text(),)
    if isinstance(widget, QLineEdit):
        return (widget.placeholderText(),)
    if isinstance(widget, QTabBar):
        return map(widget.tabText, range(widget.count()))
    if isinstance(widget, QMenu):
        return (action.text() for action in widget.actions())
    return (text for _width, text in _column_titles(widget)) if isinstance(widget, QAbstractScrollArea) else ()


def _truncated_text(widget: QWidget) -> str:
    if isinstance(widget, QLabel) and widget.text():
        if widget.wordWrap():
            is_truncated = widget.height() + TOLERANCE < widget.heightForWidth(widget.width())
        else:
            is_truncated = (
                widget.width() + TOLERANCE < widget.sizeHint().width()
                or widget.height() + TOLERANCE < widget.minimumSizeHint().height()
            )
        return widget.text() if is_truncated or _is_clipped(widget) else ""
    if isinstance(widget, QAbstractButton) and widget.text():
        return widget.text() if widget.width() + TOLERANCE < widget.sizeHint().width() or _is_clipped(widget) else ""
    if isinstance(widget, QComboBox):
        need = widget.fontMetrics().horizontalAdvance(widget.currentText()) + theme.px(26) + 8
        return widget.currentText() if widget.width() < need else ""
    if isinstance(widget, QLineEdit) and not widget.text():
        room = widget.width() - 16 - (24 if widget.actions() else 0)
        return (
            widget.placeholderText() if widget.fontMetrics().horizontalAdvance(widget.placeholderText()) > room else ""
        )
    if isinstance(widget, QTabBar):
        return " | ".join(
            widget.tabText(n)
            for n in range(widget.count())
            if widget.tabText(n) and widget.tabRect(n).right() > widget.width()
        )
    if isinstance(widget, ElidedLabel) and not _FACTS.search(widget.text()):
        return "… " + widget.text() if widget.width() + TOLERANCE < widget.sizeHint().width() else ""
    if isinstance(widget, QAbstractScrollArea):
        return _truncated_titles(widget)
    return ""


def _truncated_titles(view: QWidget) -> str:
    return " | ".join(text for width, text in _column_titles(view) if theme.text_width(text, "label") + 20 > width)


def _column_titles(view: QWidget) -> Iterator[tuple[int, str]]:
    """Yield the width and title of each visible column of a table."""
    for head in (child for child in view.children() if isinstance(child, QHeaderView)):
        if not head.isVisible() or head.orientation() is not Qt.Orientation.Horizontal or head.model() is None:
            continue
        for n in range(head.count()):
            if not head.isSectionHidden(n):
                yield head.sectionSize(n), str(head.model().headerData(n, Qt.Orientation.Horizontal) or "")


def _is_clipped(widget: QWidget) -> bool:
    """Return whether the widget is partly clipped by an ancestor that does not scroll."""
    ancestor = widget.parentWidget()
    corner = QPoint(widget.width(), widget.height())
    while ancestor is not None:
        if isinstance(ancestor.parentWidget(), QScrollArea) or isinstance(ancestor, QScrollArea) or widget.isWindow():
            return False
        at = widget.mapTo(ancestor, corner)
        if at.x() > ancestor.width() + TOLERANCE or at.y() > ancestor.height() + TOLERANCE:
            return True
        if ancestor.isWindow():
            return False
        ancestor = ancestor.parentWidget()
    return False


def _location(widget: QWidget) -> str:
    return f"{owner(widget)} › {type(widget).__name__}"
