"""The cluster profiles on this workstation, stored as one TOML file each."""

import os
import re
from dataclasses import dataclass
from pathlib import Path

from nasclustergui.core import profile_validation
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.home_paths import expand_home
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.local.paths import clusters_dir
from nasclustergui.local.profile_edit import updated_profile_text
from nasclustergui.local.profile_toml import profile_from
from nasclustergui.local.toml_files import display_path, file_error, read_text, read_toml, windows_path_hint, write_text

# Windows reserves these names even with an extension. They are avoided everywhere, since profiles are passed on.
_WINDOWS_DEVICE_NAME = re.compile(r"con|prn|aux|nul|(?:com|lpt)[0-9]")


@dataclass(frozen=True)
class StoredProfile:
    """A profile file with either its profile or the reason why it is unusable."""

    path: Path
    profile: Profile | None = None
    error: InvalidInput | None = None


def read_profile(path: Path) -> Profile:
    """Parse a profile file without validating its values. Raises InvalidInput."""
    return profile_from(read_toml(path), display_path(path))


def load_profile(path: Path) -> Profile:
    """Parse and validate a profile file. Raises InvalidInput, which names the file and the key."""
    profile = read_profile(path)
    for problem in profile_validation.profile_errors(profile):
        text = _("{file}: {key}: {problem}").format(file=display_path(path), key=problem.field, problem=problem)
        raise InvalidInput(text, field=problem.field, hint=windows_path_hint(read_text(path)) or problem.hint)
    return profile


def list_profiles(folder: Path | None = None) -> tuple[StoredProfile, ...]:
    """Return all of the user's profiles by file name, including invalid ones."""
    try:
        files = sorted((folder or clusters_dir()).glob("*.toml"))
    except OSError:
        return ()
    return tuple(_load_stored(path) for path in files)


def _load_stored(path: Path) -> StoredProfile:
    try:
        return StoredProfile(path, load_profile(path))
    except InvalidInput as error:
        return StoredProfile(path, error=error)


def selected_profile_file(name: str) -> Path:
    """Return the profile file that --cluster names, or else the only stored one. Raises InvalidInput."""
    if name:
        return find_profile(name)
    stored = list_profiles()
    if len(stored) == 1:
        return stored[0].path
    hint = _("Add --cluster with a profile file, or try the demo: nasclustergui --demo status")
    if names := ", ".join(entry.profile.name for entry in stored if entry.profile):
        hint = _("Add --cluster with a name ({names}) or a profile file.").format(names=names)
    raise InvalidInput(_("No cluster is selected."), field="cluster", hint=hint)


def find_profile(name: str, folder: Path | None = None) -> Path:
    """Find a profile's file by path (containing a slash or ending in .toml), profile name or file name.

    Raises InvalidInput unless there is exactly one match.
    """
    if os.sep in name or (os.altsep and os.altsep in name) or name.endswith(".toml"):
        return Path(expand_home(name))
    stored = list_profiles(folder)
    matches = [entry for entry in stored if entry.profile and entry.profile.name == name]
    if not matches:
        matches = [entry for entry in stored if entry.path.stem == name]
    if len(matches) == 1:
        return matches[0].path
    if matches:
        hint = _("Specify the file instead: {files}").format(
            files=", ".join(display_path(entry.path) for entry in matches)
        )
        raise InvalidInput(_("Several profiles are named “{name}”.").format(name=name), field="cluster", hint=hint)
    names = ", ".join(entry.profile.name for entry in stored if entry.profile)
    hint = (
        _("Available profiles: {names}.")
        if names
        else _("Profiles are stored in {folder}. You can also give the path to a file.")
    )
    hint = hint.format(names=names, folder=display_path(folder or clusters_dir()))
    raise InvalidInput(_("There is no cluster profile “{name}”.").format(name=name), field="cluster", hint=hint)


def save_profile(profile: Profile, path: Path | None = None, *, folder: Path | None = None) -> Path:
    """Write the profile and return its path. Without `path`, a new file is named after the profile.

    Raises InvalidInput if the profile is invalid or cannot be written; the old file is then unchanged.
    """
    profile_validation.validate_profile(profile)
    target = path or new_profile_file(profile.name, folder or clusters_dir())
    write_text(target, updated_profile_text(target, profile))
    return target


def new_profile_file(name: str, folder: Path) -> Path:
    stem = re.sub(r"[^a-z0-9]+", "-", name.casefold()).strip("-") or "cluster"
    number = 2 if _WINDOWS_DEVICE_NAME.fullmatch(stem) else 1
    while (path := folder / (f"{stem}.toml" if number == 1 else f"{stem}-{number}.toml")).exists():
        number += 1
    return path


def remove_profile(path: Path) -> None:
    """Delete a profile file, without affecting the cluster. Raises InvalidInput."""
    try:
        path.unlink(missing_ok=True)
    except OSError as error:
        raise file_error(_("{file} cannot be deleted: {reason}."), path, error) from error
