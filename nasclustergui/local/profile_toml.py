"""Converts cluster profiles to and from TOML."""

from collections.abc import Mapping
from dataclasses import MISSING, fields
from typing import Any

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.home_paths import expand_home
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import (
    CephProfile,
    ConsulProfile,
    Environment,
    EtcdProfile,
    NodeProfile,
    NodeService,
    Profile,
    ServerKind,
    ServerProfile,
    ServiceProfile,
    SshDefaults,
)
from nasclustergui.local.toml_files import display_path, format_toml, parse_toml

TOP_KEYS = (
    "name",
    "environment",
    "colour",
    "read_only",
    "location",
    "gluster",
    "round_trips",
    "balancers",
    "ssh",
    "nodes",
    "etcd",
    *ServerKind,
    *NodeService,
)
SSH_KEYS = ("user", "port", "identity_files", "known_hosts", "config", "agent")
NODE_KEYS = ("name", "host", "user", "port", "rack", "role", "jump", "identity_files")
ETCD_KEYS = ("endpoints", "ca", "cert", "key", "user")
SERVER_KEYS = ("url", "node", "user", "token", "ca", "tenant", "node_label")
SERVICE_KEYS = ("nodes",)
CEPH_KEYS = (*SERVICE_KEYS, "command", "rbd_command")
CONSUL_KEYS = tuple(field.name for field in fields(ConsulProfile))
_PATH_KEYS = ("identity_files", "known_hosts", "config", "ca", "cert", "key")


def parse_profile(text: str, source: str) -> Profile:
    """Parse a profile, expanding "~" in paths. `source` names the text in error messages.

    Raises InvalidInput for invalid TOML, unknown keys and values of the wrong type. The values themselves are checked
    by `core.profile_validation`.
    """
    return profile_from(parse_toml(text, source), source)


def profile_from(data: Mapping[str, Any], source: str) -> Profile:
    top = _Table(data, key_path="", source=source, known=TOP_KEYS)
    nodes = data.get("nodes", [])
    if not isinstance(nodes, list):
        raise top.type_error("nodes", _("a list of [[nodes]] sections"))
    try:
        environment = Environment(_normalize(top.get("environment", default="")) or Environment.PROD)
    except ValueError as error:
        raise top.type_error("environment", _("prod, test or lab")) from error
    return Profile(
        name=top.get("name", default=""),
        nodes=tuple(_parse_node(_Table(node, f"nodes[{i}]", source, NODE_KEYS)) for i, node in enumerate(nodes)),
        environment=environment,
        colour=top.get("colour", default=""),
        read_only=top.get("read_only", default=False),
        location=top.get("location", default=""),
        gluster=top.get("gluster", default=True),
        round_trips=top.get("round_trips", default=False),
        balancers=top.get("balancers", ()),
        ssh=SshDefaults(**_Table(data.get("ssh", {}), "ssh", source, SSH_KEYS).values(SshDefaults)),
        etcd=EtcdProfile(**_Table(data.get("etcd", {}), "etcd", source, ETCD_KEYS).values(EtcdProfile)),
        prometheus=_parse_server(data, ServerKind.PROMETHEUS, source),
        loki=_parse_server(data, ServerKind.LOKI, source),
        ceph=CephProfile(**_Table(data.get("ceph", {}), "ceph", source, CEPH_KEYS).values(CephProfile)),
        consul=ConsulProfile(**_Table(data.get("consul", {}), "consul", source, CONSUL_KEYS).values(ConsulProfile)),
        drbd=_parse_service(data, NodeService.DRBD, source),
        k3s=_parse_service(data, NodeService.K3S, source),
        share=_parse_service(data, NodeService.SHARE, source),
    )


def _parse_server(data: Mapping[str, Any], kind: ServerKind, source: str) -> ServerProfile:
    return ServerProfile(**_Table(data.get(kind, {}), kind, source, SERVER_KEYS).values(ServerProfile))


def _parse_service(data: Mapping[str, Any], service: NodeService, source: str) -> ServiceProfile:
    return ServiceProfile(**_Table(data.get(service, {}), service, source, SERVICE_KEYS).values(ServiceProfile))


