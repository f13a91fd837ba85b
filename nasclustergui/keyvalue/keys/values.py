"""Detects the format of a value (text, JSON, YAML, binary), converts it losslessly to editable text, and
merges edits.
"""

import json
import re
from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from difflib import SequenceMatcher
from enum import StrEnum

import yaml

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.json_limits import LimitExceeded, check_json_limits
from nasclustergui.core.yaml_limits import DEFAULT_MAX_YAML_VALUES, YamlLimitExceeded, check_yaml_limits

MAX_HEX_BYTES = 64 << 10  # bytes of a binary value that can be shown and edited (about 4,000 lines)
MAX_LINE_LENGTH = 20_000  # characters; Qt lays out whole lines and needs minutes for a million characters
MAX_LIVE_CHECK_LENGTH = 64 << 10  # JSON and YAML up to this many characters are validated while typing
MAX_VALUE_BYTES = 1 << 20  # etcd's default request limit is 1.5 MiB
# Characters that the editor does not preserve.
_CONTROL_PATTERN = re.compile(r"[\x00-\x08\x0b\x0c\x0e-\x1f\x7f\u0085\u2028\u2029\ufdd0\ufdd1\ufffe\uffff]")
_TOKEN_PATTERN = re.compile(r'"(?:[^"\\]|\\.)*"|[{}\[\],:]|[^\s{}\[\],:"]+')
_JSON_SEPARATORS = ((",", ":"), (", ", ": "))  # common separators of single-line JSON
_HEX_LINE = re.compile(r"^((?:[0-9a-fA-F]{2}\s*)*)(?:\|.*)?$")
_INDENT = "  "


class ValueFormat(StrEnum):
    TEXT = "text"
    JSON = "json"
    YAML = "yaml"
    BINARY = "binary"


@dataclass(frozen=True)
class EditableText:
    """A value as editable text. `to_value` returns the original bytes if the text is unchanged."""

    value_format: ValueFormat
    text: str
    newline: str = "\n"  # the value's line ending
    # for single-line JSON that is shown formatted: its original comma and colon; else None
    json_separators: tuple[str, str] | None = None
    truncated: bool = False  # binary data that was truncated for display and cannot be saved


def detect_format(key: bytes, value: bytes) -> ValueFormat:
    if (text := as_text(value)) is None:
        return ValueFormat.BINARY
    if text.lstrip()[:1] in ("{", "[") and not json_error(text):
        return ValueFormat.JSON
    if key.endswith((b".yaml", b".yml")) or text.startswith("---\n"):
        return ValueFormat.YAML
    return ValueFormat.TEXT


def as_text(value: bytes) -> str | None:
    """Decode the value if the editor can preserve it. Return None for binary data or mixed line endings."""
    try:
        text = value.decode("utf-8")
    except UnicodeDecodeError:
        return None
    if _CONTROL_PATTERN.search(text) or text.startswith("\ufeff"):  # the editor would drop a byte order mark
        return None
    unified = text.replace("\r\n", "\n")
    if "\r" in unified or ("\r\n" in text and text.count("\n") != text.count("\r\n")):
        return None
    return text


def to_editable_text(value: bytes, value_format: ValueFormat) -> EditableText:
    """Convert a value to editable text. Falls back to a hex dump if the format is impossible or too slow to
    display.
    """
    text = as_text(value)
    if value_format is not ValueFormat.BINARY and text is not None:
        lines = _as_lines(text, value_format)
        if max(map(len, lines.text.split("\n"))) <= MAX_LINE_LENGTH:
            return lines
    return EditableText(ValueFormat.BINARY, hex_dump(value[:MAX_HEX_BYTES]), truncated=len(value) > MAX_HEX_BYTES)


def _as_lines(text: str, value_format: ValueFormat) -> EditableText:
    newline = "\r\n" if "\r\n" in text else "\n"
    text = text.replace("\r\n", "\n")
    if value_format is ValueFormat.JSON and newline == "\n" and not json_error(text):
        for json_separators in _JSON_SEPARATORS:
            if json_compact(text, json_separators) == text:
                return EditableText(value_format, json_pretty(text), newline, json_separators)
    return EditableText(value_format, text, newline)


def to_value(text: str, original: EditableText) -> bytes:
    """Convert edited text back to the bytes to store. Raises InvalidInput for an invalid or truncated hex dump."""
    if original.value_format is ValueFormat.BINARY:
        if original.truncated:
            raise InvalidInput(
                _("Only the beginning of this value is shown."), hint=_("Load the new value from a file.")
            )
        return parse_hex_dump(text)
    if original.json_separators is not None and not json_error(text):
        text = json_compact(text, original.json_separators)
    return text.replace("\n", original.newline).encode("utf-8", "surrogatepass")


