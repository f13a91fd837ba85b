"""A table with a button for each action on its rows."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from typing import TYPE_CHECKING, Any, NamedTuple

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QApplication

from nasclustergui import deprecated_names
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import N_, _
from nasclustergui.core.profile import Profile
from nasclustergui.ui.dialogs.form import DialogContext
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.pages.menus import MenuGroups, build_row_menu
from nasclustergui.ui.pages.section import Section, tool_button
from nasclustergui.ui.tables.cell import CellKind, Row
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import Button, ContentStack, Label, Tree, box, col, stretched

_MAX_BUTTONS = 4  # Including "Actions"


class RowAction(NamedTuple):
    """One action of an `ActionTable`, shown in its menus and possibly as a button.

    Attributes:
        id: Its name in action IDs, such as "drain" in "docker.drain:node3". Del triggers "remove", Alt+Enter "edit".
        make: A dialog class, called with a `DialogContext`, or a plan function, called with the state first and the
            cluster name last. Both also get the row's `row_arguments` and `extra_args`. With None, the table emits
            `action_requested` instead.
        applies_to: Returns whether the action applies to the row's data.
        extra_args: Further arguments for `make`.
        kind: The button's style, such as "normal", "primary" or "danger".
        table_wide: Whether the action needs no selected row.
        group: Actions with the same group are listed together in the menus.
        button: Whether it has a button besides its menu entry. By default, the first actions do.
    """

    id: str
    text: str
    icon: str
    make: Callable[..., Any] | None = None
    applies_to: Callable[[Any], object] = lambda _item: True
    extra_args: tuple[object, ...] = ()
    kind: str = "normal"
    table_wide: bool = False
    group: str = ""
    button: bool | None = None


class ActionTable(Section):
    """A table with action buttons.

    The buttons never move. They are disabled, with the reason, if they do not apply to the selected row or if their
    plan cannot be built. The menus list only the actions that apply.

    Subclasses can override `row_arguments`, `check`, `status_text` and `empty_state`.

    Attributes:
        state: The subsystem's latest state; None before the first reading.
        row_actions: Maps each button to its action.
        default_action: The ID of the action for Enter and double click on a row without children.
        checks_menu_actions_lazily: Whether actions without a button are checked on use, not after every poll.

    Signals:
        action_requested: Carries the ID of an action without `make`, and the current Row or None.
    """

    action_requested = Signal(str, object)
    default_action = "edit"
    checks_menu_actions_lazily = False
    filter_hint = N_("Filter")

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
        self._applicable = list(self.row_actions)
        with_button = _actions_with_button(actions)
        self._bar_buttons = [
            action_button for action_button, action in self.row_actions.items() if action in with_button
        ]
        self._unchecked: list[Button] = []  # Those that are only in the menus, and whose state is out of date
        self._bar = ActionBar(
            buttons=self._bar_buttons,
            menu=self.menu_groups if len(with_button) < len(actions) else None,
            leading=[Label(title, "heading")] if title else [],
        )
        self.action_bar = self._bar
        self.buttons = self._bar.buttons
        for action_button in self.row_actions:
            if action_button.parent() is None:
                action_button.setParent(self)
                action_button.hide()
        self.stack = ContentStack(box(col(self._bar, stretched(tree), gap=0)), loading_text)
        self.setLayout(col(self.stack, gap=0))
        self.setFocusProxy(tree)
        tree.row_changed.connect(lambda _key: self._update_buttons())
        tree.row_activated.connect(lambda _key: self.activate_row())
        tree.properties_requested.connect(lambda _key: self.press("edit"))
        tree.delete_requested.connect(lambda _key: self.press("remove"))
        tree.set_menu(lambda _row: build_row_menu(tree, self.menu_groups()))

    # ---- Hooks for subclasses

    def row_arguments(self, key: str) -> Sequence[str]:
        """Return the arguments that identify the row with this key to plans and dialogs."""
        return (key,)

    def check(self) -> None:
        """Raise NasError to disable all actions that open a dialog; the error is shown as the reason."""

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
                for action_button in self.applicable_buttons()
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

    def applicable_buttons(self) -> list[Button]:
        """Return the buttons of the actions that apply to the selected row, also those that are only in the menus."""
        self._check_menu_actions()
        return list(self._applicable)

    def menu_groups(self) -> MenuGroups:
        """Return the groups of the "Actions" menu and of the context menu."""
        groups: dict[str, list[Button]] = {}
        for action_button in self.applicable_buttons():
            groups.setdefault(self.row_actions[action_button].group, []).append(action_button)
        return groups.values()

    def _update_buttons(self) -> None:
        selected = self.tree.current_row()
        self._bar.set_status(self.status_text())
        self._applicable = [
            action_button
            for action_button, action in self.row_actions.items()
            if action.table_wide or (selected is not None and action.applies_to(selected.data))
        ]
        self._unchecked = [each for each in self.row_actions if each not in self._bar_buttons]
        for action_button in self._bar_buttons:
            self._update_button(action_button)
        is_menu_open = QApplication.activePopupWidget() is not None
        if is_menu_open or not self.checks_menu_actions_lazily:
            self._check_menu_actions()
        if self._bar.actions_button is not None:
            self._bar.actions_button.set_enabled(bool(self._applicable), _("Not available for the selected row."))

    def _check_menu_actions(self) -> None:
        while self._unchecked:
            self._update_button(self._unchecked.pop())

    def _update_button(self, action_button: Button) -> None:
        action = self.row_actions[action_button]
        if action_button in self._applicable:
            reason = self.disabled_reason(action.make, *self._arguments_for(action))
        else:
            reason = _("Not available for the selected row.") if self.tree.current_key() else _("Select a row first.")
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

    def activate_row(self) -> None:
        """Handle Enter or a double click: expand or collapse a row with children, or trigger the default action."""
        index = self.tree.currentIndex().siblingAtColumn(0)
        if self.tree.rows.hasChildren(index):
            self.tree.setExpanded(index, not self.tree.isExpanded(index))
        else:
            self.press(self.default_action)


def _actions_with_button(actions: Sequence[RowAction]) -> list[RowAction]:
    """Return the actions that get a button.

    If any has `button=True`, only those do. Otherwise all with `button=None` do, or, if there are too many actions, the
    first of them that are not styled as dangerous.
    """
    if any(action.button for action in actions):
        return [action for action in actions if action.button]
    candidates = [action for action in actions if action.button is None]
    if len(actions) <= _MAX_BUTTONS:
        return candidates
    return [action for action in candidates if not action.kind.startswith("danger")][: _MAX_BUTTONS - 1]


if not TYPE_CHECKING:
    __getattr__ = deprecated_names(__name__)
