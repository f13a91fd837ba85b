"""Read what could collide with K3s on a machine, and the token with which agents join."""

from __future__ import annotations

import secrets
from dataclasses import replace
from functools import cache

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.remote.node import Node, run_checked
from nasclustergui.subsystems.k3s.hosts.model import K3sHost
from nasclustergui.subsystems.k3s.hosts.read import read_host
from nasclustergui.subsystems.k3s.install.model import AGENT_TOKEN_FILE, InstallTarget

_PORTS_AND_ROUTES = """sockets=$(ss -Hltn) && routes=$(ip -4 route) || exit
echo "$sockets" | awk '{ print "@socket", $4 }'
echo "$routes" | awk '/^[0-9]/ && !/ dev (cni0|flannel)/ { print "@route", $1 }'
echo @end"""
_PRINT_FIRST_FILE = 'for file; do [ ! -s "$file" ] || exec cat -- "$file"; done'


def read_target(node: Node, address: str, job: Job) -> InstallTarget:
    tags = require_tagged_lines(node.name, node.run(shell(_PORTS_AND_ROUTES).as_side_effect_free(), job))
    ports = frozenset(int(socket.rpartition(":")[2]) for socket in tags.get("socket", ()) if socket)
    return InstallTarget(read_host(node, job), address, ports, routed_networks=tuple(tags.get("route", ())))


def read_agent_token(node: Node, server: K3sHost, cluster: str, job: Job) -> Secret:
    """Return the token of a running server or of an interrupted installation, or else a new one."""
    files = [f"{server.data_dir}/server/{name}" for name in ("agent-token", "token")] if server.is_running else []
    command = replace(shell(_PRINT_FIRST_FILE, *files, AGENT_TOKEN_FILE), include_in_recording=False)
    if token := run_checked(node, command, job).stdout.strip():
        return Secret(token)
    if server.is_running:
        raise InvalidInput(_("{file} on {node} is missing or empty.").format(file=files[-1], node=node.name))
    return Secret(_new_token(cluster))


@cache
def _new_token(cluster: str) -> str:
    """Return a random token, which stays the same when the cluster's plan is rebuilt."""
    return secrets.token_hex(32)
