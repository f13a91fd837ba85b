"""Read YAML as kubectl does. Unlike in PyYAML, `22:22` and dates are text, and `y`, `0o600` and `1e8` are not."""

import json
import re
from typing import Any

import yaml

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.yaml_lines import LineMessage, YamlDocument, YamlPath, yaml_error

_TAG_PREFIX = "tag:yaml.org,2002:"
_MERGE = f"{_TAG_PREFIX}merge"
_UNTAGGED = "?"
_WORDS = {"y": True, "yes": True, "true": True, "on": True, "n": False, "no": False, "false": False, "off": False}
_CONSTANTS = {
    spelling: value
    for word, value in {**_WORDS, "null": None, "~": None, "": None}.items()
    for spelling in (word, word.capitalize(), word.upper())
}
_OCTAL = re.compile(r"[-+]?0[0-7]+")
_INTEGER = re.compile(r"[-+]?(0x[0-9a-f]+|0o[0-7]+|0b[01]+|[1-9][0-9]{0,19})", re.IGNORECASE)
_FLOAT = re.compile(r"[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?")
_NOT_FINITE = re.compile(r"[-+]?\.(inf|Inf|INF)|\.(nan|NaN|NAN)")


class _UnresolvingLoader(yaml.CSafeLoader):
    def resolve(self, kind: Any, value: Any, implicit: Any) -> str:
        if kind is yaml.ScalarNode and implicit[0]:
            return _MERGE if value == "<<" else _UNTAGGED
        return f"{_TAG_PREFIX}str"


class KubectlYaml(YamlDocument):
    """A YAML stream. `data` is the list of its documents."""

    def compose(self, text: str) -> Any:
        documents = list(yaml.compose_all(text, _UnresolvingLoader))
        return yaml.SequenceNode(_UNTAGGED, documents, documents[0].start_mark) if documents else None

    def scalar(self, node: Any, path: YamlPath) -> Any:
        tag = node.tag.removeprefix(_TAG_PREFIX)
        if tag in ("str", "merge"):
            return node.value
        if tag not in (_UNTAGGED, "int", "float", "bool", "null"):
            raise _error_at(node, _("YAML tags are not supported. Put a value that starts with “!” in quotes."))
        return _resolve(node.value)

    def key_name(self, node: Any) -> str:
        value = self.scalar(node, ())
        if value is None or isinstance(value, float):
            raise _error_at(node, _("Put this key in quotes."))
        return value if isinstance(value, str) else json.dumps(value)

    def _mapping(self, node: Any, path: YamlPath) -> dict[str, Any]:
        """Refuse "<<" below other keys, which kubectl, against the YAML standard, would let it override."""
        for key, _value in node.value[1:]:
            if key.tag == _MERGE:
                raise _error_at(
                    key, _("Make “<<” the first key of its mapping. Otherwise tools disagree on the result.")
                )
        return super()._mapping(node, path)


def _error_at(node: Any, text: str) -> InvalidInput:
    return yaml_error(LineMessage(node.start_mark.line + 1, text))


def _resolve(text: str) -> object:
    """Return the value of an unquoted scalar."""
    if text in _CONSTANTS:
        return _CONSTANTS[text]
    if text[0] not in "+-.0123456789":
        return text
    if _NOT_FINITE.fullmatch(text):
        return float(text.replace(".", ""))
    digits = text.replace("_", "")
    if _OCTAL.fullmatch(digits) or _INTEGER.fullmatch(digits):
        integer = int(digits, 8 if _OCTAL.fullmatch(digits) else 0)
        if -(2**63) <= integer < 2**64:
            return integer
    if _FLOAT.fullmatch(digits) and abs(number := float(digits)) != float("inf"):
        return int(number) if number.is_integer() else number
    return text
