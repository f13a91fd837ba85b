"""Starting an action that was chosen in the search."""

from types import SimpleNamespace

import pytest
from pytestqt.qtbot import QtBot

from nasclustergui.core.actions import RowAction, action_items
from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.profile import Profile
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.search.action_launcher import ActionLauncher
from nasclustergui.ui.tables.action_table import ActionTable
from nasclustergui.ui.tables.columns import Column, build_rows

COLUMNS = (Column[str]("Bell", str),)
STATE = SimpleNamespace(bells=("ding", "cracked"), read_at=1.0)
RING = RowAction("ring", "Ring", "bell", unavailable_reason=lambda _state, bell: "Broken." if bell == "cracked" else "")


class BellTable(ActionTable):
    """`outcomes` lists the bells that were rung and the messages that were shown."""

    def __init__(self) -> None:
        super().__init__(
            BackgroundReader(),
            Profile("lab", ()),
            loading_text="Loading…",
            tree=build_table("Bells", COLUMNS),
            rows_factory=lambda state, stale: build_rows(COLUMNS, state.bells, str, stale),
            actions=[RING],
        )
        self.outcomes: list[str] = []
        self.launcher = ActionLauncher(self)
        self.action_set.handlers["ring"] = self.outcomes.append
        self.launcher.refused.connect(self.outcomes.append)
        self.toast_requested.connect(lambda _state, text: self.outcomes.append(text))

    def choose(self, row_key: str = "") -> None:
        self.launcher.launch(next(action_items([RING], "bells", "Bells", row_key=row_key)))


@pytest.fixture
def table(qtbot: QtBot) -> BellTable:
    table = BellTable()
    qtbot.addWidget(table)
    table.show()
    return table


def test_action_waits_until_its_view_has_loaded(table: BellTable, qtbot: QtBot) -> None:
    table.choose("ding")
    assert table.outcomes == []
    table.show_state(STATE)
    qtbot.waitUntil(lambda: table.outcomes == ["ding"], timeout=60_000)


def test_action_that_cannot_start_says_why(table: BellTable) -> None:
    table.show_state(STATE)
    table.choose("cracked")
    table.choose("gone")
    table.show_state(STATE, ServiceDown("No response."))
    table.choose("ding")
    table.show_state(SimpleNamespace(bells=(), read_at=2.0))
    table.choose()
    assert table.outcomes == [
        "Broken.",
        "gone no longer exists.",
        "No response.",
        "“Ring” applies to none of the rows shown.",
    ]
