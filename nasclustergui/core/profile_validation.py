"""Validates cluster profiles for the profile file, the dialog and the command line."""

import re
import shlex
import unicodedata
from collections.abc import Iterable, Iterator
from pathlib import PurePosixPath, PureWindowsPath
from urllib.parse import urlsplit

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.home_paths import starts_at_home
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import NodeProfile, NodeRole, NodeService, Profile, ServerKind, ServerProfile
from nasclustergui.core.text import printable

ROLES = ("", *(role.value for role in NodeRole))
_HOST_PATTERN = re.compile(r"[A-Za-z0-9_]([A-Za-z0-9_.-]{0,252}[A-Za-z0-9_])?\.?")
_IPV6_PATTERN = re.compile(r"[0-9A-Fa-f:.]*:[0-9A-Fa-f:.]+(%[A-Za-z0-9_.-]+)?")
_USER_PATTERN = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.+@\\-]*\$?")
_NODE_PATTERN = re.compile(r"\w[\w.-]*")
_COLOUR_PATTERN = re.compile(r"#[0-9A-Fa-f]{6}")
_URL_PATTERN = re.compile(r"(https?://[^/]+)(/[A-Za-z0-9_.~%:+=,/-]*)?")
_ENDPOINT_PATTERN = re.compile(r"(?:https?://)?(?P<host>\[[^\]]+\]|[^:/\[\]]+)(?::(?P<port>[0-9]{1,5}))?/?")


def profile_errors(profile: Profile) -> tuple[InvalidInput, ...]:
    """Return all validation errors. Each names its `field`, such as "name", "nodes[0].host" or "etcd.ca"."""
    return tuple(_check_profile(profile))


def validate_profile(profile: Profile) -> None:
    for problem in profile_errors(profile):
        raise problem


def _error(field: str, text: str, hint: str = "", /, **values: str) -> InvalidInput:
    """Build a validation error. The keyword arguments fill the placeholders of `text`."""
    return InvalidInput(
        text.format(**{name: _display_value(value) for name, value in values.items()}), field=field, hint=hint
    )


def _check_profile(profile: Profile) -> Iterator[InvalidInput]:
    yield from _check_label(profile.name, "name", _("The cluster name"), required=True)
    yield from _check_label(profile.location, "location", _("The location"))
    if profile.colour and not _COLOUR_PATTERN.fullmatch(profile.colour):
        hint = _("Use the format #RRGGBB, for example #0B6E68.")
        yield _error("colour", _("“{colour}” is not a valid colour."), hint, colour=profile.colour)
    ssh = profile.ssh
    yield from _check_login("ssh.", ssh.user, ssh.port, ssh.identity_files)
    yield from _check_path("ssh.known_hosts", ssh.known_hosts)
    yield from _check_path("ssh.config", ssh.config or "")
    if not profile.nodes:
        yield _error("nodes", _("The profile has no nodes."), _("Add at least one [[nodes]] section."))
    for index, node in enumerate(profile.nodes):
        yield from _check_node(f"nodes[{index}].", node)
    yield from _check_duplicates(profile.nodes)
    yield from _check_balancers(profile)
    for service in NodeService:
        yield from _check_service_nodes(profile, service)
    yield from _check_command("ceph.command", profile.ceph.command)
    yield from _check_command("ceph.rbd_command", profile.ceph.rbd_command)
    yield from _check_etcd(profile)
    yield from _check_consul(profile)
    for kind in ServerKind:
        if profile.server(kind) != ServerProfile():
            yield from server_errors(kind, profile.server(kind))


def _check_node(field_prefix: str, node: NodeProfile) -> Iterator[InvalidInput]:
    if not _NODE_PATTERN.fullmatch(node.name) or len(node.name) > 64:
        hint = _("Use up to 64 letters, digits, dots, hyphens and underscores, beginning with a letter or digit.")
        yield _error(f"{field_prefix}name", _("“{name}” is not a valid node name."), hint, name=node.name)
    yield from host_errors(node.host, f"{field_prefix}host")
    yield from _check_login(field_prefix, node.user, node.port, node.identity_files)
    yield from _check_label(node.rack, f"{field_prefix}rack", _("The rack"))
    if node.role not in ROLES:
        hint = _("The role must be manager, worker, edge or empty.")
        yield _error(f"{field_prefix}role", _("“{role}” is not a valid role."), hint, role=node.role)
    for hop in node.jump.split(",") if node.jump else ():
        if not _is_jump_host(hop.strip()):
            hint = _("Use the format user@host:port, and separate several jump hosts with commas.")
            yield _error(f"{field_prefix}jump", _("“{jump}” is not a valid jump host."), hint, jump=hop)


