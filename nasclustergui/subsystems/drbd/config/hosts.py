"""Work out the hosts of a resource section, with their addresses and volumes."""

import re
from collections.abc import Iterator, Mapping, Sequence
from ipaddress import ip_address

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.drbd.config.model import THIS_HOST, HostConfig, ResourceConfig, VolumeConfig
from nasclustergui.subsystems.drbd.config.syntax import InvalidStatement, Statement

HOST_KEYWORDS = ("on", "floating", "stacked-on-top-of", THIS_HOST)
_METADATA_KEYWORDS = ("meta-disk", "flexible-meta-disk")
_ENDPOINT = re.compile(
    r"(?:(?:ipv4|ipv6|sdp|ssocks) )?\[?(?P<address>[0-9A-Fa-f:.]+)(?:%\S+?)?\]? ?: ?(?P<port>\d{1,5})"
)
_DEVICE = re.compile(r"(?P<path>/dev/drbd(?:(?P<suffix>\d{1,7})|_\S+))? ?(?:minor (?P<minor>\d{1,7}))?")


def parse_hosts(resource: Statement, known: Mapping[str, ResourceConfig], hostname: str) -> tuple[HostConfig, ...]:
    """Return the resource's hosts. Raises InvalidStatement.

    `known` has the resources that it may be stacked on, and `hostname` is the name for a `_this_host` section.
    """
    sections = [child for child in resource.children if child.keyword in HOST_KEYWORDS]
    if not sections:
        raise InvalidStatement(resource, _("This resource has no “on” section."))
    hosts = tuple(_parse_host(section, resource, known, hostname) for section in sections)
    if resource.sections(THIS_HOST):
        hosts += tuple(map(_parse_remote_host, resource.sections("connection")))
    return hosts


def connection_hosts(connection: Statement) -> tuple[str, ...]:
    """Return the host names in a connection or mesh, and the addresses of floating hosts."""
    names = {entry.first_argument() for entry in _path_entries(connection, "host")}
    names |= {name for entry in _path_entries(connection, "hosts") for name in entry.arguments}
    for entry in _path_entries(connection, "address"):
        address, port = _parse_endpoint(entry, entry.arguments)
        names.add(HostConfig(names=(), address=address, port=port).endpoint)
    return tuple(sorted(names))


def peer_node_id(connection: Statement) -> int | None:
    setting = connection.setting("_peer_node_id")
    return _number(setting) if setting else None


def _path_entries(connection: Statement, keyword: str) -> list[Statement]:
    paths = (connection, *connection.sections("path"))
    return [entry for path in paths for entry in path.children if entry.keyword == keyword]


def _parse_remote_host(connection: Statement) -> HostConfig:
    """Return what the format of `drbdsetup show` says about the peer of a connection."""
    endpoints = (_parse_endpoint(entry, entry.arguments) for entry in _path_entries(connection, "_remote_host"))
    address, port = next(endpoints, ("", None))
    if not address:
        raise InvalidStatement(connection, _("The setting “{name}” is missing.").format(name="_remote_host"))
    names = tuple(name.first_argument() for net in connection.sections("net") if (name := net.setting("_name")))
    return HostConfig(names, address, port, node_id=peer_node_id(connection))


def _parse_host(
    section: Statement, resource: Statement, known: Mapping[str, ResourceConfig], hostname: str
) -> HostConfig:
    name = hostname if section.keyword == THIS_HOST else section.first_argument()
    names = () if section.keyword == "floating" else (name, *section.arguments[1:])
    lower = None
    if section.keyword == "stacked-on-top-of":
        if name not in known:
            raise InvalidStatement(section, _("The resource named in “stacked-on-top-of” is not defined."))
        lower = known[name]
        names = tuple(lower_name for host in lower.hosts for lower_name in host.names)
    node_id = section.setting("node-id")
    address, port = next(_endpoints(section, resource), ("", None))
    if not address and node_id is None:
        raise InvalidStatement(section, _("The setting “{name}” is missing.").format(name="address"))
    numbers = {_number(volume) for parent in (section, resource) for volume in parent.sections("volume")}
    return HostConfig(
        names=names,
        address=address,
        port=port,
        node_id=_number(node_id) if node_id else None,
        volumes=tuple(_parse_volume(number, section, resource, lower) for number in sorted(numbers or {0})),
        stacked_on=lower.name if lower else "",
    )


