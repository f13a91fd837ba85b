"""Visit the pages and run the actions that the application declares, each as far as its plan."""

from collections import Counter
from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from enum import StrEnum
from functools import partial
from typing import NamedTuple
from unittest.mock import patch

from PySide6.QtGui import QDesktopServices
from PySide6.QtWidgets import QApplication, QDialog, QFileDialog, QTabBar, QWidget
from shiboken6 import isValid

from nasclustergui.cluster.rebuild.dialog import RebuildDialog
from nasclustergui.cluster.search.sources import sources_from_state
from nasclustergui.core.job import Job
from nasclustergui.core.search import SearchItem, SearchKind
from nasclustergui.ui.dialogs.errors import ErrorDialog
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.related_objects import LinkTree
from nasclustergui.ui.pages.tabs import TabView
from nasclustergui.ui.pages.view_switcher import ViewSwitcher
from nasclustergui.ui.plans.dialog import PlanDialog
from nasclustergui.ui.search.action_launcher import find_action_set
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.widgets.parts import Button, Tree
from nasclustergui.window.workspace import Workspace
from tests.demo.walk.dead_ends import MISSING_DATA, dead_ends_in, is_refusal
from tests.demo.walk.forms import FormFiller, continue_button
from tests.demo.walk.waiting import Settler, open_dialogs
from tests.gui.walk import is_offered, owner, visible_widgets

MAX_ROWS = 40  # per table
MAX_DIALOG_STEPS = 6
Step = Callable[[], object]
Selector = TabView | QTabBar | ViewSwitcher


class Outcome(StrEnum):
    """How far the walker got."""

    SHOWN = "shown"
    PLAN = "plan"
    DISABLED = "disabled"
    FORM_INCOMPLETE = "form incomplete"
    DEAD_END = "dead end"


class Visit(NamedTuple):
    path: str
    outcome: Outcome
    text: str = ""