def host_errors(host: str, field: str) -> Iterator[InvalidInput]:
    if not is_host(host):
        hint = _("Use an IP address, a host name or an alias from your SSH configuration.")
        yield _error(field, _("“{host}” is not a valid host."), hint, host=host)


def is_host(text: str) -> bool:
    """Return whether the text is an address, host name or alias that neither a shell nor `ssh` could misinterpret."""
    return bool(_HOST_PATTERN.fullmatch(text) or _IPV6_PATTERN.fullmatch(text))


def _is_jump_host(text: str) -> bool:
    user, at, address = text.rpartition("@")
    match = re.fullmatch(r"(\[[^\]]+\]|[^:\[\]]+)(?::([0-9]{1,5}))?", address)
    return bool(
        match
        and (not at or _USER_PATTERN.fullmatch(user))
        and is_host(match[1].strip("[]"))
        and (match[2] is None or 0 < int(match[2]) < 65536)
    )


def _check_login(field_prefix: str, user: str, port: int, keys: Iterable[str]) -> Iterator[InvalidInput]:
    if user and not _USER_PATTERN.fullmatch(user):
        hint = _("Leave it empty to use the user from your SSH configuration, or root.")
        yield _error(f"{field_prefix}user", _("“{user}” is not a valid user name."), hint, user=user)
    if not 0 <= port < 65536:
        yield _error(
            f"{field_prefix}port", _("{port} is not a valid port."), _("Use a port from 1 to 65535."), port=str(port)
        )
    for key in keys:
        yield from _check_path(f"{field_prefix}identity_files", key, required=True)


def _check_balancers(profile: Profile) -> Iterator[InvalidInput]:
    for name in profile.balancers:
        if profile.node(name) is None:
            hint = _("HAProxy nodes must be nodes of this profile. Use their names.")
            yield _error("balancers", _("There is no node “{name}”."), hint, name=name)
    for name in _duplicates(profile.balancers):
        yield _error("balancers", _("The HAProxy node “{name}” is listed twice."), name=name)


def _check_service_nodes(profile: Profile, service: NodeService) -> Iterator[InvalidInput]:
    nodes = profile.service(service).nodes
    for name in nodes:
        if profile.node(name) is None:
            hint = _("Use the names of this profile's nodes.")
            yield _error(f"{service}.nodes", _("There is no node “{name}”."), hint, name=name)
    for name in _duplicates(nodes):
        yield _error(f"{service}.nodes", _("The node “{name}” is listed twice."), name=name)


def _check_consul(profile: Profile) -> Iterator[InvalidInput]:
    consul = profile.consul
    yield from _check_login("consul.", user="", port=consul.port, keys=())
    for key in ("ca_file", "cert_file", "key_file"):
        yield from _check_path(f"consul.{key}", getattr(consul, key))
    if bool(consul.cert_file) != bool(consul.key_file):
        yield _error("consul.key_file", _("Enter both the client certificate and its key, or neither."))
    if consul.server_name:
        yield from host_errors(consul.server_name, "consul.server_name")


def _check_command(field: str, command: str) -> Iterator[InvalidInput]:
    try:
        is_valid = all(word.isprintable() for word in shlex.split(command))
    except ValueError:
        is_valid = False
    if not is_valid:
        yield _error(field, _("The command has an unclosed quotation mark or a control character."))


