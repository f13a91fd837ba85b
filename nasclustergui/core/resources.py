"""Locates the bundled icons, fonts, translations and node scripts."""

from functools import cache
from itertools import dropwhile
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
def load_script(*names: str, final_newline: bool = True) -> str:
    """Return a node script without its opening comment and its ShellCheck directives.

    The rest is sent byte for byte, since recordings store a result under the digest of its script.
    """
    lines = dropwhile(lambda line: line.startswith("#"), resource_text(*names).splitlines(keepends=True))
    script = "".join(line for line in lines if not line.lstrip().startswith("# shellcheck "))
    return script if final_newline else script.removesuffix("\n")


@cache
def load_compact_script(folder: str, *names: str) -> str:
    """Concatenate scripts without their indentation and comment lines, for commands that are sent often."""
    lines = (line.strip() for name in names for line in resource_text(folder, name).splitlines())
    return "".join(f"{line}\n" for line in lines if line and not line.startswith("#"))
