"""Validate a Compose file against resources/docker/compose.json and normalize it to the long form.

The long form is the file with all of Compose's short syntax expanded. A `YamlPath` is a sequence of YAML keys.
"""

import json
import math
import re
import shlex
from collections.abc import Callable, Iterator
from difflib import get_close_matches
from functools import cache
from typing import Any

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import N_, _
from nasclustergui.core.resources import resource_text
from nasclustergui.core.text_encoding import InvalidEncoding, decode_text
from nasclustergui.core.units import format_size
from nasclustergui.core.yaml_lines import LineMessage, YamlDocument, YamlPath, yaml_error
from nasclustergui.subsystems.docker.compose.interpolation import InterpolationError, interpolate
from nasclustergui.subsystems.docker.compose.limits import MAX_COMMAND_LENGTH, MAX_FILE_BYTES, NO_LINE, ExpansionBudget
from nasclustergui.subsystems.docker.compose.variables import ComposeVariables
from nasclustergui.subsystems.docker.flags import VALUE_KINDS, parse_ports

# Keys with a special meaning in the schema's rule for a mapping.
_ANY_KEY = "*"
_SHORT_SYNTAX_KEY = ""
_REQUIRED_KEYS = "!"
_NULL_ALLOWED = "?"
_UNSUPPORTED = "-"  # As a key's rule, it rejects the key. As a prefix, the key is validated but ignored with a warning.

_PORT_COST = 1024  # bytes of the expansion budget charged for each port of a range
_MAX_NUMBER_LENGTH = 64  # characters
_MAX_SUGGESTIONS = 20  # searching for a similar key is slow
_INTEGER_PATTERN = re.compile(r"[-+]?(?:0[xX][0-9a-fA-F]+|0[oO][0-7]+|0[bB][01]+|[0-9]+)")
_FLOAT_PATTERN = re.compile(r"[-+]?(?:\.[0-9]+|[0-9]+(?:\.[0-9]*)?)(?:[eE][-+]?[0-9]+)?")
_COMMENT_PATTERN = re.compile(r"""(\\.|"(?:\\.|[^"\\])*+"?|'[^']*+'?)|(?<!\S)#.*""")
_NAME = r"([a-z_]\w*)(?:(:?[-?])([^}]*))?"
# Unlike in `docker compose`, "$A-b" without braces means A with the default "b".
_VARIABLE_PATTERN = re.compile(rf"\$(?:(\$)|{_NAME}|\{{{_NAME}\}}|)", re.IGNORECASE | re.ASCII)
_BOOLEAN_WORDS = {
    "yes": True,
    "true": True,
    "on": True,
    "y": True,
    "n": False,
    "no": False,
    "false": False,
    "off": False,
}
_PROPAGATION_MODES = ("shared", "slave", "private", "rshared", "rslave", "rprivate")
_ADVICE = {  # advice for keys that Docker ignores or rejects
    "build": N_("Each node pulls the image from its registry."),
    "content": N_("Put the content in a file and refer to it with “file”."),
    "depends_on": N_(
        "All services start at the same time: one that depends on another must wait for it, or fail and restart."
    ),
    "mem_limit": N_("Use deploy.resources.limits."),
    "name": N_("A stack gets its name when it is deployed."),
    "network_mode": N_("To use the node's own network, define an external network named “host”."),
    "tmpfs": N_("Declare it under “volumes” with “type: tmpfs”."),
}


class UntypedScalar(str):
    """A variable's value, or an unquoted "yes" or "0o440": text that may also serve as a number or boolean where one is
    expected.
    """


