"""Finds or creates the user's key for installation on a machine."""

import base64
import os
from pathlib import Path

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat, PublicFormat

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.local.toml_files import write_text
from nasclustergui.remote.ssh.agent import SshAgent
from nasclustergui.remote.ssh.identities import UserCertificate, key_type_of, public_key
from nasclustergui.remote.ssh.keys import KeyProblem
from nasclustergui.remote.ssh.route import Hop

DEFAULT_KEY = Path("~/.ssh/id_ed25519")


def choose_key_file(hop: Hop) -> Path | None:
    """Return the key file to install, which may have to be created first, or None for the keys of the SSH agent."""
    if hop.has_explicit_keys and hop.identity_files:
        return next((path for path in hop.identity_files if path.exists()), hop.identity_files[0])
    default = DEFAULT_KEY.expanduser()
    for path in (default, *hop.identity_files):
        if key_type_of(public_key(path)).startswith(("ssh-ed25519", "ssh-rsa", "ecdsa-")):
            return path
    return None if _agent_keys(hop) else default


def public_key_lines(hop: Hop, file: Path | None) -> tuple[str, ...]:
    """Return the authorized_keys entries for the key file, or else for the agent's keys. Raises InvalidInput."""
    blobs = [public_key(file)] if file else _agent_keys(hop)
    if not any(blobs):
        hint = _("Create the .pub file with “ssh-keygen -y”, or choose another key.")
        raise InvalidInput(_("The public key of {file} cannot be read.").format(file=file or "ssh-agent"), hint=hint)
    return tuple(f"{key_type_of(blob)} {base64.b64encode(blob).decode()}" for blob in blobs)


def _agent_keys(hop: Hop) -> list[bytes]:
    if not hop.use_agent or hop.identities_only:
        return []
    try:
        agent = SshAgent(hop.agent_socket)
    except KeyProblem:
        return []
    agent.close()
    return [blob for blob in agent.keys if UserCertificate.parse(blob) is None]


def create_key(path: Path) -> None:
    """Create an Ed25519 key without a passphrase. Raises InvalidInput rather than replace a file."""
    public_path = path.with_name(f"{path.name}.pub")
    for existing in filter(os.path.lexists, (path, public_path)):
        raise InvalidInput(_("{file} already exists.").format(file=existing))
    key = Ed25519PrivateKey.generate()
    write_text(path, key.private_bytes(Encoding.PEM, PrivateFormat.OpenSSH, NoEncryption()).decode())
    write_text(public_path, key.public_key().public_bytes(Encoding.OpenSSH, PublicFormat.OpenSSH).decode() + "\n")
