"""The order of a plan's consequences, and which of them are folded."""

from PySide6.QtWidgets import QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.core.events import Severity
from nasclustergui.core.plan import Consequence, Plan, bullet_list
from nasclustergui.ui.plans.consequences import ConsequencesCard
from nasclustergui.ui.widgets.parts import Label


def show_card(qtbot: QtBot, *consequences: Consequence, effect: str = "") -> ConsequencesCard:
    card = ConsequencesCard(Plan("Change", "Office", (), consequences, effect=effect), QWidget())
    qtbot.addWidget(card)
    card.show()
    return card


def shown_texts(card: ConsequencesCard) -> list[str]:
    return [label.text() for label in card.findChildren(Label) if label.isVisible()][1:]


def test_gravest_come_first_and_only_harmless_ones_are_folded(qtbot: QtBot) -> None:
    notes = [Consequence(Severity.INFO, f"note {n}") for n in range(3)]
    warnings = [Consequence(Severity.WARN, f"warning {n}") for n in range(5)]
    others = (Consequence(Severity.UNKNOWN, "unknown"), Consequence(Severity.CRITICAL, "loss"))
    card = show_card(qtbot, *notes, *warnings, *others)
    grave = ["loss", *(warning.title for warning in warnings), "unknown"]
    assert (shown_texts(card), card.more_button.text()) == (grave, "Show 3 more")
    card.more_button.click()
    assert shown_texts(card) == [*grave, "note 0", "note 1", "note 2"]
    assert not card.more_button.isVisible()


def test_the_effect_comes_first_and_housekeeping_only_on_request(qtbot: QtBot) -> None:
    upkeep = Consequence(Severity.INFO, "upkeep", is_housekeeping=True)
    card = show_card(qtbot, upkeep, Consequence(Severity.CRITICAL, "loss"), effect="Nobody can log in.")
    assert shown_texts(card) == ["Nobody can log in.", "loss"]
    card.details_button.click()
    assert shown_texts(card) == ["Nobody can log in.", "loss", "upkeep"]
    assert not card.details_button.isVisible()
    assert shown_texts(show_card(qtbot, upkeep)) == ["Nothing is interrupted and nothing is lost"]


def test_short_list_is_complete(qtbot: QtBot) -> None:
    card = show_card(qtbot, *(Consequence(Severity.INFO, f"note {n}") for n in range(5)))
    assert len(shown_texts(card)) == 5
    assert not card.more_button.isVisible()


def test_items_of_a_list_get_a_row_each(qtbot: QtBot) -> None:
    card = show_card(qtbot, Consequence(Severity.WARN, "Affected", bullet_list(["web stops.", "api stops."])))
    assert shown_texts(card) == ["Affected", "•", "web stops.", "•", "api stops."]
