"""Normalize text for matching, and correct mistyped words."""

import re
import unicodedata
from collections.abc import Iterable, Iterator
from difflib import SequenceMatcher

from nasclustergui.core.pacing import Pacer

MAX_TEXT_LENGTH = 500  # Of a name or query; the rest is ignored
MIN_CORRECTED_LENGTH = 4  # Shorter words resemble too many others
MIN_SIMILARITY = 0.75  # One wrong letter in four
MAX_CORRECTIONS = 4
WORD_PATTERN = re.compile(r"[^\W\d]{3,}")
_SEPARATORS = re.compile(r"[\W_]+")


def normalize(text: str) -> str:
    """Return the words of the text without case and accents, separated by spaces: "Büro/vm-1" becomes "buro vm 1"."""
    text = text[:MAX_TEXT_LENGTH].casefold()
    if not text.isascii():
        text = "".join(char for char in unicodedata.normalize("NFKD", text) if not unicodedata.combining(char))
    return _SEPARATORS.sub(" ", text).strip()


def spelling_corrections(term: str, vocabulary: Iterable[frozenset[str]], pacer: Pacer) -> list[str]:
    """Return what a normalized term may have been meant as, the most likely first.

    Only its first unknown word is corrected. Digits are never changed, so that "node9" does not find node1.
    """
    known_words: set[str] = set()
    for words in vocabulary:
        known_words |= words
        pacer.pause_if_due()
    for match in WORD_PATTERN.finditer(term):
        word = match.group()
        if len(word) >= MIN_CORRECTED_LENGTH and (similar := _similar_words(word, known_words, pacer)):
            return [term[: match.start()] + each + term[match.end() :] for each in similar]
    return []


def _similar_words(word: str, known_words: set[str], pacer: Pacer) -> list[str]:
    """Return the known words or their beginnings that resemble `word`. Return none if a known word starts with it."""
    similarities = dict.fromkeys(_word_pairs(word, known_words), 1.0)
    matcher = SequenceMatcher(b=word, autojunk=False)
    for known in known_words:
        pacer.pause_if_due()
        if known.startswith(word):
            return []
        if known[0] not in word[:2] and known[1] not in word[:2]:
            continue
        # The user may not have finished typing.
        for candidate in {known, known[: len(word)], known[: len(word) + 1]}:
            matcher.set_seq1(candidate)
            if matcher.quick_ratio() >= MIN_SIMILARITY and (similarity := matcher.ratio()) >= MIN_SIMILARITY:
                similarities[candidate] = similarity
    return sorted(similarities, key=lambda candidate: (-similarities[candidate], candidate))[:MAX_CORRECTIONS]


def _word_pairs(word: str, known_words: set[str]) -> Iterator[str]:
    """Yield the ways to read the word as two known words, such as "cache size" for "cachesize"."""
    for position in range(1, len(word)):
        if word[:position] in known_words and word[position:] in known_words:
            yield f"{word[:position]} {word[position:]}"
