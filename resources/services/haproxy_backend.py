"""Makes the servers of one HAProxy backend match a service's instances, through the runtime API.

A server is taken out by its health state, so that the states "drain" and "maint" remain the administrator's.

Written by NAS Cluster GUI; changes are lost at its next update.
"""

from __future__ import annotations

import csv
import json
import socket
from collections.abc import Mapping
from pathlib import Path
from typing import NamedTuple

from nascluster_node.commands import run_command
from nascluster_node.files import write_json

ADDED_PREFIX = "discovered-"
SOCKET_TIMEOUT = 3.0
# Flags in the output of `show servers state`
ADMIN_MAINT = 0x01
ADMIN_DRAIN = 0x08
ADMIN_ANY_MAINT = 0x63
CHECK_CONFIGURED = 0x02
CHECK_ENABLED = 0x04
PASSED_RESULTS = ("3", "4")

Endpoint = tuple[str, int]


class HaproxyError(Exception):
    """HAProxy does not respond, or has refused a command."""


class Server(NamedTuple):
    name: str
    endpoint: Endpoint
    is_up: bool
    admin_flags: int
    check_flags: Mapping[str, int]  # Of the checks "health" and "agent"
    has_passed_check: bool

    @property
    def has_health_check(self) -> bool:
        return bool(self.check_flags["health"] & CHECK_CONFIGURED)

    @property
    def is_confirmed_up(self) -> bool:
        """HAProxy also calls a server up that it has not checked yet."""
        return self.is_up and (self.has_passed_check or not self.has_health_check)

    @property
    def is_added(self) -> bool:
        return self.name.startswith(ADDED_PREFIX)

    @property
    def admin_state(self) -> str:
        if self.admin_flags & ADMIN_MAINT:
            return "maint"
        return "drain" if self.admin_flags & ADMIN_DRAIN else "ready"


class RuntimeApi:
    """Without an address, the stats socket is looked up in HAProxy's configuration."""

    def __init__(self, address: str = "") -> None:
        self._given_address = address
        self._address = address

    def send(self, *commands: str) -> str:
        try:
            with self._connect() as connection, connection.makefile(errors="replace") as response:
                connection.sendall(f"{';'.join(commands)}\n".encode())
                return response.read().strip()
        except (OSError, ValueError) as error:
            self._address = self._given_address
            raise HaproxyError(f"stats socket: {error}") from error

    def _connect(self) -> socket.socket:
        if not self._address:
            script = Path(__file__).with_name("find_socket.pl")
            self._address = run_command("perl", script, check=False).text
        family, _at, address = self._address.rpartition("@")
        if family == "abns":
            address = f"\0{address}".ljust(108, "\0")
        elif ":" in address and not address.startswith("/"):
            host, _colon, port = address.rpartition(":")
            return socket.create_connection((host.strip("[]*") or "127.0.0.1", int(port)), SOCKET_TIMEOUT)
        connection = socket.socket(socket.AF_UNIX)
        connection.settimeout(SOCKET_TIMEOUT)
        try:
            connection.connect(address or "/run/haproxy/admin.sock")
        except OSError:
            connection.close()
            raise
        return connection


class AddedServers:
    """What HAProxy does not remember about added servers. It is kept in a file, for the follower's next start.

    Attributes:
        admin_states: The state that the administrator has set, which a reload discards.
        being_deleted: Those that are in maintenance only because they still have connections.
    """

    def __init__(self, file: Path) -> None:
        self._file = file
        self._saved = json.loads(file.read_text()) if file.exists() else {"admin_states": {}, "being_deleted": []}
        self.admin_states: dict[str, str] = dict(self._saved["admin_states"])
        self.being_deleted: set[str] = set(self._saved["being_deleted"])

    def save(self) -> None:
        self.admin_states = {name: state for name, state in self.admin_states.items() if state != "ready"}
        data = {"admin_states": dict(self.admin_states), "being_deleted": sorted(self.being_deleted)}
        if data != self._saved:
            write_json(self._file, data)
            self._saved = data


