"""Start a declared action that was chosen in the search, once its view is shown."""

from collections.abc import Iterable, Iterator, Sequence

from PySide6.QtCore import QObject, Signal
from PySide6.QtWidgets import QApplication, QWidget
from shiboken6 import isValid

from nasclustergui.core.actions import RowAction
from nasclustergui.core.i18n import _
from nasclustergui.core.search import SearchItem
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.tabs import TabView
from nasclustergui.ui.search.palette import SearchPalette
from nasclustergui.ui.tables.cell import CellKind, Row
from nasclustergui.ui.timers import single_shot_timer
from nasclustergui.ui.widgets.placeholders import LoadingPlaceholder

LOADING_CHECK_INTERVAL_MS = 100
MAX_SHOWN_ROWS = 200


class ActionLauncher(QObject):
    """Waits until the action's view has loaded, asks for a row if it needs one, and starts it.

    Attributes:
        row_palette: Asks for the row.

    Signals:
        refused: Carries a sentence on why the action cannot be started.
    """

    refused = Signal(str)

    _item: SearchItem
    _action_set: ActionSet

    def __init__(self, window: QWidget) -> None:
        super().__init__(window)
        self._window = window
        self._rows: list[SearchItem] = []
        self._loading_timer = single_shot_timer(self, LOADING_CHECK_INTERVAL_MS, self._continue_when_loaded)
        self.row_palette = SearchPalette(window)
        self.row_palette.field.textChanged.connect(self._show_rows)
        self.row_palette.chosen.connect(lambda row: self._start_on_row(row.row_key))

    def launch(self, item: SearchItem) -> None:
        """Start the item's action in the view that the window shows now."""
        self.cancel()
        action_set = find_action_set(self._window, item)
        if action_set is None:
            self.refused.emit(_("“{action}” is not available now.").format(action=item.title))
            return
        self._item = item
        self._action_set = action_set
        self._continue_when_loaded()

    def cancel(self) -> None:
        self._loading_timer.stop()
        self.row_palette.dismiss()

    def _has_user_moved_on(self) -> bool:
        is_shown = isValid(self._action_set) and self._action_set.view.isVisibleTo(self._window)
        return not is_shown or QApplication.activeModalWidget() is not None

    def _continue_when_loaded(self) -> None:
        if self._has_user_moved_on():
            return
        view = self._action_set.view
        tree = self._action_set.tree
        actions = _actions_for(self._action_set, self._item)
        if any(placeholder.isVisibleTo(view) for placeholder in view.findChildren(LoadingPlaceholder)):
            self._loading_timer.start()
        elif tree is None or actions[0].needs_no_selection:
            self._action_set.start(actions)
        else:
            for tabs in self._window.findChildren(TabView):
                if tabs.isAncestorOf(tree):
                    tabs.filter_field.clear()
            if self._item.row_key:
                self._start_on_row(self._item.row_key)
            else:
                self._ask_for_row(_row_items(tree.tree_model.visible_rows(), actions), tree.current_key())

    def _ask_for_row(self, rows: Iterable[SearchItem], current_key: str) -> None:
        self._rows = sorted(rows, key=lambda row: row.row_key != current_key)
        if not self._rows:
            self.refused.emit(_("“{action}” applies to none of the rows shown.").format(action=self._item.title))
            return
        prompt = _("Choose a row for “{action}”").format(action=self._item.title)
        self.row_palette.field.setPlaceholderText(prompt)
        self.row_palette.field.setAccessibleName(prompt)
        self.row_palette.open()
        self._show_rows("")

    def _show_rows(self, text: str) -> None:
        words = text.casefold().split()
        matches = [row for row in self._rows if all(word in row.keywords for word in words)]
        matches.sort(key=lambda row: row.title.casefold() not in words)  # "osd.1" before "osd.10"
        status = self.row_palette.field.placeholderText() if matches else _("Nothing was found.")
        if len(matches) > MAX_SHOWN_ROWS:
            status = _("Showing the best {shown} of {total} matches.").format(shown=MAX_SHOWN_ROWS, total=len(matches))
        self.row_palette.set_status(status)
        self.row_palette.show_results(text, matches[:MAX_SHOWN_ROWS], is_tentative=False)

    def _start_on_row(self, key: str) -> None:
        if self._has_user_moved_on():
            return
        tree = self._action_set.tree
        if tree is not None and tree.select_key(key):
            self._action_set.start(_actions_for(self._action_set, self._item))
        else:
            self.refused.emit(_("{name} no longer exists.").format(name=key))


def find_action_set(window: QWidget, item: SearchItem) -> ActionSet | None:
    """Return the set that has the item's action, among those whose view is shown."""
    for action_set in window.findChildren(ActionSet):
        if action_set.view.isVisibleTo(window) and _actions_for(action_set, item):
            return action_set
    return None


def _actions_for(action_set: ActionSet, item: SearchItem) -> list[RowAction]:
    actions = action_set.actions_by_button.values()
    return [action for action in actions if action.id == item.row_action_id and action.text == item.title]


def _row_items(rows: Iterable[Row], actions: Sequence[RowAction], parent_name: str = "") -> Iterator[SearchItem]:
    """Yield an item for each of the rows and their descendants that one of the actions applies to."""
    for row in rows:
        name = next((cell for cell in row.cells if cell.kind == CellKind.NAME), row.cells[0])
        if any(action.applies_to(row.data) for action in actions):
            details = [cell.text for cell in row.cells if cell is not name and cell.text]
            yield SearchItem(
                title=name.text,
                action_id="",
                icon=name.icon or "chevron-right",
                parent_name=parent_name or name.secondary_text,
                category=" · ".join(details[:2]),
                keywords=" ".join([name.text, name.secondary_text, parent_name, *details[:2]]).casefold(),
                row_key=row.key,
            )
        yield from _row_items(row.children, actions, name.text)
