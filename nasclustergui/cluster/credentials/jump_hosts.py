"""The hosts on the way to the nodes, which may depend on the old key."""

import re
from collections.abc import Iterator
from pathlib import Path

from nasclustergui.cluster.credentials.workstation import with_key_files
from nasclustergui.remote.ssh.host_keys import SSH_PORT, host_token
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.remote.ssh.route import Hop, SshConfig

_PLACEHOLDER_KEY = "new-key"


def jump_host_names(nodes: SshNodes) -> tuple[str, ...]:
    routes = [nodes.route(name) for name in nodes]
    names = [hop.host for route in routes for hop in route.hops[:-1]]
    if any(route.hops[0].proxy_command for route in routes):
        names.append("ProxyCommand")
    return tuple(dict.fromkeys(names))


def stranded_jump_nodes(nodes: SshNodes) -> Iterator[str]:
    """Yield the nodes that are also jump hosts, but with another user or with keys that the profile does not set."""
    profile = with_key_files(nodes.profile, lambda _files: (_PLACEHOLDER_KEY,))
    config = SshConfig(profile.ssh)
    routes = {node.name: config.route(node) for node in profile.nodes}
    jumps = {hop: _host_keys(nodes, hop) for route in routes.values() for hop in route.hops[:-1]}
    for name, route in routes.items():
        target = route.target
        as_jump_host = (hop for hop, keys in jumps.items() if keys & _host_keys(nodes, target))
        lacks_key = any(
            hop.user != target.user or Path(_PLACEHOLDER_KEY) not in hop.identity_files for hop in as_jump_host
        )
        proxy_commands = " ".join(other.hops[0].proxy_command for other in routes.values() if other is not route)
        if lacks_key or {target.host, target.alias} & set(re.findall(r"[^\s@]+", proxy_commands)):
            yield name


def _host_keys(nodes: SshNodes, hop: Hop) -> set[bytes]:
    """A machine is recognised by its host key, since it may have several addresses."""
    name = host_token(hop.known_hosts_name, SSH_PORT if hop.has_host_key_alias else hop.port)
    return {entry.key for entry in nodes.host_keys(hop).entries() if not entry.marker and entry.matches(name)}
