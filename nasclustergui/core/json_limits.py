"""Check the nesting and the number of values of a JSON document before it is parsed."""

from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_count

MAX_DEPTH = 50
MAX_VALUES = 3_000_000  # This many values take a few hundred megabytes once parsed.

_AS_LISTS = bytes.maketrans(b"{}", b"[]")
_NOT_STRUCTURE = bytes(set(range(256)) - set(b'[]{},"'))
_BLOCK_BYTES = 2**20


class LimitExceeded(ValueError):
    """An input exceeds a documented limit. The message is a sentence that names the limit."""


def check_json_limits(document: bytes, max_values: int = MAX_VALUES) -> None:
    """Raise LimitExceeded if parsing the document would take too much stack or memory. The syntax is not checked."""
    if len(document) < max_values and document.count(b"[") + document.count(b"{") <= MAX_DEPTH:
        return
    structure = _structure(document)
    if structure.count(b",") + structure.count(b"[") > max_values:
        raise LimitExceeded(_("The JSON document has more than {n} values.").format(n=format_count(max_values)))
    brackets = structure.replace(b",", b"")
    for _level in range(MAX_DEPTH):
        brackets = brackets.replace(b"[]", b"")  # removes the innermost level
    if b"[]" in brackets or brackets.count(b"[") > MAX_DEPTH:
        raise LimitExceeded(_("The JSON document is nested more than {n} levels deep.").format(n=MAX_DEPTH))


def _structure(document: bytes) -> bytes:
    """Return the brackets and commas outside of strings, with braces as brackets."""
    unescaped = document.replace(b"\\\\", b"").replace(b'\\"', b"")
    marks = unescaped.translate(_AS_LISTS, _NOT_STRUCTURE).replace(b'""', b"")
    outside: list[bytes] = []
    in_string = 0
    for start in range(0, len(marks), _BLOCK_BYTES):
        parts = marks[start : start + _BLOCK_BYTES].split(b'"')
        outside.append(b"".join(parts[in_string::2]))
        in_string = (in_string + len(parts) - 1) % 2
    return b"".join(outside)
