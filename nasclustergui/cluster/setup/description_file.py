"""Read and write cluster descriptions as TOML. Every error in a file names its line."""

from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import fields
from difflib import get_close_matches
from enum import StrEnum
from pathlib import Path
from typing import Any

from nasclustergui.cluster.setup.description import (
    ClusterDescription,
    FailoverVolumeDescription,
    MachineDescription,
    ServicesDescription,
    StorageDescription,
    default_role,
)
from nasclustergui.cluster.setup.description_syntax import KeyPath, LineError, Setting, parse_settings, shorten
from nasclustergui.cluster.setup.description_validation import description_errors, needs_gluster_error
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.home_paths import expand_home, starts_at_home
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Environment, NodeRole, SshDefaults
from nasclustergui.core.resources import resource_text
from nasclustergui.core.text_encoding import decode_text
from nasclustergui.local.files import read_file
from nasclustergui.local.toml_files import display_path, format_toml, write_text

MAX_FILE_BYTES = 256 * 1024
# The type of each key, by section. A tuple is a list of strings.
KEY_TYPES: Mapping[str, Mapping[str, type]] = {
    "": {"name": str, "environment": Environment, "location": str, "time_servers": tuple},
    "ssh": {"user": str, "port": int, "identity_files": tuple, "known_hosts": str, "config": str, "agent": bool},
    "storage": {"network": str, "thin_lvm": bool, "snapshots": bool, "client_networks": tuple, "tls": bool},
    "services": {
        "volume": str,
        "virtual_ip": str,
        "swarm": bool,
        "prometheus": bool,
        "logs": bool,
        "smb_addresses": tuple,
        "server_name": str,
        "share": str,
        "log_changes": bool,
        "notifications": bool,
        "disk_monitoring": bool,
    },
    "failover_volume": {"name": str, "address": str, "size": str, "keep_ceph_timeouts": bool},
    "nodes": {
        "name": str,
        "host": str,
        "role": NodeRole,
        "rack": str,
        "disks": tuple,
        "address": str,
        "fingerprint": str,
        "user": str,
        "port": int,
        "jump": str,
    },
}
_HEADERS = {
    "ssh": "[ssh]",
    "storage": "[storage]",
    "services": "[services]",
    "nodes": "[[nodes]]",
    "failover_volume": "[failover_volume]",
}


def example_description() -> str:
    """Return a commented description of the recommended cluster."""
    return resource_text("setup", "example.toml")


def read_description(path: Path) -> ClusterDescription:
    """Read and validate a description file. Raises InvalidInput."""
    source = display_path(path)
    return parse_description(decode_text(read_file(path, MAX_FILE_BYTES), source, allow_windows_1252=True), source)


def parse_description(text: str, source: str) -> ClusterDescription:
    """Parse and validate a description. `source` names it in the message of an InvalidInput."""
    try:
        return _parse(text)
    except LineError as error:
        message = _("{file}, line {line}: {problem}").format(file=source, line=error.line, problem=error)
        raise InvalidInput(message, field=error.field, hint=error.hint) from error


def _parse(text: str) -> ClusterDescription:
    sections: dict[KeyPath, dict[str, Any]] = defaultdict(dict)
    lines: dict[str, int] = {}
    for setting in parse_settings(text):
        field = _field_name(setting.path)
        if setting.value == {}:
            _check_section(setting)
            sections.setdefault(setting.path, {})
        elif field in lines:
            message = _("{key} is already set in line {line}.").format(key=setting.path[-1], line=lines[field])
            hint = _("Each machine starts with its own [[nodes]] line.") if setting.path[0] == "nodes" else ""
            raise LineError(setting.line, message, hint=hint, field=field)
        else:
            sections[setting.path[:-1]][str(setting.path[-1])] = _convert(setting)
        lines.setdefault(field, setting.line)
    if not lines:
        raise LineError(1, _("The file has no settings."), hint=_("“nasclustergui setup --example” prints an example."))
    description = _build_description(sections)
    errors = list(description_errors(description))
    if not description.uses_gluster and sections["storage",].get(
        "snapshots"
    ):  # Only the file tells it from the default.
        errors.append(needs_gluster_error("storage.snapshots"))
    for error in errors:
        candidates = (error.field, error.field.partition(".")[0], f"{error.field}[0]")
        line = next((lines[field] for field in candidates if field in lines), 1)
        raise LineError(line, str(error), hint=error.hint, field=error.field)
    return description


def _field_name(path: KeyPath) -> str:
    return "".join(f"[{part}]" if isinstance(part, int) else f".{part}" for part in path).removeprefix(".")


