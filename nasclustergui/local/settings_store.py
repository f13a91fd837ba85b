"""Stores the user's settings in a TOML file. A damaged file never prevents startup."""

import shutil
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
    file = path or settings_file()
    _back_up_if_damaged(file)
    write_text(file, format_toml(changed))


def _back_up_if_damaged(file: Path) -> None:
    """Copy an unreadable file to NAME.damaged, so that one typing error does not cost the user all settings."""
    _settings, problem = load_settings(file)
    if problem is not None and file.is_file():
        try:
            shutil.copy(file, f"{file}.damaged")
        except OSError as error:
            raise problem from error
