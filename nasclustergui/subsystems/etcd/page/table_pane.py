"""The tables of the Coordination and Access tabs, and the switch between them."""

from collections.abc import Callable, Mapping, Sequence

from nasclustergui.core.actions import RowAction
from nasclustergui.core.i18n import N_
from nasclustergui.subsystems.etcd.page.section import EtcdReader, EtcdSection
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.row_details import RowDetails
from nasclustergui.ui.pages.view_switcher import SwitchableView, ViewSwitcher
from nasclustergui.ui.widgets.buttons import Button
from nasclustergui.ui.widgets.parts import EmptyPlaceholder, Label, Row, Tree, as_widget, col, row, stretched


class TablePane(EtcdSection):
    """A table with a note above it, or a placeholder if it has no rows. `buttons` are keyed by action ID."""

    def __init__(self, reader: EtcdReader, tree: Tree, empty_message: tuple[str, str, str]) -> None:
        """`empty_message` is the (icon, title, text) shown without rows."""
        super().__init__(reader)
        self.tree = tree
        self.note = Label("", "caption", "text_secondary", wrap=True)
        self._empty = EmptyPlaceholder(*empty_message)
        self._note_row = as_widget(row(stretched(self.note), margins=(12, 6, 12, 6)))
        self._note_row.hide()
        self.setLayout(col(self._note_row, stretched(tree), stretched(self._empty), gap=0))
        self.setFocusProxy(tree)
        self.action_set = ActionSet(self, (), tree)
        self.row_details = RowDetails(tree, action_set=self.action_set)
        self.buttons: dict[str, Button] = {}

    def set_actions(
        self, section: EtcdSection, actions: Sequence[RowAction], **handlers: Callable[..., object]
    ) -> None:
        """Offer actions on the table, which `section` checks and starts."""
        self.action_set = ActionSet(section, actions, self.tree, handlers=handlers)
        self.row_details.use_actions(self.action_set)
        action_ids = dict.fromkeys(action.id for action in actions)
        self.buttons = {action_id: self.action_set.create_button(action_id, small=True) for action_id in action_ids}

    def show_rows(self, rows: Sequence[Row], note: str = "") -> None:
        """Show the rows. `note` explains why they may be incomplete."""
        self.tree.update_rows(rows)
        self.tree.setVisible(bool(rows))
        self._empty.setVisible(not rows)
        self.note.set_text(note)
        self._note_row.setVisible(bool(note))
        self.action_set.update()

    def set_empty_message(self, icon: str, title: str, text: str) -> None:
        """Set the message that is shown without rows."""
        self._empty.set_message(icon, "text_muted", title, text)


class MultiTableSection(EtcdSection):
    """A tab that shows one of several tables."""

    filter_placeholder = N_("Filter")

    def create_switcher(self, name: str, titles: Mapping[str, str], panes: Sequence[TablePane]) -> None:
        """`titles` has the ID and title of each pane, in the same order."""
        self._panes = dict(zip(titles, panes, strict=True))
        views = [SwitchableView(titles[key], pane, list(pane.buttons.values())) for key, pane in self._panes.items()]
        self._switcher = ViewSwitcher(name, views)
        self.view_selector = self._switcher.selector
        self.setFocusProxy(self._switcher)

    def set_filter(self, text: str) -> None:
        for pane in self._panes.values():
            pane.set_filter(text)

    def select(self, key: str) -> None:
        """Handle "PANE" or "PANE:ROW"."""
        pane_id, _colon, row_key = key.partition(":")
        if pane_id in self._panes:
            self.view_selector.setCurrentIndex(list(self._panes).index(pane_id))
            if row_key:
                self._panes[pane_id].tree.select_key(row_key)

    def create_new(self) -> None:
        """Start "create" of the table shown, or else of the first one."""
        panes = list(self._panes.values())
        panes[self.view_selector.currentIndex()].buttons.get("create", panes[0].buttons["create"]).click()
