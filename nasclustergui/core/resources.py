"""Locates the bundled icons, fonts, translations and node scripts."""

from __future__ import annotations

from functools import cache
from pathlib import Path

_PACKAGE_FOLDER = Path(__file__).resolve().parent.parent


def bundled_path(*names: str) -> Path:
    """Return the path of a resource: inside the package if it is installed, next to it in a checkout."""
    installed = _PACKAGE_FOLDER / "resources"
    return (installed if installed.is_dir() else _PACKAGE_FOLDER.parent / "resources").joinpath(*names)


@cache
def resource_text(*names: str) -> str:
    """Return the content of a text resource."""
    return bundled_path(*names).read_text("utf-8")


@cache
def load_compact_script(folder: str, *names: str) -> str:
    """Concatenate scripts without their indentation and comment lines, for commands that are sent often."""
    lines = (line.strip() for name in names for line in resource_text(folder, name).splitlines())
    return "".join(f"{line}\n" for line in lines if line and not line.startswith("#"))
