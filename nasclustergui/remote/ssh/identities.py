"""Chooses the keys and certificates to offer a server, their order, and how to sign with each.

The formats are described in sshd(8), and in OpenSSH's PROTOCOL.key and PROTOCOL.certkeys.
"""

import base64
import binascii
import time
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path

from paramiko.message import Message

from nasclustergui.core.i18n import _
from nasclustergui.core.text_encoding import decode_text
from nasclustergui.local.files import read_limited
from nasclustergui.remote.ssh.agent import SshAgent
from nasclustergui.remote.ssh.keys import KeyFiles, KeyProblem
from nasclustergui.remote.ssh.route import Hop

MAX_KEY_FILE_BYTES = 1 << 20  # No key file is this large.
_CERTIFICATE_SUFFIX = "-cert-v01@openssh.com"
# The number of key fields in a certificate, by key type.
_FIELDS = {"ssh-ed25519": 1, "ssh-rsa": 2, "ecdsa": 2, "sk-ssh-ed25519": 2, "sk-ecdsa": 3}
_USER_CERTIFICATE = 1
_OPENSSH_KEY_HEADER = b"openssh-key-v1\0"
_BEGIN = b"-----BEGIN OPENSSH PRIVATE KEY-----"
_END = b"-----END OPENSSH PRIVATE KEY-----"

Sign = Callable[[bytes, str], bytes]


@dataclass(frozen=True)
class Identity:
    """A public key or certificate to offer. `sign(data, algorithm)` may prompt the user and raises KeyProblem."""

    blob: bytes
    sign: Sign


class Identities:
    """The identities to offer to one hop.

    The order is that of ssh: certificates, configured keys in the agent, the agent's other keys, key files. A key file
    is only decrypted if the server would accept it. Unlike in ssh, a configured file without a passphrase also comes
    before the agent's other keys, because servers disconnect after a few attempts.

    Args:
        problems: Collects the reasons why identities are unusable.
    """

    def __init__(self, hop: Hop, files: KeyFiles, agent: SshAgent | None, problems: list[KeyProblem]) -> None:
        self._hop = hop
        self._files = files
        self._agent = agent
        self._problems = problems
        agent_keys = agent.keys if agent is not None else {}
        self._agent_keys = {blob: UserCertificate.parse(blob) for blob in agent_keys}
        self._file_keys = {path: public_key(path) for path in hop.identity_files}

    def __iter__(self) -> Iterator[Identity]:
        offered: set[bytes] = set()
        for identity in self._all_identities():
            if identity.blob not in offered:
                offered.add(identity.blob)
                yield identity

    def _all_identities(self) -> Iterator[Identity]:
        yield from self._certificates()
        yield from self._from_agent(blob for blob in self._file_keys.values() if blob in self._agent_keys)
        if self._hop.has_explicit_keys:
            yield from self._from_files(path for path in self._file_keys if self._files.is_unlocked(path))
        if not self._hop.identities_only:
            yield from self._from_agent(self._agent_keys)
        yield from self._from_files(self._file_keys)

    def _from_agent(self, blobs: Iterable[bytes]) -> Iterator[Identity]:
        for blob in blobs:
            yield Identity(blob, self._signer(blob))

    def _signer(self, blob: bytes) -> Sign:
        agent = self._agent
        assert agent is not None
        return lambda data, algorithm: agent.sign(blob, data, algorithm)

    def _from_files(self, paths: Iterable[Path]) -> Iterator[Identity]:
        for path in paths:
            blob = self._file_keys[path]
            if blob in self._agent_keys or not (self._hop.has_explicit_keys or path.exists()):
                continue
            try:
                if is_public_file(path):
                    raise self._not_in_agent_problem(path)
                yield Identity(self._public_key_of(path) or self._files.load(path).asbytes(), self._files.signer(path))
            except KeyProblem as problem:
                self._problems.append(problem)

    def _not_in_agent_problem(self, path: Path) -> KeyProblem:
        """Explain why a public key file, which refers to a key in the agent, is unusable."""
        if not self._hop.use_agent:
            hint = _("Specify the private key, usually the file without “.pub”, or enable the SSH agent.")
            return KeyProblem(_("{file} is a public key"), hint, file=path)
        if self._agent is not None and not self._agent.is_configured:
            message = _("{file} refers to a key in the SSH agent, but no agent was found")
            hint = _("Start the agent and set SSH_AUTH_SOCK, or set its socket as IdentityAgent in your ssh_config.")
            return KeyProblem(message, hint, file=path)
        hint = _("Unlock the agent, or load the key with ssh-add. “ssh-add -l” lists the loaded keys.")
        return KeyProblem(_("the SSH agent does not have the key for {file}"), hint, file=path)

    def _certificates(self) -> Iterator[Identity]:
        """Yield the certificates from files, then those in the agent."""
        default_files = [path.with_name(path.name + "-cert.pub") for path in self._file_keys]
        for path in self._hop.certificate_files or [path for path in default_files if path.exists()]:
            try:
                certificate = read_certificate(path)
                sign = self._signer_for(certificate, path)
            except KeyProblem as problem:
                self._problems.append(problem)
                continue
            self._check_expiry(certificate, str(path))
            yield Identity(certificate.blob, sign)
        for blob, agent_certificate in self._agent_keys.items():
            if agent_certificate is not None and (
                not self._hop.identities_only or agent_certificate.key in self._file_keys.values()
            ):
                self._check_expiry(agent_certificate, self._agent.keys[blob] if self._agent else "")
                yield Identity(
                    blob, self._signer(agent_certificate.key if agent_certificate.key in self._agent_keys else blob)
                )

    def _signer_for(self, certificate: UserCertificate, path: Path) -> Sign:
        """Return the signer for a certificate's key, from the agent or a configured file."""
        if certificate.key in self._agent_keys:
            return self._signer(certificate.key)
        if certificate.blob in self._agent_keys:
            return self._signer(certificate.blob)
        for file in self._file_keys:
            if not is_public_file(file) and self._public_key_of(file) == certificate.key:
                return self._files.signer(file)
        hint = _("Set its key as IdentityFile, or load it into the SSH agent.")
        raise KeyProblem(_("there is no private key for the certificate {file}"), hint, file=path)

    def _public_key_of(self, path: Path) -> bytes:
        """Return the public key of a private key file, or b"" if that would need its passphrase."""
        return self._files.load(path).asbytes() if self._files.is_unlocked(path) else self._file_keys[path]

    def _check_expiry(self, certificate: UserCertificate, name: str) -> None:
        if time.time() >= certificate.valid_before:
            hint = _("Obtain a new certificate, then reconnect.")
            self._problems.append(KeyProblem(_("the certificate {name} has expired"), hint, name=name))


