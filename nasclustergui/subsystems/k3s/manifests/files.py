"""Read the manifest files that the user names."""

import os
from collections.abc import Iterable, Iterator
from pathlib import Path

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.local.files import read_file
from nasclustergui.subsystems.k3s.manifests.model import ManifestFile
from nasclustergui.subsystems.k3s.manifests.parse import MAX_TOTAL_MANIFEST_BYTES

_SUFFIXES = (".yaml", ".yml", ".json")


def read_manifest_files(paths: Iterable[str]) -> Iterator[ManifestFile]:
    """Read files, and the manifests directly in folders. Raises InvalidInput."""
    for path in map(os.path.expanduser, paths):
        for name in _files_in(Path(path)) if os.path.isdir(path) else [path]:
            yield ManifestFile(name, read_file(name, MAX_TOTAL_MANIFEST_BYTES, field="files"))


def _files_in(folder: Path) -> list[str]:
    names = sorted(str(file) for file in folder.glob("*") if file.suffix in _SUFFIXES and not os.path.isdir(file))
    if not names:
        raise InvalidInput(_("{folder} contains no .yaml, .yml or .json files.").format(folder=folder), field="files")
    return names
