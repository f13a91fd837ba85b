"""Stores the user's settings in a TOML file. A damaged file never prevents startup."""

from __future__ import annotations

from dataclasses import fields, replace
from pathlib import Path
from typing import Any

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.settings import Settings, settings_from
from nasclustergui.local.paths import settings_file
from nasclustergui.local.toml_files import format_toml, read_toml, write_text


def load_settings(path: Path | None = None) -> tuple[Settings, InvalidInput | None]:
    """Return the settings and the file's error, if any. A missing file is not an error."""
    file = path or settings_file()
    if not file.exists():
        return Settings(), None
    try:
        return settings_from(read_toml(file)), None
    except InvalidInput as error:
        return Settings(), error


def update_settings(**values: Any) -> None:
    """Change these settings in the file, keeping what another window has saved. Raises InvalidInput."""
    stored, _problem = load_settings()
    save_settings(replace(stored, **values))


def save_settings(settings: Settings, path: Path | None = None) -> None:
    """Write the settings that differ from the defaults. Raises InvalidInput if the file cannot be written."""
    changed = {
        item.name: getattr(settings, item.name)
        for item in fields(settings)
        if getattr(settings, item.name) != item.default
    }
    write_text(path or settings_file(), format_toml(changed))
