"""Reads what conda-forge has installed into an environment."""

import json
from dataclasses import dataclass
from pathlib import Path

_FORMATTED_COPIES = (".docx", ".rtf")  # Microsoft's licences also come as plain text.


@dataclass(frozen=True)
class CondaPackage:
    """An installed package. `files` are relative to the environment, and `licence` is an SPDX expression."""

    name: str
    version: str
    licence: str
    licence_text: str
    files: frozenset[str]


def installed_packages(environment: Path) -> list[CondaPackage]:
    """Return the environment's packages, sorted by name."""
    return [_read_package(record) for record in sorted(environment.glob("conda-meta/*.json"))]


def _read_package(record: Path) -> CondaPackage:
    fields = json.loads(record.read_text("utf-8"))
    licences = sorted(Path(fields["extracted_package_dir"], "info", "licenses").rglob("*"))
    text_files = (path for path in licences if path.is_file() and path.suffix.lower() not in _FORMATTED_COPIES)
    text = "\n\n".join(path.read_text("utf-8", "replace").strip() for path in text_files)
    return CondaPackage(fields["name"], fields["version"], fields["license"], text, frozenset(fields["files"]))
