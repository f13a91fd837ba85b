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
from nasclustergui.ui.widgets.parts import Button, ContentStack, Label, Tree, as_widget, col, stretched

_MAX_BUTTONS = 4  # Including "Actions"


class RowAction(NamedTuple):
    """One action of an `ActionTable`, shown in its menus and possibly as a button.

    Attributes:
        id: Its name in action IDs, such as "drain" in "docker.drain:node3". Del triggers "remove", Alt+Enter "edit".
        plan_or_dialog_factory: A dialog class, called with a `DialogContext`, or a plan function, called with the state
            first and the cluster name last. Both also get the row's `row_arguments` and `extra_args`. With None, the
            table emits `action_requested` instead.
        applies_to: Returns whether the action applies to the row's data.
        extra_args: Further arguments for `plan_or_dialog_factory`.
        button_kind: The button's style, such as "normal", "primary" or "danger".
        needs_no_selection: Whether the action needs no selected row.
        menu_group: Actions with the same group are listed together in the menus.
        has_button: Whether it has a button besides its menu entry. By default, the first actions do.
    """

    id: str
    text: str
    icon: str
    plan_or_dialog_factory: Callable[..., Any] | None = None
    applies_to: Callable[[Any], object] = lambda _item: True
    extra_args: tuple[object, ...] = ()
    button_kind: str = "normal"
    needs_no_selection: bool = False
    menu_group: str = ""
    has_button: bool | None = None


