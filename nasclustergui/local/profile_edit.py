"""Edits a profile file while preserving its comments and order."""

from collections.abc import Callable
from contextlib import suppress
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
        write_text(path, _edited_text(text, old, new))
    return new


def updated_profile_text(path: Path, profile: Profile) -> str:
    """Return the text with which to save the profile, keeping the comments of a usable file at `path`."""
    try:
        text = read_text(path)
        old = parse_profile(text, display_path(path))
    except InvalidInput:
        return format_profile(profile)
    return _edited_text(text, old, profile)


def _edited_text(text: str, old: Profile, new: Profile) -> str:
    """Return the text edited to match `new`, or formatted from scratch if its layout is too unusual to edit."""
    from nasclustergui.local.toml_edit import edit_toml  # Imports tomlkit, which takes about 50 ms.

    with suppress(InvalidInput, ValueError):
        edited = edit_toml(text, profile_data(old), profile_data(new))
        if parse_profile(edited, source="") == new:
            return edited
    return format_profile(new)
