"""Check that Ctrl+K finds every action of every subsystem.

The actions are collected from the buttons and menus of the demo's pages, not from their declarations.
"""

from collections.abc import Iterable, Iterator
from pkgutil import resolve_name

from PySide6.QtWidgets import QMenu, QPushButton, QWidget

from nasclustergui.cluster.search.index import SearchIndex
from nasclustergui.cluster.search.sources import cluster_action_items, sources_from_state
from nasclustergui.core.actions import LazyDialog
from nasclustergui.core.job import Job
from nasclustergui.core.pacing import Pacer
from nasclustergui.core.search import SearchItem, SearchKind
from nasclustergui.registry import registry_entries
from nasclustergui.subsystems.backup.subsystem import BACKUP
from nasclustergui.subsystems.share.subsystem import SHARE
from nasclustergui.subsystems.share.users.search import people_search_items
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.page import Page
from nasclustergui.ui.pages.tabs import TabView
from nasclustergui.ui.widgets.banner import ProblemBanner
from nasclustergui.ui.widgets.parts import Tree
from tests.gui.demo_window import DrivenWindow
from tests.gui.page_checks.walker import PageChecker, show_each_tab
from tests.gui.walk import visible_widgets

# Buttons whose action the search has under another title
SEARCH_TITLES = {"Log in as…": "Log in…", "Edit policy…": "Edit…", "Delete policy…": "Delete…"}
CLIENT_QUORUMS = ["Automatic", "At least 1 brick", "At least 2 bricks", "At least 3 bricks", "None", "Gluster default"]
SERVER_QUORUMS = ["Enable for this volume", "Gluster default (51 %)", "50 %", "51 %", "67 %", "75 %", "90 %"]
SEARCH_TITLES |= {f"{value}…": "Change client quorum…" for value in CLIENT_QUORUMS}
SEARCH_TITLES |= {f"{value}…": "Change server quorum…" for value in SERVER_QUORUMS}
# Buttons that work on what a view shows or on what was typed into it
VIEW_CONTROLS = {"gluster": {"Review plan…"}, "config": {"Change…"}, "docker": {"Save…"}, "k3s": {"Save…"}}
VIEW_CONTROLS["monitoring"] = {"Create rule…"}  # Shown once a query has a result
# A share's page names "Edit…" by its purpose, and leads to the actions of the Protection page.
VIEW_CONTROLS["share"] = {"Set limit…", "Change users…", "Back up now…", "Run drill…", "Create backup job…"}
NOT_IN_RECORDINGS = {"Copy keys between etcd and Consul…"}
ONLY_FOUND_WHEN_NEEDED = {"Unblock heals…"}  # No volume of the demo needs them.


def items_by_page(demo: DrivenWindow) -> dict[str, list[SearchItem]]:
    """Return the search items of each subsystem, under the page that shows it."""
    state = demo.workspace.controller.state
    items: dict[str, list[SearchItem]] = {}
    for entry in registry_entries():
        if entry.package and entry.has_page:
            subsystem = resolve_name(f"{entry.package}.subsystem:SUBSYSTEM")
            page_items = items.setdefault(entry.parent_page_id or entry.id, [])
            page_items += subsystem.stateless_search_items()
            if subsystem.id in state.states_by_subsystem:
                page_items += subsystem.search_items(state.states_by_subsystem[subsystem.id])
    items["people"] = list(people_search_items(state.state_of(SHARE)))
    items["share"] = [item for item in items["share"] if item not in items["people"]]
    items["people"] += [item for item in items["share"] if item.action_id in ("share.sessions", "share.files")]
    items["protection"] = list(BACKUP.search_items(state.state_of(BACKUP)))
    for item in cluster_action_items(state.profile):
        items.setdefault(item.action_id.removeprefix("page:").partition(".")[0], []).append(item)
    # Rules, silences and receivers are tabs of Alerts.
    items["alerts"] += [item for item in items["monitoring"] if item.kind is not SearchKind.OBJECT]
    return items