def _check_section(setting: Setting) -> None:
    name = ".".join(part for part in setting.path if isinstance(part, str))
    header = f"[[{name}]]" if isinstance(setting.path[-1], int) else f"[{name}]"
    if header not in _HEADERS.values():
        message = _("There is no section {section}.").format(section=shorten(header))
        raise LineError(setting.line, message, hint=_suggestion(header, _HEADERS.values()))


def _suggestion(word: str, choices: Iterable[str]) -> str:
    valid = list(choices)
    if close := get_close_matches(shorten(word), valid, n=1):
        return _("Did you mean {name}?").format(name=close[0])
    return _("Available: {names}.").format(names=", ".join(valid))


def _expected_type(setting: Setting) -> type:
    key = str(setting.path[-1])
    types = KEY_TYPES[str(setting.path[0]) if len(setting.path) > 1 else ""]
    if key in types:
        return types[key]
    owners = [header for section, header in _HEADERS.items() if key == section or key in KEY_TYPES[section]]
    if "pass" in key:
        hint = _("Passwords do not belong in this file. The setup asks for them.")
    elif key in KEY_TYPES[""] and not owners:
        hint = _("Move the key above the first section.")
    elif owners:
        hint = _("The key belongs in the section {section}.").format(section=owners[0])
    else:
        hint = _suggestion(key, types)
    raise LineError(setting.line, _("The key {key} is unknown here.").format(key=shorten(key)), hint=hint)


def _convert(setting: Setting) -> object:
    """Return the value in the type of its key. Unambiguous spellings, such as rack = 1 or port = "22", are accepted."""
    expected = _expected_type(setting)
    key = setting.path[-1]
    value = setting.value
    if issubclass(expected, StrEnum):
        return _convert_choice(setting, expected)
    if expected is tuple:
        items: list[Any] = value if isinstance(value, list) else [value]
        if all(isinstance(item, str) for item in items):
            return tuple(_clean_text(item) for item in items if item.strip())
    elif type(value) is expected:
        return _clean_text(value) if isinstance(value, str) else value
    elif key == "rack" and type(value) is int:
        return str(value)
    elif expected is int and isinstance(value, str) and value.isdecimal() and len(value) <= len("65535"):
        return int(value)
    names = {
        str: _("a quoted string"),
        int: _("an integer"),
        bool: _("true or false"),
        tuple: _("a list of quoted strings"),
    }
    raise LineError(setting.line, _("{key} must be {expected}.").format(key=key, expected=names[expected]))


def _convert_choice(setting: Setting, choices: type[StrEnum]) -> StrEnum:
    word = str(setting.value).strip().lower()
    try:
        return choices(word)
    except ValueError as error:
        message = _("{key} cannot be “{value}”.").format(key=setting.path[-1], value=shorten(word))
        raise LineError(setting.line, message, hint=_suggestion(word, choices)) from error


def _clean_text(text: str) -> str:
    text = text.strip()
    return expand_home(text) if starts_at_home(text) else text


def _build_description(sections: dict[KeyPath, dict[str, Any]]) -> ClusterDescription:
    nodes = [values for path, values in sections.items() if path[:1] == ("nodes",)]
    managers = sum(values.get("role") is NodeRole.MANAGER for values in nodes)
    for values in nodes:
        values["name"] = values.get("name", "").lower()
        values.setdefault("host", "")
        if "role" not in values:
            values["role"] = default_role(managers)
            managers += 1
    sections[()].setdefault("name", "")
    failover = sections.get(("failover_volume",))
    return ClusterDescription(
        machines=tuple(MachineDescription(**values) for values in nodes),
        ssh=SshDefaults(**sections["ssh",]),
        storage=StorageDescription(**sections["storage",]),
        services=ServicesDescription(**sections["services",]),
        failover_volume=None if failover is None else FailoverVolumeDescription(**failover),
        **sections[()],
    )


def write_description(path: Path, description: ClusterDescription) -> None:
    """Replace the file atomically. Raises InvalidInput."""
    write_text(path, format_description(description))


def format_description(description: ClusterDescription) -> str:
    failover = description.failover_volume
    sections = {
        "ssh": _section_data("ssh", description.ssh),
        "storage": _section_data("storage", description.storage),
        "services": _section_data("services", description.services),
        "failover_volume": _section_data("failover_volume", failover) if failover else {},
        "nodes": [_section_data("nodes", machine) for machine in description.machines],
    }
    return format_toml(_section_data("", description) | {name: data for name, data in sections.items() if data})


def _section_data(section: str, source: Any) -> dict[str, object]:
    """Return the values that differ from their defaults, and always the role and the environment."""
    data: dict[str, object] = {}
    for field in fields(source):
        value = getattr(source, field.name)
        if isinstance(value, StrEnum):
            data[field.name] = value.value
        elif field.name in KEY_TYPES[section] and value != field.default:
            data[field.name] = value
    return data
