"""Parse hand-written TOML into flat settings that know their line.

`tomllib` reports no positions and treats `[[Nodes]]` and `[[nodes]]` as different lists, so the text is split into
statements, which it parses one by one. Keys are normalised to lower case with underscores.
"""

import re
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.text import printable
from nasclustergui.local.toml_files import STRING_OR_COMMENT, parse_toml

MAX_QUOTED_LENGTH = 60
_TYPOGRAPHIC_STRING = r'[“”„«»][^“”„«»"\n]*+[“”«»"]|"[^“”"\n]*+[“”](?![^\n]*")' + r"|[‘’‚][^‘’‚'\n]*+[‘’']"
_TOKEN = re.compile(
    rf"(?P<typographic>{_TYPOGRAPHIC_STRING})|{STRING_OR_COMMENT.pattern}|(?P<space>[^\S\n]|[\u200b\ufeff])|\w++|.",
    re.DOTALL,
)
_DEPTH_CHANGE = {"[": 1, "{": 1, "]": -1, "}": -1}

KeyPath = tuple[str | int, ...]


class LineError(InvalidInput):
    """An error in one line of a file. The message does not name the line."""

    def __init__(self, line: int, message: str, *, hint: str = "", field: str = "") -> None:
        super().__init__(message, hint=hint, field=field)
        self.line = line


@dataclass(frozen=True)
class Setting:
    """A value with its path, such as ("nodes", 0, "host"). The start of a section has the value {}."""

    path: KeyPath
    value: object
    line: int


def parse_settings(text: str) -> Iterator[Setting]:
    """Yield the settings and sections in the order of the text. Raises LineError for invalid syntax."""
    list_lengths: Counter[KeyPath] = Counter()
    section: KeyPath = ()
    for line, statement in _split_statements(text):
        is_header = statement.startswith("[")
        data = _parse_statement(statement, line)
        for path, value in _flatten(data, () if is_header else section, list_lengths):
            if is_header:
                section = path
            yield Setting(path, value, line)


def shorten(text: str) -> str:
    """Return the text as one short, printable line for a message."""
    return printable(text if len(text) <= MAX_QUOTED_LENGTH else text[:MAX_QUOTED_LENGTH] + "…")


def _split_statements(text: str) -> Iterator[tuple[int, str]]:
    """Yield each header or assignment with the number of its first line."""
    tokens: list[str] = []
    line = 1
    depth = 0
    for match in _TOKEN.finditer(re.sub(r"\r\n?", "\n", text)):
        token = _normalize_token(match)
        tokens.append(token)
        depth += _DEPTH_CHANGE.get(token, 0)
        if token == "\n" and depth <= 0:
            statement = "".join(tokens)
            if statement.strip():
                yield line, statement.strip()
            line += statement.count("\n")
            tokens.clear()
    if statement := "".join(tokens).strip():
        yield line, statement


def _normalize_token(match: re.Match[str]) -> str:
    """Undo what word processors and web pages do to quotes and spaces, and accept True and FALSE."""
    token = match[0]
    if match["typographic"]:
        return f'"{token[1:-1]}"'
    if match["space"] or token.startswith("#"):
        return " "
    return token.lower() if token.lower() in ("true", "false") else token


def _parse_statement(statement: str, line: int) -> dict[str, object]:
    try:
        return parse_toml(statement, source="")
    except InvalidInput as error:
        first_line = re.sub(r"(?i)(pass\w*).*", r"\1 …", statement.partition("\n")[0])  # Never quote a password.
        hint = _(
            'Write settings as key = "text", key = true or key = ["one", "two"], and close all quotes and brackets.'
        )
        if "\\" in statement:
            hint = _("Put a path with backslashes in single quotes.")
        raise LineError(line, _("“{text}” is not valid TOML.").format(text=shorten(first_line)), hint=hint) from error


def _flatten(
    table: dict[str, object], parent: KeyPath, list_lengths: Counter[KeyPath]
) -> Iterator[tuple[KeyPath, object]]:
    for key, value in table.items():
        path = (*parent, key.strip().lower().replace("-", "_"))
        if isinstance(value, dict):
            yield path, {}
            yield from _flatten(value, path, list_lengths)
        elif isinstance(value, list) and value and all(isinstance(item, dict) for item in value):
            for item in value:
                item_path = (*path, list_lengths[path])
                list_lengths[path] += 1
                yield item_path, {}
                yield from _flatten(item, item_path, list_lengths)
        else:
            yield path, value
