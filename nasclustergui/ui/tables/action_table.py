"""A table with a button for each action on its rows."""

from collections.abc import Callable, Sequence
from typing import Any

from PySide6.QtWidgets import QWidget

from nasclustergui.core.actions import RowAction as RowAction
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import N_
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.ui.dialogs.form import DialogContext
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.action_set import ActionSection, ActionSet
from nasclustergui.ui.pages.menus import MenuGroups
from nasclustergui.ui.pages.row_details import RowDescription, RowDetails
from nasclustergui.ui.pages.tabs import Tab
from nasclustergui.ui.tables.cell import CellKind, Row
from nasclustergui.ui.widgets.parts import Button, ContentStack, Label, Tree, as_widget, col, stretched


class ActionTable(ActionSection):
    """A table with action buttons.

    Subclasses can override `describe_row`, `row_arguments`, `require_dialogs_available`, `status_text` and
    `empty_state`.

    Attributes:
        state: The subsystem's latest state; None before the first reading.
        action_set: The buttons and menus of the actions.
        actions_by_button: Maps each button to its action.
        row_details: Opens the detail page of a row on Enter or a double click.
        default_action: The ID of an action that does so instead, for the rows that it applies to.
    """

    default_action = ""
    filter_placeholder = N_("Filter")

    def __init__(
        self,
        reader: BackgroundReader[Any],
        profile: Profile,
        loading_text: str,
        tree: Tree,
        rows_factory: Callable[[Any, bool], list[Row]],
        actions: Sequence[RowAction] = (),
        title: str = "",
    ) -> None:
        """`loading_text` is shown until there is a state.

        `rows_factory` builds the rows from a state and whether it is stale.
        """
        super().__init__(reader)
        self.state: Any = None
        self.tree = tree
        if type(self).object_path is not ActionTable.object_path:
            tree.object_path_of = self.object_path
        self._profile = profile
        self._rows_factory = rows_factory
        self._blocked_reason = loading_text
        self.action_set = ActionSet(self, actions, tree, loading_text=loading_text)
        self.actions_by_button = self.action_set.actions_by_button
        self._bar = self.action_set.create_bar(left_widgets=[Label(title, "heading")] if title else [])
        self.action_bar = self._bar
        self.buttons = self._bar.buttons
        self.stack = ContentStack(as_widget(col(self._bar, stretched(tree), gap=0)), loading_text)
        self.setLayout(col(self.stack, gap=0))
        self.setFocusProxy(tree)
        tree.current_row_changed.connect(lambda _key: self._bar.set_status(self.status_text()))
        self.row_details = RowDetails(
            tree,
            self.describe_row,
            self.action_set,
            create_tabs=self.create_row_tabs,
            create_cards=self.create_row_cards,
            open_own_page=self.open_own_page,
        )
        tree.row_activated.disconnect(self.row_details.open)  # Subclasses may override `activate_row`.
        tree.row_activated.connect(lambda _key: self.activate_row())

    def action_state(self) -> Any:
        return self.state

    def blocked_reason(self) -> str:
        return self._blocked_reason

    def build_action_plan(self, plan_function: Callable[..., Plan], *arguments: object) -> Plan:
        return plan_function(self.state, *arguments, self._profile.name)

    def build_action_dialog(self, dialog_class: Callable[..., Any], *arguments: object) -> Any:
        return dialog_class(DialogContext(self.state, self._profile, self.window(), self.reader), *arguments)

    # ---- Hooks for subclasses

    def describe_row(self, row: Row) -> RowDescription:
        """Return what the row's detail page shows besides its cells."""
        return RowDescription()

    def object_path(self, row: Row) -> str:
        """Return the path of the object whose status the row shows, or ""."""
        return ""

    def create_row_tabs(self, row: Row) -> Sequence[Tab]:
        """Return the tabs that follow the summary on the row's detail page."""
        return ()

    def create_row_cards(self, row: Row) -> Sequence[QWidget]:
        """Return the cards that lead the summary on the row's detail page."""
        return ()

    def status_text(self) -> str:
        """Return the text beside the buttons; by default the explanation of the selected row's status."""
        selected = self.tree.current_row()
        return next((cell.tip for cell in selected.cells if cell.kind == CellKind.STATE), "") if selected else ""

    def empty_state(self) -> tuple[str, str, str, Sequence[Button]] | None:
        """Return the arguments of `ContentStack.show_empty` for a table without rows, or None to show the
        table anyway.
        """
        return None

    # ---- Called by the page

    def show_state(self, state: Any, error: NasError | None = None) -> None:
        """Show the latest state (None before the first reading) and any error that prevents a newer one."""
        if state is not None:
            self.state = state
            self._blocked_reason = error.message_with_hint if error else ""
            rows = self._rows_factory(state, error is not None)
            self.tree.update_rows(rows)
            if rows or (placeholder := self.empty_state()) is None:
                self.stack.show_content()
            elif error is None:
                self.stack.show_empty(*placeholder)
            if rows and not self.tree.current_key():
                self.tree.setCurrentIndex(self.tree.tree_model.index(0, 0))
            self._update_buttons()
        if error is not None:
            self.stack.show_failed(error, self.state.read_at or None if self.state else None)

    def trigger_action(self, action_id: str) -> bool:
        """Start the action with this ID, or show why it is disabled. Return False if it does not apply to the row."""
        return self.action_set.trigger(action_id)

    # ---- Buttons

    def applicable_buttons(self) -> list[Button]:
        """Return the buttons of the actions that apply to the selected row, also those that are only in the menus."""
        return self.action_set.applicable_buttons()

    def menu_groups(self) -> MenuGroups:
        """Return the groups of the "Actions" menu and of the context menu."""
        return self.action_set.menu_groups()

    def _update_buttons(self) -> None:
        self._bar.set_status(self.status_text())
        self.action_set.update()

    def activate_row(self) -> None:
        """Open the detail page of the selected row. A subclass that overrides this replaces the detail page."""
        self.row_details.open(self.tree.current_key())

    def open_own_page(self, row: Row) -> bool:
        """Open another page for a row that has one, and return whether it did."""
        return bool(self.default_action) and self.trigger_action(self.default_action)