def syntax_error(text: str, value_format: ValueFormat) -> str:
    """Return the syntax error in the text, with its position, or "" if it is valid for the format."""
    match value_format:
        case ValueFormat.JSON:
            return json_error(text)
        case ValueFormat.YAML:
            return yaml_error(text)
        case ValueFormat.BINARY:
            try:
                parse_hex_dump(text)
            except InvalidInput as error:
                return str(error)
    return ""


# ---- JSON


def json_error(text: str) -> str:
    """Return why the text is not valid JSON, or "". Duplicate keys, NaN and Infinity count as errors."""
    try:
        check_json_limits(text.encode("utf-8", "replace"))
        json.loads(text, object_pairs_hook=_reject_duplicates, parse_constant=_reject_constant)
    except LimitExceeded as error:
        return str(error)
    except json.JSONDecodeError as error:
        return _("Line {line}, column {column}: {reason}.").format(
            line=error.lineno, column=error.colno, reason=error.msg
        )
    except (ValueError, RecursionError) as error:
        return _("Invalid JSON: {reason}.").format(reason=error)
    return ""


def _reject_duplicates(pairs: list[tuple[str, object]]) -> dict[str, object]:
    members = dict(pairs)
    if len(members) != len(pairs):
        occurrences = Counter(name for name, _value in pairs)
        duplicate = next(name for name, times in occurrences.items() if times > 1)
        raise ValueError(_("“{name}” occurs twice in one object").format(name=duplicate))
    return members


def _reject_constant(name: str) -> object:
    raise ValueError(_("{name} is not a valid JSON number").format(name=name))


def json_compact(text: str, json_separators: tuple[str, str] = _JSON_SEPARATORS[0]) -> str:
    """Format valid JSON as one line. Strings and numbers are copied verbatim, without rounding or re-escaping."""
    comma, colon = json_separators
    separators = {",": comma, ":": colon}
    return "".join(separators.get(token, token) for token in _TOKEN_PATTERN.findall(text))


def json_pretty(text: str) -> str:
    """Format valid JSON with one member per line and an indent of two. Strings and numbers are copied verbatim."""
    parts: list[str] = []
    depth = 0
    tokens = _TOKEN_PATTERN.findall(text)
    for before, token in zip(["", *tokens], tokens, strict=False):
        if token in ("}", "]"):
            depth -= 1
            if before not in ("{", "["):
                parts.append("\n" + _INDENT * depth)
        elif before in ("{", "[", ","):
            parts.append("\n" + _INDENT * depth)
        parts.append(": " if token == ":" else token)
        depth += token in ("{", "[")
    return "".join(parts)


def yaml_error(text: str) -> str:
    """Return why the text is not valid YAML, or "". Tags that construct objects are rejected (safe loader)."""
    try:
        check_yaml_limits(text, DEFAULT_MAX_YAML_VALUES + len(text), yaml.SafeLoader)
        for _document in yaml.safe_load_all(text):
            pass
    except YamlLimitExceeded as error:
        return _("Line {n}: {text}").format(n=error.line, text=error)
    except yaml.MarkedYAMLError as error:
        mark = error.problem_mark or error.context_mark
        problem = error.problem or error.context or ""
        if mark is None:
            return _("Invalid YAML: {reason}.").format(reason=problem)
        return _("Line {line}, column {column}: {reason}.").format(
            line=mark.line + 1, column=mark.column + 1, reason=problem
        )
    except (yaml.YAMLError, ValueError, LookupError, AttributeError, OverflowError) as error:
        # raised by input such as "!!bool x"
        return _("Invalid YAML: {reason}.").format(reason=str(error).splitlines()[0])
    return ""


# ---- Binary


def hex_dump(value: bytes) -> str:
    """Format bytes like `hexdump -C` without offsets: "48 65 6c …  |Hel…|", 16 bytes per line."""
    return "\n".join(f"{digits}  |{text}|" for digits, text in hex_rows(value))


def hex_rows(value: bytes) -> Iterator[tuple[str, str]]:
    """Yield (hex digits, ASCII) for each 16 bytes."""
    for offset in range(0, len(value), 16):
        part = value[offset : offset + 16]
        yield f"{part.hex(' '):<47}", "".join(chr(b) if 0x20 <= b < 0x7F else "." for b in part)


