"""The search finds the fields of forms and the sections of the manual."""

from collections.abc import Iterator

import pytest

from nasclustergui.cluster.search.index import SearchIndex
from nasclustergui.cluster.search.manual import MANUAL_ACTION_PREFIX, with_manual_sections
from nasclustergui.core.i18n import set_language
from nasclustergui.core.job import Job
from nasclustergui.core.manual import find_topic
from nasclustergui.core.pacing import Pacer
from nasclustergui.core.search import SearchItem
from nasclustergui.subsystems.share.search import search_items
from tests.support.shares import OFFICE


@pytest.fixture(autouse=True)
def _restore_language() -> Iterator[None]:
    yield
    set_language("en")


def find(text: str) -> list[SearchItem]:
    index = SearchIndex()
    pacer = Pacer(Job("search"))
    index.add([*search_items(OFFICE), SearchItem("Start…", "start")], pacer)
    return list(with_manual_sections(index.search(text, pacer), text).items)


@pytest.mark.parametrize(
    ("language", "text", "label"),
    [
        ("en", "recycle bin team", "Recycle bin"),
        ("en", "read-only team", "Read-only"),
        ("de", "papierkorb team", "Papierkorb"),
    ],
)
def test_field_finds_its_form(language: str, text: str, label: str) -> None:
    set_language(language)
    best = find(text)[0]
    assert (best.row_action_id, best.row_key) == ("edit", "team")
    assert label in best.description


def test_password_is_reset_by_changing_it() -> None:
    assert find("reset password")[0].title == "Change password…"


@pytest.mark.parametrize("language", ["en", "de"])
def test_word_of_the_manual_comes_before_a_correction_and_opens_its_section(language: str) -> None:
    set_language(language)
    location = find_topic(find("smart")[0].action_id.removeprefix(MANUAL_ACTION_PREFIX), language)
    assert "SMART" in location.page.sections[location.section].text


def test_question_needs_only_its_essential_words_to_match() -> None:
    assert find("how do I reset the password")[0].title == "Change password…"
    assert not find("delete the share nosuchname")
