"""Each kind of link and search result of the demo opens the detail page of its object."""

from collections.abc import Iterator

import pytest
from PySide6.QtWidgets import QApplication
from pytestqt.qtbot import QtBot

from nasclustergui.cluster.search.sources import sources_from_state
from nasclustergui.core.job import Job
from nasclustergui.core.objects import ObjectGraph
from nasclustergui.core.search import SearchKind
from tests.gui.demo_window import DrivenWindow, demo_window

pytestmark = pytest.mark.extended

# Search results that are not rows of a table, by category
RESULTS_WITHOUT_PAGE = {
    "Datacenter": "selects what the whole Consul page shows",
    "Floating address": "a value of the node that holds it, whose page opens",
    "Virtual IP": "a card above the table, with all its facts and actions",
}


@pytest.fixture
def demo(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> Iterator[DrivenWindow]:
    monkeypatch.setattr(QApplication, "quit", lambda: None)
    with demo_window(qtbot) as window:
        yield window


def object_graph(demo: DrivenWindow) -> ObjectGraph:
    links = demo.workspace.object_links
    links.add_viewer(demo.window)
    demo.wait(lambda: links.graph is not None or links.error is not None)
    assert links.graph is not None, links.error
    return links.graph


def opened_title(demo: DrivenWindow, action_id: str) -> str:
    """Run the action from the Overview, and return the title of the detail page that it shows, or ""."""
    for page in demo.window.pages.values():
        if hasattr(page, "page_layout"):
            page.page_layout.close_detail()
    demo.window.show_page("overview")
    demo.workspace.run_action(action_id)
    demo.wait_until_loaded()
    demo.wait(lambda: not demo.workspace._row_opener.is_waiting)
    detail = demo.shown_detail()
    return detail.title.name.text() if detail is not None else ""


def test_every_link_and_search_result_opens_the_page_of_its_object(demo: DrivenWindow) -> None:
    graph = object_graph(demo)
    dangling = [
        (item.path, path) for item in graph.objects.values() for path in item.depends_on if path not in graph.objects
    ]
    assert not dangling
    sources = sources_from_state(demo.workspace.controller.state)
    results = [item for source in sources for item in source.load(Job("search")) if item.kind is SearchKind.OBJECT]
    targets = {("link", item.category): (item.name, item.open_action_id) for item in graph.objects.values()}
    targets |= {
        (item.icon, item.category): (item.title, item.action_id)
        for item in results
        if item.category not in RESULTS_WITHOUT_PAGE
    }
    faults = [
        f"{category} {name}: {action_id} opens {title!r}"
        for (_source, category), (name, action_id) in targets.items()
        if name not in (title := opened_title(demo, action_id))
    ]
    assert not faults, "\n".join(faults)
