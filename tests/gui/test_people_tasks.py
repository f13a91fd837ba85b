"""Every daily task about people takes at most six clicks from the Overview. A double click counts as two."""

import pytest
from PySide6.QtCore import Qt
from PySide6.QtTest import QTest
from PySide6.QtWidgets import QApplication
from pytestqt.qtbot import QtBot

from nasclustergui.subsystems.share.users import dialogs
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.pages.row_page import RowPage
from nasclustergui.ui.plans.dialog import PlanDialog
from tests.gui.demo_window import DrivenWindow, demo_window
from tests.gui.test_everyday_tasks import click_row, click_tab

pytestmark = pytest.mark.extended

MAX_CLICKS = 6


def select_person(demo: DrivenWindow, name: str) -> None:
    demo.click_page("People")
    click_row(demo, demo.window.current_page().tables["users"].tree, name)


def open_person(demo: DrivenWindow, name: str) -> RowPage:
    select_person(demo, name)
    tree = demo.window.current_page().tables["users"].tree
    QTest.mouseDClick(tree.viewport(), Qt.MouseButton.LeftButton, pos=tree.visualRect(tree.currentIndex()).center())
    demo.clicks += 1
    demo.wait_until_loaded()
    return demo.shown(RowPage)


def planned_commands(demo: DrivenWindow, form: FormDialog | None = None) -> str:
    """Submit the form, and return the plan's commands. The click that a recording does not allow is counted."""
    if form is not None:
        demo.wait(form.review_button.isEnabled)
        demo.click(form.review_button)
    dialog = demo.shown(PlanDialog)
    commands = " ".join(step.command_text for step in dialog.plan.steps)
    dialog.reject()
    demo.clicks += 1
    return commands


def enter_password(form: dialogs.AddSmbUserDialog | dialogs.SmbPasswordDialog) -> None:
    form.password.first_edit.setText("Tulip-1")
    form.password.repeat_edit.setText("Tulip-1")


def add_a_person(demo: DrivenWindow) -> None:
    demo.click_page("People")
    demo.click_button("Add user…")
    form = demo.shown(dialogs.AddSmbUserDialog)
    form.name.setText("zoe")
    enter_password(form)
    assert "zoe" in planned_commands(demo, form)


def see_shares_and_space(demo: DrivenWindow) -> None:
    facts = open_person(demo, "anna").facts_card.values_by_name
    demo.wait(lambda: "Loading…" not in facts().values())
    assert "drawings (@planners)" in facts()["Shares to read and write"]
    assert "MiB" in facts()["Own files in fast"]


def reset_a_password(demo: DrivenWindow) -> None:
    open_person(demo, "ben")
    demo.click_button("Change password…")
    form = demo.shown(dialogs.SmbPasswordDialog)
    enter_password(form)
    assert "smbpasswd" in planned_commands(demo, form)


def take_a_person_out_of_a_group(demo: DrivenWindow) -> None:
    open_person(demo, "ben")
    demo.click_button("Edit user…")
    form = demo.shown(dialogs.EditSmbUserDialog)
    form.groups.lines_edit.set_lines([])
    assert "planners" in planned_commands(demo, form)


def disable_a_person(demo: DrivenWindow) -> None:
    open_person(demo, "ben")
    demo.click_button("Disable…")
    assert "ben" in planned_commands(demo)


def remove_a_person(demo: DrivenWindow) -> None:
    select_person(demo, "ben")
    button = demo.window.current_page().tables["users"].action_bar.actions_button
    menu = button.menu()
    menu.popup(button.mapToGlobal(button.rect().bottomLeft()))  # A click would wait until the menu is closed.
    demo.clicks += 1
    demo.click(menu, menu.actionGeometry(next(entry for entry in menu.actions() if entry.text() == "Delete…")).center())
    assert "ben" in planned_commands(demo, demo.shown(dialogs.DeleteSmbUserDialog))


def disconnect_a_person(demo: DrivenWindow) -> None:
    open_person(demo, "anna")
    click_tab(demo, "Sessions")
    demo.click_button("Close session…")
    assert "shutdown" in planned_commands(demo)


def close_a_file(demo: DrivenWindow) -> None:
    open_person(demo, "anna")
    click_tab(demo, "Open files")
    demo.click_button("Close file…")
    assert "close-share town-hall" in planned_commands(demo)


@pytest.mark.qt_log_ignore("grabbing the keyboard", "does not support raise", extend=True)
def test_daily_tasks(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> None:
    """They share one window, since opening the demo takes longer than any of them."""
    monkeypatch.setattr(QApplication, "quit", lambda: None)
    with demo_window(qtbot) as demo:
        for task in (
            add_a_person,
            see_shares_and_space,
            reset_a_password,
            take_a_person_out_of_a_group,
            disable_a_person,
            remove_a_person,
            disconnect_a_person,
            close_a_file,
        ):
            demo.workspace.run_action("page:people")
            demo.workspace.run_action("page:overview")
            demo.clicks = 0
            task(demo)
            assert demo.clicks <= MAX_CLICKS, task.__name__
