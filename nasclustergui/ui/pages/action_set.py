"""Turn declared actions into buttons, menus and keys, and keep them enabled or disabled with a reason."""

from collections.abc import Callable, Mapping, Sequence
from functools import partial
from typing import Any

from PySide6.QtCore import QObject, Signal
from PySide6.QtWidgets import QApplication, QWidget

from nasclustergui.core.actions import RowAction, opens_dialog
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.pages.menus import MenuGroups, build_row_menu
from nasclustergui.ui.pages.section import Section, tool_button
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.tables.tree import Tree
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.buttons import Button

_MAX_BUTTONS = 4  # Including "Actions"


class ActionSection(Section):
    """A section that runs declared actions. Its hooks say how a subsystem's plan functions and dialogs are called.

    Attributes:
        checks_menu_actions_lazily: Whether actions without a button are checked on use, not after every poll.
        checks_plans: Whether an action is disabled if its plan cannot be built. Otherwise a click shows the error.

    Signals:
        action_requested: Carries the ID of an action without a factory or handler, and the current Row or None.
    """

    action_requested = Signal(str, object)
    checks_menu_actions_lazily = False
    checks_plans = True

    def action_state(self) -> Any:
        """Return the state that `RowAction.unavailable_reason` gets; None while it is being loaded."""
        return None

    def blocked_reason(self) -> str:
        """Return why nothing can be changed now, such as a missing or stale state, or ""."""
        return ""

    def row_arguments(self, key: str) -> Sequence[object]:
        """Return the arguments that identify the selected row, which has this key, to plans and dialogs."""
        return (key,)

    def build_action_plan(self, plan_function: Callable[..., Plan], *arguments: object) -> Plan:
        """Call a plan function with the latest state and these arguments."""
        raise NotImplementedError

    def build_action_dialog(self, dialog_class: Callable[..., Any], *arguments: object) -> Any:
        """Create a dialog for the latest state and these arguments."""
        raise NotImplementedError

    def require_dialogs_available(self) -> None:
        """Raise NasError to disable all actions that open a dialog; the error is shown as the reason."""

    def disabled_reason(self, plan_or_dialog_factory: Callable[..., Any] | None, *args: object) -> str:
        """Return why this plan or dialog is unavailable, or "" if it is available."""
        if (reason := self.blocked_reason()) or plan_or_dialog_factory is None or not self.checks_plans:
            return reason
        if opens_dialog(plan_or_dialog_factory):
            return self.planning_error(self.require_dialogs_available)
        return self.planning_error(partial(self.build_action_plan, plan_or_dialog_factory, *args))

    def start_action(self, plan_or_dialog_factory: Callable[..., Any], *arguments: object) -> None:
        """Open the dialog or propose the plan that the factory builds from the latest state and these arguments."""
        if opens_dialog(plan_or_dialog_factory):
            self.propose(lambda: self.open_plan_dialog(self.build_action_dialog(plan_or_dialog_factory, *arguments)))
        else:
            self.propose(partial(self.build_action_plan, plan_or_dialog_factory, *arguments))