class ComposeText(YamlDocument):
    """One Compose file with its variables interpolated.

    Later stages add their findings: `errors` in the file's structure, `deploy_errors` for which Docker would reject the
    deployment, and `warnings`.
    """

    def __init__(self, raw: bytes, variables: ComposeVariables, budget: ExpansionBudget) -> None:
        """Parse the file. Raise InvalidInput with the line number if that fails."""
        self.errors: list[LineMessage] = []
        self.deploy_errors: list[LineMessage] = []
        self.warnings: list[LineMessage] = []
        self.variables = variables
        self.expansion_budget = budget
        if len(raw) > MAX_FILE_BYTES:
            raise yaml_error(
                LineMessage(
                    NO_LINE, _("A Compose file can be at most {size}.").format(size=format_size(MAX_FILE_BYTES))
                )
            )
        try:
            text = decode_text(raw)
        except InvalidEncoding as error:
            raise yaml_error(LineMessage(error.line, error.reason)) from None
        super().__init__(text)

    def add_finding(self, findings: list[LineMessage], path: YamlPath, text: str, /, **values: object) -> None:
        """Add a finding to `findings`, which is one of this file's three lists of errors and warnings."""
        findings.append(self.message_at(path, text.format(**values)))

    def scalar(self, node: Any, path: YamlPath) -> Any:
        """Convert a scalar as Docker does: "22:22" and dates are strings."""
        text = node.value
        kind = node.tag.rpartition(":")[2]
        self.expansion_budget.spend(len(text))
        if kind == "null":
            return None
        if kind == "bool":
            return text.lower() == "true" if text.lower() in ("true", "false") else UntypedScalar(text)
        if not node.style or kind in ("int", "float"):
            number = _yaml_number(text)
            if number is not None:  # PyYAML recognizes fewer number formats than Docker
                return number if kind in ("int", "float") else UntypedScalar(text)
        if "$" not in text:
            return text
        filled = _VARIABLE_PATTERN.sub(lambda match: self._substitute(match, path), text)
        if self._compose_value(text) not in (None, filled):
            remark = _(
                "“docker compose” would give this line a different value. "
                "A stack does not expand variables inside a default, and reads “$A-b” as “${{A-b}}”."
            )
            self.add_finding(self.warnings, path, remark)
        return UntypedScalar(filled)

    def _compose_value(self, text: str) -> str | None:
        try:
            return interpolate(text, lambda name, has_fallback: self.variables.values.get(name), self.expansion_budget)
        except InterpolationError:
            return None

    def _substitute(self, match: re.Match[str], path: YamlPath) -> str:
        if match[1]:
            return "$"
        name, operator, argument = match.groups()[1:4] if match[2] else match.groups()[4:]
        if not name:
            if re.compile(r"\{\w+:?\+").match(match.string, match.end()):
                raise yaml_error(
                    self.message_at(path, _("Docker stacks do not support “{name}”.").format(name="${A:+b}"))
                )
            raise yaml_error(self.message_at(path, _("“$” starts a variable. For a literal dollar sign, write “$$”.")))
        value = self.variables.get_and_mark_used(name)
        if value or (value is not None and operator not in (":-", ":?")):
            self.expansion_budget.spend(len(value))
            return value
        if operator in ("?", ":?"):
            text = _("Required variable {name} has no value: {reason}")
            raise yaml_error(self.message_at(path, text.format(name=name, reason=argument or name)))
        if not operator:
            self.variables.unset_names[name] = None
        return argument or ""


def _yaml_number(text: str) -> int | float | None:
    """Return the number that Docker's YAML parser reads from unquoted text, if any."""
    if len(text) > _MAX_NUMBER_LENGTH or text.startswith("_"):
        return None
    digits = text.replace("_", "")
    if re.fullmatch(r"[-+]?0[0-7]+", digits):
        return int(digits, 8)
    return _number(digits)


def _number(text: str) -> int | float | None:
    """Parse a variable's value as a number. A leading zero does not make it octal."""
    if len(text) > _MAX_NUMBER_LENGTH:
        return None
    if _INTEGER_PATTERN.fullmatch(text):
        return int(text, 10 if text.lstrip("+-").isdecimal() else 0)
    if _FLOAT_PATTERN.fullmatch(text) and math.isfinite(float(text)):
        return float(text)
    return None


class FreeFormMapping(dict[str, str | None]):
    """A mapping with user-defined keys, such as labels or environment variables."""


# ---- Single values (raise ValueError with a description of the expected value)


def _require_type(value: Any, kind: str) -> Any:
    types, expected = {
        "text": ((str, UntypedScalar), N_("a string. Put quotes around anything that looks like a number")),
        "boolean": ((bool,), N_("true or false, without quotes")),
        "integer": ((int,), N_("an integer, without quotes")),
        "count": ((int,), N_("a non-negative integer, without quotes")),
        "number": ((int, float), N_("a number, without quotes")),
        "list": ((list,), N_("a list")),
    }[kind]
    if isinstance(value, UntypedScalar) and kind != "text":
        value = _BOOLEAN_WORDS.get(value.lower()) if kind == "boolean" else _number(value)
    if type(value) not in types or (kind == "count" and value < 0):
        raise ValueError(expected)
    return [_require_type(item, "text") for item in value] if kind == "list" else value


def _unique_strings(value: Any) -> list[str]:
    strings: list[str] = _require_type(value, "list")
    if len({*strings}) < len(strings):
        raise ValueError(N_("a list without duplicates"))
    return strings


def _command_words(value: Any) -> list[str]:
    """Split a command as a shell would, dropping a trailing comment."""
    if not isinstance(value, str):
        return _require_type(value, "list")  # type: ignore[no-any-return]
    if len(value) > MAX_COMMAND_LENGTH:
        raise ValueError(N_("shorter than 128 KiB"))
    try:
        return shlex.split(_COMMENT_PATTERN.sub(r"\1", value))
    except ValueError:
        raise ValueError(N_("a command with balanced quotes")) from None


