"""Several views within one tab, so that a tab needs no tabs of its own."""

from collections.abc import Sequence
from typing import NamedTuple

from PySide6.QtWidgets import QStackedWidget, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.tables.tree import Tree
from nasclustergui.ui.widgets.buttons import Button
from nasclustergui.ui.widgets.fields import combo
from nasclustergui.ui.widgets.labels import Label
from nasclustergui.ui.widgets.layout import col, stretched


class SwitchableView(NamedTuple):
    """One view, with the buttons that the action bar shows for it."""

    title: str
    widget: QWidget
    buttons: Sequence[Button] = ()


class ViewSwitcher(QWidget):
    """An action bar whose drop-down list selects the view below it.

    Attributes:
        selector: The drop-down list. Its index is that of the view.
    """

    def __init__(self, name: str, views: Sequence[SwitchableView]) -> None:
        """`name` is the accessible name of the drop-down list."""
        super().__init__()
        self._views = tuple(views)
        self.selector = combo(((view.title, None) for view in views), name)
        caption = Label(_("Show"), "caption", "text_secondary")
        caption.setBuddy(self.selector)
        self.action_bar = ActionBar(left_widgets=[caption, self.selector])
        self._stack = QStackedWidget()
        for view in views:
            self._stack.addWidget(view.widget)
        self.setLayout(col(self.action_bar, stretched(self._stack), gap=0))
        self.selector.currentIndexChanged.connect(self._show_view)
        self._show_view(0)

    def current_widget(self) -> QWidget:
        return self._views[self.selector.currentIndex()].widget

    def current_table(self) -> Tree | None:
        widget = self.current_widget()
        return widget if isinstance(widget, Tree) else widget.findChild(Tree)

    def _show_view(self, index: int) -> None:
        view = self._views[index]
        self._stack.setCurrentIndex(index)
        self.action_bar.buttons.set_buttons(view.buttons)
        self.setFocusProxy(view.widget)
