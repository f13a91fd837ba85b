"""The Compose file that is sent to Docker: self-contained JSON without file references or variables."""

import json
import re
from collections.abc import Callable, Collection, Mapping
from typing import Any

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.docker.compose.read import OBJECT_SECTIONS, ComposeStack
from nasclustergui.subsystems.docker.compose.versions import schema_for

_NOT_LITERAL_IN_YAML = re.compile("[\x7f-\x9f\u2028\u2029\ufeff\ufffe\uffff]")


def services_file(stack: ComposeStack, names: Collection[str]) -> dict[str, Any]:
    """Return the file that deploys these services of the stack."""
    services = {
        key: service for key, service in stack.merged_config["services"].items() if f"{stack.name}_{key}" in names
    }
    file: dict[str, Any] = {"version": schema_for(services), "services": services}
    for section in OBJECT_SECTIONS:
        file[section] = {
            key: {"external": True, "name": entry["name"]} if entry["external"] else entry
            for key, entry in stack.merged_config[section].items()
        }
    return file


def encode_file(file: Mapping[str, Any]) -> bytes:
    """Encode the file. Docker parses it as YAML and interpolates variables in values, but not in keys.

    Raise InvalidInput if it is not valid UTF-8.
    """
    text = json.dumps(_map_values(file, lambda value: value.replace("$", "$$")), ensure_ascii=False)
    try:
        return _NOT_LITERAL_IN_YAML.sub(lambda match: f"\\u{ord(match[0]):04x}", text).encode()
    except UnicodeEncodeError:
        raise InvalidInput(_("A variable or a path is not valid UTF-8."), field="env") from None


def decode_file(encoded: bytes) -> dict[str, Any]:
    file: dict[str, Any] = _map_values(json.loads(encoded), lambda value: value.replace("$$", "$"))
    return file


def _map_values(value: Any, convert: Callable[[str], str]) -> Any:
    if isinstance(value, Mapping):
        return {key: _map_values(entry, convert) for key, entry in value.items()}
    if isinstance(value, list):
        return [_map_values(entry, convert) for entry in value]
    return convert(value) if isinstance(value, str) else value
