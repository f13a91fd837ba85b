"""Create Consul clients: for the nodes of a profile, or for agents on this machine."""

import ssl
import time
from collections.abc import Callable, Mapping
from contextlib import suppress
from functools import partial
from typing import TYPE_CHECKING

from nasclustergui.core.command import Command
from nasclustergui.core.errors import NodeError, NotFound, ServiceDown
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.profile import ConsulProfile, Profile
from nasclustergui.core.prompts import PromptKind
from nasclustergui.core.secret import Secret
from nasclustergui.local.system_trust import system_tls_context
from nasclustergui.remote.consul.agent import Agent
from nasclustergui.remote.consul.client import ConsulClient
from nasclustergui.remote.consul.token import TokenSource, environment_token
from nasclustergui.remote.http import LOOPBACK_HOST, NodeHttpClient
from nasclustergui.remote.http_transport import DirectConnection, TlsConnection
from nasclustergui.remote.ssh.tunnel import Tunnel, current_deadline

if TYPE_CHECKING:
    from nasclustergui.remote.node import Node, Nodes
    from nasclustergui.remote.ssh.nodes import SshNodes

MAX_PEM_BYTES = 2**20
# A directory stands for all certificates below it, like Consul's ca_path.
_READ_PEM_SCRIPT = f"""[ -d "$1" ] || exec head -c {MAX_PEM_BYTES} -- "$1"
cd -- "$1" || exit
find -L . -type f -exec sed -n '/^-----BEGIN CERTIFICATE/,/^-----END /p' {{}} + | head -c {MAX_PEM_BYTES}"""


def cluster_client(current_profile: Callable[[], Profile], nodes: SshNodes) -> ConsulClient:
    """Return a client for the profile's agents. Does no I/O."""

    def ask_for_token() -> Secret | None:
        profile = current_profile()
        return (
            None
            if profile.consul.anonymous
            else nodes.server_credentials.get_or_prompt(PromptKind.CONSUL_TOKEN, profile.name)
        )

    def candidates() -> list[str]:
        online = nodes.online_names()
        return sorted(current_profile().consul.nodes, key=lambda name: name not in online)

    agents = _SshAgents(lambda: current_profile().consul, nodes)
    return ConsulClient(candidates, agents.find, TokenSource(environment_token(), ask_for_token))


def anonymous_client(node: Node, settings: ConsulProfile) -> ConsulClient:
    """Return a client without a token for a node that need not be in a profile."""
    return ConsulClient(lambda: (node.name,), _SshAgents(lambda: settings, {node.name: node}).find, TokenSource())


def loopback_client(ports: Mapping[str, int], token: str = "") -> ConsulClient:
    """Return a client for agents on this machine, given the HTTP port of each by name."""
    agents = {name: Agent(name, partial(DirectConnection, LOOPBACK_HOST, port)) for name, port in ports.items()}
    return ConsulClient(lambda: tuple(agents), agents.__getitem__, TokenSource(Secret(token)))


class _SshAgents:
    def __init__(self, current_settings: Callable[[], ConsulProfile], nodes: Nodes | Mapping[str, Node]) -> None:
        self._current_settings = current_settings
        self._nodes = nodes
        self._tls_contexts: dict[tuple[str, ConsulProfile], ssl.SSLContext] = {}

    def find(self, name: str) -> Agent:
        if name not in self._nodes:
            raise NotFound(_("There is no node {node}.").format(node=name))
        return Agent(name, partial(self._connect, self._nodes[name]))

    def _connect(self, node: Node) -> Tunnel:
        settings = self._current_settings()
        tunnel = open_agent_tunnel(node, settings.api_port)
        if not settings.tls:
            return tunnel
        try:
            return TlsConnection(tunnel, self._tls_context(node, settings), settings.server_name or "localhost")
        except BaseException:
            self._tls_contexts.pop((node.name, settings), None)  # The files may have been renewed.
            tunnel.close()
            raise

    def _tls_context(self, node: Node, settings: ConsulProfile) -> ssl.SSLContext:
        context = self._tls_contexts.get((node.name, settings))
        if context is None:
            deadline = current_deadline.get()
            started_at = time.monotonic()
            context = self._find_tls_files(node, settings, deadline.job)
            deadline.extend(time.monotonic() - started_at)  # sudo may have asked for a password.
            self._tls_contexts[node.name, settings] = context
        return context

    def _find_tls_files(self, node: Node, settings: ConsulProfile, job: Job | None) -> ssl.SSLContext:
        """Fall back on the files of another node: `consul tls cert create` numbers them, so that their names differ."""
        try:
            return _read_tls_context(node, settings, job)
        except ServiceDown:
            for name in settings.nodes:
                with suppress(ServiceDown, NodeError):
                    return _read_tls_context(self._nodes[name], settings, job)
            raise


def open_agent_tunnel(node: Node, port: int) -> Tunnel:
    """Connect to the node's loopback address, or else to its own, to which `client_addr` is often set."""
    try:
        return NodeHttpClient(node, port).open_tunnel()
    except ServiceDown:
        with suppress(ServiceDown):
            return NodeHttpClient(node, port, node.host).open_tunnel()
        raise


def _read_tls_context(node: Node, settings: ConsulProfile, job: Job | None) -> ssl.SSLContext:
    from nasclustergui.remote.client_certificate import load_client_certificate  # Imports cryptography.

    hint = _("Check Consul's CA certificate, client certificate and server name in the cluster settings.")

    def read_pem(path: str) -> bytes:
        command = Command(("sh", "-c", _READ_PEM_SCRIPT, "sh", path), include_in_recording=False, read_only=True)
        result = node.run(command, job)
        if result.status:
            message = _("{path} cannot be read on {node}.").format(path=path, node=node.name)
            raise ServiceDown(message, hint=hint, details=result.stderr).with_settings_section("consul")
        return result.stdout.encode("ascii", "ignore")

    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT) if settings.ca_file else system_tls_context()
    try:
        if settings.ca_file:
            context.load_verify_locations(cadata=read_pem(settings.ca_file).decode())
        if settings.cert_file:
            load_client_certificate(context, read_pem(settings.cert_file), read_pem(settings.key_file))
    except (ssl.SSLError, ValueError, TypeError) as error:  # The error's text may quote the key.
        message = _("Consul's certificates or key on {node} are not valid PEM files.").format(node=node.name)
        raise ServiceDown(message, hint=hint, details=type(error).__name__).with_settings_section("consul") from None
    return context
