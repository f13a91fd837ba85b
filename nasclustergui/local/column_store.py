"""Stores the user's choices of table columns in a JSON file. Whatever is damaged in it is ignored."""

import json
from dataclasses import asdict
from pathlib import Path
from typing import Any

from nasclustergui.core.column_choices import ColumnChoices
from nasclustergui.local.files import DEFAULT_MAX_FILE_BYTES, read_limited, save_text

MAX_WIDTH = 10_000


def load_column_choices(path: Path) -> dict[str, ColumnChoices]:
    """Return the choices by table ID."""
    try:
        tables = json.loads(read_limited(path, DEFAULT_MAX_FILE_BYTES))
    except OSError, ValueError, RecursionError:
        return {}
    if not isinstance(tables, dict):
        return {}
    return {table_id: _parse_choices(table) for table_id, table in tables.items() if isinstance(table, dict)}


def save_column_choices(path: Path, table_id: str, choices: ColumnChoices) -> None:
    """Replace one table's choices, keeping those that other windows have saved. Raises NasError."""
    tables = load_column_choices(path) | {table_id: choices}
    save_text(path, json.dumps({name: asdict(table) for name, table in tables.items() if table}, indent=1))


def _parse_choices(table: dict[str, Any]) -> ColumnChoices:
    widths = _by_column(table.get("widths"), int)
    return ColumnChoices(
        widths={column: width for column, width in widths.items() if 0 < width <= MAX_WIDTH},
        visible=_by_column(table.get("visible"), bool),
    )


def _by_column(values: object, value_type: type) -> dict[int, Any]:
    if not isinstance(values, dict):
        return {}
    return {
        int(column): value
        for column, value in values.items()
        if column.isdecimal() and len(column) <= 3 and type(value) is value_type
    }