class Backend:
    """`server_options` are those of added servers. In them, %NAME% stands for the server's name.

    Attributes:
        has_taken_over: Whether HAProxy has had a healthy instance up. Until then no server is taken out, so that
            following the wrong service, or one with a wrong check or address, does not cut off the clients.
    """

    def __init__(self, name: str, server_options: str, api: RuntimeApi, added: AddedServers) -> None:
        self._name = name
        self._server_options = server_options
        self._api = api
        self._added = added
        self.has_taken_over = False

    def synchronise(self, instances: Mapping[Endpoint, bool]) -> list[str]:
        """Apply whether each instance is healthy, and return the servers that are taken out. Raises HaproxyError."""
        servers = self._servers()
        healthy = {endpoint for endpoint, is_healthy in instances.items() if is_healthy}
        missing = healthy - {server.endpoint for server in servers}
        self._added.being_deleted &= {server.name for server in servers}
        refusals = [refusal for endpoint in sorted(missing) if (refusal := self._add(endpoint))]
        if refusals and len(refusals) == len(healthy):
            raise HaproxyError(refusals[0])  # Taking the other servers out would leave none.
        if any(server.is_confirmed_up and server.endpoint in healthy for server in servers):
            self.has_taken_over = True
        if not self.has_taken_over:
            servers = [server for server in servers if server.endpoint in healthy]
        for server in servers:
            self._update(server, instances)
        self._added.save()
        if refusals:
            raise HaproxyError(refusals[0])
        return [server.name for server in servers if server.endpoint not in healthy]

    def release(self) -> None:
        """Return to the servers of the configuration file, which are put back first."""
        for server in sorted(self._servers(), key=lambda server: server.is_added):
            if server.is_added:
                self._delete(server)
            else:
                self._put_back(server)

    def _update(self, server: Server, instances: Mapping[Endpoint, bool]) -> None:
        is_healthy = instances.get(server.endpoint, False)
        is_being_deleted = server.name in self._added.being_deleted
        if is_being_deleted and is_healthy:
            self._restore_admin_state(server.name)
            self._added.being_deleted.remove(server.name)
            return
        if is_being_deleted or (server.is_added and server.endpoint not in instances):
            self._delete(server)
            return
        if server.is_added:
            self._added.admin_states[server.name] = server.admin_state
        if is_healthy:
            self._put_back(server)
        else:
            self._take_out(server)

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
                check_flags={"health": int(row["srv_check_state"]), "agent": int(row["srv_agent_state"])},
                has_passed_check=row["srv_check_result"] in PASSED_RESULTS,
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
        self._restore_admin_state(name)
        return ""

    def _restore_admin_state(self, name: str) -> None:
        self._change(f"set server {self._name}/{name} state {self._added.admin_states.get(name, 'ready')}")

    def _delete(self, server: Server) -> None:
        """HAProxy refuses the deletion until the server's last connection has closed."""
        path = f"{self._name}/{server.name}"
        self._added.being_deleted.add(server.name)
        self._added.save()
        self._api.send(f"set server {path} state maint", f"del server {path}")

    def _take_out(self, server: Server) -> None:
        path = f"{self._name}/{server.name}"
        for check, flags in server.check_flags.items():
            if flags & CHECK_ENABLED:  # It would mark the server as up again.
                self._change(f"disable {check} {path}")
        if server.is_up:
            self._change(f"set server {path} health down")

    def _put_back(self, server: Server) -> None:
        """A server that has checks is up again once they pass."""
        path = f"{self._name}/{server.name}"
        checks = {check: flags for check, flags in server.check_flags.items() if flags & CHECK_CONFIGURED}
        disabled = [check for check, flags in checks.items() if not flags & CHECK_ENABLED]
        is_left_to_checks = server.has_health_check or (checks and not disabled)
        if not is_left_to_checks and not server.is_up and not server.admin_flags & ADMIN_ANY_MAINT:
            self._change(f"set server {path} health up")
        for check in disabled:
            self._change(f"enable {check} {path}")

    def _change(self, command: str) -> None:
        if response := self._api.send(command):
            raise HaproxyError(f"{command}: {response}")