def _user_mapping(value: Any) -> FreeFormMapping:
    """Parse a mapping or a list of NAME=value. Numbers are formatted as in Go: 1.0 becomes "1"."""
    if not isinstance(value, dict):
        return FreeFormMapping(
            {
                name: text if has_value else None
                for name, has_value, text in (entry.partition("=") for entry in _unique_strings(value))
            }
        )
    if any(isinstance(item, bool | list | dict) for item in value.values()):
        raise ValueError(N_("a mapping of names to strings. “true” needs quotes"))
    texts = {name: f"{item:.15g}" if isinstance(item, float) else str(item) for name, item in value.items()}
    return FreeFormMapping({name: None if value[name] is None else text for name, text in texts.items()})


def _extra_hosts(value: Any) -> list[str]:
    """Parse extra hosts into the form "db:10.0.0.5". "=" is also accepted as the separator."""
    if isinstance(value, dict):
        return [f"{name}:{address}" for name, address in sorted(value.items())]
    return [re.sub("[:=]", ":", item, count=1) for item in _unique_strings(value)]


def _quantity_parser(kind: str, expected: str, pattern: str = ".+") -> Callable[[Any], str]:
    def amount(value: Any) -> str:
        text = str(_require_type(value, "text"))
        if len(text) > _MAX_NUMBER_LENGTH:
            raise ValueError(expected)
        try:
            VALUE_KINDS[kind].parse(re.fullmatch(pattern, text)[0])  # type: ignore[index]
        except ValueError, TypeError, OverflowError, InvalidInput:
            raise ValueError(expected) from None
        return text

    return amount


def _capabilities(value: Any) -> list[str]:
    """Return the capabilities with their full names. "ALL" replaces all others."""
    names = {item.strip().upper().removeprefix("CAP_") for item in _unique_strings(value)}
    return ["ALL"] if "ALL" in names else sorted(f"CAP_{name}" for name in names)


def _external_setting(value: Any) -> Any:
    """Parse `external`, which is a boolean or a mapping that may give the object's name."""
    if isinstance(value, dict):
        return value.get("name") or True
    return _require_type(value, "boolean")


_VALUE_PARSERS: dict[str, Callable[[Any], Any]] = {
    "any": lambda value: value,
    "list": _unique_strings,
    "permissions": lambda value: _require_type(value, "count"),
    "texts": lambda value: _unique_strings([value] if isinstance(value, str) else value),
    "capabilities": _capabilities,
    "words": _command_words,
    "test": lambda value: ["CMD-SHELL", value] if isinstance(value, str) else _require_type(value, "list"),
    "pairs": _user_mapping,
    "hosts": _extra_hosts,
    "duration": _quantity_parser("duration", N_("a duration such as 10s or 1m30s"), r"0|.*\D"),
    "size": _quantity_parser("size", N_("a size such as 512M")),
    "cpus": _quantity_parser("cpus", N_('a number of CPUs in quotes, such as "0.5"')),
    "external": _external_setting,
}


# ---- Short syntax: each function yields the equivalent long-form entries


def _expand_ports(value: Any) -> Iterator[dict[str, Any]]:
    front, _colon, target = str(value).lower().rpartition(":")
    host = front.rpartition(":")[2]
    try:
        published = parse_ports(f"{host}:{target}" if host else target)
    except ValueError, KeyError, InvalidInput:
        raise ValueError(N_("a port such as 8080:80")) from None
    return (port._asdict() for port in published)


def _expand_mount(value: Any) -> Iterator[dict[str, Any]]:
    if not (parts := re.fullmatch(r"(?:([^:]+):)?([^:]+)(?::([^:]+))?", str(value))) or (parts[3] and not parts[1]):
        raise ValueError(N_("a mount such as /data/web:/srv:ro"))
    source = parts[1] or ""
    target = parts[2]
    options = (parts[3] or "").split(",")
    mount = {"type": "bind" if source.startswith(("/", ".", "~")) else "volume", "source": source, "target": target}
    extras: dict[str, Any] = {"read_only": "ro" in options, "volume": {"nocopy": True} if "nocopy" in options else None}
    extras["bind"] = next(({"propagation": option} for option in options if option in _PROPAGATION_MODES), None)
    yield mount | {key: item for key, item in extras.items() if item}


_SHORT_SYNTAX: dict[str, Callable[[Any], Iterator[dict[str, Any]]]] = {
    "port": _expand_ports,
    "mount": _expand_mount,
    "reference": lambda value: iter([{"source": _require_type(value, "text")}]),
    "ulimit": lambda value: iter([dict.fromkeys(("soft", "hard"), _require_type(value, "integer"))]),
    "names": lambda value: iter([{name: {} for name in _unique_strings(value)}]),
}