def key_type_of(blob: bytes) -> str:
    """Return the type of a public key or certificate, such as "ssh-ed25519"."""
    return Message(blob).get_binary().decode("ascii", "replace")


def _read(path: Path) -> bytes:
    try:
        return (
            decode_text(read_limited(path, MAX_KEY_FILE_BYTES), errors="replace", allow_appended_utf16=True)
            .encode()
            .strip()
        )
    except OSError:
        return b""


def _parse_public_key(data: bytes) -> bytes:
    """Parse a public key file, or return b"" if it is not one."""
    fields = data.split(maxsplit=2)
    try:
        blob = base64.b64decode(fields[1], validate=True)
        return blob if key_type_of(blob).encode() == fields[0] else b""
    except IndexError, binascii.Error:
        return b""


def _embedded_public_key(data: bytes) -> bytes:
    """Extract the public key, which is never encrypted, from a private key in OpenSSH format."""
    if not data.startswith(_BEGIN):
        return b""
    try:
        inner = base64.b64decode(data.removeprefix(_BEGIN).partition(_END)[0])
    except binascii.Error:
        return b""
    message = Message(inner.removeprefix(_OPENSSH_KEY_HEADER))
    for _cipher_and_its_key in range(3):
        message.get_binary()
    return message.get_binary() if inner.startswith(_OPENSSH_KEY_HEADER) and message.get_int() else b""


def is_public_file(path: Path) -> bool:
    """Return whether an identity file contains only a public key, which refers to a key in the agent."""
    return _read(path).startswith((b"ssh-", b"ecdsa-", b"sk-"))


def public_key(path: Path) -> bytes:
    """Return the public key of an identity file, or b"" if that would need its passphrase."""
    data = _read(path)
    return (
        _parse_public_key(data)
        or _embedded_public_key(data)
        or _parse_public_key(_read(path.with_name(path.name + ".pub")))
    )


@dataclass(frozen=True)
class UserCertificate:
    """A user certificate: the whole `blob`, its public `key`, and its expiry in Unix time."""

    blob: bytes
    key: bytes
    valid_before: int

    @staticmethod
    def parse(blob: bytes) -> UserCertificate | None:
        """Parse a certificate. Return None for a plain key or a host certificate."""
        message = Message(blob)
        plain, mark, _rest = message.get_binary().decode("ascii", "replace").partition(_CERTIFICATE_SUFFIX)
        fields = next((count for name, count in _FIELDS.items() if plain.startswith(name)), 0)
        if not mark or not fields:
            return None
        message.get_binary()  # nonce
        key = Message().add_string(plain if not plain.startswith("sk-") else f"{plain}@openssh.com")
        for _field in range(fields):
            key.add_string(message.get_binary())
        message.get_int64()  # serial
        if message.get_int() != _USER_CERTIFICATE:
            return None
        message.get_binary()  # key ID
        message.get_binary()  # principals
        message.get_int64()  # valid after
        return UserCertificate(blob, key.asbytes(), message.get_int64())


def read_certificate(path: Path) -> UserCertificate:
    """Read a user certificate from a file. Raises KeyProblem."""
    certificate = UserCertificate.parse(_parse_public_key(_read(path)))
    if certificate is None:
        hint = _("Correct CertificateFile in your ssh_config.")
        raise KeyProblem(_("{file} is not a user certificate"), hint, file=path)
    return certificate
