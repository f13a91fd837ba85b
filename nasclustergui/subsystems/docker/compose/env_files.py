"""Parse the two formats of environment files: Compose's `.env`, and the literal format that `docker stack` uses for
env_file.
"""

import re
from collections.abc import Mapping
from contextlib import suppress
from typing import NamedTuple

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.docker.compose.interpolation import interpolate
from nasclustergui.subsystems.docker.compose.limits import ExpansionBudget

_SPACE = " \t\v\f\r\x85\xa0"
_BLANKS_AND_COMMENTS = re.compile(r"\s*+(?:#[^\n]*+\s*+)*+")
_NAME_PATTERN = re.compile(
    rf"(?:export[ \t]++(?=\w))?(?P<name>[\w.\[\]-]++)[{_SPACE}]*+(?:(?P<separator>[=:])[{_SPACE}]*+|(?=\n)|\Z)"
)
_QUOTED = {quote: re.compile(rf"{quote}((?:[^{quote}\\]++|\\.)*+){quote}", re.DOTALL) for quote in "'\""}
_ESCAPE_PATTERN = re.compile(r"\\(0[0-3][0-7]{2}|.)", re.DOTALL)
_ESCAPED_CHARACTERS = {
    "a": "\a",
    "b": "\b",
    "f": "\f",
    "n": "\n",
    "r": "\r",
    "t": "\t",
    "v": "\v",
    "\\": "\\",
    '"': '"',
    "$": "$$",
}


class EnvFileError(ValueError):
    """A malformed line. The message never quotes a value, since it may be a secret."""

    def __init__(self, line: int, message: str) -> None:
        super().__init__(message)
        self.line = line


class Assignment(NamedTuple):
    """A variable from a `.env` file.

    Attributes:
        references: The variables that its value refers to.
        unset_references: Those of them that have neither a value nor a default.
    """

    value: str
    references: tuple[str, ...] = ()
    unset_references: tuple[str, ...] = ()


def parse_dotenv(text: str, external: Mapping[str, str], budget: ExpansionBudget) -> dict[str, Assignment]:
    """Parse Compose's `.env` format. In references, `external` variables (the caller's) override earlier lines.

    Raise EnvFileError, or InvalidInput if the expanded values exceed the size limit that `budget` tracks.
    """
    _reject_binary(text)
    assignments: dict[str, Assignment] = {}
    position = 0
    while (start := _skip_blanks_and_comments(text, position)) < len(text):
        try:
            head = _NAME_PATTERN.match(text, start)
            if head is None:
                raise ValueError(_("Expected NAME=value."))
            name = head["name"]
            position = head.end()
            if head["separator"]:
                template, position = _read_value(text, position)
                assignments[name] = _assign(template, external, assignments, budget)
            elif name in external:
                assignments[name] = Assignment(external[name])
        except ValueError as error:
            raise EnvFileError(text.count("\n", 0, start) + 1, str(error)) from None
    return assignments


def _skip_blanks_and_comments(text: str, position: int) -> int:
    """Skip whitespace and comments."""
    gap = _BLANKS_AND_COMMENTS.match(text, position)
    assert gap is not None
    return gap.end()


def _read_value(text: str, start: int) -> tuple[str, int]:
    """Return the value as a template for `interpolate`, and its end position."""
    quote = text[start : start + 1]
    if quote not in _QUOTED:
        end = text.find("\n", start)
        if end < 0:
            end = len(text)
        return text[start:end].partition(" #")[0].rstrip(), end
    quoted = _QUOTED[quote].match(text, start)
    if quoted is None:
        raise ValueError(_("The closing quote is missing."))
    if quote == "'":
        return quoted[1].replace("\\'", "'").replace("$", "$$"), quoted.end()
    return _ESCAPE_PATTERN.sub(_unescape, quoted[1]), quoted.end()


def _unescape(escape: re.Match[str]) -> str:
    if len(escape[1]) > 1:
        return chr(int(escape[1], 8))
    return _ESCAPED_CHARACTERS.get(escape[1], escape[0])


def _assign(
    template: str, external: Mapping[str, str], earlier: Mapping[str, Assignment], budget: ExpansionBudget
) -> Assignment:
    references: dict[str, None] = {}
    unset: dict[str, None] = {}

    def lookup(name: str, has_fallback: bool) -> str | None:
        references[name] = None
        if name in external:
            return external[name]
        if name in earlier:
            return earlier[name].value
        if not has_fallback:
            unset[name] = None
        return None

    value = interpolate(template, lookup, budget)
    return Assignment(value, tuple(references), tuple(unset))


def parse_env_file(text: str) -> dict[str, str | None]:
    """Parse an env_file as `docker stack` does: everything after "=" is the value, and a bare name gives None.

    Raise EnvFileError for a malformed line.
    """
    _reject_binary(text)
    variables: dict[str, str | None] = {}
    for number, line in enumerate(text.split("\n"), 1):
        entry = line.removesuffix("\r").lstrip()
        if not entry or entry.startswith("#"):
            continue
        name, equals, value = entry.partition("=")
        if not name:
            raise EnvFileError(number, _("Expected NAME=value."))
        if " " in name or "\t" in name:
            raise WhitespaceInNameError(number, name if equals else name.split()[0] + " …")
        variables[name] = value if equals else None
    return variables


class WhitespaceInNameError(EnvFileError):
    """A variable name with whitespace, typically from `export A=1`, which only Compose accepts."""

    def __init__(self, line: int, name: str) -> None:
        super().__init__(line, _("Expected NAME=value."))
        self.name = name


def variables_parsed_differently(
    text: str, literal: Mapping[str, str | None], external: Mapping[str, str], budget: ExpansionBudget
) -> list[str]:
    """Return the variables of an env_file that `docker compose` would parse differently from `parse_env_file`."""
    with suppress(EnvFileError):
        composed = parse_dotenv(text, external, budget)
        return [
            name for name, value in literal.items() if name in composed and value not in (None, composed[name].value)
        ]
    return []


def _reject_binary(text: str) -> None:
    if (position := text.find("\0")) >= 0:
        raise EnvFileError(text.count("\n", 0, position) + 1, _("The text contains an invalid character."))
