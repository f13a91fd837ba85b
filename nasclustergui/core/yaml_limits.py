"""Checks how large a YAML document becomes with its aliases and merge keys, without expanding them."""

from dataclasses import dataclass
from typing import Any

import yaml

from nasclustergui.core.i18n import _
from nasclustergui.core.json_limits import LimitExceeded
from nasclustergui.core.units import format_count, format_size

MAX_DEPTH = 50
DEFAULT_MAX_YAML_VALUES = 100_000  # Counted once for each repetition by an alias.
MAX_REPEATED_TEXT = 16 * 2**20  # Characters that aliases may add.


class YamlLimitExceeded(LimitExceeded):
    """A YAML document exceeds a limit. `line` is the line number, starting at 1."""

    def __init__(self, message: str, mark: Any) -> None:
        super().__init__(message)
        self.line: int = mark.line + 1


@dataclass
class _Extent:
    """The size of a node with its aliases expanded. `levels` is 0 for a scalar."""

    values: int = 1
    characters: int = 0
    levels: int = 0


@dataclass
class _OpenCollection:
    extent: _Extent
    anchor: str | None
    is_mapping: bool
    children: int = 0

    @property
    def expects_key(self) -> bool:
        return self.is_mapping and self.children % 2 == 0


def check_yaml_limits(text: str, max_values: int = DEFAULT_MAX_YAML_VALUES, loader: Any = yaml.CSafeLoader) -> None:
    """Raise YamlLimitExceeded as soon as the text exceeds a limit, or YAMLError if it is not valid YAML.

    PyYAML has no limits of its own: a file with enough opening brackets would crash the application.
    """
    checker = _LimitChecker(max_values)
    try:
        for event in yaml.parse(text, loader):
            checker.add_event(event)
    except yaml.MarkedYAMLError as error:
        if error.problem == "exceeded maximum nesting depth":  # A recent LibYAML can notice it first.
            raise _nesting_error(error.problem_mark) from error
        raise


def _nesting_error(mark: Any) -> YamlLimitExceeded:
    return YamlLimitExceeded(_("The file is nested too deeply: more than {n} levels.").format(n=MAX_DEPTH), mark)


class _LimitChecker:
    def __init__(self, max_values: int) -> None:
        self._max_values = max_values
        self._values = 0
        self._repeated_characters = 0
        self._open: list[_OpenCollection] = []
        self._anchors: dict[str, _Extent | None] = {}  # None while the node is still open

    def add_event(self, event: Any) -> None:
        if isinstance(event, yaml.ScalarEvent):
            extent = _Extent(characters=len(event.value))
            is_key = bool(self._open) and self._open[-1].expects_key
            self._count(event, values=0 if is_key else 1)
            self._close(extent, event.anchor, is_scalar_key=is_key)
        elif isinstance(event, yaml.AliasEvent):
            self._repeat(event)
        elif isinstance(event, yaml.CollectionStartEvent):
            self._count(event, values=1, levels=1)
            is_mapping = isinstance(event, yaml.MappingStartEvent)
            self._open.append(_OpenCollection(_Extent(levels=1), event.anchor, is_mapping))
            if event.anchor is not None:
                self._anchors[event.anchor] = None
        elif isinstance(event, yaml.CollectionEndEvent):
            closed = self._open.pop()
            self._close(closed.extent, closed.anchor)

    def _repeat(self, event: Any) -> None:
        extent = self._anchors.get(event.anchor, _Extent())  # The loader rejects unknown aliases.
        if extent is None:
            raise YamlLimitExceeded(
                _("The alias *{name} refers to itself.").format(name=event.anchor), event.start_mark
            )
        self._count(event, extent.values, extent.levels)
        self._repeated_characters += extent.characters
        if self._repeated_characters > MAX_REPEATED_TEXT:
            message = _("The file's aliases repeat more than {size} of text.")
            raise YamlLimitExceeded(message.format(size=format_size(MAX_REPEATED_TEXT)), event.start_mark)
        self._close(extent, anchor=None)

    def _count(self, event: Any, values: int, levels: int = 0) -> None:
        self._values += values
        if len(self._open) + levels > MAX_DEPTH:
            raise _nesting_error(event.start_mark)
        if self._values > self._max_values:
            message = _("With its aliases expanded, the file has more than {n} values.")
            raise YamlLimitExceeded(message.format(n=format_count(self._max_values)), event.start_mark)

    def _close(self, extent: _Extent, anchor: str | None, *, is_scalar_key: bool = False) -> None:
        """Add a complete node to its parent collection."""
        if anchor is not None:
            self._anchors[anchor] = extent
        if not self._open:
            return
        parent = self._open[-1]
        parent.children += 1
        parent.extent.values += 0 if is_scalar_key else extent.values
        parent.extent.characters += extent.characters
        parent.extent.levels = max(parent.extent.levels, extent.levels + 1)
