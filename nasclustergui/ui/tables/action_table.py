"""A table with a button for each action on its rows."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from typing import Any, NamedTuple

from PySide6.QtCore import Signal

from nasclustergui.core.errors import NasError
from nasclustergui.core.profile import Profile
from nasclustergui.ui.dialogs.form import DialogContext
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.section import Section, tool_button
from nasclustergui.ui.tables.cell import CellKind, Row
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import (
    Button,
    ContentStack,
    ElidedLabel,
    Label,
    OverflowButtonRow,
    Separator,
    Tree,
    box,
    col,
    row,
)


class RowAction(NamedTuple):
    """One action of an `ActionTable`, shown as a button.

    Attributes:
        id: Its name in action IDs, such as "drain" in "docker.drain:node3". Del triggers "remove", Alt+Enter "edit".
        make: A dialog class, called with a `DialogContext`, or a plan function, called with the state first and the
            cluster name last. Both also get the row's `row_arguments` and `extra_args`. With None, the table emits
            `action_requested` instead.
        applies_to: Returns whether the action applies to the row's data.
        extra_args: Further arguments for `make`.
        kind: The button's kind.
        table_wide: Whether the action needs no selected row.
    """

    id: str
    text: str
    icon: str
    make: Callable[..., Any] | None = None
    applies_to: Callable[[Any], object] = lambda _item: True
    extra_args: tuple[object, ...] = ()
    kind: str = "normal"
    table_wide: bool = False


class ActionTable(Section):
    """A table with action buttons.

    Buttons that do not apply to the selected row are hidden; those whose plan cannot be built are disabled with the
    reason. Subclasses can override `row_arguments`, `check` and `empty_state`.

    Attributes:
        state: The latest state; None before the first reading.
        row_actions: Maps each button to its action.
        default_action: The ID of the action for Enter and double click on a row without children.

    Signals:
        action_requested: Carries the ID of an action without `make`, and the current Row or None.
    """

    action_requested = Signal(str, object)
    default_action = "edit"

    def __init__(
        self,
        reader: BackgroundReader[Any],
        profile: Profile,
        loading_text: str,
        tree: Tree,
        rows: Callable[[Any, bool], list[Row]],
        actions: Sequence[RowAction] = (),
        title: str = "",
    ) -> None:
        """`loading_text` is shown until there is a state.

        `rows` builds the rows from a state and whether it is stale.
        """
        super().__init__(reader)
        self.state: Any = None
        self.tree = tree
        self._profile = profile
        self._rows = rows
        self._blocked_reason = loading_text
        self.row_actions = {
            tool_button(action.text, action.icon, partial(self._run, action), action.kind): action for action in actions
        }
        for action_button in self.row_actions:
            action_button.set_enabled(False, loading_text)
        self.buttons = OverflowButtonRow(tuple(self.row_actions))
        self._status_label = ElidedLabel("", "caption", "text2")
        heading = [Label(title, "heading")] if title else []
        tools = row(*heading, (self._status_label, 1), self.buttons, gap=8, margins=(12, 8, 12, 8))
        self.stack = ContentStack(box(col(tools, Separator(), (tree, 1), gap=0)), loading_text)
        self.setLayout(col(self.stack, gap=0))
        self.setFocusProxy(tree)
        tree.row_changed.connect(lambda _key: self._update_buttons())
        tree.row_activated.connect(self._on_activated)
        tree.properties_requested.connect(lambda _key: self.press("edit"))
        tree.delete_requested.connect(lambda _key: self.press("remove"))
        tree.set_menu(lambda _row: self.row_menu(self.buttons.present_buttons()))

    # ---- Hooks for subclasses

    def row_arguments(self, key: str) -> Sequence[str]:
        """Return the arguments that identify the row with this key to plans and dialogs."""
        return (key,)

    def check(self) -> None:
        """Raise NasError if no dialog could produce a plan right now."""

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
            self._blocked_reason = error.with_hint if error else ""
            rows = self._rows(state, error is not None)
            self.tree.update_rows(rows)
            if rows or (placeholder := self.empty_state()) is None:
                self.stack.show_content()
            elif error is None:
                self.stack.show_empty(*placeholder)
            if rows and not self.tree.current_key():
                self.tree.setCurrentIndex(self.tree.rows.index(0, 0))
            self._update_buttons()
        if error is not None:
            self.stack.show_failed(error, self.state.read_at or None if self.state else None)

    def disabled_reason(self, make: Callable[..., Any] | None, *args: object) -> str:
        """Return why this plan or dialog is unavailable, or "" if it is available."""
        if self._blocked_reason or make is None:
            return self._blocked_reason
        if isinstance(make, type):
            return self.planning_error(self.check)
        return self.planning_error(partial(make, self.state, *args, self._profile.name))

    def start_action(self, make: Callable[..., Any], *arguments: object) -> None:
        """Open the dialog or propose the plan that `make` builds from the latest state and these arguments."""
        if isinstance(make, type):
            context = DialogContext(self.state, self._profile, self.window(), self.reader)
            self.propose(lambda: self.open_plan_dialog(make(context, *arguments)))
        else:
            self.propose(lambda: make(self.state, *arguments, self._profile.name))

    def press(self, action_id: str) -> bool:
        """Trigger the action with this ID, or show why it is disabled. Return False if it does not apply to
        the row.
        """
        match = next(
            (
                action_button
                for action_button in self.buttons.present_buttons()
                if self.row_actions[action_button].id == action_id
            ),
            None,
        )
        if match is not None and not match.isEnabled():
            self.notice.emit(DisplayState.WARNING, match.toolTip())
        elif match is not None:
            match.click()
        return match is not None

    # ---- Buttons

    def _update_buttons(self) -> None:
        selected = self.tree.current_row()
        self._status_label.set_text(
            next((cell.tip for cell in selected.cells if cell.kind == CellKind.STATE), "") if selected else ""
        )
        for action_button, action in self.row_actions.items():
            applies = action.table_wide or (selected is not None and bool(action.applies_to(selected.data)))
            self.buttons.set_present(action_button, applies)
            reason = self.disabled_reason(action.make, *self._arguments_for(action)) if applies else ""
            action_button.set_enabled(not reason, reason)

    def _arguments_for(self, action: RowAction) -> tuple[object, ...]:
        return (
            action.extra_args
            if action.table_wide
            else (*self.row_arguments(self.tree.current_key()), *action.extra_args)
        )

    def _run(self, action: RowAction) -> None:
        if action.make is None:
            self.action_requested.emit(action.id, self.tree.current_row())
        else:
            self.start_action(action.make, *self._arguments_for(action))

    def _on_activated(self, _key: str) -> None:
        """Expand or collapse a row with children; otherwise trigger the default action."""
        index = self.tree.currentIndex().siblingAtColumn(0)
        if self.tree.rows.hasChildren(index):
            self.tree.setExpanded(index, not self.tree.isExpanded(index))
        else:
            self.press(self.default_action)
