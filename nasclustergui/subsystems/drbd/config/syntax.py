"""Split a configuration file into statements. Error messages never quote the file, which may contain a secret."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field

from nasclustergui.core.i18n import _
from nasclustergui.core.text_encoding import decode_text, has_byte_order_mark
from nasclustergui.subsystems.drbd.config.model import ConfigError

_MAX_DEPTH = 20
_BYTE_ORDER_MARK = "\ufeff"
# A comment, newline, delimiter, quoted string, unmatched quote, word, or special space
_TOKEN = re.compile(r'\#[^\n]*|\n|[{};]|"(?:[^"\\\n]|\\\r?\n|\\.)*+"|"|[^\s\ufeff{};"\#]+|[^ \t\r]')


@dataclass(repr=False)
class Statement:
    """`keyword arguments;`, or a section `keyword arguments { children }`."""

    file: str
    line: int
    keyword: str
    arguments: list[str] = field(default_factory=list)
    children: list[Statement] = field(default_factory=list)
    is_section: bool = False

    def sections(self, *keywords: str) -> list[Statement]:
        return [child for child in self.children if child.is_section and child.keyword in keywords]

    def setting(self, *keywords: str) -> Statement | None:
        return next((child for child in self.children if not child.is_section and child.keyword in keywords), None)

    def first_argument(self) -> str:
        """Raises InvalidStatement if there is none."""
        if not self.arguments:
            raise InvalidStatement(self, _("A name or value is missing."))
        return self.arguments[0]


class InvalidStatement(Exception):
    def __init__(self, statement: Statement, message: str) -> None:
        super().__init__(message)
        self.error = ConfigError(statement.file, statement.line, message)


def decode_configuration(raw: bytes) -> str:
    """Decode a file, keeping a byte order mark for `encoding_error` to find."""
    return (_BYTE_ORDER_MARK if has_byte_order_mark(raw) else "") + decode_text(raw, errors="replace")


def encoding_error(file: str, text: str) -> ConfigError | None:
    """Report the first invisible character that drbdadm rejects. `parse_statements` ignores them."""
    for line, token in _tokenize(text):
        if token == _BYTE_ORDER_MARK:
            return ConfigError(file, line, _("drbdadm rejects a byte order mark. Save the file as UTF-8 without BOM."))
        if "\0" in token:
            return ConfigError(file, line, _("The file is not encoded in UTF-8."))
        if token.isspace():
            return ConfigError(file, line, _("drbdadm rejects special spaces, such as non-breaking ones."))
    return None


def parse_statements(file: str, text: str) -> Iterator[Statement]:
    """Yield the top-level statements up to the first syntax error, which is raised as InvalidStatement."""
    open_sections: list[Statement] = []
    for statement, terminator in _split_statements(file, text):
        complete = statement
        if terminator == "{":
            statement.is_section = True
            open_sections.append(statement)
            if len(open_sections) > _MAX_DEPTH:
                raise InvalidStatement(statement, _("Sections are nested too deeply."))
            continue
        if terminator == "}":
            if not open_sections:
                raise InvalidStatement(statement, _("This closing brace has no opening brace."))
            if statement.keyword:
                raise InvalidStatement(statement, _("A semicolon is missing."))
            complete = open_sections.pop()
        if complete.keyword == "skip":
            continue
        if open_sections:
            open_sections[-1].children.append(complete)
        else:
            yield complete
    if open_sections:
        raise InvalidStatement(open_sections[-1], _("This section has no closing brace."))


def _split_statements(file: str, text: str) -> Iterator[tuple[Statement, str]]:
    """Yield each run of words with the brace or semicolon that ends it."""
    statement: Statement | None = None
    for line, token in _tokenize(text):
        if token == '"':
            raise InvalidStatement(Statement(file, line, keyword=""), _("A closing quotation mark is missing."))
        if token in ("{", "}", ";"):
            yield statement or Statement(file, line, keyword=""), token
            statement = None
        elif not token.isspace() and token != _BYTE_ORDER_MARK:
            word = re.sub(r"(?s)\\(.)", r"\1", token[1:-1]) if token.startswith('"') else token
            if statement is None:
                statement = Statement(file, line, keyword=word)
            else:
                statement.arguments.append(word)
    if statement is not None:
        raise InvalidStatement(statement, _("A semicolon is missing."))


def _tokenize(text: str) -> Iterator[tuple[int, str]]:
    """Yield the tokens with their line numbers, without comments and the free text inside `skip` sections."""
    line = 1
    keyword = ""
    skip_depth = 0
    for token in _TOKEN.findall(text):
        if skip_depth:
            skip_depth += {"{": 1, "}": -1}.get(token, 0)
        if not skip_depth and not token.startswith(("#", "\n")):
            yield line, token
            if token == "{" and keyword == "skip":
                skip_depth = 1
            if token in ("{", "}", ";"):
                keyword = ""
            elif not keyword:
                keyword = token.strip(_BYTE_ORDER_MARK).strip()
        line += token.count("\n")
