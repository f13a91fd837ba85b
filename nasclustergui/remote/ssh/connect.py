"""Establishes an SSH connection: TCP, jump hosts, handshake, host key check and login."""

import errno
import logging
import re
import socket
import threading
import time
from collections.abc import Callable
from pathlib import Path

import paramiko
from paramiko.ssh_exception import IncompatiblePeer

from nasclustergui.core.errors import (
    HostKeyChanged,
    HostKeyUnknown,
    InvalidInput,
    NasError,
    NodeError,
    Unreachable,
    Unresponsive,
)
from nasclustergui.core.i18n import _
from nasclustergui.core.os_errors import os_error_text
from nasclustergui.core.profile import NodeProfile
from nasclustergui.core.threads import Deadline, DeadlineExceeded
from nasclustergui.core.units import format_duration
from nasclustergui.remote.ssh.auth import Authenticator
from nasclustergui.remote.ssh.channel import ChannelRefused, open_channel
from nasclustergui.remote.ssh.host_keys import SYSTEM_KNOWN_HOSTS, HostKeys, key_changed_error
from nasclustergui.remote.ssh.proxy_command import ProxyCommand
from nasclustergui.remote.ssh.route import Hop, SshConfig
from nasclustergui.remote.ssh.transport import SshChannel, SshTransport

TCP_TIMEOUT = 8.0
# What sshd sends instead of its version banner.
_BLOCKED_NOTICES = ("Not allowed at this time", "Exceeded MaxStartups")
HANDSHAKE_TIMEOUT = 10.0
LOGIN_TIMEOUT = 20.0
USER_KNOWN_HOSTS = Path("~/.ssh/known_hosts")
KEY_CHANGED = re.compile(  # OpenSSH's message.
    r"Offending \S+ key in (?P<file>[^\r\n]+):(?P<line>\d+).*Host key for (?P<host>\S+) has changed", re.DOTALL
)

# Every failure reaches us as an exception, and paramiko would log it again with a traceback.
if logging.getLogger("paramiko").level == logging.NOTSET:
    logging.getLogger("paramiko").setLevel(logging.CRITICAL)

# Gets the verified connection to a node, and returns the settings with which to log in.
BeforeLogin = Callable[[SshTransport, Hop], Hop]


class Connector:
    """Connects to the nodes of a profile. Thread-safe; `connect` blocks."""

    def __init__(self, config: SshConfig, login: Authenticator, own_known_hosts: Path) -> None:
        self._config = config
        self._authenticator = login
        configured = config.defaults.known_hosts
        # The profile's known_hosts file.
        self._profile_known_hosts = Path(configured).expanduser() if configured else None
        # Where the keys that the user accepts are stored.
        self._accepted = HostKeys((), self._profile_known_hosts or own_known_hosts)
        self._lock = threading.Lock()
        self._host_keys: dict[tuple[Path, ...], HostKeys] = {}
        self._jumps: dict[tuple[Hop, ...], _JumpConnection] = {}
        # Nodes that accepted the TCP connection and are in the handshake.
        self._handshakes: dict[str, tuple[Hop, SshTransport]] = {}

    def host_keys(self, hop: Hop) -> HostKeys:
        """Return the known host keys for a hop. Each jump host can have its own known_hosts files."""
        files = (
            (self._profile_known_hosts,)
            if self._profile_known_hosts
            else (*(hop.known_hosts or (USER_KNOWN_HOSTS.expanduser(),)), SYSTEM_KNOWN_HOSTS)
        )
        with self._lock:
            if files not in self._host_keys:
                self._host_keys[files] = HostKeys(files, self._accepted.writable_file)
            return self._host_keys[files]

    def accept_host_key(self, error: HostKeyUnknown) -> None:
        """Store the host key of a node or jump host that the user has accepted."""
        self._accepted.accept(error)

    def replace_host_key(self, error: HostKeyChanged) -> None:
        self._accepted.replace(error)

    def connect(self, node: NodeProfile, before_login: BeforeLogin | None = None) -> SshTransport:
        """Return an authenticated connection. Raises NodeError."""
        route = self._config.route(node)
        try:
            return self._connect_hops(node.name, route.hops, self._handshakes, before_login)
        except Unreachable as error:
            if route.config_warnings:  # The notes are the likely cause.
                error.hint = " ".join(f"{note.rstrip('.')}." for note in route.config_warnings)
            raise
        finally:
            self._handshakes.pop(node.name, None)

    def diagnose_pending(self, node: NodeProfile) -> Unreachable | None:
        """Explain why a node is still not connected: it is unreachable, or it hangs.

        Return None if that cannot be said, because its SSH server is responding or its jump host is not connected.
        """
        jumps = self._config.route(node).hops[:-1]
        jump = self._jumps.get(jumps)
        if jumps and (jump is None or not jump.connected):
            return None
        hop, transport = self._handshakes.get(node.name, (None, None))
        if hop is None or transport is None or isinstance(transport.sock, ProxyCommand):
            return Unreachable(node.name, _("unreachable, while other nodes are online"))
        return None if transport.remote_version else Unresponsive(node.name, f"{hop.host}:{hop.port}")

    def _connect_hops(
        self,
        node: str,
        hops: tuple[Hop, ...],
        handshakes: dict[str, tuple[Hop, SshTransport]] | None = None,
        before_login: BeforeLogin | None = None,
    ) -> SshTransport:
        """Connect to the last hop.

        `handshakes` tracks the attempt. It is given for the node, but not for jump hosts.
        """
        *jumps, hop = hops
        sock = self._open_through_jump(node, tuple(jumps), hop) if jumps else open_socket(node, hop)
        transport = SshTransport(sock)
        if handshakes is not None:
            handshakes[node] = hop, transport
        try:
            handshake(transport, node, hop, self.host_keys(hop), is_target=handshakes is not None)
            transport.auth_timeout = LOGIN_TIMEOUT
            self._authenticator.log_in(transport, node, before_login(transport, hop) if before_login else hop)
        except BaseException:
            transport.drop()
            raise
        return transport

    def _open_through_jump(self, node: str, jumps: tuple[Hop, ...], hop: Hop) -> SshChannel:
        """Open a TCP connection from the last jump host, whose connection is shared by all nodes behind it."""
        with self._lock:
            jump = self._jumps.setdefault(jumps, _JumpConnection())
        try:
            transport = jump.get(lambda: self._connect_hops(node, jumps))
        except NodeError as error:
            raise error.via_jump_host(node, jumps[-1].host).with_traceback(None) from error
        try:
            with Deadline(TCP_TIMEOUT) as deadline:
                channel = open_channel(transport, "direct-tcpip", (hop.host, hop.port, "127.0.0.1", 0), deadline)
                channel.set_wakeup_event(threading.Event())
                return channel
        except DeadlineExceeded as error:
            transport.drop()
            raise Unreachable(node, _("no response through the jump host {jump}").format(jump=jumps[-1])) from error
        except ChannelRefused as error:
            message = _("the jump host {jump} cannot reach {host}").format(
                jump=jumps[-1], host=f"{hop.host}:{hop.port}"
            )
            hint = _("Check that the node is powered on and that the jump host allows TCP forwarding.")
            raise Unreachable(node, message, hint=hint, details=str(error)) from error
        except (paramiko.SSHException, EOFError, OSError) as error:
            raise Unreachable(
                node, _("the connection to the jump host {jump} was lost").format(jump=jumps[-1])
            ) from error

    def close(self) -> None:
        with self._lock:
            jumps = tuple(self._jumps.values())
        for jump in jumps:
            jump.drop()


