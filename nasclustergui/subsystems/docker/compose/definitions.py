"""Compare the networks, volumes, secrets and configs of a Compose file with the existing ones. No I/O.

An entry is the definition of one such object in the file. That of a secret or config has its content under "data".
"""

from collections.abc import Iterator, Mapping
from enum import Enum, auto
from hashlib import scrypt
from typing import Any, NamedTuple

from nasclustergui.core.i18n import _
from nasclustergui.core.units import DASH
from nasclustergui.subsystems.docker.model import DockerObject, DockerState
from nasclustergui.subsystems.docker.object_settings import DRIVER_OPTION_PREFIX, checksum, object_settings
from nasclustergui.subsystems.docker.spec import SettingChange

FINGERPRINT_LABEL = "nasclustergui.mark"  # a label on secrets and configs that holds a fingerprint of their content


class DefinitionMatch(Enum):
    SAME = auto()
    MISSING = auto()
    UNKNOWN = auto()  # a secret whose content cannot be compared, as it lacks the fingerprint label
    LABELS_DIFFER = auto()
    CONFLICT = auto()  # differs in an immutable setting


class ComparedDefinition(NamedTuple):
    """An entry of the file, compared with the object of the same name."""

    kind: str
    entry: Mapping[str, Any]
    match: DefinitionMatch
    existing: DockerObject | None = None
    differences: tuple[SettingChange, ...] = ()

    @property
    def name(self) -> str:
        return str(self.entry["name"])


def content_fingerprint(entry: Mapping[str, Any]) -> str:
    """Return a hash of the content. It detects changes, but is too short and too slow to help in guessing a
    password.
    """
    return scrypt(entry["data"], salt=entry["name"].encode(), n=2**12, r=8, p=1, dklen=2).hex()


def entry_labels(entry: Mapping[str, Any]) -> dict[str, str]:
    return {name: value or "" for name, value in entry.get("labels", {}).items()}


def compare_definitions(state: DockerState, file: Mapping[str, Any]) -> list[ComparedDefinition]:
    """Compare all objects that a deployment would create. A volume appears once for each node that has it."""
    existing: dict[tuple[str, str], list[DockerObject]] = {}
    for docker_object in state.objects:
        existing.setdefault((docker_object.kind, docker_object.name), []).append(docker_object)
    members = {member.profile_node for member in state.members}

    compared = []
    for kind, entry in _own_entries(file):
        matches = [
            docker_object
            for docker_object in existing.get((kind, entry["name"]), ())
            if not docker_object.node or docker_object.node in members
        ]
        if not matches:
            compared.append(ComparedDefinition(kind, entry, DefinitionMatch.MISSING))
        compare = _compare_content if "data" in entry else _compare_settings
        compared += [compare(docker_object, entry) for docker_object in matches]
    return compared


def _own_entries(file: Mapping[str, Any]) -> Iterator[tuple[str, Mapping[str, Any]]]:
    """Yield the entries that Docker would create. It creates only the networks and volumes that a service uses."""
    services = file["services"].values()
    mounts = [mount for service in services for mount in service.get("volumes", ()) if mount["type"] == "volume"]
    used = {
        "network": {key for service in services for key in service.get("networks") or ("default",)},
        "volume": {mount["source"] for mount in mounts},
    }
    for kind, keys in used.items():
        for key, entry in file[f"{kind}s"].items():
            if key in keys and not entry["external"]:
                yield kind, entry
    for kind in ("secret", "config"):
        yield from ((kind, entry) for entry in file[f"{kind}s"].values() if "data" in entry)


def _compare_content(docker_object: DockerObject, entry: Mapping[str, Any]) -> ComparedDefinition:
    labels = dict(docker_object.labels)
    if known_checksum := dict(docker_object.settings).get("checksum"):
        is_same = known_checksum == checksum(entry["data"])
    elif FINGERPRINT_LABEL in labels:
        is_same = labels[FINGERPRINT_LABEL] == content_fingerprint(entry)
    else:
        return ComparedDefinition(docker_object.kind, entry, DefinitionMatch.UNKNOWN, docker_object)
    if not is_same:
        difference = SettingChange(_("Content"), _("as deployed"), _("changed"))
        return ComparedDefinition(
            kind=docker_object.kind,
            entry=entry,
            match=DefinitionMatch.CONFLICT,
            existing=docker_object,
            differences=(difference,),
        )
    differences = _label_differences(docker_object, entry)
    return ComparedDefinition(
        kind=docker_object.kind,
        entry=entry,
        match=DefinitionMatch.LABELS_DIFFER if differences else DefinitionMatch.SAME,
        existing=docker_object,
        differences=differences,
    )


def _compare_settings(docker_object: DockerObject, entry: Mapping[str, Any]) -> ComparedDefinition:
    actual = dict(docker_object.settings)
    if not actual:  # an old recording without these settings
        return ComparedDefinition(docker_object.kind, entry, DefinitionMatch.SAME, docker_object)
    desired = _desired_settings(docker_object.kind, entry)
    names = list(desired)
    if docker_object.kind == "network":
        names += [name for name in actual if name.startswith(DRIVER_OPTION_PREFIX) and name not in desired]
    node_suffix = f" ({docker_object.node})" if docker_object.node else ""
    differences = tuple(
        SettingChange(name + node_suffix, _display_value(actual.get(name)), _display_value(desired.get(name)))
        for name in names
        if actual.get(name) != desired.get(name)
    )
    if docker_object.kind == "network":
        differences += _label_differences(docker_object, entry)
    return ComparedDefinition(
        kind=docker_object.kind,
        entry=entry,
        match=DefinitionMatch.CONFLICT if differences else DefinitionMatch.SAME,
        existing=docker_object,
        differences=differences,
    )


def _display_value(value: str | None) -> str:
    """Format a value for display. An option such as "encrypted" takes effect even if its value is empty."""
    if value is None:
        return DASH
    return value or '""'


def _desired_settings(kind: str, entry: Mapping[str, Any]) -> dict[str, str]:
    """Return the settings that the entry specifies, without those that it leaves to Docker."""
    ipam = entry.get("ipam", {})
    as_created = {
        "Driver": entry.get("driver"),
        "Options": entry.get("driver_opts"),
        "Internal": entry.get("internal"),
        "Attachable": entry.get("attachable"),
        "IPAM": {
            "Driver": ipam.get("driver"),
            "Config": [{"Subnet": pool["subnet"]} for pool in ipam.get("config", ()) if "subnet" in pool],
        },
    }
    desired = {
        name: value
        for name, value in object_settings(kind, as_created)
        if value or name.startswith(DRIVER_OPTION_PREFIX)
    }
    driver = desired.get("driver", "")
    if "/" in driver and ":" not in driver:
        del desired["driver"]  # Docker may append a tag to a plugin's name
    return desired


def _label_differences(docker_object: DockerObject, entry: Mapping[str, Any]) -> tuple[SettingChange, ...]:
    labels = dict(docker_object.labels)
    return tuple(
        SettingChange(f"labels.{name}", _display_value(labels.get(name)), _display_value(value))
        for name, value in entry_labels(entry).items()
        if labels.get(name) != value
    )
