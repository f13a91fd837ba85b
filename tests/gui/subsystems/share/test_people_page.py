"""The People page and the pages of its rows, fed with states."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock

import pytest
from PySide6.QtCore import QSize
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.objects import open_row_action_id
from nasclustergui.subsystems.share.model.accounts import SambaAccount
from nasclustergui.subsystems.share.users.dialogs import SmbGroupDialog
from nasclustergui.subsystems.share.users.page import PeoplePage
from nasclustergui.subsystems.share.users.search import people_search_items
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.row_page import RowPage
from nasclustergui.ui.tables.tree import Tree
from tests.gui.page_pictures import save_screenshot, show_with_header
from tests.support import home_folder_states
from tests.support.page_actions import run_on_page
from tests.support.people_states import IN_DOMAIN
from tests.support.search import choose
from tests.support.shares import NODES, OFFICE, PROFILE, SESSION, STANDALONE, share, with_nodes

SIZE = QSize(1142, 720)  # in a window of 1366 × 768


@pytest.fixture
def page(qtbot: QtBot) -> Iterator[PeoplePage]:
    jobs = JobRunner()
    shown = PeoplePage(PROFILE, BackgroundReader(jobs, lambda: Mock(cluster=Mock(profile=PROFILE))))
    shown.set_state(OFFICE)
    window = show_with_header(shown, "People", qtbot, SIZE)
    yield shown
    jobs.close()
    window.close()


def texts(tree: Tree) -> list[list[str]]:
    return [[cell.text for cell in row.cells] for row in tree.tree_model.visible_rows()]


def open_account(page: PeoplePage, qtbot: QtBot, key: str) -> RowPage:
    assert run_on_page(page, open_row_action_id("share.users", key))
    detail = page.page_layout.visible_detail()
    qtbot.waitUntil(lambda: "Loading…" not in detail.facts_card.values_by_name().values())
    return detail


def tab_texts(detail: RowPage, tab_id: str) -> list[list[str]]:
    detail.tabs.show_tab(tab_id)
    return texts(detail.tabs.current_content().tree)


def test_people_are_listed_and_filtered(page: PeoplePage) -> None:
    tree = page.tables["users"].tree
    assert texts(tree) == [
        ["alice", "—", "Active", "Connected", "sales", "2001"],
        ["bob", "—", "Active", "Not connected", "—", "2002"],
    ]
    assert page.subtitle == "2 people · 1 connected"
    page.tabs.filter_field.setText("sales")
    assert [row[0] for row in texts(tree)] == ["alice"]


def test_poll_builds_only_the_rows_that_have_changed(page: PeoplePage) -> None:
    tree = page.tables["users"].tree
    alice, bob = tree.source_rows
    page.set_state(replace(OFFICE, sessions=(SESSION, replace(SESSION, id="1", user="bob"))))
    assert tree.source_rows[0] is alice
    assert tree.source_rows[1].cells != bob.cells


def test_page_of_a_person_follows_the_state(page: PeoplePage, qtbot: QtBot, output: Path) -> None:
    detail = open_account(page, qtbot, "alice")
    facts = detail.facts_card.values_by_name
    assert facts()["Shares to read and write"] == "sales (@sales), team"
    assert facts()["Shares to read"] == "manuals"
    assert facts()["Own files in files"].startswith("Unknown")
    assert ["sales", "read and write", "@sales", "not checked", "—"] in tab_texts(detail, "shares")
    save_screenshot(page.window(), output / "person-shares.png")
    page.set_state(home_folder_states.HEALTHY)
    qtbot.waitUntil(lambda: facts().get("Home folder in home", "").startswith("256"))
    page.set_state(replace(OFFICE, shares=(share("sales", users=("bob",)),)))
    qtbot.waitUntil(lambda: facts().get("Shares") == "No share admits this user.")
    assert detail.tabs.current_content().stack.current_view_name() == "empty"


@pytest.mark.parametrize(("tab_id", "title"), [("sessions", "Close the session of alice"), ("files", "Close the file")])
def test_only_own_sessions_and_files_are_closed(page: PeoplePage, qtbot: QtBot, tab_id: str, title: str) -> None:
    page.set_state(replace(OFFICE, sessions=(replace(SESSION, id="1", pid=1, user="bob"), SESSION)))
    detail = open_account(page, qtbot, "alice")
    assert len(tab_texts(detail, tab_id)) == 1
    with qtbot.waitSignal(page.plan_proposed) as proposed:
        detail.tabs.current_content().trigger_action("remove")
    assert proposed.args[0].title.startswith(title)
    assert str(SESSION.pid) in proposed.args[0].steps[0].command.argv


def test_earlier_action_ids_lead_to_the_groups(page: PeoplePage, qtbot: QtBot) -> None:
    detail = open_account(page, qtbot, "@sales")
    assert [row[0] for row in tab_texts(detail, "members")] == ["alice"]
    assert tab_texts(detail, "shares")[0][:3] == ["sales", "read and write", "@sales"]
    for action in ("share.users.create-group", "share.users.edit:@interns"):
        assert page.run_action(action)
        assert isinstance(page.tables["groups"].dialog, SmbGroupDialog)
        page.tables["groups"].dialog.reject()


def test_disabled_person_can_be_enabled(page: PeoplePage, qtbot: QtBot) -> None:
    page.set_state(with_nodes(OFFICE, *NODES, samba_accounts=(SambaAccount("bob", is_disabled=True),)))
    assert open_account(page, qtbot, "bob").facts_card.values_by_name()["Shares"] == "This account cannot log in."
    with qtbot.waitSignal(page.plan_proposed):
        page.run_action("share.users.enable:bob")


def test_domain_accounts_are_shown_but_not_changed(page: PeoplePage, qtbot: QtBot, output: Path) -> None:
    page.set_state(IN_DOMAIN)
    assert "managed on its domain controller" in page.domain_banner.title()
    assert ["AD\\dave", "—", "Domain account", "Connected", "not read", "—"] in texts(page.tables["users"].tree)
    save_screenshot(page.window(), output / "people-domain.png")
    detail = open_account(page, qtbot, "ad\\carol")
    assert len(tab_texts(detail, "sessions")) == 1
    assert "domain controller" in page.tables["users"].action_set.button("password").toolTip()


def test_empty_page_says_why(page: PeoplePage, qtbot: QtBot, output: Path) -> None:
    stack = page.tables["users"].stack
    nobody = with_nodes(replace(OFFICE, sessions=()), *NODES, samba_accounts=())
    page.set_state(nobody)
    assert stack.current_view_name() == "empty"
    assert page.create_button.isEnabled()
    save_screenshot(page.window(), output / "people-empty.png")
    page.set_state(with_nodes(STANDALONE, *NODES, samba_accounts=()))
    assert not page.create_button.isEnabled()
    with qtbot.waitSignal(page.command_requested, check_params_cb="share.setup".__eq__):
        page.tables["users"].empty_state()[-1][0].click()
    page.set_state(with_nodes(nobody, *NODES, accounts_error="timed out"))
    assert (stack.current_view_name(), page.subtitle) == ("failed", "")


def test_unknown_and_old_values_are_marked(page: PeoplePage, qtbot: QtBot) -> None:
    page.set_state(with_nodes(replace(OFFICE, sessions=()), *NODES, sessions_error="timed out"))
    assert (texts(page.tables["users"].tree)[0][3], page.subtitle) == ("Unknown", "2 people")
    detail = open_account(page, qtbot, "alice")
    detail.tabs.show_tab("sessions")
    assert detail.tabs.current_content().stack.current_view_name() == "failed"
    page.set_state(OFFICE, ServiceDown("No route."))
    assert texts(page.tables["users"].tree)[0][2] == "Stale"
    assert detail.notice.isVisible()
    assert not page.create_button.isEnabled()


def test_search_items_lead_to_rows_and_dialogs(page: PeoplePage) -> None:
    notices = []
    page.toast_requested.connect(lambda _state, text: notices.append(text))
    for item in people_search_items(OFFICE):
        assert run_on_page(page, item.action_id)
        if item.row_action_id == "create" or (item.row_action_id == "edit" and item.row_key):
            choose(page, item)
            page.tables[page.tabs.current_id].dialog.reject()
    assert notices == []
