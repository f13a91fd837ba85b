"""Edits a profile file while preserving its comments and order."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

from nasclustergui.core import profile_validation
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.profile import Profile
from nasclustergui.local.profile_toml import format_profile, parse_profile, profile_data
from nasclustergui.local.toml_files import display_path, read_text, write_text


def edit_profile_file(path: Path, change: Callable[[Profile], Profile]) -> Profile:
    """Apply a change to the profile in the file, and return the new profile.

    Raises InvalidInput, leaving the file unchanged, if it cannot be read or written or the result is invalid.
    """
    text = read_text(path)
    old = parse_profile(text, display_path(path))
    new = change(old)
    profile_validation.validate_profile(new)
    if new != old:
        write_text(path, _edit_in_place(text, old, new) or format_profile(new))
    return new


def updated_profile_text(path: Path, profile: Profile) -> str:
    """Return the text with which to save the profile, keeping the comments of a usable file at `path`."""
    try:
        text = read_text(path)
        old = parse_profile(text, display_path(path))
    except InvalidInput:
        return format_profile(profile)
    return _edit_in_place(text, old, profile) or format_profile(profile)


def _edit_in_place(text: str, old: Profile, new: Profile) -> str | None:
    """Return the edited text, or None if an unusual layout keeps it from parsing to the new profile."""
    from nasclustergui.local.toml_edit import edit_toml  # Imports tomlkit, which takes about 50 ms.

    try:
        edited = edit_toml(text, profile_data(old), profile_data(new))
        return edited if parse_profile(edited, source="") == new else None
    except (InvalidInput, ValueError):
        return None
