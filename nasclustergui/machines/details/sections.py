"""Tolerant parsing helpers for script output: named sections, possibly malformed JSON and optional numbers."""

import json
from collections.abc import Mapping
from typing import Any

from nasclustergui.core.command import Result
from nasclustergui.core.i18n import _
from nasclustergui.machines.scripts import unexpected_output_error

SECTION_MARKER = "@@"
JsonRow = Mapping[str, Any]


def split_sections(node: str, result: Result) -> list[tuple[str, str]]:
    """Split the output into (name, text) pairs, without the final "end". Raises UnexpectedOutput if it is
    truncated.
    """
    parsed: list[tuple[str, list[str]]] = []
    for line in result.stdout.splitlines():
        if line.startswith(SECTION_MARKER):
            parsed.append((line[len(SECTION_MARKER) :], []))
        elif parsed:
            parsed[-1][1].append(line)
    if not parsed or parsed[-1][0] != "end":
        hint = _("The last known values of this node are shown until it returns the expected output.")
        raise unexpected_output_error(node, result, hint)
    return [(name, "\n".join(lines).strip("\n")) for name, lines in parsed[:-1]]


def json_rows(text: str, key: str = "") -> list[JsonRow]:
    """Return the objects of a JSON list, or of the list stored under `key`. Raises ValueError."""
    try:
        data = json.loads(text)
    except RecursionError as error:
        raise ValueError(text[:80]) from error
    if key:
        data = data.get(key) if isinstance(data, dict) else None
    if not isinstance(data, list):
        raise ValueError(text[:80])
    return [row for row in data if isinstance(row, dict)]


def parse_key_values(text: str) -> dict[str, str]:
    """Parse NAME=VALUE lines."""
    rows = (line.partition("=") for line in text.splitlines())
    return {name.strip(): value.strip() for name, equals, value in rows if equals}


def as_count(value: object) -> int | None:
    """Return a non-negative integer given as a number or a string, or None for anything else ("-", -1, null)."""
    if isinstance(value, bool) or not isinstance(value, int | str):
        return None
    try:
        parsed = int(value)
    except ValueError:
        return None
    return parsed if parsed >= 0 else None


def text_of(row: JsonRow, key: str) -> str:
    """Return the string stored under `key`, or "" for any other type."""
    value = row.get(key)
    return value.strip() if isinstance(value, str) else ""
