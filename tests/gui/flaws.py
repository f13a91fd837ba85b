"""What is wrong with widgets on screen, whoever made them: no name for those who can't see them, and cut text."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from PySide6.QtCore import QPoint, Qt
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

from nasclustergui.ui import theme
from nasclustergui.ui.parts import CopyLine, ElidedLabel
from tests.gui.walk import owner, seen

_WHOLE = (QComboBox, QAbstractSpinBox, QTabBar, QLineEdit)  # one thing for a person, whatever they are made of
_PARTS = (QScrollBar, QHeaderView, QSplitterHandle)
MARK = "\N{COMBINING GRAPHEME JOINER}"  # stands in what was translated, takes no room, and counts as printable
_WORD = re.compile(r"[^\W\d_]{3,}")
_DATA = re.compile(  # the cluster's own names, products, units, days, and all with a digit or a slash
    r"\d+ \w{3}\b|user@host:port|\b(?:web|office|fra-storage|data|media|archive|scratch|vm-images|smb|nfs|api|grafana|"
    r"Rack|root|sd[a-z]|Debian|GNU|Linux|bookworm|GlusterFS|HAProxy|etcd|min|xff|[KMGT]iB)\b|[\w.-]*[\d/][\w./-]*"
)
_FACTS = re.compile(r"\d| · ")  # what is known of a thing gives way, its tool tip says all of it
SLACK = 1  # pixels


def _seen(window: QWidget) -> Iterator[QWidget]:
    for widget in seen(window, QWidget):
        parent = widget.parentWidget()
        inside = isinstance(parent, _WHOLE) or widget.objectName().startswith("qt_")
        inside |= isinstance(parent, QAbstractScrollArea) and widget is parent.viewport()
        if not inside and not isinstance(widget, _PARTS):
            yield widget


def every(window: QWidget) -> list[str]:
    """Of all three kinds; to find the widgets takes longer than to judge them."""
    widgets = list(_seen(window))
    return [*unnamed(window, widgets), *cut(window, widgets), *untranslated(window, widgets)]


def unnamed(root: QWidget, widgets: Iterable[QWidget] = ()) -> list[str]:
    """Widgets that take the keyboard and have no name, and buttons that don't take it."""
    found = []
    for widget in widgets or _seen(root):
        by_keyboard = bool(widget.focusPolicy() & Qt.FocusPolicy.TabFocus)
        if isinstance(widget, QAbstractButton) and not by_keyboard and not isinstance(widget, QRadioButton):  # arrows
            found.append(f"{_place(widget)} {widget.text() or widget.accessibleName()!r} is not reached by keyboard")
        if not by_keyboard and not isinstance(widget, QAbstractButton):
            continue
        told = QAccessible.queryAccessibleInterface(widget)
        if not told.text(QAccessible.Text.Name).strip():
            found.append(f"{_place(widget)} has no name")
    return found


def cut(root: QWidget, widgets: Iterable[QWidget] = ()) -> list[str]:
    """Texts that have less room than they need."""
    found = []
    for widget in widgets or _seen(root):
        text = _cut(widget)
        if text:
            found.append(f"{_place(widget)}: {text!r}")
    return found


def untranslated(window: QWidget, widgets: Iterable[QWidget] = ()) -> list[str]:
    """Texts that no translator gets to see. Translated ones carry the `MARK`."""
    found = []
    for widget in widgets or _seen(window):
        if isinstance(widget, CopyLine) or isinstance(widget.parentWidget(), CopyLine):  # commands
            continue
        texts = (*_texts(widget), widget.accessibleName(), widget.toolTip())
        plain = (text for text in texts if MARK not in text and _WORD.search(_DATA.sub("", text)))
        found += [f"{_place(widget)}: {text!r} is not translated" for text in plain]
    return found


def _texts(widget: QWidget) -> Iterable[str]:
    if isinstance(widget, QLabel | QAbstractButton | ElidedLabel):
        return (widget.text(),)
    if isinstance(widget, QLineEdit):
        return (widget.placeholderText(),)
    if isinstance(widget, QTabBar):
        return map(widget.tabText, range(widget.count()))
    if isinstance(widget, QMenu):
        return (action.text() for action in widget.actions())
    return (text for _width, text in _heads(widget)) if isinstance(widget, QAbstractScrollArea) else ()


def _cut(widget: QWidget) -> str:
    if isinstance(widget, QLabel) and widget.text():
        if widget.wordWrap():
            lacks = widget.height() + SLACK < widget.heightForWidth(widget.width())
        else:
            lacks = (
                widget.width() + SLACK < widget.sizeHint().width()
                or widget.height() + SLACK < widget.minimumSizeHint().height()
            )
        return widget.text() if lacks or _hidden(widget) else ""
    if isinstance(widget, QAbstractButton) and widget.text():
        return widget.text() if widget.width() + SLACK < widget.sizeHint().width() or _hidden(widget) else ""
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
        return "… " + widget.text() if widget.width() + SLACK < widget.sizeHint().width() else ""
    if isinstance(widget, QAbstractScrollArea):
        return _cut_heads(widget)
    return ""


def _cut_heads(view: QWidget) -> str:
    return " | ".join(text for width, text in _heads(view) if theme.text_width(text, "label") + 20 > width)


def _heads(view: QWidget) -> Iterator[tuple[int, str]]:
    """Width and title of the columns of a table."""
    for head in (child for child in view.children() if isinstance(child, QHeaderView)):
        if not head.isVisible() or head.orientation() is not Qt.Orientation.Horizontal or head.model() is None:
            continue
        for n in range(head.count()):
            if not head.isSectionHidden(n):
                yield head.sectionSize(n), str(head.model().headerData(n, Qt.Orientation.Horizontal) or "")


def _hidden(widget: QWidget) -> bool:
    """Partly outside of what it stands in, and nothing there scrolls."""
    above, corner = widget.parentWidget(), QPoint(widget.width(), widget.height())
    while above is not None:
        if isinstance(above.parentWidget(), QScrollArea) or isinstance(above, QScrollArea) or widget.isWindow():
            return False
        at = widget.mapTo(above, corner)
        if at.x() > above.width() + SLACK or at.y() > above.height() + SLACK:
            return True
        if above.isWindow():
            return False
        above = above.parentWidget()
    return False


def _place(widget: QWidget) -> str:
    return f"{owner(widget)} › {type(widget).__name__}"
