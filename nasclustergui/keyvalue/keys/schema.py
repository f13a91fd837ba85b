"""The schema of the NAS software's keys: their meaning, allowed values and defaults.

The layout is /cluster/config/<section>/<key>, /cluster/nodes/<name>/… and /cluster/services/<name>/…. Keys that are not
listed here are not validated.
"""

import difflib
import re
import zoneinfo
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from functools import cache, lru_cache

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import is_ip_address
from nasclustergui.core.profile import NodeRole
from nasclustergui.keyvalue.nodes.model import NODES_PREFIX
from nasclustergui.remote.keyvalue.types import printable

# Returns a sentence that says why a value is invalid, or "" if it is valid.
Validator = Callable[[str], str]

NFS_VERSIONS = ("3", "4", "4.0", "4.1", "4.2")
ROLES = tuple(role.value for role in NodeRole)
# [MS-NBTE] 2.2.1, minus the characters that Windows rejects
_NETBIOS_CHARACTERS = re.compile(r"[A-Za-z0-9!@#$%^&()_'{}~-]+")
_MAX_NETBIOS_LENGTH = 15  # the 16th byte is the name type (RFC 1001, 5.2)
_PSEUDO_ZONES = ("localtime", "Factory", "posixrules")  # files in the tz database that are not real zones
_MAX_REPLICAS = 10_000


@dataclass(frozen=True)
class KeyDefinition:
    """The definition of one key, or of a key that each node or service has."""

    pattern: tuple[str, ...]  # the key's segments; "*" matches any name
    title: str
    help: str  # purpose and allowed values, in a sentence or two
    choices: tuple[str, ...] = ()  # the allowed values; empty if not restricted
    validator: Validator = lambda _value: ""  # additional validation
    default: str = ""  # applies if the key does not exist; "" for none
    written_by_node: bool = False  # written by the node, which overwrites manual edits


@cache
def key_definitions() -> tuple[KeyDefinition, ...]:
    smb, nfs, all_nodes = (("cluster", "config", section) for section in ("smb", "nfs", "global"))
    node = ("cluster", "nodes", "*")
    service = ("cluster", "services", "*")
    workgroup = _("The workgroup or domain of all nodes, as Windows clients see it. At most 15 characters.")
    name = _("The name under which Windows clients find the cluster. At most 15 characters, unique in the network.")
    version = _(
        "The highest NFS version that the nodes offer. Clients that mounted with a higher one lose their mount."
    )
    zone = _("The IANA time zone of all nodes, such as Europe/Berlin or UTC. Used for snapshots and logs.")
    heartbeat_help = _(
        "When the node last renewed its registration. A node whose lease has expired is considered offline."
    )
    return (
        KeyDefinition(
            (*smb, "workgroup"), _("Windows workgroup"), workgroup, validator=_check_workgroup, default="WORKGROUP"
        ),
        KeyDefinition((*smb, "netbios_name"), _("NetBIOS name"), name, validator=_check_netbios_name),
        KeyDefinition((*nfs, "version"), _("NFS version"), version, choices=NFS_VERSIONS, default="4.2"),
        KeyDefinition((*all_nodes, "timezone"), _("Time zone"), zone, validator=_check_timezone, default="UTC"),
        KeyDefinition(
            (*node, "ip"),
            _("Address"),
            _("The node's address in the cluster."),
            validator=_check_address,
            written_by_node=True,
        ),
        KeyDefinition(
            (*node, "role"), _("Role"), _("The node's role in the cluster."), choices=ROLES, written_by_node=True
        ),
        KeyDefinition((*node, "status"), _("Status"), _("The status that the node reports."), written_by_node=True),
        KeyDefinition((*node, "last_heartbeat"), _("Heartbeat"), heartbeat_help, written_by_node=True),
        KeyDefinition(
            (*service, "replicas"),
            _("Replicas"),
            _("The number of running instances, 0 to 10,000."),
            validator=_check_replicas,
        ),
        KeyDefinition(
            (*service, "version"), _("Version"), _("The running version of the service."), validator=_check_version
        ),
    )


@lru_cache(maxsize=4096)
def definition_of(key: bytes) -> KeyDefinition | None:
    """Return the definition of a key, or None if it is not in the schema."""
    parts = printable(key).split("/")
    if parts[0]:
        return None
    return next((definition for definition in key_definitions() if _matches(definition.pattern, parts[1:])), None)


