"""Collect the options of a section under the names that DRBD 8.4 and 9 use."""

import re

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.drbd.config.hosts import HOST_KEYWORDS, connection_hosts, peer_node_id
from nasclustergui.subsystems.drbd.config.model import ConnectionConfig
from nasclustergui.subsystems.drbd.config.syntax import InvalidStatement, Statement

_OPTION_SECTIONS = ("net", "disk", "options", "startup", "handlers", "syncer")
_CONNECTION_SECTIONS = ("connection", "connection-mesh")
_NESTED_SECTIONS = (*HOST_KEYWORDS, "volume", *_CONNECTION_SECTIONS)
_OTHER_KEYWORDS = (
    *("address", "alternate-link-address", "device", "disk", "meta-disk", "flexible-meta-disk", "node-id"),
    *("host", "hosts", "path", "proxy", "template-file", "tiebreaker"),
    *("_remote_host", "_peer_node_id", "_cstate", "_is_standalone"),
)
# The options that are valid without a value
_SWITCH = re.compile(
    r"(no|allow|always|use|disable|disk|md|al|auto|discard|csums|tcp|wait|stacked|load-balance)-[a-z-]+|tls|bitmap"
    r"|peer-tiebreaker|resync-without-replication|drbd8-api-compatibility"
)
# DRBD 8.3 had a `syncer` section. Its other options moved to `disk` under the same name.
_SYNCER_OPTIONS = {
    "rate": "disk.resync-rate",
    "after": "disk.resync-after",
    "verify-alg": "net.verify-alg",
    "csums-alg": "net.csums-alg",
    "use-rle": "net.use-rle",
    "cpu-mask": "options.cpu-mask",
    "on-no-data-accessible": "options.on-no-data-accessible",
}


def collect_options(section: Statement) -> dict[str, str]:
    """Return the options, including shared secrets in plain text. Raises InvalidStatement."""
    options: dict[str, str] = {}
    for child in section.children:
        if child.keyword == "protocol":
            options.update([_parse_option("net", child)])
        elif child.is_section and child.keyword in _OPTION_SECTIONS:
            supported = (option for option in child.children if option.keyword != "_unknown")
            options.update(_parse_option(child.keyword, option) for option in supported)
        elif child.keyword in _NESTED_SECTIONS:
            hosts = connection_hosts(child) if child.keyword in _CONNECTION_SECTIONS else ()
            prefix = " ".join([child.keyword, *child.arguments, *hosts])
            options |= {f"{prefix}.{name}": value for name, value in collect_options(child).items()}
        elif child.keyword not in _OTHER_KEYWORDS:
            raise InvalidStatement(child, _("This keyword is not valid here."))
    return options


def parse_connections(resource: Statement) -> tuple[ConnectionConfig, ...]:
    """Return the resource's connections, including shared secrets in plain text. Raises InvalidStatement."""
    return tuple(
        ConnectionConfig(connection_hosts(section), collect_options(section), peer_node_id(section))
        for section in resource.sections(*_CONNECTION_SECTIONS)
    )


def _parse_option(section: str, option: Statement) -> tuple[str, str]:
    # Without a semicolon, the next line becomes part of the value, and that line may hold the secret.
    if len(option.arguments) > 1:
        raise InvalidStatement(option, _("A semicolon is missing."))
    if not option.arguments and not _SWITCH.fullmatch(option.keyword):  # It may be a stray secret.
        raise InvalidStatement(option, _("A name or value is missing."))
    name = option.keyword
    value = option.arguments[0] if option.arguments else "yes"
    if name == "protocol" and value.upper() not in ("A", "B", "C"):
        raise InvalidStatement(option, _("The protocol must be A, B or C."))
    if name.startswith("no-") and not option.arguments:
        name = name.removeprefix("no-")
        value = "no"
    if section == "syncer":
        return _SYNCER_OPTIONS.get(name, f"disk.{name}"), value
    return f"{section}.{name}", value
