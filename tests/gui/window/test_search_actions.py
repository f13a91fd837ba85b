"""Ctrl+K finds every action of every subsystem, and leads to it.

The actions are collected from the buttons and menus of the demo's pages, not from their declarations.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from pkgutil import resolve_name

import pytest
from PySide6.QtWidgets import QApplication, QMenu, QPushButton, QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.cluster.search.index import SearchIndex
from nasclustergui.cluster.search.sources import cluster_action_items, sources_from_state
from nasclustergui.core.actions import LazyDialog
from nasclustergui.core.job import Job
from nasclustergui.core.pacing import Pacer
from nasclustergui.core.search import SearchItem, SearchKind
from nasclustergui.registry import registry_entries
from nasclustergui.subsystems.backup.subsystem import BACKUP
from nasclustergui.subsystems.ceph.osds.dialogs import ReweightOsdDialog
from nasclustergui.subsystems.gluster.page.shares import VolumeSharesSection
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.search.action_launcher import find_action_set
from nasclustergui.ui.widgets.banner import ProblemBanner
from nasclustergui.ui.widgets.parts import Tree
from nasclustergui.ui.widgets.placeholders import LoadingPlaceholder
from tests.gui.demo_window import DrivenWindow, demo_window
from tests.gui.walk import visible_widgets

pytestmark = pytest.mark.extended

# Buttons whose action the search has under another title
SEARCH_TITLES = {"Log in as…": "Log in…", "Edit policy…": "Edit…", "Delete policy…": "Delete…"}
CLIENT_QUORUMS = ["Automatic", "At least 1 brick", "At least 2 bricks", "At least 3 bricks", "None", "Gluster default"]
SERVER_QUORUMS = ["Enable for this volume", "Gluster default (51 %)", "50 %", "51 %", "67 %", "75 %", "90 %"]
SEARCH_TITLES |= {f"{value}…": "Change client quorum…" for value in CLIENT_QUORUMS}
SEARCH_TITLES |= {f"{value}…": "Change server quorum…" for value in SERVER_QUORUMS}
# Buttons that work on what a view shows or on what was typed into it
VIEW_CONTROLS = {"gluster": {"Review plan…"}, "config": {"Change…"}, "docker": {"Save…"}, "k3s": {"Save…"}}
NOT_IN_RECORDINGS = {"Copy keys between etcd and Consul…"}
ONLY_FOUND_WHEN_NEEDED = {"Unblock heals…"}  # No volume of the demo needs them.


@pytest.fixture
def demo(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> Iterator[DrivenWindow]:
    monkeypatch.setattr(QApplication, "quit", lambda: None)
    with demo_window(qtbot) as window:
        yield window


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


def offered_actions(demo: DrivenWindow, page_id: str, items: list[SearchItem]) -> set[str]:
    """Visit all tabs of a page and of its detail pages. A label with "…" leads to a form or a plan."""
    page = demo.window.pages[page_id]
    objects = one_of_each_kind(item for item in items if item.kind is SearchKind.OBJECT)
    labels: set[str] = set()
    for place in (f"page:{page_id}", *(item.action_id for item in objects)):
        demo.workspace.run_action(place)
        if labels and page.page_layout.visible_detail() is None:
            continue
        tabs = page.page_layout.visible_tabs()
        for tab_id in tabs.ids:
            tabs.show_tab(tab_id)
            demo.wait(lambda: not any(visible_widgets(page, LoadingPlaceholder)))
            labels.update(shown_labels(page), shown_labels(demo.window.headers))
    declared = [action for each in page.findChildren(ActionSet) for action in each.actions_by_button.values()]
    for action in declared:
        if isinstance(action.plan_or_dialog_factory, LazyDialog):
            assert callable(resolve_name(action.plan_or_dialog_factory.path))
    return {label for label in labels if label.endswith("…")} | {action.text for action in declared}


def alert_remedies(demo: DrivenWindow) -> set[str]:
    """Return the labels with which the Alerts page leads to the actions of other pages."""
    page = demo.workspace.alerts
    problems = [row.data for parent in page.tree.tree_model.visible_rows() for row in (parent, *parent.children)]
    return {page.setup_button.text(), *(problem.action.label for problem in problems if problem.action)}


def test_search_finds_every_action_of_every_subsystem(demo: DrivenWindow) -> None:
    job = Job("search")
    index = SearchIndex()
    for source in sources_from_state(demo.workspace.controller.state):
        index.add(source.load(job), Pacer(job))
    missing = []
    for page_id, items in items_by_page(demo).items():
        labels = offered_actions(demo, page_id, items) - VIEW_CONTROLS.get(page_id, set()) - NOT_IN_RECORDINGS
        labels -= ONLY_FOUND_WHEN_NEEDED
        if page_id == "alerts":
            labels -= alert_remedies(demo)
        assert labels, page_id
        for title in sorted(SEARCH_TITLES.get(label, label) for label in labels):
            item = next((item for item in items if item.title == title), None)
            if item is None or item not in index.search(f"{title} {item.parent_name}", Pacer(job)).items:
                missing.append(f"{page_id}: {title}")
    assert not missing, "\n".join(missing)


def test_every_declared_action_is_in_the_view_that_its_item_shows(demo: DrivenWindow) -> None:
    items = [item for items in items_by_page(demo).values() for item in items if item.row_action_id]
    examples = {(item.action_id.partition(":")[0], item.category, item.title): item for item in items}
    place = ""
    lost = []
    for item in sorted(examples.values(), key=lambda item: item.action_id):
        if item.action_id != place:
            place = item.action_id
            assert demo.workspace.run_action(place), item
        if find_action_set(demo.window, item) is None:
            lost.append(item.key)
    assert not lost, "\n".join(lost)


def test_volume_leads_to_its_shares(demo: DrivenWindow) -> None:
    item = next(item for item in items_by_page(demo)["gluster"] if item.title == "Shares")
    assert demo.workspace.run_action(item.action_id)
    demo.wait(lambda: any(visible_widgets(demo.window, VolumeSharesSection)))
    assert demo.window.current_page().page_layout.visible_detail().title.name.text() == item.parent_name


def test_action_on_a_row_asks_for_the_row(demo: DrivenWindow) -> None:
    demo.search_and_enter("reweight")
    rows = demo.opener.search.launcher.row_palette.results
    assert rows.isVisible()
    assert all(row.title.startswith("osd.") for row in rows.items)
    demo.type("osd.1")
    demo.press("Return")
    dialog = demo.shown(ReweightOsdDialog)
    assert "osd.1" in dialog.windowTitle()
    dialog.reject()
