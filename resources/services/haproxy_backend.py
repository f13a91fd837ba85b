"""Makes the servers of one HAProxy backend match a service's instances, through the runtime API.

A server is taken out by its health state, so that the states "drain" and "maint" remain the administrator's.

Written by NAS Cluster GUI; changes are lost at its next update.
"""

from __future__ import annotations

import csv
import socket
import subprocess
from collections.abc import Mapping
from pathlib import Path
from typing import NamedTuple

ADDED_PREFIX = "discovered-"
SOCKET_TIMEOUT = 3.0
# Flags in the output of `show servers state`
ADMIN_MAINT = 0x01
ADMIN_DRAIN = 0x08
ADMIN_ANY_MAINT = 0x63
CHECK_CONFIGURED = 0x02
CHECK_ENABLED = 0x04

Endpoint = tuple[str, int]


class HaproxyError(Exception):
    """HAProxy does not respond, or has refused a command."""


class Server(NamedTuple):
    name: str
    endpoint: Endpoint
    is_up: bool
    admin_flags: int
    check_flags: int

    @property
    def is_added(self) -> bool:
        return self.name.startswith(ADDED_PREFIX)

    @property
    def admin_state(self) -> str:
        if self.admin_flags & ADMIN_MAINT:
            return "maint"
        return "drain" if self.admin_flags & ADMIN_DRAIN else "ready"


class RuntimeApi:
    def __init__(self) -> None:
        self._address = ""

    def send(self, *commands: str) -> str:
        try:
            with self._connect() as connection, connection.makefile(errors="replace") as response:
                connection.sendall(f"{';'.join(commands)}\n".encode())
                return response.read().strip()
        except (OSError, ValueError) as error:
            self._address = ""
            raise HaproxyError(f"stats socket: {error}") from error

    def _connect(self) -> socket.socket:
        if not self._address:
            script = Path(__file__).with_name("find_socket.pl")
            self._address = subprocess.run(("perl", script), capture_output=True, text=True, check=False).stdout
        family, _at, address = self._address.rpartition("@")
        if family == "abns":
            address = f"\0{address}".ljust(108, "\0")
        elif ":" in address and not address.startswith("/"):
            host, _colon, port = address.rpartition(":")
            return socket.create_connection((host.strip("[]*") or "127.0.0.1", int(port)), SOCKET_TIMEOUT)
        connection = socket.socket(socket.AF_UNIX)
        connection.settimeout(SOCKET_TIMEOUT)
        connection.connect(address or "/run/haproxy/admin.sock")
        return connection


class Backend:
    """`server_options` are those of added servers. In them, %NAME% stands for the server's name."""

    def __init__(self, name: str, server_options: str) -> None:
        self._name = name
        self._server_options = server_options
        self._api = RuntimeApi()
        self._admin_states: dict[str, str] = {}  # Of the added servers, which a reload discards
        self._being_deleted: set[str] = set()

    def synchronise(self, instances: Mapping[Endpoint, bool]) -> list[str]:
        """Apply whether each instance is healthy, and return the servers that are taken out. Raises HaproxyError."""
        servers = self._servers()
        healthy = {endpoint for endpoint, is_healthy in instances.items() if is_healthy}
        missing = healthy - {server.endpoint for server in servers}
        refusals = [refusal for endpoint in sorted(missing) if (refusal := self._add(endpoint))]
        if refusals and len(refusals) == len(healthy):
            raise HaproxyError(refusals[0])  # Taking the other servers out would leave none.
        for server in servers:
            if server.is_added and server.endpoint not in instances:
                self._delete(server)
            elif server.name in self._being_deleted:
                self._being_deleted.remove(server.name)
                self._restore_admin_state(server.name)
            else:
                self._admin_states[server.name] = server.admin_state
                self._set_health(server, is_healthy=server.endpoint in healthy)
        if refusals:
            raise HaproxyError(refusals[0])
        return [server.name for server in servers if server.endpoint not in healthy]

    def release(self) -> None:
        """Return to the servers of the configuration file."""
        for server in sorted(self._servers(), key=lambda server: server.is_added):
            if server.is_added:
                self._delete(server)
            else:
                self._set_health(server, is_healthy=True)

    def _servers(self) -> list[Server]:
        response = self._api.send(f"show servers state {self._name}")
        _version, marker, table = response.partition("\n# ")
        if not marker:
            raise HaproxyError(response)
        return [
            Server(
                name=row["srv_name"],
                endpoint=(row["srv_addr"], int(row["srv_port"])),
                is_up=row["srv_op_state"] != "0",
                admin_flags=int(row["srv_admin_state"]),
                check_flags=int(row["srv_check_state"]),
            )
            for row in csv.DictReader(table.splitlines(), delimiter=" ")
        ]

    def _add(self, endpoint: Endpoint) -> str:
        """Add a server. Return why HAProxy refused, or ""."""
        ip, port = endpoint
        name = f"{ADDED_PREFIX}{ip}-{port}"
        address = f"[{ip}]:{port}" if ":" in ip else f"{ip}:{port}"
        options = self._server_options.replace("%NAME%", name)
        response = self._api.send(f"add server {self._name}/{name} {address} {options}")
        if "New server registered" not in response:
            return f"{address}: {' '.join(response.split())[:300]}"
        self._being_deleted.discard(name)
        self._restore_admin_state(name)
        return ""

    def _restore_admin_state(self, name: str) -> None:
        self._change(f"set server {self._name}/{name} state {self._admin_states.get(name, 'ready')}")

    def _delete(self, server: Server) -> None:
        """HAProxy refuses the deletion until the server's last connection has closed."""
        path = f"{self._name}/{server.name}"
        self._being_deleted.add(server.name)
        self._api.send(f"set server {path} state maint", f"del server {path}")

    def _set_health(self, server: Server, is_healthy: bool) -> None:
        path = f"{self._name}/{server.name}"
        if not is_healthy:
            if server.check_flags & CHECK_ENABLED:
                self._change(f"disable health {path}")
            if server.is_up:
                self._change(f"set server {path} health down")
        elif server.check_flags & CHECK_CONFIGURED:
            if not server.check_flags & CHECK_ENABLED:
                self._change(f"enable health {path}")  # It is up again once HAProxy's own checks pass.
        elif not server.is_up and not server.admin_flags & ADMIN_ANY_MAINT:
            self._change(f"set server {path} health up")

    def _change(self, command: str) -> None:
        if response := self._api.send(command):
            raise HaproxyError(f"{command}: {response}")
