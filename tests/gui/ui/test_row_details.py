"""The detail page that every row gets: opening it, going back, staying live, and its actions and links."""

import sys
from collections.abc import Iterator, Sequence
from typing import NamedTuple

import pytest
from PySide6.QtCore import Qt
from PySide6.QtTest import QTest
from PySide6.QtWidgets import QApplication

from nasclustergui.core.actions import RowAction
from nasclustergui.core.errors import NasError
from nasclustergui.core.objects import ClusterObject, ObjectGraph
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.pages.layout import PageLayout
from nasclustergui.ui.pages.object_links import ObjectLinks
from nasclustergui.ui.pages.related_objects import MAX_LINKS_PER_OBJECT
from nasclustergui.ui.pages.row_details import RowDescription
from nasclustergui.ui.pages.row_page import RowPage
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.pages.tabs import Tab
from nasclustergui.ui.tables.action_table import ActionTable
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.tables.columns import Column, ColumnKind, build_rows
from nasclustergui.ui.widgets.buttons import Button
from tests.gui.whole_window import ImmediateJobs, settle
from tests.support.cluster_scenes import PROFILE


class Bell(NamedTuple):
    name: str
    sound: str = "ding"
    parts: Sequence[Bell] = ()


class Bells(NamedTuple):
    bells: Sequence[Bell]
    read_at: float = 1_000_000.0


COLUMNS = (
    Column[Bell]("Bell", lambda bell: bell.name, ColumnKind.NAME),
    Column[Bell]("Status", lambda _bell: ("ok", "Hanging"), ColumnKind.STATE),
    Column[Bell]("Sound", lambda bell: bell.sound),
)
TOWER = Bell("tower", parts=[Bell("clapper")])
DOOR = Bell("door", "buzz")


class BellTable(ActionTable):
    """`started` lists the action ID and bell of everything that was started."""

    def __init__(self) -> None:
        actions = [
            RowAction("create", "Create…", "plus", needs_no_selection=True),
            RowAction("edit", "Edit…", "pencil"),
            RowAction("remove", "Delete…", "trash-2", button_kind="danger"),
        ]
        super().__init__(BackgroundReader(), PROFILE, "Loading…", build_table("Bells", COLUMNS), _rows, actions)
        self.started: list[tuple[str, str]] = []
        self.action_requested.connect(lambda action_id, row: self.started.append((action_id, row.key)))
        self.details_pane = self.pane = self.row_details.create_pane()

    def describe_row(self, row: Row) -> RowDescription:
        return RowDescription("Bell", f"bell/{row.key}", facts=[("Letters", str(len(row.key)))])


def _rows(state: Bells, stale: bool) -> list[Row]:
    return build_rows(COLUMNS, state.bells, lambda bell: bell.name, stale, children=lambda bell: bell.parts)


@pytest.fixture
def table(qapp: QApplication) -> BellTable:
    return BellTable()


@pytest.fixture
def layout(table: BellTable) -> Iterator[PageLayout]:
    layout = PageLayout("Views", [Tab("bells", "Bells", table)])
    layout.resize(1100, 700)
    layout.show()
    table.show_state(Bells([TOWER, DOOR]))
    yield layout
    layout.close()


def shown_page(layout: PageLayout) -> RowPage:
    page = layout.visible_detail()
    assert isinstance(page, RowPage)
    return page


def press_enter(layout: PageLayout, table: BellTable, key: str) -> RowPage:
    table.tree.select_key(key)
    QTest.keyClick(table.tree, Qt.Key.Key_Return)
    return shown_page(layout)


def menu_texts(owner: RowPage | ActionBar) -> list[str]:
    assert owner.actions_button is not None
    return [entry.text() for entry in owner.actions_button.filled_menu().actions() if entry.text()]


def test_enter_opens_the_page_and_back_returns_to_the_selection(layout: PageLayout, table: BellTable) -> None:
    page = press_enter(layout, table, "door")
    assert (page.back_button.text(), page.title.name.text(), page.title.subtitle.text()) == ("Bells", "door", "Bell")
    assert page.columns_card.values_by_name() == {"Bell": "door", "Status": "Hanging", "Sound": "buzz"}
    assert page.facts_card.values_by_name() == table.pane.values_by_name() == {"Letters": "4"}
    assert not table.started
    QTest.keyClick(page, Qt.Key.Key_Escape)
    assert table.tree.isVisible()
    assert table.tree.current_key() == "door"


def test_a_child_opens_on_top_of_its_parent_which_is_not_folded(layout: PageLayout, table: BellTable) -> None:
    parent = press_enter(layout, table, "tower")
    parent.children_card.tree.row_activated.emit("clapper")
    child = shown_page(layout)
    assert (child.back_button.text(), child.title.name.text()) == ("tower", "clapper")
    assert child.columns_card.values_by_name() == {"Name": "clapper", "Status": "Hanging", "Sound": "ding"}
    child.buttons.present_buttons()[0].click()
    child.back_button.click()
    parent.buttons.present_buttons()[0].click()
    assert table.started == [("edit", "clapper"), ("edit", "tower")]
    parent.back_button.click()
    assert table.tree.isExpanded(table.tree.currentIndex())


