"""A table with buttons for its rows, as pages use it."""

from __future__ import annotations

from types import SimpleNamespace

from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import AlreadySo, ServiceDown
from nasclustergui.core.plan import Plan
from nasclustergui.ui.columns import Column, rows
from nasclustergui.ui.desk import Desk
from nasclustergui.ui.section import table
from nasclustergui.ui.verb_table import Verb, VerbTable
from tests.docker_states import PROFILE


def plan(state: SimpleNamespace, name: str, cluster: str) -> Plan:
    if name == "still":
        raise AlreadySo("It is silent already.")
    return Plan(f"Silence {name}", cluster, ())


def test_buttons_follow_the_row_and_the_state(qtbot: QtBot) -> None:
    columns = (Column[str]("Bell", lambda bell: bell),)
    verbs = (
        Verb("new", "New…", "plus", alone=True),
        Verb("edit", "Silence…", "bell-off", plan, lambda it: it != "hum"),
    )
    view = VerbTable(
        Desk(),
        PROFILE,
        "Reading bells…",
        table("Bells", columns),
        lambda now, old: rows(columns, now.bells, str, old),
        verbs,
        "Bells",
    )
    qtbot.addWidget(view)
    asked: list[object] = []
    plans: list[Plan] = []
    view.asked.connect(lambda verb, row: asked.append((verb, row and row.key)))
    view.plan_proposed.connect(plans.append)

    def offered() -> list[tuple[str, str]]:
        return [(view.verbs[one].id, "" if one.isEnabled() else one.toolTip()) for one in view.buttons.present()]

    assert offered() == [("new", "Reading bells…"), ("edit", "Reading bells…")]
    view.show_state(SimpleNamespace(bells=(), read_at=1.0))
    assert offered() == [("new", "")]
    view.press("new")
    view.show_state(SimpleNamespace(bells=("ding", "hum", "still"), read_at=2.0))
    assert offered() == [("new", ""), ("edit", "")]
    view.tree.row_activated.emit("ding")
    view.tree.select_key("hum")
    assert offered() == [("new", "")]
    view.tree.select_key("still")
    assert offered() == [("new", ""), ("edit", "It is silent already.")]
    view.show_state(view.state, ServiceDown("Nobody answers."))
    assert offered() == [("new", "Nobody answers."), ("edit", "Nobody answers.")]
    assert asked == [("new", None)]
    assert [plan.title for plan in plans] == ["Silence ding"]
