"""The actions that Ctrl+K finds lead to their views and dialogs."""

from collections.abc import Iterator

import pytest
from PySide6.QtWidgets import QApplication
from pytestqt.qtbot import QtBot

from nasclustergui.subsystems.ceph.osds.dialogs import ReweightOsdDialog
from nasclustergui.subsystems.gluster.page.shares import VolumeSharesSection
from nasclustergui.ui.search.action_launcher import find_action_set
from tests.gui.demo_window import DrivenWindow, demo_window
from tests.gui.page_checks.search import items_by_page
from tests.gui.walk import visible_widgets

pytestmark = pytest.mark.extended


@pytest.fixture
def demo(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> Iterator[DrivenWindow]:
    monkeypatch.setattr(QApplication, "quit", lambda: None)
    with demo_window(qtbot) as window:
        yield window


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