def test_the_page_stays_live_even_if_the_row_stops_matching_the_filter(layout: PageLayout, table: BellTable) -> None:
    layout.tabs.filter_field.setText("buzz")
    page = press_enter(layout, table, "door")
    assert table.is_active
    table.show_state(Bells([TOWER, DOOR._replace(sound="ring")]))
    assert page.columns_card.values_by_name()["Sound"] == "ring"
    assert page.notice.isHidden()
    page.buttons.present_buttons()[0].click()
    assert table.started == [("edit", "door")]
    layout.hide()
    assert not table.is_active


def test_a_failed_reading_is_announced_and_never_looks_healthy(layout: PageLayout, table: BellTable) -> None:
    page = press_enter(layout, table, "door")
    table.show_state(None, NasError("The bells do not respond."))
    assert page.notice.isVisible()
    assert page.notice.title() == "The bells do not respond."
    assert page.title.badge.state == "stale"
    table.show_state(Bells([DOOR]))
    assert page.notice.isHidden()
    assert page.title.badge.state == "ok"


def test_the_actions_of_a_vanished_object_never_reach_another(layout: PageLayout, table: BellTable) -> None:
    page = press_enter(layout, table, "door")
    table.show_state(Bells([TOWER]))
    assert page.notice.title() == "door is no longer listed"
    assert page.title.badge.state == "stale"
    page.buttons.present_buttons()[0].click()
    assert not table.started
    assert not menu_texts(page)
    table.show_state(Bells([TOWER, DOOR]))
    page.buttons.present_buttons()[0].click()
    assert table.started == [("edit", "door")]


def test_showing_another_row_or_the_tab_returns_to_the_table(layout: PageLayout, table: BellTable) -> None:
    press_enter(layout, table, "tower").children_card.tree.row_activated.emit("clapper")
    table.tree.select_key("door")
    assert layout.visible_detail() is None
    assert table.tree.current_key() == "door"
    press_enter(layout, table, "door")
    layout.tabs.show_tab("bells")
    assert layout.visible_detail() is None


def test_a_destructive_action_is_only_in_the_menu(layout: PageLayout, table: BellTable) -> None:
    assert table.action_bar is not None
    assert [button.text() for button in table.buttons.present_buttons()] == ["Create…", "Edit…"]
    assert menu_texts(table.action_bar) == ["Create…", "Edit…", "Delete…"]
    page = press_enter(layout, table, "door")
    assert [button.text() for button in page.buttons.present_buttons()] == ["Edit…"]
    assert menu_texts(page) == ["Edit…", "Delete…"]


@pytest.mark.parametrize("has_menu", [False, True])
def test_the_bar_moves_any_destructive_button_into_a_menu(qapp: QApplication, has_menu: bool) -> None:
    delete = Button("Delete…", "danger")
    bar = ActionBar([Button("Edit…"), delete], menu=list if has_menu else None)
    bar.resize(900, 40)
    bar.show()
    assert not delete.isVisible()
    assert bar.buttons.overflowed == ([] if has_menu else [delete])
    assert not has_menu or menu_texts(bar) == ["Delete…"]
    bar.close()


@pytest.mark.parametrize(("platform", "started"), [("darwin", [("remove", "door")]), ("linux", [])])
def test_backspace_deletes_only_on_macos(
    layout: PageLayout, table: BellTable, monkeypatch: pytest.MonkeyPatch, platform: str, started: list[object]
) -> None:
    table.tree.select_key("door")
    with monkeypatch.context() as patch:
        patch.setattr(sys, "platform", platform)
        QTest.keyClick(table.tree, Qt.Key.Key_Backspace)
    assert table.started == started


def _object(path: str, *depends_on: str, state: str = "ok") -> ClusterObject:
    name = path.rpartition("/")[2]
    return ClusterObject(path, name, "Thing", "bell", f"open:{name}", (state, "Status"), depends_on)


def test_links_lead_both_ways_and_follow_the_state(layout: PageLayout, table: BellTable) -> None:
    jobs = ImmediateJobs()
    links = ObjectLinks(layout, jobs)
    opened: list[str] = []
    links.open_requested.connect(opened.append)
    objects = [_object("bell/door", "wire/red"), _object("wire/red", "fuse/main", "bell/door")]
    links.set_source(lambda: ObjectGraph(objects))
    settle(jobs)
    assert links.graph is None  # Nothing shows it yet.
    related = press_enter(layout, table, "door").related
    settle(jobs)
    tree = related.dependencies.tree
    assert tree.verticalScrollBar().maximum() == 0
    (wire,) = tree.tree_model.visible_rows()
    assert [(row.cells[0].text, row.cells[1].state) for row in wire.children] == [("main", "unknown")]
    QTest.mouseClick(tree.viewport(), Qt.MouseButton.LeftButton, pos=tree.visualRect(tree.model().index(0, 0)).center())
    assert opened == ["open:red"]

    guests = [_object(f"guest/{number}", "bell/door") for number in range(MAX_LINKS_PER_OBJECT + 1)]
    links.set_source(lambda: ObjectGraph([*objects[:1], *guests, _object("guest/zed", "bell/door", state="critical")]))
    settle(jobs)
    names = [row.cells[0].text for row in related.dependents.tree.tree_model.visible_rows()]
    assert (names[0], names[-1]) == ("zed", "2 more are not listed")
