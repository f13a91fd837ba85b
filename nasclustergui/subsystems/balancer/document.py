"""Parse haproxy.cfg into sections, lines and words."""

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from functools import cached_property, lru_cache
from itertools import pairwise
from typing import NamedTuple

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.text_file import TextFile

SECTION_KEYWORDS = re.compile(
    "global|defaults|frontend|backend|listen|userlist|peers|mailers|resolvers|cache|http-errors|program|ring|fcgi-app|"
    "log-forward|log-profile|crt-store|traces|acme|namespace_list"
)
FILE_MARKER = ".file"  # starts each additional file if HAProxy loads several
MAX_CONFIG_BYTES = 8 << 20  # for all files together; must match haproxy.pl
MAX_NESTING = 50  # for `.if` and for `defaults … from`
_VARIABLE_PATTERN = re.compile(r"\$\{(\w+)(?:-([^}$]*))?\}|\$(\w+)")
_SPACE = r"[ \t\r\v\f]"
_WORD_PATTERN = re.compile(_SPACE + r"""*((?:\\[^\r\n]|'[^']*'|"(?:\\.|[^"\\])*"|[^ \t\r\n\v\f#])+)""")
_QUOTED_PATTERN = re.compile(r"""'([^']*)'|"((?:\\.|[^"\\])*)"|\\([ #"'\\])""")


class ConfigLine(NamedTuple):
    """One line of the configuration.

    Attributes:
        text: The raw text, including the line ending.
        words: The unquoted words, without the comment.
        word_spans: The position of each word in `text`.
        line_index: The 0-based line number.
        if_depth: The number of enclosing `.if` blocks.
    """

    text: str
    words: tuple[str, ...] = ()
    word_spans: tuple[tuple[int, int], ...] = ()
    line_index: int = -1
    if_depth: int = 0

    @property
    def indent(self) -> str:
        return self.text[: self.word_spans[0][0]]

    def with_word(self, index: int, word: str) -> ConfigLine:
        start, end = self.word_spans[index]
        return parse_line(self.text[:start] + word + self.text[end:])

    def without_words(self, index: int, count: int = 1) -> ConfigLine:
        """Return the line without `count` words and the whitespace before them."""
        last = self.word_spans[min(index + count, len(self.word_spans)) - 1]
        return parse_line(self.text[: self.word_spans[index - 1][1]] + self.text[last[1] :])

    def starts_with(self, *prefixes: str) -> bool:
        """Return whether the line starts with one of the prefixes, comparing whole words."""
        text = " ".join(self.words) + " "
        return any(text.startswith(f"{prefix} ") for prefix in prefixes)

    def word_after(self, option: str) -> str:
        """Return the word that follows `option`, or ""."""
        return self.words[self.words.index(option) + 1] if option in self.words[:-1] else ""

    def with_appended(self, words: str) -> ConfigLine:
        """Return the line with more words appended, before any comment."""
        end = self.word_spans[-1][1]
        return parse_line(f"{self.text[:end]} {words}{self.text[end:]}") if words else self


@dataclass(frozen=True, eq=False)
class ConfigSection:
    """One section of the configuration.

    Attributes:
        header: Its first line.
        body: Its directives, except those disabled by an `.if`.
        defaults_section: The `defaults` section that it inherits from.
        has_explicit_defaults: Whether it names that section explicitly with `from`.
    """

    kind: str
    name: str
    header: ConfigLine
    body: tuple[ConfigLine, ...]
    defaults_section: ConfigSection | None
    has_explicit_defaults: bool

    @property
    def end_line_index(self) -> int:
        """The index after its last directive.

        Everything that follows, including comments, belongs to the next section.
        """
        return (self.header, *self.body)[-1].line_index + 1

    @cached_property
    def effective_lines(self) -> tuple[ConfigLine, ...]:
        """The inherited directives, followed by its own."""
        return (*(self.defaults_section.effective_lines if self.defaults_section else ()), *self.body)

    @cached_property
    def binds(self) -> tuple[str, ...]:
        """The addresses that it listens on, including the legacy form on the section's first line."""
        head = [word for word in self.header.words[2:3] if word != "from"]
        written = [word for line in self.own_directives("bind") for word in line.words[1:2]]
        return tuple(address for word in (*head, *written) for address in word.split(",") if address)

    def own_directives(self, *prefixes: str) -> list[ConfigLine]:
        """Return its own directives that start with one of the prefixes."""
        prefix_words = {tuple(prefix.split()) for prefix in prefixes}
        lengths = {len(words) for words in prefix_words}
        return [line for line in self.body if any(line.words[:length] in prefix_words for length in lengths)]

    def setting(self, *key: str) -> str:
        """Return the effective value of a directive, inherited or its own; "" if it is not set."""
        if key not in self._settings:
            inherited = self.defaults_section.setting(*key) if self.defaults_section else ""
            self._settings[key] = last_value(self.body, *key) or inherited
        return self._settings[key]

    @cached_property
    def _settings(self) -> dict[tuple[str, ...], str]:
        return {}

    @cached_property
    def inheritance_depth(self) -> int:
        return self.defaults_section.inheritance_depth + 1 if self.defaults_section else 0