class _JumpConnection:
    """A shared connection to a jump host, reopened when needed.

    Threads that waited for a failed attempt fail with it.
    """

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._transport: SshTransport | None = None
        self._last_failure: tuple[float, NodeError] | None = None

    def get(self, connect: Callable[[], SshTransport]) -> SshTransport:
        requested_at = time.monotonic()
        with self._lock:
            if self._last_failure is not None and self._last_failure[0] > requested_at:
                raise self._last_failure[1]
            if self._transport is None or not self._transport.is_active():
                try:
                    self._transport = connect()
                except NodeError as error:
                    self._last_failure = time.monotonic(), error
                    raise
            return self._transport

    @property
    def connected(self) -> bool:
        transport = self._transport
        return transport is not None and transport.is_active()

    def drop(self) -> None:
        transport = self._transport
        if transport is not None:
            transport.drop()


def open_socket(node: str, hop: Hop) -> socket.socket:
    """Open a socket to the host, through its ProxyCommand or by TCP. Raises Unreachable."""
    if not hop.proxy_command:
        return dial(node, hop)
    try:
        return ProxyCommand(hop.proxy_command)
    except OSError as error:
        message = _("the ProxyCommand for {host} cannot be started ({reason})")
        raise _proxy_error(node, hop, message, os_error_text(error)) from error


def dial(node: str, hop: Hop) -> socket.socket:
    """Connect to the first of the host's addresses that responds. Raises Unreachable."""
    try:
        addresses = socket.getaddrinfo(hop.host, hop.port, type=socket.SOCK_STREAM)
    except (OSError, UnicodeError) as error:
        message = _("the host name {host} cannot be resolved").format(host=hop.host)
        hint = _("Check the spelling in the cluster's profile and in your ssh_config, and check DNS.")
        raise Unreachable(node, message, hint=hint, details=str(error)) from error
    end = time.monotonic() + TCP_TIMEOUT
    failure: OSError = TimeoutError()
    for index, (family, kind, protocol, _name, address) in enumerate(addresses):
        sock = socket.socket(family, kind, protocol)
        try:
            sock.settimeout(max(0.1, (end - time.monotonic()) / (len(addresses) - index)))
            sock.connect(address)
            sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            return sock
        except OSError as error:
            sock.close()
            failure = error
    raise _tcp_error(node, hop, failure) from failure


