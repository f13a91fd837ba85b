"""The SSH connections to all nodes of a cluster, opened in the background by `connect_all`. See docs/design/ssh.md."""

import ipaddress
import threading
import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import closing, suppress
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING

from nasclustergui.core.errors import HostKeyChanged, HostKeyUnknown, NasError, NodeError
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.core.threads import DaemonPool
from nasclustergui.local.credentials import CredentialCache, Credentials
from nasclustergui.remote.ssh.host_keys import SSH_PORT, app_known_hosts_file, host_token, other_node_error
from nasclustergui.remote.ssh.link import LinkInfo, LinkListener, LinkMonitor, LinkState, NodeLink, local_address_for
from nasclustergui.remote.ssh.node import SshNode
from nasclustergui.remote.ssh.route import Route, SshConfig

if TYPE_CHECKING:
    from nasclustergui.remote.recorders import NodeRecorder
    from nasclustergui.remote.ssh.connect import BeforeLogin, Connector
    from nasclustergui.remote.ssh.host_keys import HostKeys
    from nasclustergui.remote.ssh.route import Hop
    from nasclustergui.remote.ssh.transport import SshTransport

CONNECT_THREADS = 32
KEEPALIVE_THREADS = 8


class SshNodes:
    """Implements `remote.node.Nodes`.

    Thread-safe. `known_hosts` overrides the application's own file of accepted keys.
    """

    def __init__(
        self, profile: Profile, credentials: Credentials | None = None, *, known_hosts: Path | None = None
    ) -> None:
        self.profile = profile
        self._known_hosts = known_hosts or app_known_hosts_file()
        self._credentials = CredentialCache(credentials or Credentials())
        # Separate, so that an open prompt for an HTTP server does not hold up SSH logins.
        self.server_credentials = CredentialCache(credentials or Credentials())
        self._config = SshConfig(profile.ssh)
        self._lock = threading.Lock()
        self._cached_connector: Connector | None = None
        self._listeners: list[LinkListener] = []
        self._changed = threading.Condition()
        self._started_at = 0.0  # The Unix time of the first `connect_all`.
        self.connect_pool = DaemonPool("ssh-connect", CONNECT_THREADS)
        self.keepalive_pool = DaemonPool("ssh-keepalive", KEEPALIVE_THREADS)
        self._nodes = {node.name: self._create_node(node) for node in profile.nodes}
        self._monitor = LinkMonitor([node.link for node in self._nodes.values()])

    def _create_node(self, node: NodeProfile) -> SshNode:
        link = NodeLink(
            node=node.name,
            connect=lambda: self._connect(self._nodes[node.name].profile),
            connect_pool=self.connect_pool,
            keepalive_pool=self.keepalive_pool,
            on_change=self._on_change,
        )
        return SshNode(node, link, self._credentials, self.keepalive_pool)

    def _connect(self, node: NodeProfile) -> SshTransport:
        self._monitor.start()
        transport = self._open_transport(node)
        self._monitor.watch_route_to(transport.getpeername())
        return transport

    def route(self, name: str) -> Route:
        """Return the route to the node, as `ssh` would take it. Blocks for a few milliseconds. Raises Unreachable."""
        return self._config.route(self._nodes[name].profile)

    def redirect(self, name: str, host: str) -> None:
        """Make the node's further connections to another host, which must have the same host key."""
        self._config.moved_hosts[name] = host

    def known_hosts_line(self, name: str) -> str:
        """Return the line that accepts the verified key of a redirected node at its new host. Raises NodeError."""
        moved = replace(self._nodes[name].profile, host=self._config.moved_hosts[name])
        hop = self._config.configured_route(moved).target
        host = host_token(hop.known_hosts_name, SSH_PORT if hop.has_host_key_alias else hop.port)
        with closing(self.connect_separately(name)) as transport:
            key = transport.get_remote_server_key()
        return f"{host} {key.get_name()} {key.get_base64()}\n"

    @property
    def known_hosts_file(self) -> Path:
        """The file in which accepted host keys are stored."""
        return Path(self.profile.ssh.known_hosts or self._known_hosts).expanduser()

    def direct_source_address(self) -> str:
        """Return this workstation's address on its way to the nodes. Blocks for a few milliseconds.

        Return "" unless a node is connected without a jump host, proxy or forwarded port. The cluster's addresses may
        then belong to other machines in the workstation's own network.
        """
        for name, node in self._nodes.items():
            if (transport := node.link.current_transport()) is None:
                continue
            try:
                route = self.route(name)
                is_direct = len(route.hops) == 1 and not route.target.proxy_command
                address = local_address_for(transport.getpeername()) if is_direct else ""
            except NodeError, OSError:
                continue
            return address if address and not ipaddress.ip_address(address).is_loopback else ""
        return ""

    def connect_separately(self, name: str, before_login: BeforeLogin | None = None) -> SshTransport:
        """Open a separate, unmonitored connection to the node. Blocks. Raises NodeError."""
        return self._open_transport(self._nodes[name].profile, before_login)

    def _open_transport(self, node: NodeProfile, before_login: BeforeLogin | None = None) -> SshTransport:
        try:
            return self._connector().connect(node, before_login)
        except HostKeyChanged as error:
            if error.key_base64 and not error.jump_host and (owner := self._key_owner(error)):
                raise other_node_error(error, owner) from None
            raise

    def _key_owner(self, error: HostKeyChanged) -> str:
        """Return the other node for which the presented key is stored, or ""."""
        for name in self._nodes:
            with suppress(NasError):
                hop = self.route(name).target
                known = self.host_keys(hop).fingerprints(hop.known_hosts_name, hop.port, hop.has_host_key_alias)
                if name != error.node and error.presented_fingerprint in known:
                    return name
        return ""

    def use_keys_of(self, profile: Profile) -> None:
        """Log in with this profile's key files from now on. Open connections are kept."""
        self._config.defaults = replace(self._config.defaults, identity_files=profile.ssh.identity_files)
        for name, node in self._nodes.items():
            if entry := profile.node(name):
                node.profile = replace(node.profile, identity_files=entry.identity_files)
        nodes = tuple(node.profile for node in self._nodes.values())
        self.profile = replace(self.profile, ssh=self._config.defaults, nodes=nodes)

    def _connector(self) -> Connector:
        # Imported here, in a worker thread, because paramiko takes 0.1 s to load.
        from nasclustergui.remote.ssh import lean_paramiko  # noqa: F401  # first, because it loads paramiko faster
        from nasclustergui.remote.ssh.auth import Authenticator
        from nasclustergui.remote.ssh.connect import Connector

        with self._lock:
            if self._cached_connector is None:
                self._cached_connector = Connector(self._config, Authenticator(self._credentials), self._known_hosts)
            return self._cached_connector

    def __getitem__(self, name: str) -> SshNode:
        return self._nodes[name]

    def __iter__(self) -> Iterator[str]:
        return iter(self._nodes)

    def __len__(self) -> int:
        return len(self._nodes)

    def link_info(self, name: str) -> LinkInfo:
        return self._nodes[name].link.info

    def online_names(self) -> tuple[str, ...]:
        """Return the usable nodes: first connected ones, then those with a pending keepalive, then untried ones."""
        rank = {}
        for name, node in self._nodes.items():
            info = node.link.info
            if info.state is LinkState.ONLINE:
                rank[name] = 1 if node.link.keepalive_pending else 0
            elif info.state is LinkState.CONNECTING and info.error is None:
                rank[name] = 2
        return tuple(sorted(rank, key=lambda name: rank[name]))

    def connect_all(self, wait: float = 0.0) -> None:
        """Start connecting to all nodes, and wait up to `wait` seconds until each has connected or failed."""
        self._started_at = self._started_at or time.time()
        for node in self._nodes.values():
            node.link.start()
        end = time.monotonic() + wait
        with self._changed:
            self._changed.wait_for(lambda: not self._pending(), max(0.0, end - time.monotonic()))

    def _pending(self) -> tuple[str, ...]:
        infos = {name: node.link.info for name, node in self._nodes.items()}
        return tuple(name for name, info in infos.items() if info.state is not LinkState.ONLINE and info.error is None)

    def wait_for_connections(self, grace: float, max_wait: float) -> tuple[str, ...]:
        """Wait until each node has connected or failed, and return the names of those that take too long.

        Counted from `connect_all`, a node gets `grace` seconds plus twice the time of the slowest connected node, up to
        `max_wait`. While no node is connected, it gets `max_wait`.
        """
        with self._changed:
            while pending := self._pending():
                connected_at = [
                    info.since for info in map(self.link_info, self._nodes) if info.state is LinkState.ONLINE
                ]
                allowed = (
                    min(max_wait, grace + 2 * (max(connected_at) - self._started_at)) if connected_at else max_wait
                )
                if (remaining := self._started_at + allowed - time.time()) <= 0:
                    return pending
                self._changed.wait(remaining)
        return ()

    def start_recording(self, recorder: NodeRecorder) -> None:
        """Record all responses and connection changes from now on."""
        for name, node in self._nodes.items():
            node.recorder = recorder
            recorder.record_link(name, node.link.info)
        self.add_connection_listener(recorder.record_link)

    def stop_waiting_for(self, names: Iterable[str]) -> None:
        """Stop waiting for these nodes to connect. Their commands fail immediately until they are connected.

        Nodes that are only slow to log in are still waited for.
        """
        for name in names:
            if (error := self._connector().diagnose_pending(self._nodes[name].profile)) is not None:
                self._nodes[name].link.stop_waiting(error)

    def add_connection_listener(self, listener: LinkListener) -> Callable[[], None]:
        """Call `listener(name, info)` from worker threads on every connection change.

        Return a function that unsubscribes it.
        """
        with self._lock:
            self._listeners.append(listener)

        def unsubscribe() -> None:
            with self._lock:
                if listener in self._listeners:
                    self._listeners.remove(listener)

        return unsubscribe

    def _on_change(self, name: str, info: LinkInfo) -> None:
        with self._changed:
            self._changed.notify_all()
        with self._lock:
            listeners = tuple(self._listeners)
        for listener in listeners:
            listener(name, info)

    def host_keys(self, hop: Hop) -> HostKeys:
        return self._connector().host_keys(hop)

    def store_host_key(self, error: HostKeyUnknown) -> None:
        """Store a host key that the user has accepted, without connecting."""
        self._connector().accept_host_key(error)

    def replace_host_key(self, error: HostKeyChanged) -> None:
        """Store a changed host key whose fingerprint the user has entered, without connecting."""
        self._connector().replace_host_key(error)

    def accept_host_key(self, error: HostKeyUnknown) -> None:
        self.store_host_key(error)
        self.retry_now(None if error.jump_host else error.node)  # Other nodes may be behind the same jump host.

    def retry_now(self, name: str | None = None) -> None:
        """Reconnect now to one node, or to all disconnected ones, repeating any prompts that were dismissed."""
        self._credentials.reset_dismissed_prompts()
        self.server_credentials.reset_dismissed_prompts()
        for node in self._nodes.values() if name is None else (self._nodes[name],):
            node.retry_now()

    def retry_unless_refused(self, names: Iterable[str]) -> None:
        """Retry these nodes ahead of schedule, because other nodes report them as online."""
        for name in names:
            self._nodes[name].link.retry_unless_refused()

    def close(self) -> None:
        """Close all connections without waiting."""
        self._monitor.stop()
        for node in self._nodes.values():
            node.link.close()
        if self._cached_connector is not None:
            self._cached_connector.close()
