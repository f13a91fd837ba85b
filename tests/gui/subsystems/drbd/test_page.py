"""The DRBD page, fed with recorded states."""

import pytest
from PySide6.QtCore import QSize

from nasclustergui.core.errors import Unreachable
from nasclustergui.subsystems.drbd.page.page import DrbdPage
from nasclustergui.subsystems.drbd.search import search_items
from nasclustergui.subsystems.drbd.status_text import resource_json, resources_table
from tests.gui.page_pictures import save_screenshot, show_with_header
from tests.recorded.drbd_states import RECORDINGS, recorded
from tests.support.cluster_scenes import PROFILE


@pytest.fixture
def page(qtbot):
    page = DrbdPage(PROFILE)
    qtbot.addWidget(page)
    page.show()
    return page


def cells(page, key):
    assert page.run_action(f"drbd.open:{key}")
    return page.table.tree.current_row().cells


def test_window_and_command_line_agree_in_every_recorded_state(page):
    for name in RECORDINGS:
        state = recorded(name)
        page.set_state(state)
        for key, *texts in resources_table(state.resources)[1:]:
            assert [cell.text for cell in cells(page, key)[1:]] == texts, name


def test_node_that_is_behind_is_marked_although_it_claims_to_be_up_to_date(page):
    state = recorded("disconnected-manually")
    page.set_state(state)
    assert [cell.text for cell in cells(page, "r0/node1")[1:5]] == [
        "Not up to date",
        "Secondary",
        "UpToDate",
        "StandAlone",
    ]
    assert page.details.values_by_name()["Backing disk"] == "/dev/vdb"
    assert [node["up_to_date"] for node in resource_json(state.resource("r0"))["nodes"]] == [False, True]


def test_old_state_is_not_shown_as_healthy(page):
    page.set_state(recorded("mounted"), Unreachable("node1"))
    assert cells(page, "r0")[1].state == "stale"
    assert "healthy" not in page.subtitle


def test_split_brain_is_shown_on_the_resource(qtbot, output):
    page = DrbdPage(PROFILE)
    page.set_state(recorded("split-brain"))
    frame = show_with_header(page, "DRBD", qtbot, QSize(1200, 620))
    assert cells(page, "r0")[1].text == "Split-brain"
    page.run_action("drbd.open:r0/node1")
    qtbot.wait(100)
    save_screenshot(frame, output / "drbd.png")


def test_survivor_is_never_preselected(page, qtbot, output):
    page.set_state(recorded("split-brain"))
    page.run_action("drbd.resolve:r0/node1")
    dialog = page.table.dialog
    assert not dialog.review_button.isEnabled()
    dialog.choices["node2"].click()
    save_screenshot(dialog, output / "drbd-split-brain.png")
    with qtbot.waitSignal(page.plan_proposed) as proposed:
        dialog.review_button.click()
    assert proposed.args[0].title.endswith("keeping node2")


def test_search_offers_only_actions_of_the_page(page):
    actions = {f"drbd.{action.id}" for action in page.table.actions_by_button.values()}
    assert {item.action_id.partition(":")[0] for item in search_items(recorded("split-brain"))} - actions == {
        "drbd.open",
        "details",
    }
