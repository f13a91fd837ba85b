"""Trace the API server's objections back to the lines of a manifest."""

import json
import re
from typing import Any

from nasclustergui.core.i18n import _
from nasclustergui.core.yaml_lines import YamlPath
from nasclustergui.remote.kubernetes.client import ApiError
from nasclustergui.subsystems.k3s.manifests.diff import redact_secret_values
from nasclustergui.subsystems.k3s.manifests.model import Manifest, ManifestProblem
from nasclustergui.subsystems.k3s.redaction import JsonObject

_SCHEMA_ERROR = re.compile(r"(?:\): |^ +)(\.\S+): (.*)", re.MULTILINE)
# The server prints a rejected value in full, and for a pod a diff. Either may contain secrets.
_QUOTED_STRUCTURE = re.compile(r"(?<=Invalid value): [\w.&\[\]]*[{\[].*[}\]](?=: )|, got .*|\n(?! +\.)[\s\S]*")
_SUBSCRIPT = re.compile(r"\[([^]]*)\]")


def rejection_text(error: ApiError, body: JsonObject) -> str:
    """Return the server's message without the object's secret values."""
    return _without_values(_status(error).get("message") or error.stderr, body)


def conflicts_of(error: ApiError, manifest: Manifest) -> tuple[ManifestProblem, ...]:
    """Return the fields that other field managers have set to other values."""
    conflicts = []
    for cause in _causes(error):
        if cause.get("reason") == "FieldManagerConflict":
            manager = cause["message"].partition('"')[2].partition('"')[0]
            text = _("{field} was set to another value by “{manager}”.")
            text = text.format(field=cause["field"].lstrip("."), manager=manager)
            conflicts.append(manifest.problem_at(text, _field_path(cause["field"], manifest.body)))
    return tuple(conflicts)


def problems_of(error: ApiError, manifest: Manifest) -> list[ManifestProblem]:
    """Return a problem for each rejected field, or one for the whole object."""
    message = rejection_text(error, manifest.body)
    reasons = _SCHEMA_ERROR.findall(message) or [
        (cause["field"], _without_values(cause.get("message", ""), manifest.body))
        for cause in _causes(error)
        if cause.get("field")
    ]
    problems = [
        manifest.problem_at(_describe(field.lstrip("."), reason), _field_path(field, manifest.body))
        for field, reason in reasons
    ]
    return problems or [manifest.problem_at(message)]


def _describe(field: str, reason: str) -> str:
    if reason == "expected string":
        return _("The value of “{name}” must be text. Put it in quotes.").format(name=field)
    if reason == "field not declared in schema":
        return _("There is no field “{name}”.").format(name=field)
    return f"{field}: {reason}"


def _without_values(message: str, body: JsonObject) -> str:
    return redact_secret_values(_QUOTED_STRUCTURE.sub("", message), body)


def _status(error: ApiError) -> JsonObject:
    try:
        return dict(json.loads(error.body))
    except ValueError, TypeError:
        return {}


def _causes(error: ApiError) -> list[JsonObject]:
    return list(_status(error).get("details", {}).get("causes", ()))


def _field_path(field: str, value: Any) -> YamlPath:
    """Resolve as much as exists of a field such as `spec.ports[0].port` or `.spec.containers[name="web"].image`."""
    field = field.removeprefix(".")
    keys: list[Any] = []
    rest = ""
    if subscript := _SUBSCRIPT.match(field):
        rest = field[subscript.end() :]
        if isinstance(value, list):
            keys = [index for index, item in enumerate(value) if _is_selected(subscript[1], index, item)]
        elif isinstance(value, dict) and subscript[1] in value:
            keys = [subscript[1]]
    elif isinstance(value, dict):  # A key may contain dots.
        keys = sorted((key for key in value if f"{field}.".startswith((f"{key}.", f"{key}["))), key=len, reverse=True)
        rest = field.removeprefix(keys[0]) if keys else ""
    return (keys[0], *_field_path(rest, value[keys[0]])) if keys else ()


def _is_selected(subscript: str, index: int, item: Any) -> bool:
    name, _equals, wanted = subscript.partition(",")[0].partition("=")
    return subscript == str(index) or (isinstance(item, dict) and json.dumps(item.get(name)) == wanted)
