"""Formats the route to a host for JSON output, the terminal and the connection test."""

import os
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import join_host_port
from nasclustergui.remote.ssh.route import Hop, Route


def route_data(route: Route) -> dict[str, Any]:
    return {"hops": [_hop_data(hop) for hop in route.hops], "known_hosts": [str(path) for path in route.known_hosts]}


def _hop_data(hop: Hop) -> dict[str, Any]:
    return {
        "host": hop.host,
        "port": hop.port,
        "user": hop.user,
        "known_as": hop.known_hosts_name,
        "identity_files": [str(path) for path in hop.identity_files],
        "identities_only": hop.identities_only,
    }


def route_lines(route: Route) -> tuple[str, ...]:
    """Return one line per hop, omitting defaults, followed by the known_hosts files and any notes."""
    known_hosts = _("host keys: {files}").format(files=_files(route.known_hosts))
    return (*(_hop_line(hop) for hop in route.hops), known_hosts, *route.config_warnings)


def _hop_line(hop: Hop) -> str:
    parts = [f"{hop.user}@{join_host_port(hop.host, hop.port)}"]
    if hop.known_hosts_name != hop.host:
        parts.append(_("host key alias {name}").format(name=hop.known_hosts_name))
    if hop.has_explicit_keys and hop.identity_files:
        template = _("only with {keys}") if hop.identities_only else _("with {keys}")
        parts.append(template.format(keys=_files(hop.identity_files)))
    if hop.proxy_command:
        parts.append(_("through the ProxyCommand {command}").format(command=hop.proxy_command))
    return ", ".join(parts)


def _files(paths: Iterable[Path]) -> str:
    home = os.path.expanduser("~") + os.sep
    names = (str(path) for path in paths)
    return ", ".join(f"~{os.sep}{name.removeprefix(home)}" if name.startswith(home) else name for name in names)
