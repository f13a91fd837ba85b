"""Locates the bundled icons, fonts, translations and node scripts."""

from functools import cache
from itertools import dropwhile
from pathlib import Path
from typing import Self

_PACKAGE_FOLDER = Path(__file__).resolve().parent.parent


class Script(str):
    """A script's text, with the name that identifies it in recordings however the text changes.

    The name is usually its file's path in `resources/`. The operations of `str` return a text without a name.
    """

    name: str

    def __new__(cls, text: str, name: str) -> Self:
        script = super().__new__(cls, text)
        script.name = name
        return script

    def __reduce__(self) -> tuple[type[Self], tuple[str, str]]:
        return type(self), (str(self), self.name)

    def with_prelude(self, *preludes: str) -> Script:
        """Prepend shared code. It must be the same in every call, since the name stays."""
        return Script("".join((*preludes, self)), self.name)

    def with_constants(self, **constants: str | int) -> Script:
        """Replace placeholders. The values must be the same in every call, since the name stays."""
        text: str = self
        for placeholder, value in constants.items():
            text = text.replace(placeholder, str(value))
        return Script(text, self.name)


def bundled_path(*names: str) -> Path:
    """Return the path of a resource: inside the package if it is installed, next to it in a checkout."""
    installed = _PACKAGE_FOLDER / "resources"
    return (installed if installed.is_dir() else _PACKAGE_FOLDER.parent / "resources").joinpath(*names)


@cache
def resource_text(*names: str) -> Script:
    """Return the content of a text resource."""
    return Script(bundled_path(*names).read_text("utf-8"), name="/".join(names))


@cache
def load_script(*names: str) -> Script:
    """Return a node script without its opening comment and its ShellCheck directives."""
    source = resource_text(*names)
    lines = dropwhile(lambda line: line.startswith("#"), source.splitlines(keepends=True))
    script = "".join(line for line in lines if not line.lstrip().startswith("# shellcheck "))
    return Script(script, source.name)


@cache
def load_compact_script(folder: str, *names: str) -> Script:
    """Concatenate scripts without their indentation and comment lines, for commands that are sent often."""
    lines = (line.strip() for name in names for line in resource_text(folder, name).splitlines())
    text = "".join(f"{line}\n" for line in lines if line and not line.startswith("#"))
    return Script(text, name=f"{folder}/{'+'.join(names)}")
