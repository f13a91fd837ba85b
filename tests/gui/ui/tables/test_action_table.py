"""The action table, as pages use it."""

from types import SimpleNamespace

from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import AlreadyInEffect, ServiceDown
from nasclustergui.core.plan import Plan
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.menus import build_menu
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.tables.action_table import ActionTable, RowAction
from nasclustergui.ui.tables.columns import Column, build_rows
from tests.support.docker_states import PROFILE


def plan(state: SimpleNamespace, name: str, cluster: str) -> Plan:
    if name == "still":
        raise AlreadyInEffect("It is silent already.")
    return Plan(f"Silence {name}", cluster, ())


def test_buttons_follow_selected_row_and_state(qtbot: QtBot) -> None:
    columns = (Column[str]("Bell", lambda bell: bell),)
    verbs = (
        RowAction("new", "New…", "plus", needs_no_selection=True),
        RowAction("edit", "Silence…", "bell-off", plan, lambda it: it != "hum"),
    )
    view = ActionTable(
        reader=BackgroundReader(),
        profile=PROFILE,
        loading_text="Reading bells…",
        tree=build_table("Bells", columns),
        rows_factory=lambda now, old: build_rows(columns, now.bells, str, old),
        actions=verbs,
        title="Bells",
    )
    qtbot.addWidget(view)
    asked: list[object] = []
    plans: list[Plan] = []
    view.action_requested.connect(lambda verb, row: asked.append((verb, row and row.key)))
    view.plan_proposed.connect(plans.append)

    def offered() -> list[tuple[str, str]]:
        return [
            (view.actions_by_button[one].id, "" if one.isEnabled() else one.toolTip())
            for one in view.applicable_buttons()
        ]

    assert offered() == [("new", "Reading bells…"), ("edit", "Reading bells…")]
    view.show_state(SimpleNamespace(bells=(), read_at=1.0))
    assert offered() == [("new", "")]
    view.trigger_action("new")
    view.show_state(SimpleNamespace(bells=("ding", "hum", "still"), read_at=2.0))
    assert offered() == [("new", ""), ("edit", "")]
    view.tree.properties_requested.emit("ding")
    view.tree.select_key("hum")
    assert offered() == [("new", "")]
    view.tree.select_key("still")
    assert offered() == [("new", ""), ("edit", "It is silent already.")]
    view.show_state(view.state, ServiceDown("Nobody answers."))
    assert offered() == [("new", "Nobody answers."), ("edit", "Nobody answers.")]
    assert asked == [("new", None)]
    assert [plan.title for plan in plans] == ["Silence ding"]


def test_buttons_stay_in_place_and_further_actions_are_in_the_menu(qtbot: QtBot) -> None:
    columns = (Column[str]("Bell", lambda bell: bell),)
    actions = (
        RowAction("remove", "Remove…", "trash-2", button_kind="danger-quiet"),
        RowAction("ring", "Ring…", "bell", applies_to=lambda bell: bell == "still"),
        RowAction("edit", "Edit…", "pencil"),
        RowAction("logs", "Logs", "scroll-text", menu_group="inspect"),
        RowAction("shell", "Shell", "terminal", menu_group="inspect"),
    )
    view = ActionTable(
        reader=BackgroundReader(),
        profile=PROFILE,
        loading_text="Reading bells…",
        tree=build_table("Bells", columns),
        rows_factory=lambda state, stale: build_rows(columns, state.bells, str, stale),
        actions=actions,
    )
    qtbot.addWidget(view)
    view.show_state(SimpleNamespace(bells=("ding", "still"), read_at=1.0))
    view.resize(900, 400)
    view.show()

    def places() -> dict[str, int]:
        return {button.text(): button.x() for button in view.actions_by_button if button.isVisible()}

    before = places()
    assert list(before) == ["Ring…", "Edit…", "Logs"]
    menu = build_menu(view.menu_groups(), view)
    assert [action.text() for action in menu.actions()] == ["Edit…", "", "Logs", "Shell", "", "Remove…"]
    view.tree.select_key("still")
    assert places() == before
    with qtbot.waitSignal(view.action_requested):
        view.trigger_action("shell")
