"""The daily tasks about a share take at most six clicks from the Overview."""

from collections.abc import Iterator

import pytest
from PySide6.QtWidgets import QApplication
from pytestqt.qtbot import QtBot

from nasclustergui.cluster.file_server.shares import cards
from nasclustergui.ui.plans.dialog import PlanDialog
from nasclustergui.ui.usage.browser import UsageBrowser
from tests.demo.walk.waiting import open_dialogs
from tests.gui.demo_window import DrivenWindow, demo_window

pytestmark = pytest.mark.extended
SHARE = "town-hall"
MAX_CLICKS = 6


@pytest.fixture
def demo(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> Iterator[DrivenWindow]:
    monkeypatch.setattr(QApplication, "quit", lambda: None)
    with demo_window(qtbot) as driven:
        driven.window.resize(1366, 768)
        driven.opener.player.bar.hide()
        yield driven


def open_card(demo: DrivenWindow, kind: type[cards.ShareCard]) -> cards.ShareCard:
    """End the last task, and click from the Overview to the share's page."""
    assert demo.clicks <= MAX_CLICKS
    for dialog in open_dialogs():
        dialog.reject()
    page = demo.workspace.services["share"]
    page.page_layout.close_detail()
    demo.window.show_page("overview")
    demo.clicks = 0
    demo.click_page("Shares")
    demo.wait(lambda: not demo.opener.jobs._tasks)
    tree = page.shares.tree
    demo.click(tree.viewport(), tree.visualRect(tree.tree_model.find(SHARE)).center())
    demo.click_button("Open")
    demo.wait(lambda: not demo.opener.jobs._tasks)
    return demo.shown(kind)


def dialog_name(demo: DrivenWindow) -> str:
    demo.wait(open_dialogs)
    return type(open_dialogs()[0]).__name__


def test_daily_tasks(demo: DrivenWindow) -> None:
    space = open_card(demo, cards.SpaceCard)
    assert "MiB, scanned" in space.values_by_name()["Used"]
    demo.click_button("What fills it", space)
    browser = demo.shown(UsageBrowser)
    demo.wait(lambda: browser.report and browser.report.total.name == f"/{SHARE}")

    people = open_card(demo, cards.PeopleCard)
    assert (people.values_by_name()["Can write"], people.values_by_name()["Can only read"]) == ("anna", "ben")
    demo.click_button("Change users…", people)
    assert dialog_name(demo) == "EditShareDialog"

    demo.click_button("Show open files", open_card(demo, cards.OpenFilesCard))
    demo.click_button("Close file…")
    assert "budget.ods" in demo.shown(PlanDialog).plan.title

    demo.click_button("Who changed this?", open_card(demo, cards.DeletionsCard))
    assert dialog_name(demo) == "ChangesDialog"

    protection = open_card(demo, cards.ProtectionCard)
    assert protection.values_by_name()["Last backup"][0].isdigit()
    demo.click_button("Restore files…", protection)
    assert "Restore" in dialog_name(demo)

    demo.click_button("Back up now…", open_card(demo, cards.ProtectionCard))
    assert demo.shown(PlanDialog).plan.title == "Run backup job office"

    connect = open_card(demo, cards.ConnectCard)
    assert connect.addresses["Windows"].text().endswith(f"\\{SHARE}")
    demo.click_button("How to connect…", connect)
    assert dialog_name(demo) == "ConnectDialog"
    assert demo.clicks <= MAX_CLICKS
