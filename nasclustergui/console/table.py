"""Prints tables on the command line."""

from argparse import Namespace
from collections.abc import Sequence
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.terminal import print_json, print_line
from nasclustergui.core.stored import field_name
from nasclustergui.core.text import escape_for_terminal


def print_table(rows: Sequence[tuple[str, ...]]) -> None:
    rows = [tuple(map(_one_line, row)) for row in rows]
    widths = [max(len(row[i]) for row in rows) for i in range(len(rows[0]))]
    for row in rows:
        print_line("  ".join(cell.ljust(width) for cell, width in zip(row, widths, strict=True)).rstrip())


def _one_line(cell: str) -> str:
    """Escape line breaks and tabs, so that a cell cannot pass for another row."""
    return escape_for_terminal(cell).replace("\n", "\\n").replace("\t", "\\t")


def print_result(options: Namespace, data: Any, table: Sequence[tuple[str, ...]], empty_text: str = "") -> Exit:
    """Print `data` as JSON if `--json` was given, otherwise the table, or `empty_text` if it only has a header."""
    if options.json:
        print_json(data)
    elif empty_text and len(table) == 1:
        print_line(empty_text)
    else:
        print_table(table)
    return Exit.OK


def print_message(options: Namespace, data: Any, text: str, *, keep_nbsp: bool = False) -> Exit:
    """Print `data` as JSON if `--json` was given, otherwise the text."""
    if options.json:
        print_json(data)
    else:
        print_line(text, keep_nbsp=keep_nbsp)
    return Exit.OK


def pick_by_json_names(source: object, names: str) -> dict[str, Any]:
    """Return attributes for JSON output.

    `names` are the space-separated JSON keys. Each is the attribute's name, unless `@stored_as` declares another one.
    """
    return {name: getattr(source, field_name(type(source), name)) for name in names.split()}
