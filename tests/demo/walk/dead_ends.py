"""Find what a window shows in place of data or a plan: errors, and data that is missing from the recording."""

import re
from collections.abc import Iterator

from PySide6.QtWidgets import QLabel, QTableView, QTreeView, QWidget

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.ui.dialogs.errors import ErrorDialog
from nasclustergui.ui.widgets.banner import Banner
from nasclustergui.ui.widgets.content_stack import ContentStack
from nasclustergui.ui.widgets.parts import Button, ElidedLabel, Tree
from nasclustergui.ui.widgets.placeholders import EmptyPlaceholder, ErrorPlaceholder
from nasclustergui.ui.widgets.toast import Toast
from tests.gui.walk import visible_widgets

MISSING_DATA = re.compile(
    r"not in the recording|not possible in a recording|[Rr]ecordings? do(es)? not contain|no recorded state"
    r"|nas[1-3] (is not responding|returned unexpected output)"  # Only nas4 ever fails.
)
MAX_ROWS = 50


def dead_ends_in(window: QWidget) -> Iterator[str]:
    """Yield the texts of the window's dead ends."""
    for widget in visible_widgets(window, QWidget):
        if _is_error_message(widget):
            yield " ".join(filter(None, (label.text() for label in visible_widgets(widget, QLabel))))
        else:
            yield from filter(MISSING_DATA.search, _texts_of(widget))


def is_empty(page: QWidget) -> bool:
    """Return whether the page shows tables or their placeholders, but no row."""
    tables = list(visible_widgets(page, QTreeView | QTableView))
    has_rows = any(table.model().rowCount() for table in tables)
    return not has_rows and (bool(tables) or any(visible_widgets(page, EmptyPlaceholder)))


def is_refusal(dialog: ErrorDialog) -> bool:
    """Return whether the action does not suit the cluster's state, which a live cluster would say too."""
    return isinstance(dialog.error, InvalidInput | AlreadyInEffect) and "recording" not in str(dialog.error)


def _is_error_message(widget: QWidget) -> bool:
    if isinstance(widget, ErrorPlaceholder):
        return True
    if isinstance(widget, ErrorDialog):
        return not is_refusal(widget)
    if isinstance(widget, Toast):
        return widget.state == "critical"
    return isinstance(widget, Banner) and widget.state == "critical" and isinstance(widget.parent(), ContentStack)


def _texts_of(widget: QWidget) -> Iterator[str]:
    if isinstance(widget, QLabel | ElidedLabel):
        yield widget.text()
    elif isinstance(widget, Button):
        yield widget.toolTip()
    elif isinstance(widget, Tree):
        yield widget.placeholder()
        for parent in widget.tree_model.visible_rows()[:MAX_ROWS]:
            for row in (parent, *parent.children):
                yield from (f"{cell.text} {cell.secondary_text}" for cell in row.cells)