def _parse_node(table: _Table) -> NodeProfile:
    values: dict[str, Any] = {"name": "", "host": "", "role": ""} | table.values(NodeProfile)
    values["role"] = _normalize(values["role"])
    return NodeProfile(**values)


def _normalize(text: str) -> str:
    """Normalize a keyword, so that " PROD" equals "prod"."""
    return text.strip().lower()


class _Table:
    """A TOML table whose errors name the offending key.

    `key_path` is its path, such as "ssh" or "nodes[0]", or "" for the root.
    """

    def __init__(self, data: Any, key_path: str, source: str, known: tuple[str, ...]) -> None:
        self.key_path = key_path
        self.source = source
        if not isinstance(data, dict):
            raise self.type_error("", _("a section"))
        self.data: dict[str, Any] = data
        for key in data:
            if key not in known:
                text = _("{file}: unknown key {key}.").format(file=source, key=self._name(key))
                hint = _("Valid keys: {keys}.").format(keys=", ".join(known))
                raise InvalidInput(text, field=self._name(key), hint=hint)

    def _name(self, key: str) -> str:
        return ".".join(part for part in (self.key_path, display_path(key)) if part)

    def type_error(self, key: str, expected: str) -> InvalidInput:
        name = self._name(key)
        text = _("{file}: {key} must be {expected}.").format(file=self.source, key=name, expected=expected)
        return InvalidInput(text, field=name)

    def get[T](self, key: str, default: T) -> T:
        """Return a value, which must have the same type as `default`, or the default if it is missing."""
        value = self.data.get(key, default)
        if isinstance(default, tuple) and isinstance(value, list) and all(isinstance(item, str) for item in value):
            value = tuple(value)
        if type(value) is not type(default):
            expected = {
                str: _("a quoted string"),
                int: _("an integer"),
                bool: _("true or false"),
                tuple: _("a list of quoted strings"),
            }
            raise self.type_error(key, expected[type(default)])
        return value

    def values(self, kind: type) -> dict[str, Any]:
        """Return the table's values as arguments for a dataclass, with "~" in paths expanded."""
        defaults = {field.name: "" if field.default in (MISSING, None) else field.default for field in fields(kind)}
        values = {key: self.get(key, defaults[key]) for key in self.data}
        return values | {key: _expand_home(values[key]) for key in _PATH_KEYS if key in values}


def _expand_home(path: Any) -> Any:
    """Expand "~/" in a path or a tuple of paths. "~user" is not supported."""
    if isinstance(path, tuple):
        return tuple(map(_expand_home, path))
    return expand_home(path)


def format_profile(profile: Profile) -> str:
    return format_toml(profile_data(profile))


def profile_data(profile: Profile) -> dict[str, Any]:
    """Convert a profile to TOML data, omitting default values except for the most important keys."""
    data = {"name": profile.name, "environment": profile.environment.value, "read_only": profile.read_only}
    sections = {
        "ssh": _non_default_values(profile.ssh, SSH_KEYS),
        "nodes": [_non_default_values(node, NODE_KEYS) for node in profile.nodes],
        "etcd": _non_default_values(profile.etcd, ETCD_KEYS),
        **{kind.value: _non_default_values(profile.server(kind), SERVER_KEYS) for kind in ServerKind},
        **{service.value: _non_default_values(profile.service(service), SERVICE_KEYS) for service in NodeService},
        "ceph": _non_default_values(profile.ceph, CEPH_KEYS),
        "consul": _non_default_values(profile.consul, CONSUL_KEYS),
    }
    return (
        data
        | _non_default_values(profile, ("colour", "location", "gluster", "round_trips", "balancers"))
        | {key: section for key, section in sections.items() if section}
    )


def _non_default_values(source: object, keys: tuple[str, ...]) -> dict[str, Any]:
    defaults = {key: field.default for key, field in getattr(source, "__dataclass_fields__", {}).items()}
    return {key: getattr(source, key) for key in keys if getattr(source, key) != defaults[key]}
