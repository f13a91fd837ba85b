"""Locate a stack's Compose files, and remember on this workstation what it was last deployed from."""

import json
import os
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field
from pathlib import Path
from urllib.parse import quote

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.local.files import read_file, save_text
from nasclustergui.local.paths import data_dir
from nasclustergui.recording.retention import cluster_recordings_dir
from nasclustergui.subsystems.docker.compose.limits import MAX_FILE_BYTES


@dataclass(frozen=True)
class StackSource:
    """The inputs that a stack was read from. Contains no secrets.

    Attributes:
        files: The absolute paths of the Compose file and its override files. The first is "" for pasted or piped text.
        variables: The external values that the files used.
        secret_variables: The names of the variables whose values are not stored.
        edited: Whether the text was changed in the dialog, so that the first file differs from what was deployed.
    """

    files: tuple[str, ...] = ()
    variables: Mapping[str, str] = field(default_factory=dict)
    secret_variables: tuple[str, ...] = ()
    edited: bool = False


def absolute_path(path: str) -> str:
    """Return a canonical absolute path.

    A symlink to the file itself is kept, so that relative paths resolve next to the link.
    """
    folder, name = os.path.split(os.path.expanduser(path))
    return os.path.join(os.path.realpath(folder), name)


class RelativeFileReader:
    """Reads the files that a Compose file refers to, relative to its folder. Pasted text has no folder."""

    def __init__(self, folder: str | None) -> None:
        self._folder = folder

    def __call__(self, name: str) -> bytes:
        """Read a file.

        Raise FileNotFoundError if it does not exist, and InvalidInput if it is unreadable or too large.
        """
        if self._folder is None and not os.path.isabs(name):
            raise FileNotFoundError(name)
        path = os.path.join(self._folder or "", name)
        # ".env" may be a Python virtual environment
        if "\0" in path or not os.path.lexists(path) or os.path.isdir(path):
            raise FileNotFoundError(name)
        return read_file(path, MAX_FILE_BYTES)


def read_overrides(paths: Sequence[str]) -> list[tuple[str, bytes]]:
    """Return the absolute path and content of each override file. Raise InvalidInput if one cannot be read."""
    return [(absolute_path(path), read_file(path, MAX_FILE_BYTES, field="overrides")) for path in paths]


def save_stack_source(cluster: str, stack: str, source: StackSource) -> None:
    """Store the source of a stack. Raise NasError if it cannot be written."""
    save_text(_source_file(cluster, stack), json.dumps(asdict(source), indent=2))


def load_stack_source(cluster: str, stack: str) -> StackSource | None:
    """Return the source of the stack's last deployment from this workstation.

    Raise InvalidInput if the record is corrupt.
    """
    path = _source_file(cluster, stack)
    if not os.path.exists(path):
        return None
    try:
        stored = json.loads(read_file(path))
        source = StackSource(
            files=tuple(stored["files"]),
            variables=dict(stored["variables"]),
            secret_variables=tuple(stored["secret_variables"]),
            edited=bool(stored["edited"]),
        )
        texts = (*source.files, *source.variables, *source.variables.values(), *source.secret_variables)
        if not source.files or not all(isinstance(text, str) for text in texts):
            raise TypeError(stored)
    except ValueError, TypeError, KeyError, RecursionError:
        text = _("The saved source of the stack, {file}, is corrupt.").format(file=path)
        raise InvalidInput(text, field="file", hint=_("Deploy the stack from its file once.")) from None
    return source


def _source_file(cluster: str, stack: str) -> Path:
    return (
        data_dir() / "stacks" / cluster_recordings_dir(cluster).name / f"{quote(stack, safe='', errors='replace')}.json"
    )
