"""Parses user-written YAML and keeps the line number of every value."""

import re
from typing import Any, NamedTuple

import yaml

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.yaml_limits import DEFAULT_MAX_YAML_VALUES, YamlLimitExceeded, check_yaml_limits

YamlPath = tuple[str | int, ...]


class LineMessage(NamedTuple):
    """A message about a line."""

    line: int
    text: str

    def __str__(self) -> str:
        return _("Line {n}: {text}").format(n=self.line, text=self.text) if self.line else self.text


class InvalidYaml(InvalidInput):
    def __init__(self, first: LineMessage, details: str = "") -> None:
        super().__init__(str(first), field="text", details=details)
        self.first = first


def yaml_error(*messages: LineMessage) -> InvalidInput:
    return InvalidYaml(messages[0], details="\n".join(map(str, messages)))


class YamlDocument:
    """A parsed YAML document.

    `data` holds lists, mappings and strings; subclasses may convert scalars to other types.
    """

    def __init__(self, text: str, max_values: int = DEFAULT_MAX_YAML_VALUES) -> None:
        """Parse the text. Raises InvalidInput, which names the line."""
        self.line_numbers: dict[YamlPath, int] = {}
        try:
            check_yaml_limits(text, max_values)
            self.data = self._value(self.compose(text), ())
        except YamlLimitExceeded as error:
            raise yaml_error(LineMessage(error.line, str(error))) from None
        except (yaml.reader.ReaderError, UnicodeEncodeError) as error:
            position = error.start if isinstance(error, UnicodeEncodeError) else error.position
            line = text.count("\n", 0, position) + 1
            raise yaml_error(LineMessage(line, _("The text contains an invalid character."))) from None
        except yaml.MarkedYAMLError as error:
            mark: Any = error.context_mark if "simple key" in (error.context or "") else error.problem_mark
            bad_whitespace = re.match(r" *\t|.*\xa0", "".join(text.splitlines()[mark.line :][:1]))
            message = (
                _("The line contains a tab or a no-break space. YAML requires ordinary spaces.")
                if bad_whitespace
                else _("Invalid YAML: {reason}")
            )
            raise yaml_error(LineMessage(mark.line + 1, message.format(reason=error.problem))) from None

    def message_at(self, path: YamlPath, text: str) -> LineMessage:
        """Return a message for the line of `path`, or of its nearest ancestor."""
        while path and path not in self.line_numbers:
            path = path[:-1]
        return LineMessage(self.line_numbers.get(path, 0), text)

    def compose(self, text: str) -> Any:
        """Return the root node."""
        return yaml.compose(text, yaml.CSafeLoader)

    def key_name(self, node: Any) -> str:
        return str(node.value)

    def scalar(self, node: Any, path: YamlPath) -> Any:
        """Convert a scalar node to its value."""
        return node.value

    def _value(self, node: Any, path: YamlPath) -> Any:
        if node is None:
            return None
        self.line_numbers[path] = node.start_mark.line + 1
        if isinstance(node, yaml.SequenceNode):
            return [self._value(item, (*path, n)) for n, item in enumerate(node.value)]
        return self._mapping(node, path) if isinstance(node, yaml.MappingNode) else self.scalar(node, path)

    def _mapping(self, node: Any, path: YamlPath) -> dict[str, Any]:
        merged: dict[str, Any] = {}
        own_entries: dict[str, Any] = {}
        for key, value in sorted(node.value, key=lambda pair: not pair[0].tag.endswith(":merge")):
            line = key.start_mark.line + 1
            if key.tag.endswith(":merge"):
                for source in reversed(value.value) if isinstance(value, yaml.SequenceNode) else [value]:
                    if not isinstance(source, yaml.MappingNode):
                        raise yaml_error(LineMessage(line, _("Only mappings can be merged with “<<”.")))
                    merged |= self._mapping(source, path)
                continue
            if not isinstance(key, yaml.ScalarNode):
                raise yaml_error(LineMessage(line, _("A list or a mapping cannot be used as a key.")))
            name = self.key_name(key)
            if name in own_entries:
                raise yaml_error(LineMessage(line, _("The key “{name}” appears twice.").format(name=name)))
            own_entries[name] = self._value(value, (*path, name))
            self.line_numbers[*path, name] = line
        return merged | own_entries