class Walker:
    """Never confirms a plan, so it changes nothing.

    Args:
        texts: What to try in text fields.
        count_queries: Returns how many different queries the window has made so far.
        patience: After this many similar rows or actions made no new query, the remaining ones are skipped.
        on_visit: Called with each visit.
        presses_buttons: Whether to also press the buttons of a page that are not declared actions.
    """

    def __init__(
        self,
        workspace: Workspace,
        texts: Sequence[str],
        count_queries: Callable[[], int],
        patience: int,
        on_visit: Callable[[Visit], object],
        *,
        presses_buttons: bool = True,
    ) -> None:
        self._presses_buttons = presses_buttons
        self._workspace = workspace
        self._window = workspace.main_window
        self._texts = texts
        self._count_queries = count_queries
        self._patience = patience
        self._on_visit = on_visit
        self._settler = Settler(workspace)
        self._fruitless: Counter[Hashable] = Counter()

    def freeze_state(self) -> None:
        """Stop polling, so that the walk has the processor to itself and only its own queries are counted."""
        controller = self._workspace.controller
        others = (controller.disk_poller, controller.discovery_poller, controller.probe_poller)
        for poller in filter(None, (*controller.pollers.values(), *others)):
            poller.stop()

    # ---- Pages

    def visit_pages(self, page_ids: Iterable[str]) -> None:
        """Show each tab, row and detail page, and press the buttons that are not declared actions."""
        with _without_desktop():
            for page_id in page_ids:
                route = [partial(self._show_list, page_id)]
                route[0]()
                self._visit_view(page_id, route, selectors=())
                self._show_list(page_id)

    def show_each_view(self, path: str, selectors: tuple[QWidget, ...] = ()) -> Iterator[str]:
        """Show each tab and view of the current page in turn, and yield its path. No row is opened."""
        self._inspect(path)
        selector = self._next_selector(selectors)
        if selector is None:
            yield path
            return
        for title, choose in _choices(selector):
            choose()
            yield from self.show_each_view(f"{path} › {title}", (*selectors, selector))

    def _next_selector(self, visited: tuple[QWidget, ...]) -> Selector | None:
        return next((widget for widget in _selectors_in(self._window.current_page()) if widget not in visited), None)

    def _show_list(self, page_id: str) -> None:
        self._window.show_page(page_id)
        if layout := getattr(self._window.pages[page_id], "page_layout", None):
            layout.close_detail()

    def _detail(self) -> QWidget | None:
        layout = getattr(self._window.current_page(), "page_layout", None)
        return layout.detail if layout is not None else None

    def _return_to(self, widget: QWidget, route: Sequence[Step]) -> bool:
        """Show the widget again if an action has navigated away. Return False if it is gone."""
        if isValid(widget) and not widget.isVisible():
            for step in route:
                step()
                self._settler.settle()
        return isValid(widget) and widget.isVisible()

    def _visit_view(self, path: str, route: Sequence[Step], selectors: tuple[QWidget, ...]) -> None:
        """Visit what is shown. `route` leads back to it, and `selectors` are the tab bars that are being visited."""
        self._inspect(path)
        page = self._window.current_page()
        selector = self._next_selector(selectors)
        if selector is None:
            for tree in list(visible_widgets(page, Tree)):
                if not isinstance(tree, LinkTree):  # Its rows lead to pages that are visited anyway.
                    self._visit_rows(tree, path, route, selectors)
            if self._presses_buttons:
                self._press_buttons(page, path, route)
            return
        for title, choose in _choices(selector):
            if self._return_to(selector, route):
                choose()
                self._visit_view(f"{path} › {title}", (*route, choose), (*selectors, selector))

    def _visit_rows(self, tree: Tree, path: str, route: Sequence[Step], selectors: tuple[QWidget, ...]) -> None:
        if not self._return_to(tree, route):
            return
        for depth, row in _rows(tree):
            kind = (owner(tree), tree.accessibleName(), depth, type(row.data), self._detail() and path)
            if self._is_worth_trying(kind) and self._return_to(tree, route) and tree.select_key(row.key):
                with self._counting(kind):
                    self._open_row(tree, row.key, f"{path} › {row.key}", route, selectors)

    def _open_row(self, tree: Tree, key: str, path: str, route: Sequence[Step], selectors: tuple[QWidget, ...]) -> None:
        self._inspect(path)
        page = self._window.current_page()
        detail_before = self._detail()

        def activate() -> None:
            if isValid(tree) and tree.select_key(key):
                tree.row_activated.emit(key)

        activate()
        self._follow(path)
        if self._window.current_page() is page and detail_before is None and self._detail() is not None:
            self._visit_view(path, (*route, activate), selectors)

    def _press_buttons(self, page: QWidget, path: str, route: Sequence[Step]) -> None:
        declared = {button for each in self._window.findChildren(ActionSet) for button in each._shown_buttons}
        for button in list(visible_widgets(page, Button)):
            if not isValid(button) or button in declared or button.menu() or button.isCheckable():
                continue
            kind = (owner(button), button.text() or button.accessibleName())
            if self._is_worth_trying(kind) and self._return_to(button, route) and button.isEnabled():
                with self._counting(kind):
                    button.click()
                    self._follow(f"{path} › {kind[1]}")

    # ---- Actions

    def declared_items(self) -> list[SearchItem]:
        """Return everything that Ctrl+K finds in the current state, and the remedies of the current problems."""
        controller = self._workspace.controller
        job = Job("walk")
        items = [item for source in sources_from_state(controller.state) for item in source.load(job)]
        remedies = (problem.action for problem in controller.problems if problem.action is not None)
        items += (
            SearchItem(remedy.label, remedy.command, SearchKind.ACTION, category="problem") for remedy in remedies
        )
        return [item for item in items if not item.unavailable_reason]

    def run_actions(self, items: Iterable[SearchItem]) -> None:
        with _without_desktop():
            for item in items:
                title = item.title if item.kind is SearchKind.ACTION else ""
                kind = (item.action_id.partition(":")[0], item.category, title)
                if self._is_worth_trying(kind):
                    self._run_item(item, kind)

    def _run_item(self, item: SearchItem, kind: Hashable) -> None:
        path = f"{item.action_id} › {item.title}"
        if not item.row_action_id:
            with self._counting(kind):
                self._workspace.run_action(item.action_id)
                self._follow(path)
            return
        if (action_set := self._show_action_set(item)) is None:
            self._on_visit(Visit(path, Outcome.DEAD_END, "The view does not have this action."))
            return
        actions = [
            action
            for action in action_set.actions_by_button.values()
            if (action.id, action.text) == (item.row_action_id, item.title)
        ]
        tree = action_set.tree
        keys = [item.row_key]
        if tree is not None and not item.row_key and not actions[0].needs_no_selection:
            keys = [row.key for _depth, row in _rows(tree) if any(action.applies_to(row.data) for action in actions)]
        for key in keys:
            if self._is_worth_trying(kind) and (action_set := self._show_action_set(item)):
                if key and action_set.tree is not None:
                    action_set.tree.select_key(key)
                    self._settler.settle()
                reasons = [action_set.disabled_reason(action) for action in actions]
                if all(reasons):
                    self._report_refusal(f"{path} › {key}", Outcome.DISABLED, reasons[0])
                    continue
                with self._counting(kind):
                    action_set.start(actions)
                    self._follow(f"{path} › {key}")

    def _show_action_set(self, item: SearchItem) -> ActionSet | None:
        self._workspace.run_action(item.action_id)
        self._settler.settle()
        return find_action_set(self._window, item)

    # ---- Dialogs

    def _follow(self, path: str) -> None:
        """Lead the dialog that the last action opened, if any, to its plan, and close everything again."""
        continued: set[QDialog] = set()
        self._inspect(path)
        for _step in range(MAX_DIALOG_STEPS):
            dialogs = open_dialogs()
            if plan := next((dialog.plan for dialog in dialogs if isinstance(dialog, PlanDialog)), None):
                self._on_visit(Visit(path, Outcome.PLAN, plan.title))
                break
            dialog = next((dialog for dialog in dialogs if dialog not in continued or _asks_again(dialog)), None)
            if dialog is None or any(isinstance(each, ErrorDialog) for each in dialogs):
                self._report_open_dialogs(dialogs, path)
                break
            continued.add(dialog)
            if not self._continue_in(dialog, path):
                break
            self._inspect(path)
        self._close_windows()

    def _continue_in(self, dialog: QDialog, path: str) -> bool:
        """Fill in the form and press its button. Return False if that is not possible."""
        for bar in list(visible_widgets(dialog, QTabBar)):
            for _title, choose in reversed(_choices(bar)):
                choose()
                self._inspect(path)
        if (button := continue_button(dialog)) is None:
            self._on_visit(Visit(path, Outcome.SHOWN, type(dialog).__name__))
            return False
        objection = button.toolTip() if not button.isEnabled() else ""
        if objection and objection == self._workspace.session.profile.playback_mode_message:
            self._on_visit(Visit(path, Outcome.DISABLED, f"{type(dialog).__name__}: {objection}"))
            return False
        if objection := FormFiller(dialog, button, self._texts, self._settler.settle).fill():
            self._inspect(path)
            self._report_refusal(path, Outcome.FORM_INCOMPLETE, f"{type(dialog).__name__}: {objection}")
            return False
        if isValid(button):
            button.click()
        return True

    def _report_open_dialogs(self, dialogs: Sequence[QDialog], path: str) -> None:
        if error_dialog := next((dialog for dialog in dialogs if isinstance(dialog, ErrorDialog)), None):
            if is_refusal(error_dialog):
                self._on_visit(Visit(path, Outcome.DISABLED, str(error_dialog.error)))
        elif dialogs:
            self._on_visit(Visit(path, Outcome.FORM_INCOMPLETE, f"{type(dialogs[0]).__name__}: still open"))
        else:
            toasts = " ".join(toast.text for toast in self._window.toasts.visible_toasts)
            self._on_visit(Visit(path, Outcome.DISABLED if toasts else Outcome.SHOWN, toasts))

    def _report_refusal(self, path: str, outcome: Outcome, reason: str) -> None:
        self._on_visit(Visit(path, Outcome.DEAD_END if MISSING_DATA.search(reason) else outcome, reason))

    def _close_windows(self) -> None:
        for _step in range(MAX_DIALOG_STEPS):  # Closing a plan may bring its form back.
            if popup := QApplication.activePopupWidget():
                popup.close()
            if not (dialogs := open_dialogs()):
                break
            for dialog in dialogs:
                if isValid(dialog):
                    dialog.reject()
                if isValid(dialog):
                    dialog.hide()
            self._settler.settle()
        for toast in tuple(self._window.toasts.visible_toasts):
            toast.close_toast()

    # ---- Bookkeeping

    def _inspect(self, path: str) -> None:
        if unfinished := self._settler.settle():
            self._on_visit(Visit(path, Outcome.DEAD_END, f"It does not finish: {unfinished}"))
        for window in open_dialogs() or (self._window,):
            for text in dead_ends_in(window):
                self._on_visit(Visit(path, Outcome.DEAD_END, text))

    def _is_worth_trying(self, kind: Hashable) -> bool:
        return self._fruitless[kind] < self._patience

    @contextmanager
    def _counting(self, kind: Hashable) -> Iterator[None]:
        before = self._count_queries()
        yield
        if self._count_queries() == before:
            self._fruitless[kind] += 1