def _matches(pattern: tuple[str, ...], parts: list[str]) -> bool:
    pairs = zip(pattern, parts, strict=False)
    return len(pattern) == len(parts) and all(
        part == expected or (part and expected == "*") for expected, part in pairs
    )


def is_written_by_node(key: bytes) -> bool:
    definition = definition_of(key)
    return definition is not None and definition.written_by_node


def is_heartbeat_key(key: bytes) -> bool:
    """Return whether the key is a node's heartbeat, which changes every few seconds."""
    return key.endswith(b"/last_heartbeat") and is_written_by_node(key)


def node_names_of(keys: Iterable[bytes]) -> list[str]:
    """Return the sorted names of the nodes that the keys belong to."""
    names = map(printable, keys)
    return sorted(
        {name.removeprefix(NODES_PREFIX).partition("/")[0] for name in names if name.startswith(NODES_PREFIX)}
    )


def written_by_node_label(key: bytes) -> str:
    """Return a short note for the key's row, or ""."""
    return _("written by the node") if is_written_by_node(key) else ""


def validation_error(key: bytes, value: bytes) -> str:
    """Return why the value is invalid for the key, or "" if it is valid."""
    if (definition := definition_of(key)) is None:
        return ""
    try:
        text = value.decode("utf-8")
    except UnicodeDecodeError:
        return _("{title} must be text, not binary data.").format(title=definition.title)
    if text != text.strip():
        return _("{title} begins or ends with a space or a line break.").format(title=definition.title)
    if not text:
        return _("{title} is empty. Delete the key to use the default.").format(title=definition.title)
    if definition.choices and text not in definition.choices:
        allowed = ", ".join(definition.choices)
        return _("{title} must be one of {allowed}.").format(title=definition.title, allowed=allowed)
    return definition.validator(text)


def require_valid_value(key: bytes, value: bytes) -> None:
    """Raise InvalidInput if the value is invalid for the key."""
    if reason := validation_error(key, value):
        definition = definition_of(key)
        raise InvalidInput(reason, field="value", hint=definition.help if definition else "")


def _check_netbios_rules(text: str, label: str) -> str:
    if len(text) > _MAX_NETBIOS_LENGTH:
        return _("{field} has {n} characters; NetBIOS allows {maximum}.").format(
            field=label, n=len(text), maximum=_MAX_NETBIOS_LENGTH
        )
    forbidden = " ".join(
        _("space") if c == " " else c for c in sorted(set(text)) if not _NETBIOS_CHARACTERS.fullmatch(c)
    )
    return _("{field} must not contain: {characters}").format(field=label, characters=forbidden) if forbidden else ""


def _check_workgroup(text: str) -> str:
    return _check_netbios_rules(text, _("The workgroup"))


def _check_netbios_name(text: str) -> str:
    if text.isdigit():
        return _("A NetBIOS name that consists only of digits would be mistaken for an address.")
    return _check_netbios_rules(text, _("The NetBIOS name"))


@cache
def time_zones() -> frozenset[str]:
    """Return the time zones known to this workstation. Reads a directory, so make the first call in a worker
    thread.
    """
    return frozenset(zoneinfo.available_timezones()) - frozenset(_PSEUDO_ZONES)


def _check_timezone(text: str) -> str:
    known = time_zones()
    if not known or text in known:  # cannot be validated without the tz database
        return ""
    if close := difflib.get_close_matches(text, known, 1):
        return _("Unknown time zone {name}. Did you mean {suggestion}?").format(name=text, suggestion=close[0])
    return _("Unknown time zone {name}. Use an IANA name such as Europe/Berlin.").format(name=text)


def _check_address(text: str) -> str:
    return "" if is_ip_address(text) else _("{text} is not an IP address.").format(text=text)


def _check_replicas(text: str) -> str:
    if not (text.isascii() and text.isdigit()) or int(text) > _MAX_REPLICAS:
        return _("Replicas must be a whole number from 0 to 10,000.")
    return ""


def _check_version(text: str) -> str:
    return _("A version must not contain spaces.") if text.split() != [text] else ""
