"""Finds out which keys a node accepts. A server answers that for a public key alone (RFC 4252, section 7)."""

from contextlib import ExitStack, closing, suppress
from dataclasses import replace
from pathlib import Path

import paramiko

from nasclustergui.core.errors import Unreachable
from nasclustergui.core.i18n import _
from nasclustergui.local.credentials import CredentialCache, Credentials
from nasclustergui.remote.ssh.agent import SshAgent
from nasclustergui.remote.ssh.identities import Identities
from nasclustergui.remote.ssh.keys import KeyFiles, KeyProblem
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.remote.ssh.route import Hop
from nasclustergui.remote.ssh.transport import SshTransport


class _SignatureRequested(Exception):
    """The server would accept the key."""


def offered_keys(hop: Hop, credentials: Credentials) -> tuple[bytes, ...]:
    """Return the public keys and certificates with which this workstation tries to log in."""
    with ExitStack() as stack:
        agent = None
        if hop.use_agent:
            with suppress(KeyProblem):
                agent = stack.enter_context(closing(SshAgent(hop.agent_socket)))
        identities = Identities(hop, KeyFiles(CredentialCache(credentials)), agent, problems=[])
        return tuple(identity.blob for identity in identities)


def accepts_key(nodes: SshNodes, node: str, key: bytes, *, private_file: Path | None = None) -> bool:
    """Offer the key on a new connection and, if it is accepted, log in with its `private_file`. Raises NodeError.

    Otherwise the usual login follows, since OpenSSH blocks an address after a few connections without one.
    """
    is_accepted = False

    def offer(transport: SshTransport, hop: Hop) -> Hop:
        nonlocal is_accepted
        try:
            transport.auth_key(hop.user, key, _decline_to_sign)
        except _SignatureRequested:
            is_accepted = True
        except paramiko.BadAuthenticationType:
            pass  # The server accepts no keys at all.
        except (paramiko.SSHException, EOFError, OSError) as error:
            raise Unreachable(node, _("the connection was lost during login"), details=str(error)) from error
        if is_accepted and private_file:
            return replace(hop, identity_files=(private_file,), certificate_files=(), use_agent=False)
        return hop

    nodes.connect_separately(node, offer).drop()
    return is_accepted


def _decline_to_sign(_data: bytes, _algorithm: str) -> bytes:
    raise _SignatureRequested