def one_of_each_kind(items: Iterable[SearchItem]) -> Iterable[SearchItem]:
    return {(item.action_id.partition(":")[0], item.category): item for item in items}.values()


def menu_labels(menu: QMenu | None) -> Iterator[str]:
    if menu is not None:
        menu.aboutToShow.emit()
        for entry in menu.actions():
            yield entry.text()
            yield from menu_labels(entry.menu())


def shown_labels(window: QWidget) -> Iterator[str]:
    """Yield the texts of the visible buttons, of their menus, and of the context menus of the first rows."""
    remedies = [button for banner in visible_widgets(window, ProblemBanner) for button in banner.findChildren(QWidget)]
    for tree in list(visible_widgets(window, Tree)):
        for parent in tree.tree_model.visible_rows()[:4] if tree._build_menu else ():
            for row in (parent, *parent.children[:1]):
                if tree.select_key(row.key):
                    yield from menu_labels(tree._build_menu(row))
    for button in visible_widgets(window, QPushButton):
        if button not in remedies:
            yield button.text()
            yield from menu_labels(button.menu())


def alert_remedies(demo: DrivenWindow) -> set[str]:
    """Return the labels with which the Alerts page leads to the actions of other pages."""
    page = demo.workspace.alerts
    problems = [row.data for parent in page.tree.tree_model.visible_rows() for row in (parent, *parent.children)]
    return {page.setup_button.text(), *(problem.action.label for problem in problems if problem.action)}


class SearchChecker(PageChecker):
    """Reports the actions on a page and on its detail pages that the search does not find."""

    def __init__(self, demo: DrivenWindow) -> None:
        super().__init__()
        self._demo = demo
        self._items = items_by_page(demo)
        self._labels: dict[str, set[str]] = {page_id: set() for page_id in self._items}

    def check_tab(self, page_id: str, page: Page, tabs: TabView) -> None:
        if page_id in self._items:
            self._collect_shown_actions(page_id, page)

    def leave_page(self, page_id: str, page: Page) -> None:
        if page_id not in self._items:
            return
        for item in one_of_each_kind(item for item in self._items[page_id] if item.kind is SearchKind.OBJECT):
            self._demo.workspace.run_action(item.action_id)
            if (detail := page.page_layout.visible_detail()) is not None:
                for _tab_id in show_each_tab(detail.tabs, self._demo.wait_until_loaded):
                    self._collect_shown_actions(page_id, page)
        self._demo.window.show_page(page_id)
        page.page_layout.close_detail()
        for action_set in page.findChildren(ActionSet):
            for action in action_set.actions_by_button.values():
                self._labels[page_id].add(action.text)
                factory = action.plan_or_dialog_factory
                if isinstance(factory, LazyDialog) and not callable(resolve_name(factory.path)):
                    self.faults.append(f"{page_id}: {factory.path} is not callable")

    def finish(self) -> None:
        job = Job("search")
        index = SearchIndex()
        for source in sources_from_state(self._demo.workspace.controller.state):
            index.add(source.load(job), Pacer(job))
        for page_id, items in self._items.items():
            labels = self._labels[page_id] - VIEW_CONTROLS.get(page_id, set())
            labels -= NOT_IN_RECORDINGS | ONLY_FOUND_WHEN_NEEDED
            if page_id == "alerts":
                labels -= alert_remedies(self._demo)
            if not labels:
                self.faults.append(f"{page_id} offers no action")
            for title in sorted(SEARCH_TITLES.get(label, label) for label in labels):
                item = next((item for item in items if item.title == title), None)
                if item is None or item not in index.search(f"{title} {item.parent_name}", Pacer(job)).items:
                    self.faults.append(f"{page_id}: {title}")

    def _collect_shown_actions(self, page_id: str, page: Page) -> None:
        """A label with "…" leads to a form or a plan."""
        labels = (*shown_labels(page), *shown_labels(self._demo.window.headers))
        self._labels[page_id].update(label for label in labels if label.endswith("…"))