class ActionTable(Section):
    """A table with action buttons.

    The buttons never move. They are disabled, with the reason, if they do not apply to the selected row or if their
    plan cannot be built. The menus list only the actions that apply.

    Subclasses can override `row_arguments`, `require_dialogs_available`, `status_text` and `empty_state`.

    Attributes:
        state: The subsystem's latest state; None before the first reading.
        actions_by_button: Maps each button to its action.
        default_action: The ID of the action for Enter and double click on a row without children.
        checks_menu_actions_lazily: Whether actions without a button are checked on use, not after every poll.

    Signals:
        action_requested: Carries the ID of an action without a factory, and the current Row or None.
    """

    action_requested = Signal(str, object)
    default_action = "edit"
    checks_menu_actions_lazily = False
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
        self._profile = profile
        self._rows_factory = rows_factory
        self._blocked_reason = loading_text
        self.actions_by_button = {
            tool_button(action.text, action.icon, partial(self._run, action), action.button_kind): action
            for action in actions
        }
        for action_button in self.actions_by_button:
            action_button.set_enabled(False, disabled_reason=loading_text)
        self._applicable_buttons = list(self.actions_by_button)
        with_button = _actions_with_button(actions)
        self._bar_buttons = [
            action_button for action_button, action in self.actions_by_button.items() if action in with_button
        ]
        self._stale_menu_buttons: list[Button] = []  # Menu-only actions whose enabled state is out of date
        self._bar = ActionBar(
            buttons=self._bar_buttons,
            menu=self.menu_groups if len(with_button) < len(actions) else None,
            left_widgets=[Label(title, "heading")] if title else [],
        )
        self.action_bar = self._bar
        self.buttons = self._bar.buttons
        for action_button in self.actions_by_button:
            if action_button.parent() is None:
                action_button.setParent(self)
                action_button.hide()
        self.stack = ContentStack(as_widget(col(self._bar, stretched(tree), gap=0)), loading_text)
        self.setLayout(col(self.stack, gap=0))
        self.setFocusProxy(tree)
        tree.current_row_changed.connect(lambda _key: self._update_buttons())
        tree.row_activated.connect(lambda _key: self.activate_row())
        tree.properties_requested.connect(lambda _key: self.trigger_action("edit"))
        tree.delete_requested.connect(lambda _key: self.trigger_action("remove"))
        tree.set_context_menu_factory(lambda _row: build_row_menu(tree, self.menu_groups()))

    # ---- Hooks for subclasses

    def row_arguments(self, key: str) -> Sequence[str]:
        """Return the arguments that identify the row with this key to plans and dialogs."""
        return (key,)

    def require_dialogs_available(self) -> None:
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

    def disabled_reason(self, plan_or_dialog_factory: Callable[..., Any] | None, *args: object) -> str:
        """Return why this plan or dialog is unavailable, or "" if it is available."""
        if self._blocked_reason or plan_or_dialog_factory is None:
            return self._blocked_reason
        if isinstance(plan_or_dialog_factory, type):
            return self.planning_error(self.require_dialogs_available)
        return self.planning_error(partial(plan_or_dialog_factory, self.state, *args, self._profile.name))

    def start_action(self, plan_or_dialog_factory: Callable[..., Any], *arguments: object) -> None:
        """Open the dialog or propose the plan that the factory builds from the latest state and these arguments."""
        if isinstance(plan_or_dialog_factory, type):
            context = DialogContext(self.state, self._profile, self.window(), self.reader)
            self.propose(lambda: self.open_plan_dialog(plan_or_dialog_factory(context, *arguments)))
        else:
            self.propose(lambda: plan_or_dialog_factory(self.state, *arguments, self._profile.name))

    def trigger_action(self, action_id: str) -> bool:
        """Trigger the action with this ID, or show why it is disabled. Return False if it does not apply to
        the row.
        """
        match = next(
            (
                action_button
                for action_button in self.applicable_buttons()
                if self.actions_by_button[action_button].id == action_id
            ),
            None,
        )
        if match is not None and not match.isEnabled():
            self.toast_requested.emit(DisplayState.WARNING, match.toolTip())
        elif match is not None:
            match.click()
        return match is not None

    # ---- Buttons

    def applicable_buttons(self) -> list[Button]:
        """Return the buttons of the actions that apply to the selected row, also those that are only in the menus."""
        self._update_menu_buttons()
        return list(self._applicable_buttons)

    def menu_groups(self) -> MenuGroups:
        """Return the groups of the "Actions" menu and of the context menu."""
        groups: dict[str, list[Button]] = {}
        for action_button in self.applicable_buttons():
            groups.setdefault(self.actions_by_button[action_button].menu_group, []).append(action_button)
        return groups.values()

    def _update_buttons(self) -> None:
        selected = self.tree.current_row()
        self._bar.set_status(self.status_text())
        self._applicable_buttons = [
            action_button
            for action_button, action in self.actions_by_button.items()
            if action.needs_no_selection or (selected is not None and action.applies_to(selected.data))
        ]
        self._stale_menu_buttons = [each for each in self.actions_by_button if each not in self._bar_buttons]
        for action_button in self._bar_buttons:
            self._update_button(action_button)
        is_menu_open = QApplication.activePopupWidget() is not None
        if is_menu_open or not self.checks_menu_actions_lazily:
            self._update_menu_buttons()
        if self._bar.actions_button is not None:
            self._bar.actions_button.set_enabled(
                bool(self._applicable_buttons), disabled_reason=_("Not available for the selected row.")
            )

    def _update_menu_buttons(self) -> None:
        while self._stale_menu_buttons:
            self._update_button(self._stale_menu_buttons.pop())

    def _update_button(self, action_button: Button) -> None:
        action = self.actions_by_button[action_button]
        if action_button in self._applicable_buttons:
            reason = self.disabled_reason(action.plan_or_dialog_factory, *self._arguments_for(action))
        else:
            reason = _("Not available for the selected row.") if self.tree.current_key() else _("Select a row first.")
        action_button.set_enabled(not reason, disabled_reason=reason)

    def _arguments_for(self, action: RowAction) -> tuple[object, ...]:
        return (
            action.extra_args
            if action.needs_no_selection
            else (*self.row_arguments(self.tree.current_key()), *action.extra_args)
        )

    def _run(self, action: RowAction) -> None:
        if action.plan_or_dialog_factory is None:
            self.action_requested.emit(action.id, self.tree.current_row())
        else:
            self.start_action(action.plan_or_dialog_factory, *self._arguments_for(action))

    def activate_row(self) -> None:
        """Handle Enter or a double click: expand or collapse a row with children, or trigger the default action."""
        index = self.tree.currentIndex().siblingAtColumn(0)
        if self.tree.tree_model.hasChildren(index):
            self.tree.setExpanded(index, not self.tree.isExpanded(index))
        else:
            self.trigger_action(self.default_action)


def _actions_with_button(actions: Sequence[RowAction]) -> list[RowAction]:
    """Return the actions that get a button.

    If any has `has_button=True`, only those do. Otherwise all with `has_button=None` do, or, if there are too many
    actions, the first of them that are not styled as dangerous.
    """
    if any(action.has_button for action in actions):
        return [action for action in actions if action.has_button]
    candidates = [action for action in actions if action.has_button is None]
    if len(actions) <= _MAX_BUTTONS:
        return candidates
    return [action for action in candidates if not action.button_kind.startswith("danger")][: _MAX_BUTTONS - 1]


if not TYPE_CHECKING:
    __getattr__ = deprecated_names(__name__)