def parse_hex_dump(text: str) -> bytes:
    """Parse the output of `hex_dump`, ignoring everything after "|". Raises InvalidInput."""
    data = bytearray()
    for number, line in enumerate(text.split("\n"), 1):
        if (match := _HEX_LINE.match(line.strip())) is None:
            raise InvalidInput(_("Line {line} contains something other than pairs of hex digits.").format(line=number))
        data += bytes.fromhex(match[1])
    return bytes(data)


class MergeSide(StrEnum):
    """The version to use for a merge conflict."""

    MINE = "mine"
    THEIRS = "theirs"
    BOTH = "both"  # mine, then theirs
    BASE = "base"


@dataclass(frozen=True)
class MergeChunk:
    """Corresponding lines, with line endings, of the three versions."""

    base: tuple[str, ...]
    mine: tuple[str, ...]
    theirs: tuple[str, ...]

    @property
    def is_conflict(self) -> bool:
        """Whether both sides changed these lines differently."""
        return self.mine != self.theirs and self.mine != self.base and self.theirs != self.base

    def lines(self, side: MergeSide | None = None) -> tuple[str, ...]:
        """Return the merged lines. A conflict requires a side."""
        match side:
            case MergeSide.MINE:
                return self.mine
            case MergeSide.THEIRS:
                return self.theirs
            case MergeSide.BOTH:
                if (mine := self.mine) and self.theirs and not mine[-1].endswith("\n"):
                    mine = (*mine[:-1], mine[-1] + "\n")
                return mine + self.theirs
            case MergeSide.BASE:
                return self.base
        return self.mine if self.theirs == self.base else self.theirs


@dataclass(frozen=True)
class MergeResult:
    chunks: tuple[MergeChunk, ...]

    @property
    def conflicts(self) -> tuple[int, ...]:
        """The indexes of the conflicting chunks."""
        return tuple(n for n, chunk in enumerate(self.chunks) if chunk.is_conflict)

    def text(self, choices: Mapping[int, MergeSide]) -> str:
        """Return the merged text. Unresolved conflicts get Git-style conflict markers."""
        return "".join(
            "".join(
                chunk.lines(choices.get(n)) if not chunk.is_conflict or n in choices else _with_conflict_markers(chunk)
            )
            for n, chunk in enumerate(self.chunks)
        )


def _with_conflict_markers(chunk: MergeChunk) -> Iterator[str]:
    for mark, lines in (("<<<<<<< mine\n", chunk.mine), ("||||||| base\n", chunk.base), ("=======\n", chunk.theirs)):
        yield mark
        yield from (line if line.endswith("\n") else line + "\n" for line in lines)
    yield ">>>>>>> theirs\n"


def merge(base: str, mine: str, theirs: str) -> MergeResult:
    """Perform a three-way merge. May take a few seconds for 10,000 lines."""
    a, b, c = (tuple(text.splitlines(keepends=True)) for text in (base, mine, theirs))
    chunks: list[MergeChunk] = []
    position = (0, 0, 0)
    for start, in_b, in_c, size in (*_common_runs(a, b, c), (len(a), len(b), len(c), 0)):
        chunk = MergeChunk(a[position[0] : start], b[position[1] : in_b], c[position[2] : in_c])
        if chunk.base or chunk.mine or chunk.theirs:
            chunks.append(chunk)
        if size:
            common_lines = a[start : start + size]
            chunks.append(MergeChunk(common_lines, common_lines, common_lines))
        position = (start + size, in_b + size, in_c + size)
    return MergeResult(tuple(chunks))


def _common_runs(a: tuple[str, ...], b: tuple[str, ...], c: tuple[str, ...]) -> Iterator[tuple[int, int, int, int]]:
    """Yield (index in a, in b, in c, length) for each run of lines common to all three."""
    to_b = _matching_indexes(a, b)
    to_c = _matching_indexes(a, c)
    n = 0
    while n < len(a):
        if n not in to_b or n not in to_c:
            n += 1
            continue
        size = 1
        while n + size in to_b and n + size in to_c and to_b[n + size] == to_b[n] + size:
            if to_c[n + size] != to_c[n] + size:
                break
            size += 1
        yield n, to_b[n], to_c[n], size
        n += size


def _matching_indexes(a: tuple[str, ...], b: tuple[str, ...]) -> dict[int, int]:
    blocks = SequenceMatcher(None, a, b, autojunk=False).get_matching_blocks()
    return {block.a + n: block.b + n for block in blocks for n in range(block.size)}
