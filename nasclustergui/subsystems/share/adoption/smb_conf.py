"""Comment out a share in smb.conf and in the files that it includes."""

import re
from collections.abc import Iterator
from typing import NamedTuple

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.adoption.model import SambaFiles

_PREFIX = "#adopted# "
# A comment ends with its line. Anything else continues after a backslash.
_STATEMENT = re.compile(r"[ \t]*[#;].*\n?|(?:.*\\[ \t\r]*\n)*.*\n?")
_HEADER = re.compile(r"\s*\[(.*?)\]")


class _Statement(NamedTuple):
    path: str
    position: int
    text: str

    @property
    def parameter(self) -> str:
        return _canonical(self.text.partition("=")[0])

    @property
    def value(self) -> str:
        return self.text.partition("=")[2].strip()


def without_share(files: SambaFiles, name: str) -> dict[str, str]:
    """Return the new text of each file that changes. Raises InvalidInput if that could affect anything else."""
    changed: dict[str, list[str]] = {}
    is_inside = False
    for statement in _statements(files, next(iter(files.texts), "")):
        if header := _HEADER.match(statement.text):
            is_inside = _canonical(header[1]) == _canonical(name)
        _require_independent(files.node, statement, name)
        if is_inside and statement.parameter != "include":
            texts = changed.setdefault(statement.path, _STATEMENT.findall(files.texts[statement.path]))
            texts[statement.position] = re.sub(r"(?m)^(?=.)", _PREFIX, statement.text)
    return {path: "".join(texts) for path, texts in changed.items()}


def _statements(files: SambaFiles, path: str, seen: set[str] | None = None) -> Iterator[_Statement]:
    """Yield the headers and parameters in the order in which Samba reads them."""
    seen = set() if seen is None else seen
    if path in seen:
        text = _("{file} is included more than once on {node}.").format(file=path, node=files.node)
        raise InvalidInput(text, hint=_("Write its parameters into the sections that include it."))
    seen.add(path)
    for position, text in enumerate(_STATEMENT.findall(files.texts.get(path, ""))):
        statement = _Statement(path, position, text)
        if text.strip() and not text.lstrip().startswith(("#", ";")):
            yield statement
        if statement.parameter == "include" and statement.value in files.texts:
            yield from _statements(files, statement.value, seen)


def _require_independent(node: str, statement: _Statement, name: str) -> None:
    names = {"setting": statement.text.strip(), "file": statement.path, "node": node}
    if statement.parameter in ("include", "configfile") and "%" in statement.value:
        raise InvalidInput(_("“{setting}” in {file} on {node} can change the share for each client.").format(**names))
    if statement.parameter == "copy" and _canonical(statement.value) == _canonical(name):
        text = _("“{setting}” in {file} on {node} depends on the share.").format(**names)
        raise InvalidInput(text, hint=_("Adopt the share that copies it first."))


def _canonical(name: str) -> str:
    return "".join(name.split()).lower()