class ActionSet(QObject):
    """The buttons and menus of the actions on one table, object or page. Call `update` when the data has changed.

    The buttons never move. They are disabled, with the reason, if they do not apply to the selected row or if their
    plan cannot be built. The menus list only the actions that apply.

    Attributes:
        actions_by_button: Maps each action's own button to it. A button outside the bar is hidden, and feeds the menus.

    Signals:
        updated: `update` has been called.
    """

    updated = Signal()

    def __init__(
        self,
        section: ActionSection,
        actions: Sequence[RowAction],
        tree: Tree | None = None,
        *,
        handlers: Mapping[str, Callable[..., object]] | None = None,
        current_row: Callable[[], Row | None] | None = None,
        view: QWidget | None = None,
        loading_text: str = "",
    ) -> None:
        """Create the buttons, which are disabled until the first `update`.

        Args:
            section: Checks and starts the actions.
            actions: The declarations.
            tree: The table whose rows they act on. It gets the context menu, Del and Alt+Enter.
            handlers: Functions that run actions in place of a factory, by ID. They get the row's data, unless the
                action needs no selection, and the `extra_args`.
            current_row: Returns what to act on if there is no `Tree`, such as the object of a detail page.
            view: The search uses this set while that widget is shown; by default the section.
            loading_text: The buttons' tooltip until the first `update`.
        """
        super().__init__(view or section)
        self.view = view or section
        self.tree = tree
        self.handlers = dict(handlers or {})
        self._section = section
        self._current_row = current_row or (tree.current_row if tree is not None else lambda: None)
        self.actions_by_button = {
            tool_button(action.text, action.icon, partial(self._run, action), action.button_kind): action
            for action in actions
        }
        self._shown_buttons: dict[Button, RowAction] = {}
        self._outdated_buttons: list[Button] = []  # Menu-only actions whose enabled state is out of date
        self._is_loading = True
        self._menu_button: Button | None = None
        for button in self.actions_by_button:
            button.set_enabled(False, disabled_reason=loading_text or _("Loading…"))
            button.setParent(self.view)
            button.hide()
        if tree is not None:
            tree.current_row_changed.connect(lambda _key: self.update())
            tree.properties_requested.connect(lambda _key: self.trigger("edit"))
            tree.delete_requested.connect(lambda _key: self.trigger("remove"))
            tree.set_context_menu_factory(lambda _row: build_row_menu(tree, self.menu_groups()))

    def bar_buttons(self) -> list[Button]:
        """Return the buttons to show in an `OverflowButtonRow`, such as that of a `DetailPage`."""
        with_button = _actions_with_button([action for action in self.actions_by_button.values() if action.is_listed])
        buttons = {button: action for button, action in self.actions_by_button.items() if action in with_button}
        self._shown_buttons.update(buttons)
        return list(buttons)

    def create_bar(self, *leading_buttons: Button, left_widgets: Sequence[QWidget] = ()) -> ActionBar:
        """Build the bar, with an "Actions" menu if not every action has a button."""
        buttons = self.bar_buttons()
        has_menu = len(buttons) < sum(action.is_listed for action in self.actions_by_button.values())
        bar = ActionBar([*leading_buttons, *buttons], self.menu_groups if has_menu else None, left_widgets)
        self._menu_button = bar.actions_button
        return bar

    def create_button(self, action_id: str, kind: str = "", small: bool = False) -> Button:
        """Build a further button for an action, for a page header, banner, card or placeholder.

        If several actions have this ID, the button stands for the one that applies to the row.
        """
        own_button = self.button(action_id)
        action = self.actions_by_button[own_button]
        button = Button(action.text, kind or action.button_kind, action.icon, small=small)
        button.clicked.connect(lambda: self._run(self._shown_buttons[button]))
        button.set_enabled(own_button.isEnabled(), disabled_reason=own_button.toolTip())
        self._shown_buttons[button] = action
        return button

    def button(self, action_id: str) -> Button:
        """Return an action's own button. Of several with this ID, the one that applies to the row is preferred."""
        buttons = (*self.applicable_buttons(), *self.actions_by_button)
        return next(button for button in buttons if self.actions_by_button[button].id == action_id)

    def action(self, action_id: str) -> RowAction:
        return self.actions_by_button[self.button(action_id)]

    def applicable_buttons(self) -> list[Button]:
        """Return the buttons of the actions that apply to the selected row, also those that are only in the menus."""
        self._update_menu_buttons()
        return [
            button for button, action in self.actions_by_button.items() if self._is_loading or self._applies(action)
        ]

    def menu_groups(self) -> MenuGroups:
        """Return the groups of the "Actions" menu and of the context menu."""
        groups: dict[str, list[Button]] = {}
        for button in self.applicable_buttons():
            action = self.actions_by_button[button]
            if action.is_listed:
                groups.setdefault(action.menu_group, []).append(button)
        return groups.values()

    def row_actions(self) -> list[RowAction]:
        """Return the actions for the detail page of the selected row."""
        on_rows = (action for action in self.actions_by_button.values() if not action.needs_no_selection)
        return [action for action in on_rows if action.is_listed and action.id != "open" and self._applies(action)]

    def main_row_actions(self) -> list[RowAction]:
        """Return those of `row_actions` that may have a button, the most important first."""
        with_menu = [action for button, action in self.actions_by_button.items() if button.menu() is not None]
        actions = [action for action in self.row_actions() if not action.is_destructive and action not in with_menu]
        return sorted((each for each in actions if each.has_button is not False), key=lambda each: not each.has_button)

    def row_menu_groups(self) -> MenuGroups:
        """Return the groups of `menu_groups` with only the `row_actions`."""
        actions = self.row_actions()
        buttons = [button for button, action in self.actions_by_button.items() if action in actions]
        return [[item for item in group if item in buttons] for group in self.menu_groups()]

    def trigger(self, action_id: str) -> bool:
        """Start the action with this ID, or show why it is disabled. Return False if it does not apply to the row."""
        actions = [action for action in self.actions_by_button.values() if action.id == action_id]
        if not any(map(self._applies, actions)):
            return False
        self.start(actions)
        return True

    def start(self, alternatives: Sequence[RowAction]) -> None:
        """Start the first of these actions that applies to the selected row, or show why that is not possible."""
        action = next(filter(self._applies, alternatives), alternatives[0])
        if reason := self.disabled_reason(action):
            self._section.toast_requested.emit(DisplayState.WARNING, reason)
        else:
            self._run(action)

    def update(self) -> None:
        """Enable or disable the buttons for the latest state and the selected row."""
        self._is_loading = False
        self._switch_further_buttons()
        for button, action in self._shown_buttons.items():
            self._update_button(button, action)
        self._outdated_buttons = [button for button in self.actions_by_button if button not in self._shown_buttons]
        is_menu_open = QApplication.activePopupWidget() is not None
        if is_menu_open or not self._section.checks_menu_actions_lazily:
            self._update_menu_buttons()
        if self._menu_button is not None:
            has_entries = any(action.is_listed and self._applies(action) for action in self.actions_by_button.values())
            self._menu_button.set_enabled(has_entries, disabled_reason=_("Not available for the selected row."))
        self.updated.emit()

    def disabled_reason(self, action: RowAction) -> str:
        """Return why the action cannot be started now, or ""."""
        section = self._section
        row = self._row_for(action)
        if not self._applies(action):
            default_hint = _("Select a row first.") if row is None else _("Not available for the selected row.")
            return action.selection_hint or default_hint
        reason = "" if action.works_when_blocked else section.blocked_reason()
        if action.unavailable_reason is not None:
            state = section.action_state()
            if state is None:
                return reason or _("Loading…")
            if own_reason := reason or action.unavailable_reason(state, row.data if row is not None else None):
                return own_reason
        if action.works_when_blocked:
            return ""
        return section.disabled_reason(action.plan_or_dialog_factory, *self._arguments_for(action))

    def _switch_further_buttons(self) -> None:
        """Give each button of `create_button` whose action does not apply to one with the same ID that does."""
        for button, shown in self._shown_buttons.items():
            if button in self.actions_by_button or self._applies(shown):
                continue
            alternatives = (action for action in self.actions_by_button.values() if action.id == shown.id)
            if action := next(filter(self._applies, alternatives), None):
                self._shown_buttons[button] = action
                button.set_text(action.text)
                button.set_icon(action.icon)

    def _update_menu_buttons(self) -> None:
        while self._outdated_buttons:
            button = self._outdated_buttons.pop()
            self._update_button(button, self.actions_by_button[button])

    def _update_button(self, button: Button, action: RowAction) -> None:
        reason = self.disabled_reason(action)
        button.set_enabled(not reason, disabled_reason=reason)

    def _row_for(self, action: RowAction) -> Row | None:
        return None if action.needs_no_selection else self._current_row()

    def _applies(self, action: RowAction) -> bool:
        row = self._row_for(action)
        return action.needs_no_selection if row is None else bool(action.applies_to(row.data))

    def _arguments_for(self, action: RowAction) -> tuple[object, ...]:
        row = self._row_for(action)
        return action.extra_args if row is None else (*self._section.row_arguments(row.key), *action.extra_args)

    def _run(self, action: RowAction) -> None:
        if action.id in self.handlers:
            row = self._row_for(action)
            arguments = action.extra_args if row is None else (row.data, *action.extra_args)
            self.handlers[action.id](*arguments)
        elif action.command:
            self._section.command_requested.emit(action.command)
        elif action.plan_or_dialog_factory is not None:
            self._section.start_action(action.plan_or_dialog_factory, *self._arguments_for(action))
        else:
            self._section.action_requested.emit(action.id, self._current_row())


def command_button(action: RowAction, run_command: Callable[[str], object]) -> Button:
    """Build a header button for an action that has a `command`."""
    return Button(action.text, action.button_kind, action.icon, on_click=partial(run_command, action.command))


def _actions_with_button(actions: Sequence[RowAction]) -> list[RowAction]:
    """Return the actions that get a button. A destructive one never does.

    If any has `has_button=True`, only those do. Otherwise all with `has_button=None` do, or, if there are too many
    actions, the first of them.
    """
    harmless = [action for action in actions if not action.is_destructive]
    if any(action.has_button for action in harmless):
        return [action for action in harmless if action.has_button]
    candidates = [action for action in harmless if action.has_button is None]
    return candidates if len(actions) <= _MAX_BUTTONS else candidates[: _MAX_BUTTONS - 1]
