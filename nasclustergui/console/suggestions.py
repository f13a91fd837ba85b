"""Finds the command or option that was probably meant. Loaded only after a usage error."""

from collections.abc import Collection, Iterable, Iterator, Sequence
from difflib import get_close_matches
from typing import Any

from nasclustergui.console.commands import listed_commands
from nasclustergui.core.i18n import _

MAX_SUGGESTIONS = 4
MIN_SIMILARITY = 0.7
MIN_ABBREVIATION_LENGTH = 3  # Among all nested commands, anything shorter matches too many.
# Verbs that mean the same in other programs.
_SYNONYMS = (
    ("list", "ls"),
    ("show", "get", "info", "inspect", "describe", "status"),
    ("create", "add", "new"),
    ("set", "edit", "update", "change", "modify"),
    ("delete", "remove", "rm", "del", "destroy"),
)


def similar_words(word: str, candidates: Collection[str]) -> list[str]:
    """Return the candidates with the same meaning, or else those that the word abbreviates or resembles."""
    synonyms = [verb for verbs in _SYNONYMS if word in verbs for verb in verbs if verb in candidates]
    abbreviated = [candidate for candidate in candidates if word and candidate.startswith(word.lower())]
    return (
        synonyms[:1]
        or abbreviated[:MAX_SUGGESTIONS]
        or get_close_matches(word.lower(), candidates, n=2, cutoff=MIN_SIMILARITY)
    )


def similar_commands(word: str, subparsers: Any) -> list[str]:
    """Return the commands that resemble the word, or else the nested ones whose name it is or abbreviates."""
    if similar := similar_words(word, listed_commands(subparsers)):
        return similar
    names = (word, word.removesuffix("s"))
    paths = sorted(_command_paths(subparsers), key=len)
    matches = [path for path in paths if path[-1] in names]
    if not matches and len(word) >= MIN_ABBREVIATION_LENGTH:
        matches = [path for path in paths if path[-1].startswith(word)]
    return [" ".join(path) for path in matches[:MAX_SUGGESTIONS]]


def _command_paths(subparsers: Any) -> Iterator[Sequence[str]]:
    for name, parser in listed_commands(subparsers).items():
        yield (name,)
        if parser.commands is not None:
            yield from ((name, *path) for path in _command_paths(parser.commands))


def did_you_mean(suggestions: Iterable[str]) -> str:
    """Return the question, or "" without suggestions."""
    quoted = ", ".join(_("“{text}”").format(text=text) for text in suggestions)
    return _("Did you mean {suggestions}?").format(suggestions=quoted) if quoted else ""
