"""The search index, built each time the search opens. Worker threads add to it while others search it.

The `pacer` arguments insert short pauses into long loops, so that the GUI thread can run.
"""

import heapq
from collections.abc import Iterable, Sequence
from itertools import islice
from typing import NamedTuple

from nasclustergui.cluster.search.ranking import Query, Rank, Term, searchable_text
from nasclustergui.cluster.search.words import MAX_TEXT_LENGTH, WORD_PATTERN, normalize, spelling_corrections
from nasclustergui.core.pacing import Pacer
from nasclustergui.core.search import SearchItem, SearchKind

BLOCK_SIZE = 250  # Small enough that no single operation on a block holds the interpreter lock for long
MAX_RESULTS = 50
_FILLER_WORDS = frozenset(
    normalize(
        "a an the i me my our it its this that is are do does can how what which who why where to of for on in from "
        "with and so want need please "
        "der die das den dem des ein eine einen eines ich mir mein meine meinen es ist sind kann wie was wer warum wo "
        "zu von für auf im aus mit und will möchte bitte"
    ).split()
)


class SearchResults(NamedTuple):
    """The best matches, best first, the number of all matches, and whether a word was taken to be mistyped."""

    items: Sequence[SearchItem] = ()
    total: int = 0
    has_spelling_correction: bool = False


class _Block(NamedTuple):
    """Some items, their searchable texts as one line each, and the words in them."""

    items: Sequence[SearchItem]
    lines: str
    words: frozenset[str]


class SearchIndex:
    """A growing list of immutable blocks, which needs no lock. All methods are slow: call them in a worker thread."""

    def __init__(self) -> None:
        self._blocks: list[_Block] = []

    @property
    def revision(self) -> int:
        """A number that grows whenever items are added."""
        return len(self._blocks)

    def add(self, items: Iterable[SearchItem], pacer: Pacer) -> None:
        """Add the items as they are produced. If that raises an error, those before it stay in the index."""
        pending: list[SearchItem] = []
        texts: list[str] = []
        try:
            for item in items:
                texts.append(searchable_text(item))
                pending.append(item)
                pacer.pause_if_due()
                if len(pending) == BLOCK_SIZE:
                    self._add_block(pending, texts)
                    pending = []
                    texts = []
        finally:
            if pending:
                self._add_block(pending, texts)

    def _add_block(self, items: Sequence[SearchItem], texts: Sequence[str]) -> None:
        lines = "\n".join(texts)
        self._blocks.append(_Block(items, lines, frozenset(WORD_PATTERN.findall(lines))))

    def clear(self, pacer: Pacer) -> None:
        """Free the items bit by bit. Dropping 100,000 of them at once would stall the window."""
        while self._blocks:
            self._blocks.pop()
            pacer.pause_if_due()

    def search(self, text: str, pacer: Pacer, recent: Sequence[str] = ()) -> SearchResults:
        """Return the best matches for what the user typed.

        For an empty text, return the items with the commands in `recent`, followed by those that were added first.
        """
        blocks = tuple(self._blocks)
        words = dict.fromkeys(filter(None, map(normalize, text[:MAX_TEXT_LENGTH].split())))
        if not words:
            return _suggestions(blocks, recent, pacer)
        terms = [_term(word, blocks, pacer) for word in words]
        results = _best_matches(blocks, Query(terms), pacer)
        # Any other word may be the name of an object, and leaving it out would offer an action on another one.
        essential = [term for term in terms if term.text not in _FILLER_WORDS]
        if results.total or len(essential) in (0, len(terms)):
            return results
        return _best_matches(blocks, Query(essential), pacer)


def _term(word: str, blocks: Sequence[_Block], pacer: Pacer) -> Term:
    """Return the term for a word, with corrections if no word in the index starts with it."""
    for block in blocks:
        if f" {word}" in block.lines:
            return Term(word)
        pacer.pause_if_due()
    return Term(word, spelling_corrections(word, (block.words for block in blocks), pacer))


def _best_matches(blocks: Sequence[_Block], query: Query, pacer: Pacer) -> SearchResults:
    best: list[tuple[Rank, int, SearchItem]] = []
    total = 0
    for block in blocks:
        pacer.pause_if_due()
        if not all(term.pattern.search(block.lines) for term in query.terms):
            continue
        for item, text in zip(block.items, block.lines.split("\n"), strict=True):
            if (rank := query.rank(item, text)) is not None:
                total += 1
                best.append((rank, total, item))
        best = heapq.nsmallest(MAX_RESULTS, best)
    is_corrected = any(len(term.spellings) > 1 for term in query.terms)
    return SearchResults([query.with_matching_field(item) for _rank, _position, item in best], total, is_corrected)


def _suggestions(blocks: Sequence[_Block], recent: Sequence[str], pacer: Pacer) -> SearchResults:
    by_command: dict[str, SearchItem] = {}
    for block in blocks:
        pacer.pause_if_due()
        if block.items[0].kind is not SearchKind.SETTING:
            by_command |= {item.key: item for item in block.items if item.key in recent}
    first_items = (item for block in blocks for item in block.items if item.key not in by_command)
    items = [by_command[command] for command in recent if command in by_command]
    items += islice(first_items, MAX_RESULTS - len(items))
    return SearchResults(items, total=len(items))