# ---- The whole file


@cache
def load_schema() -> dict[str, Any]:
    """Return the schema."""
    return json.loads(resource_text("docker", "compose.json"))  # type: ignore[no-any-return]


def normalize(text: ComposeText, value: Any, rule: Any = "file", path: YamlPath = ()) -> Iterator[Any]:
    """Yield the long form of a value, or nothing if it is invalid.

    `rule` is the name of a schema entry or of a value type (such as "duration"), a regular expression, a list with the
    rule for its items, or a mapping from keys to rules.
    """
    rule = load_schema().get(rule, rule) if isinstance(rule, str) else rule
    if rule == "permissions" and isinstance(value, UntypedScalar) and re.fullmatch(r"0[0-7]{2,}", value):
        remark = _("A stack reads mode {mode} from a variable as a decimal number. Write 0o{octal}.")
        text.add_finding(text.warnings, path, remark, mode=value, octal=value[1:])
    try:
        if isinstance(rule, dict) and (isinstance(value, dict) or (value is None and _NULL_ALLOWED in rule)):
            yield _normalize_mapping(text, value or {}, rule, path)
        elif isinstance(rule, dict):
            if _SHORT_SYNTAX_KEY not in rule or value is None:
                raise ValueError(N_("a mapping"))
            for long_form in _SHORT_SYNTAX[rule[_SHORT_SYNTAX_KEY]](value):
                text.expansion_budget.spend(_PORT_COST if rule[_SHORT_SYNTAX_KEY] == "port" else 0)
                yield long_form
        elif isinstance(rule, list):
            if not isinstance(value, list):
                raise ValueError(N_("a list"))
            if rule[0] in ("any", "mount", "port") and len({*map(str, value)}) < len(value):
                raise ValueError(N_("a list without duplicates"))
            yield [
                normalized for n, item in enumerate(value) for normalized in normalize(text, item, rule[0], (*path, n))
            ]
        elif rule in _VALUE_PARSERS or rule.isalpha():
            yield _VALUE_PARSERS[rule](value) if rule in _VALUE_PARSERS else _require_type(value, rule)
        elif re.fullmatch(rule, _require_type(value, "text")):
            yield value
        else:
            raise ValueError(re.sub(r"\(.*", "", rule).strip("|").replace("|", " | "))
    except ValueError as error:
        name = ".".join(map(str, path)) or _("the file")
        text.add_finding(text.errors, path, _("“{name}” must be {expected}."), name=name, expected=_(str(error)))


def _normalize_mapping(
    text: ComposeText, value: dict[str, Any], rule: dict[str, Any], path: YamlPath
) -> dict[str, Any]:
    result: dict[str, Any] = {}
    for key in sorted({*rule.get(_REQUIRED_KEYS, ())} - {*value}):
        text.add_finding(text.errors, path, _("“{name}” is missing."), name=key)
    for key, item in value.items():
        key_path = (*path, key)
        key_rule = _rule_for_key(rule, key)
        is_supported = not (isinstance(key_rule, str) and key_rule.startswith(_UNSUPPORTED))
        value_rule = key_rule if is_supported else key_rule.removeprefix(_UNSUPPORTED)
        for long_form in normalize(text, item, "any" if value_rule == "" else value_rule, key_path):
            if is_supported:
                result[key] = long_form
        if not is_supported and not key.startswith("x-"):
            _report_unsupported_key(text, key_path, rule, is_rejected=key_rule == _UNSUPPORTED)
    return result


def _rule_for_key(rule: dict[str, Any], key: str) -> Any:
    if rule.get(_ANY_KEY) and re.fullmatch(r"[\w.-]+", key, re.ASCII):
        return rule[_ANY_KEY]
    if key in (_ANY_KEY, _SHORT_SYNTAX_KEY, _REQUIRED_KEYS, _NULL_ALLOWED):
        return _UNSUPPORTED
    return rule.get(key) or _UNSUPPORTED


def _report_unsupported_key(text: ComposeText, path: YamlPath, rule: dict[str, Any], *, is_rejected: bool) -> None:
    key = str(path[-1])
    may_suggest = is_rejected and len(text.errors) < _MAX_SUGGESTIONS
    advice = ""
    if key in _ADVICE:
        advice = _(_ADVICE[key])
    elif may_suggest and (similar := get_close_matches(key, rule, n=1, cutoff=0.75)):
        advice = _("Did you mean “{name}”?").format(name=similar[0])
    message = _("Docker stacks do not support “{name}”.") if is_rejected else _("Docker ignores “{name}”.")
    text.add_finding(text.errors if is_rejected else text.warnings, path, f"{message} {advice}".strip(), name=key)