def _check_etcd(profile: Profile) -> Iterator[InvalidInput]:
    etcd = profile.etcd
    for endpoint in etcd.endpoints:
        if not _is_endpoint(endpoint):
            hint = _("Use the format https://10.0.0.1:2379.")
            yield _error("etcd.endpoints", _("“{endpoint}” is not a valid etcd endpoint."), hint, endpoint=endpoint)
    for duplicate in _duplicates(etcd.endpoints):
        yield _error("etcd.endpoints", _("The etcd endpoint “{endpoint}” is listed twice."), endpoint=duplicate)
    for key in ("ca", "cert", "key"):
        yield from _check_path(f"etcd.{key}", getattr(etcd, key))
    if bool(etcd.cert) != bool(etcd.key):
        missing = "etcd.key" if etcd.cert else "etcd.cert"
        yield _error(
            missing,
            _("The etcd client certificate and its key must be given together."),
            _("Specify both files or neither."),
        )
    yield from _check_label(etcd.user, "etcd.user", _("The etcd user"))


def server_errors(kind: str, server: ServerProfile) -> Iterator[InvalidInput]:
    """Check all but the node, whose removal from the cluster must not make the profile invalid."""
    if not _is_server_url(server.url):  # The message omits the URL, which may contain a password.
        hint = _("Use the format https://host:port/path, without a login or parameters.")
        yield _error(f"{kind}.url", _("The URL of {name} is not valid."), hint, name=kind.capitalize())
    if server.user and server.token:
        yield _error(f"{kind}.user", _("Log in either with a user or with a token."))
    yield from _check_path(f"{kind}.ca", server.ca)
    for key, pattern in {"user": r"[^:\x00-\x1f]+", "tenant": "[!-~]+", "node_label": "[A-Za-z_][A-Za-z0-9_]*"}.items():
        if (text := getattr(server, key)) and not re.fullmatch(pattern, text):
            yield _error(f"{kind}.{key}", _("“{text}” contains invalid characters."), text=text)


def _is_server_url(text: str) -> bool:
    match = _URL_PATTERN.fullmatch(text)
    try:
        return bool(match and _is_endpoint(match[1]) and (urlsplit(text).hostname or "").encode("idna"))
    except ValueError:
        return False


def _is_endpoint(text: str) -> bool:
    match = _ENDPOINT_PATTERN.fullmatch(text)
    return bool(match and is_host(match["host"].strip("[]")) and (not match["port"] or 0 < int(match["port"]) < 65536))


def _check_label(text: str, field: str, label: str, *, required: bool = False) -> Iterator[InvalidInput]:
    if required and not text.strip():
        yield _error(field, _("{label} is empty."), label=label)
    elif not text.isprintable() or text != text.strip() or len(text) > 200:
        hint = _("Use a single line of at most 200 characters, without control characters or surrounding spaces.")
        yield _error(field, _("{label} “{text}” is not valid."), hint, label=label, text=text)


def _check_path(field: str, path: str, *, required: bool = False) -> Iterator[InvalidInput]:
    if not path and not required:
        return
    if _has_control_characters(path) or not path.strip():
        yield _error(field, _("“{path}” is not a valid file name."), path=path)
    elif not (starts_at_home(path) or PurePosixPath(path).is_absolute() or PureWindowsPath(path).is_absolute()):
        hint = _("Use an absolute path, or start it with ~/ for your home directory.")
        yield _error(field, _("“{path}” is a relative path."), hint, path=path)


def _has_control_characters(text: str) -> bool:
    """Return whether the text has control characters, line separators or non-UTF-8 bytes.

    Other whitespace is allowed.
    """
    return any(unicodedata.category(char) in ("Cc", "Cs", "Zl", "Zp") for char in text)


def _check_duplicates(nodes: tuple[NodeProfile, ...]) -> Iterator[InvalidInput]:
    for name in _duplicates(node.name.casefold() for node in nodes):
        yield _error("nodes", _("Two nodes are named “{name}”."), name=name)
    for host, port, _jump in _duplicates((node.host.casefold(), node.port, node.jump) for node in nodes):
        yield _error("nodes", _("Two nodes use the host “{host}”."), host=f"{host}:{port}" if port else host)


def _duplicates[T](items: Iterable[T]) -> list[T]:
    listed = list(items)
    return [item for item in dict.fromkeys(listed) if listed.count(item) > 1]


def _display_value(text: str) -> str:
    """Escape and shorten a value for use in a message."""
    visible = printable(text)
    return visible if len(visible) <= 60 else visible[:57] + "…"