def _endpoints(host: Statement, resource: Statement) -> Iterator[tuple[str, int]]:
    """Yield the host's addresses: its own, then those in the `connection` sections of DRBD 9."""
    own = host if host.keyword == "floating" else host.setting("address")
    if own:
        yield _parse_endpoint(own, own.arguments)
    for connection in resource.sections("connection"):
        if host.keyword == THIS_HOST:
            yield from (_parse_endpoint(entry, entry.arguments) for entry in _path_entries(connection, THIS_HOST))
            continue
        names = (host.first_argument(), host.first_argument().partition(".")[0])
        for entry in _path_entries(connection, "host"):
            if entry.arguments[1:2] == ["address"] and entry.arguments[0] in names:
                yield _parse_endpoint(entry, entry.arguments[2:])


def _parse_endpoint(statement: Statement, words: Sequence[str]) -> tuple[str, int]:
    error = InvalidStatement(statement, _("Expected an IP address and a port, such as 10.0.0.1:7788."))
    match = _ENDPOINT.fullmatch(" ".join(words).partition(" via ")[0])
    if match is None or int(match["port"]) > 65535:
        raise error
    try:
        return str(ip_address(match["address"])), int(match["port"])
    except ValueError:
        raise error from None


def _parse_volume(number: int, host: Statement, resource: Statement, lower: ResourceConfig | None) -> VolumeConfig:
    scopes: list[Statement] = []  # The most specific one first
    for parent in (host, resource):
        scopes += [volume for volume in parent.sections("volume") if _number(volume) == number]
        scopes.append(parent)

    def require(*keywords: str) -> Statement:
        for scope in scopes:
            if setting := scope.setting(*keywords):
                return setting
        raise InvalidStatement(host, _("The setting “{name}” is missing.").format(name=keywords[0]))

    device, minor = _parse_device(require("device"))
    if lower and (lower_volume := lower.hosts[0].volume(number)):
        return VolumeConfig(number, minor, device, disk=lower_volume.device, meta_disk="internal")
    disk = _path(require("disk"))
    if disk == "none":
        settings = (scope.setting("tiebreaker") for scope in scopes)
        is_tiebreaker = next((setting.first_argument() != "no" for setting in settings if setting), True)
        return VolumeConfig(number, minor, device, disk="", meta_disk="", is_tiebreaker=is_tiebreaker)
    if host.setting("node-id") and not any(scope.setting(*_METADATA_KEYWORDS) for scope in scopes):
        return VolumeConfig(number, minor, device, disk, meta_disk="internal")  # Only DRBD 9 has this default.
    return VolumeConfig(number, minor, device, disk, meta_disk=_path(require(*_METADATA_KEYWORDS)))


def _parse_device(statement: Statement) -> tuple[str, int]:
    match = _DEVICE.fullmatch(" ".join(statement.arguments))
    if match is None or not (minor := match["minor"] or match["suffix"]):
        raise InvalidStatement(statement, _("Expected a device such as /dev/drbd0, or “minor 0”."))
    return match["path"] or f"/dev/drbd{minor}", int(minor)


def _path(statement: Statement) -> str:
    """Return the path of a disk, with the index that external metadata may have."""
    index = "".join(statement.arguments[1:])
    if not re.fullmatch(r"[\[\]\d]*", index):
        raise InvalidStatement(statement, _("A semicolon is missing."))
    return statement.first_argument() + index


def _number(statement: Statement) -> int:
    if not re.fullmatch(r"\d{1,7}", " ".join(statement.arguments)):
        raise InvalidStatement(statement, _("Expected a number."))
    return int(statement.first_argument())
