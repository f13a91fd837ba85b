"""Side-by-side line diff of two values. JSON is normalized first, so formatting does not show up as a change."""

import difflib
import json
import math
from collections.abc import Sequence
from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import format_count, format_size
from nasclustergui.keyvalue.keys.values import hex_rows
from nasclustergui.remote.keyvalue.types import escape_unprintable

MAX_LINES = 4_000  # per side; longer values are truncated with a note
_MAX_LINE_PAIRS = 250_000  # limit on lines × lines for the full diff algorithm (about 50 ms)


class DiffMark(StrEnum):
    SAME = " "
    REMOVED = "-"
    ADDED = "+"
    CHANGED = "~"


@dataclass(frozen=True, slots=True)
class DiffRow:
    """One row of the diff. A side is None if it has no line there."""

    mark: DiffMark
    left: str | None
    right: str | None


def display_lines(value: bytes | None) -> list[str]:
    """Split a value into display lines: JSON is formatted, text is unchanged, binary data becomes a hex dump."""
    if value is None:
        return []
    if is_text(value):
        lines = _format_json(value.decode()).split("\n")
        line_count = len(lines)
    else:
        line_count = math.ceil(len(value) / 16)
        rows = hex_rows(value[: MAX_LINES * 16])
        lines = [f"{16 * n:08x}  {digits}  {text}" for n, (digits, text) in enumerate(rows)]
    if (omitted := line_count - MAX_LINES) <= 0:
        return lines
    return [
        *lines[:MAX_LINES],
        ngettext("… {n} more line", "… {n} more lines", omitted).format(n=format_count(omitted)),
    ]


def _format_json(text: str) -> str:
    stripped = text.strip()
    if not stripped.startswith(("{", "[")):
        return text
    try:
        return json.dumps(json.loads(stripped), indent=2, ensure_ascii=False, sort_keys=True)
    except ValueError, RecursionError:
        return text


def is_text(value: bytes) -> bool:
    try:
        return "\0" not in value.decode("utf-8")
    except UnicodeDecodeError:
        return False


def diff_values(left: bytes | None, right: bytes | None) -> tuple[DiffRow, ...]:
    a = display_lines(left)
    b = display_lines(right)
    first = common_prefix_length(a, b)
    last = common_prefix_length(a[first:][::-1], b[first:][::-1])
    middle_a = a[first : len(a) - last]
    middle_b = b[first : len(b) - last]
    unchanged = [DiffRow(DiffMark.SAME, x, x) for x in a]
    return (*unchanged[:first], *_diff_lines(middle_a, middle_b), *unchanged[len(a) - last :])


def common_prefix_length(a: Sequence[object], b: Sequence[object]) -> int:
    """Return the length of the common prefix of two sequences."""
    return next((n for n, (x, y) in enumerate(zip(a, b, strict=False)) if x != y), min(len(a), len(b)))


def _diff_lines(a: list[str], b: list[str]) -> list[DiffRow]:
    if len(a) * len(b) > _MAX_LINE_PAIRS:
        return _pair_by_position(a, b)
    pairs: list[DiffRow] = []
    for tag, a1, a2, b1, b2 in difflib.SequenceMatcher(None, a, b, autojunk=False).get_opcodes():
        if tag == "equal":
            pairs += [DiffRow(DiffMark.SAME, x, y) for x, y in zip(a[a1:a2], b[b1:b2], strict=True)]
        else:
            pairs += _pair_by_position(a[a1:a2], b[b1:b2])
    return pairs


def _pair_by_position(left: list[str], right: list[str]) -> list[DiffRow]:
    """Pair up lines by position; surplus lines count as removed or added."""
    rows = [DiffRow(DiffMark.SAME if x == y else DiffMark.CHANGED, x, y) for x, y in zip(left, right, strict=False)]
    rows += [DiffRow(DiffMark.REMOVED, x, right=None) for x in left[len(right) :]]
    return rows + [DiffRow(DiffMark.ADDED, left=None, right=y) for y in right[len(left) :]]


def summarize_value(value: bytes | None, known: bool = True, full_size: int = 0, max_length: int = 80) -> str:
    """Summarize a value in one line: "—" for none, the size for binary data.

    `known` is False if a missing value is unknown rather than absent. `full_size` is its size before any truncation.
    """
    if value is None:
        return "—" if known else _("unknown")
    if not is_text(value[: max_length * 4]) and not is_text(value):
        return _("binary, {size}").format(size=format_size(max(full_size, len(value))))
    text = " ".join(value[: max_length * 8].decode("utf-8", "replace").split())
    if not text:
        return _("empty") if not value else _("whitespace only")
    return escape_unprintable(text if len(text) <= max_length else text[: max_length - 1] + "…")
