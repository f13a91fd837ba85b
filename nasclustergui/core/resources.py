"""Locates the bundled icons, fonts, translations and node scripts."""

from __future__ import annotations

from functools import cache
from pathlib import Path

_PACKAGE_FOLDER = Path(__file__).resolve().parent.parent


def resource(*names: str) -> Path:
    """Return the path of a resource: inside the package if it is installed, next to it in a checkout."""
    installed = _PACKAGE_FOLDER / "resources"
    return (installed if installed.is_dir() else _PACKAGE_FOLDER.parent / "resources").joinpath(*names)


@cache
def resource_text(*names: str) -> str:
    """Return the content of a text resource."""
    return resource(*names).read_text("utf-8")