def _asks_again(dialog: QDialog) -> bool:
    """Return whether a form has a new question after its button was pressed, such as for a host key."""
    return isinstance(dialog, RebuildDialog) and not dialog.review_button.isEnabled()


def _selectors_in(page: QWidget) -> list[Selector]:
    """Return the widgets that choose between tabs or views, outermost first."""
    views = list(visible_widgets(page, TabView))
    bars_of_views = {bar for view in views for bar in (view.bar, getattr(view, "group_bar", None))}
    other_bars = (bar for bar in visible_widgets(page, QTabBar) if bar not in bars_of_views)
    return [*views, *other_bars, *visible_widgets(page, ViewSwitcher)]


def _choices(selector: Selector) -> list[tuple[str, Step]]:
    """Return the title of each tab or view, and the function that shows it."""
    if isinstance(selector, TabView):
        if len(selector.ids) == 1:
            return [(selector.current_title, lambda: None)]
        selector = selector.bar
    if isinstance(selector, ViewSwitcher):
        box = selector.selector
        return [(box.itemText(index), partial(_set_index, box, index)) for index in range(box.count())]
    indexes = (index for index in range(selector.count()) if is_offered(selector, index))
    return [(selector.tabText(index), partial(_set_index, selector, index)) for index in indexes]


def _set_index(selector: QWidget, index: int) -> None:
    if isValid(selector):
        selector.setCurrentIndex(index)


def _rows(tree: Tree) -> list[tuple[int, Row]]:
    """Return the first rows with their depths."""

    def descend(rows: Iterable[Row], depth: int) -> Iterator[tuple[int, Row]]:
        for row in rows:
            yield depth, row
            yield from descend(row.children, depth + 1)

    return list(descend(tree.tree_model.visible_rows(), 0))[:MAX_ROWS]


@contextmanager
def _without_desktop() -> Iterator[None]:
    """Cancel the file dialogs, and start no browser."""
    with ExitStack() as patches:
        for name in ("getOpenFileName", "getOpenFileNames", "getSaveFileName"):
            patches.enter_context(patch.object(QFileDialog, name, return_value=("", "")))
        patches.enter_context(patch.object(QFileDialog, "getExistingDirectory", return_value=""))
        patches.enter_context(patch.object(QDesktopServices, "openUrl", return_value=True))
        yield
