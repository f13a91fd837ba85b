"""Decide whether an item matches a query, and how well."""

import re
from collections.abc import Sequence
from functools import lru_cache
from typing import NamedTuple

from nasclustergui.cluster.search.words import normalize
from nasclustergui.core.i18n import _, language
from nasclustergui.core.search import SearchItem, SearchKind

# Points for each word of the query, by where it is found. A name is the item's title or subject.
WHOLE_WORD_IN_NAME = 10
WORD_START_IN_NAME = 8
WHOLE_KEYWORD = 7
KEYWORD_START = 5
FIELD_WORD_START = 4
INSIDE_NAME = 3
CORRECTION_PENALTY = 2
# Points for the item as a whole
TITLE_IS_QUERY = 2
TITLE_STARTS_WITH_TERM = 1
SETTING_PENALTY = 3  # So that a hundred thousand keys do not bury the volume of a similar name

Rank = tuple[int, int, bool, int, bool]  # Lower is better

_normalize_repeated = lru_cache(maxsize=2048)(normalize)


def searchable_text(item: SearchItem) -> str:
    """Return the normalized title, subject, keywords and fields, separated by "|". Spaces surround every word."""
    subject = _normalize_repeated(item.parent_name)
    keywords = _normalize_repeated(f"{item.category} {item.keywords}")
    fields = " ".join(_label_words(label, language()) for label in item.field_labels) if item.field_labels else ""
    return f" {normalize(item.title)} | {subject} | {keywords} | {fields} "


@lru_cache(maxsize=2048)
def _label_words(label: str, _language: str) -> str:
    return " ".join(map(normalize, dict.fromkeys((label, _(label)))))


class Spelling(NamedTuple):
    """A term as typed or as corrected: the strings that find it anywhere, at a word's start, and as a whole word."""

    part: str
    start: str
    whole: str
    penalty: int


class Term:
    """One word of a query, normalized, with its corrections.

    Attributes:
        pattern: Finds any of the spellings. It is a quick test of whether a text is worth ranking.
    """

    def __init__(self, text: str, corrections: Sequence[str] = ()) -> None:
        self.text = text
        penalties = {text: 0} | dict.fromkeys(corrections, CORRECTION_PENALTY)
        self.spellings = [Spelling(part, f" {part}", f" {part} ", penalty) for part, penalty in penalties.items()]
        self.pattern = re.compile("|".join(map(re.escape, penalties)))

    def points(self, names: str, keywords: str, fields: str = "") -> int:
        """Return the points of the best spelling, or 0 if none matches."""
        best = 0
        for spelling in self.spellings:
            if spelling.start in names:
                points = WHOLE_WORD_IN_NAME if spelling.whole in names else WORD_START_IN_NAME
            elif spelling.start in keywords:
                points = WHOLE_KEYWORD if spelling.whole in keywords else KEYWORD_START
            elif spelling.start in fields:
                points = FIELD_WORD_START
            elif spelling.part in names and not spelling.penalty:
                points = INSIDE_NAME
            else:
                continue
            best = max(best, points - spelling.penalty)
        return best


class Query:
    """The terms that an item must all match, in any order."""

    def __init__(self, terms: Sequence[Term]) -> None:
        self.terms = terms
        self._as_title = f" {' '.join(term.text for term in terms)} "
        self._word_starts = tuple(spelling.start for term in terms for spelling in term.spellings)
        self._any_term = re.compile("|".join(term.pattern.pattern for term in terms))

    def rank(self, item: SearchItem, text: str) -> Rank | None:
        """Return the item's sort key, or None if it does not match. `text` is its `searchable_text`."""
        rank = self._rank_text(item, text)
        if rank and item.alias:
            return min(rank, self._rank_text(item, searchable_text(item._replace(title=item.alias))) or rank)
        return rank

    def _rank_text(self, item: SearchItem, text: str) -> Rank | None:
        names, keywords, fields = text.rsplit("|", 2)
        score = 0
        for term in self.terms:
            points = term.points(names, keywords, fields)
            if not points:
                return None
            score += points
        title = names.partition("|")[0]
        if title == self._as_title:
            score += TITLE_IS_QUERY
        if title.startswith(self._word_starts):
            score += TITLE_STARTS_WITH_TERM
        if item.kind is SearchKind.SETTING:
            score -= SETTING_PENALTY
        # A shorter title is closer to what was typed. Items found by other fields keep the order of their menus.
        title_length = len(title) if self._any_term.search(title) else 0
        return -score, item.kind, item.destructive, title_length, bool(item.unavailable_reason)

    def with_matching_field(self, item: SearchItem) -> SearchItem:
        """Name the field by which an item was found, since its title would not explain the match."""
        names, keywords, _fields = searchable_text(item).rsplit("|", 2)
        terms = [term for term in self.terms if not term.points(names, keywords)]
        if not terms:
            return item

        def rank(label: str) -> tuple[int, int]:
            words = f" {_label_words(label, language())} "
            return -sum(term.points(names="", keywords=words) for term in terms), len(label)

        label = min(item.field_labels, key=rank)
        return item._replace(description=_("Its form has the field “{label}”.").format(label=_(label)))