class HaproxyConfig(TextFile):
    """A parsed haproxy.cfg.

    In an `.if` block, the first branch that is not obviously false is treated as active. Only the node could evaluate
    the condition.
    """

    @cached_property
    def lines(self) -> tuple[ConfigLine, ...]:
        return tuple(parse_line(text)._replace(line_index=at) for at, text in enumerate(self.raw_lines))

    @cached_property
    def active_lines(self) -> tuple[ConfigLine, ...]:
        """The lines that hold an active directive."""
        return tuple(_active_lines(self.lines))

    @cached_property
    def sections(self) -> tuple[ConfigSection, ...]:
        header_indexes = [
            index for index, line in enumerate(self.active_lines) if SECTION_KEYWORDS.fullmatch(line.words[0])
        ]
        sections: list[ConfigSection] = []
        defaults: dict[str, ConfigSection] = {}  # by name; "" is the most recent
        for start, end in pairwise([*header_indexes, len(self.active_lines)]):
            header, *body = self.active_lines[start:end]
            name = "".join(header.words[1:2])
            defaults_name = header.word_after("from")
            base = defaults.get(defaults_name) if defaults_name or header.words[0] != "defaults" else None
            name = "" if name == "from" else name
            sections.append(
                ConfigSection(
                    kind=header.words[0],
                    name=name,
                    header=header,
                    body=tuple(body),
                    defaults_section=base,
                    has_explicit_defaults=bool(defaults_name),
                )
            )
            if sections[-1].inheritance_depth > MAX_NESTING:
                raise _nesting_error(header)
            if header.words[0] == "defaults":
                defaults[name] = defaults[""] = sections[-1]
        return tuple(sections)

    def sections_of(self, *kinds: str) -> Iterator[ConfigSection]:
        return (section for section in self.sections if section.kind in kinds)

    def end_of_file(self, line_index: int) -> int:
        """Return the index of the last line of the file that contains the given line."""
        markers = (line.line_index for line in self.lines[line_index:] if line.words[:1] == (FILE_MARKER,))
        return next(markers, len(self.lines)) - 1


def additional_files(raw: bytes) -> list[bytes]:
    """Return the paths of all files except the first."""
    return re.findall(rb"^\.file (.*?)\r?$", raw, re.MULTILINE)


def expand_variables(word: str, variables: Mapping[str, str]) -> str:
    """Expand the environment variables in a word. Unknown variables without a default are left as they are."""

    def value(match: re.Match[str]) -> str:
        default = match[0] if match[2] is None else match[2]
        return variables.get(match[1] or match[3], default)

    return _VARIABLE_PATTERN.sub(value, word)


def _nesting_error(line: ConfigLine) -> InvalidInput:
    text = _("Line {line} of the HAProxy configuration is nested more than {limit} levels deep.")
    return InvalidInput(text.format(line=line.line_index + 1, limit=MAX_NESTING))


@lru_cache(1 << 15)  # the file is parsed at every poll, and its lines rarely change
def parse_line(text: str) -> ConfigLine:
    matches = []
    end = 0
    while match := _WORD_PATTERN.match(text, end):
        matches.append(match)
        end = match.end()
    return ConfigLine(text, tuple(unquote(match[1]) for match in matches), tuple(match.span(1) for match in matches))


def last_value(lines: Iterable[ConfigLine], *key: str) -> str:
    values = [line.words[len(key) :] for line in lines if line.words[: len(key)] == key]
    return " ".join(values[-1]) if values else ""


def unquote(word: str) -> str:
    """Remove the quotes and escapes that only serve to keep a word together."""
    return _QUOTED_PATTERN.sub(lambda match: match[1] or match[2] or match[3] or "", word)


def _active_lines(lines: Iterable[ConfigLine]) -> Iterator[ConfigLine]:
    # for each open .if: (this branch is active, this or an earlier branch was taken)
    open_blocks: list[tuple[bool, bool]] = []
    for line in lines:
        word = line.words[0] if line.words else ""
        if word == ".if":
            open_blocks.append((_may_be_true(line), _may_be_true(line)))
            if len(open_blocks) > MAX_NESTING:
                raise _nesting_error(line)
        elif word in (".elif", ".else") and open_blocks:
            branch_taken = open_blocks.pop()[1]
            open_blocks.append((not branch_taken and _may_be_true(line), branch_taken or _may_be_true(line)))
        elif word == ".endif" and open_blocks:
            open_blocks.pop()
        elif word and word[0] != "." and all(is_active for is_active, _taken in open_blocks):
            yield line._replace(if_depth=len(open_blocks))


def _may_be_true(line: ConfigLine) -> bool:
    return line.words[0] == ".else" or "".join(line.words[1:]) not in ("", "0", "!1")