def _tcp_error(node: str, hop: Hop, error: OSError) -> Unreachable:
    address = f"{hop.host}:{hop.port}"
    hint = ""
    if isinstance(error, TimeoutError):
        message = _("no response from {address} within {time}").format(
            address=address, time=format_duration(TCP_TIMEOUT)
        )
    elif isinstance(error, ConnectionRefusedError):
        message = _("nothing is listening on {address}").format(address=address)
        hint = _("Check that the SSH server is running and that the port is correct.")
    elif error.errno in (errno.EHOSTUNREACH, errno.ENETUNREACH, errno.EHOSTDOWN):
        message = _("no route to {address}").format(address=address)
    else:
        message = _("cannot connect to {address} ({reason})").format(address=address, reason=os_error_text(error))
    return Unreachable(node, message, hint=hint, details=str(error))


def handshake(transport: SshTransport, node: str, hop: Hop, keys: HostKeys, *, is_target: bool = True) -> None:
    """Negotiate encryption and verify the host key before any secret is sent. `is_target` is False for a jump host."""
    try:
        transport.prefer_host_key_types(keys.key_types(hop.known_hosts_name, hop.port, hop.has_host_key_alias))
    except InvalidInput as error:
        hint = _("Set a different known_hosts file in the cluster's profile.")
        raise Unreachable(node, str(error), hint=hint) from error
    done = threading.Event()
    proxy = transport.sock if isinstance(transport.sock, ProxyCommand) else None
    timeout = HANDSHAKE_TIMEOUT + (TCP_TIMEOUT if proxy else 0.0)
    transport.banner_timeout = timeout
    try:
        transport.start_client(event=done)
        if not done.wait(timeout):
            raise _handshake_timeout_error(transport, node, hop, is_target and proxy is None)
        key = transport.get_remote_server_key()
    except NasError:
        raise
    except (paramiko.SSHException, EOFError, OSError) as error:
        if proxy is not None and (failure := proxy.failure()):
            raise _proxy_exit_error(node, hop, *failure) from error
        if transport.packetizer.last_line.startswith(_BLOCKED_NOTICES):
            raise _blocked_error(node, hop, transport.packetizer.last_line) from error
        cause = transport.get_exception() or error
        if isinstance(cause.__context__, TimeoutError):  # paramiko's own timeout expired just before ours.
            raise _handshake_timeout_error(transport, node, hop, is_target and proxy is None) from error
        if isinstance(cause, IncompatiblePeer):
            sentence = _("the SSH server at {address} offers no encryption that the application supports")
        elif "banner" in str(cause) and "EOF" not in repr(cause.__context__):
            sentence = _("the service at {address} is not an SSH server")
        else:
            sentence = _("the SSH server at {address} closed the connection before login")
        raise _handshake_error(node, hop, sentence, str(cause)) from error
    keys.check(
        node,
        host=hop.known_hosts_name,
        port=hop.port,
        key_type=key.get_name(),
        key=key.asbytes(),
        aliased=hop.has_host_key_alias,
    )


def _blocked_error(node: str, hop: Hop, notice: str) -> Unreachable:
    """Build the error for a blocked client.

    Since OpenSSH 9.8, penalties and too many concurrent logins give the same notice.
    """
    message = _("the SSH server at {address} is running, but is temporarily blocking this workstation")
    hint = _(
        "OpenSSH does this after failed logins (PerSourcePenalties) and when there are too many at once "
        "(MaxStartups). Check the user and the key, then wait. "
        "The block expires automatically, by default within ten minutes."
    )
    return Unreachable(node, message.format(address=f"{hop.host}:{hop.port}"), hint=hint, details=notice)


def _handshake_timeout_error(transport: SshTransport, node: str, hop: Hop, is_direct_target: bool) -> Unreachable:
    """Build the error for a handshake timeout.

    A node that accepted the connection but sent nothing counts as unresponsive.
    """
    if is_direct_target and not transport.remote_version:
        return Unresponsive(node, f"{hop.host}:{hop.port}")
    return _handshake_error(node, hop, _("no response from the SSH server at {address}"), details="")


def _proxy_exit_error(node: str, hop: Hop, code: int, output: str) -> NodeError:
    """Build the error from the ProxyCommand's last lines, or from a host key warning of its `ssh`."""
    status = _("exit status {status}").format(status=code)
    details = f"{output}\n{status}".strip()
    if changed := KEY_CHANGED.search(output):
        return key_changed_error(node, details=details, **changed.groupdict())
    reason = "; ".join(line.strip().rstrip(".") for line in output.splitlines()[-2:]) or status
    return _proxy_error(
        node, hop, message=_("the ProxyCommand for {host} failed: {reason}"), reason=reason, details=details
    )


def _proxy_error(node: str, hop: Hop, message: str, reason: str, details: str = "") -> Unreachable:
    hint = _("The ProxyCommand is set in your ssh_config. Test it in a terminal: ssh {host}").format(host=hop.alias)
    return Unreachable(node, message.format(host=hop.host, reason=reason), hint=hint, details=details)


def _handshake_error(node: str, hop: Hop, sentence: str, details: str) -> Unreachable:
    hint = _(
        "The machine may be frozen, its SSH server may be overloaded (MaxStartups), or a firewall may be "
        "closing the connection."
    )
    return Unreachable(node, sentence.format(address=f"{hop.host}:{hop.port}"), hint=hint, details=details)
