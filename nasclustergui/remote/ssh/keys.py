"""Loads private key files, prompting for a passphrase if needed."""

import io
import os
import stat
import sys
import threading
from collections.abc import Callable
from pathlib import Path
from typing import Any

import paramiko
from cryptography.exceptions import UnsupportedAlgorithm
from cryptography.hazmat.primitives.asymmetric.ec import EllipticCurvePrivateKey
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.asymmetric.rsa import RSAPrivateKey
from cryptography.hazmat.primitives.serialization import (
    Encoding,
    NoEncryption,
    PrivateFormat,
    load_pem_private_key,
    load_ssh_private_key,
)

from nasclustergui.core.command import Secret
from nasclustergui.core.i18n import _
from nasclustergui.core.os_errors import os_error_text
from nasclustergui.core.text_encoding import decode_text
from nasclustergui.local.credentials import CredentialCache
from nasclustergui.local.files import DEFAULT_MAX_FILE_BYTES, read_limited


class KeyProblem(Exception):
    """A key cannot be used.

    `secret_refused` means a wrong passphrase or an agent that refused to sign; neither is retried automatically. Other
    keyword arguments fill the message's and hint's placeholders.
    """

    def __init__(self, template: str, hint: str = "", secret_refused: bool = False, **values: object) -> None:
        super().__init__(template.format(**values))
        self.hint = hint.format(**values)
        self.secret_refused = secret_refused


class KeyFiles:
    """A cache of private keys, which are reloaded when their file changes. Thread-safe."""

    def __init__(self, credentials: CredentialCache) -> None:
        self._credentials = credentials
        self._lock = threading.Lock()
        self._loaded: dict[Path, tuple[tuple[int, int], paramiko.PKey]] = {}

    def load(self, path: Path) -> paramiko.PKey:
        """Return the private key, prompting for its passphrase if needed. Raises KeyProblem."""
        with self._lock:
            stamp = _check_file(path)
            if path in self._loaded and self._loaded[path][0] == stamp:
                return self._loaded[path][1]
            key = self._open(path)
            self._loaded[path] = (stamp, key)
            return key

    def is_unlocked(self, path: Path) -> bool:
        """Return whether the key can be used without prompting."""
        with self._lock:
            try:
                stamp = _check_file(path)
                if path not in self._loaded or self._loaded[path][0] != stamp:
                    self._loaded[path] = (stamp, _parse(path, passphrase=None))
            except KeyProblem, paramiko.PasswordRequiredException:
                return False
            return True

    def signer(self, path: Path) -> Callable[[bytes, str], bytes]:
        """Return a function that signs with this key, and only then loads it. The function raises KeyProblem."""
        return lambda data, algorithm: self.load(path).sign_ssh_data(data, algorithm).asbytes()

    def _open(self, path: Path) -> paramiko.PKey:
        try:
            return _parse(path, passphrase=None)
        except paramiko.PasswordRequiredException:
            pass
        passphrase = self._credentials.get_or_prompt("passphrase", str(path))
        if not passphrase:
            hint = _("Enter the passphrase, or add the key to the SSH agent with ssh-add.")
            raise KeyProblem(_("the key file {file} requires a passphrase"), hint, file=path)
        try:
            return _parse(path, passphrase)
        except (KeyProblem, paramiko.PasswordRequiredException) as error:
            self._credentials.forget_rejected("passphrase", str(path))
            message = _("the passphrase for the key file {file} is incorrect")
            hint = _("Reconnect to enter it again.")
            raise KeyProblem(message, hint, secret_refused=True, file=path) from error


def _check_file(path: Path) -> tuple[int, int]:
    """Apply OpenSSH's checks to a key file, and return its modification time and size."""
    try:
        status = path.stat()
        read_limited(path, DEFAULT_MAX_FILE_BYTES)
    except FileNotFoundError:
        hint = _("Set a different key file in the profile.")
        raise KeyProblem(_("the key file {file} does not exist"), hint, file=path) from None
    except OSError as error:
        message = _("the key file {file} cannot be read ({reason})")
        reason = os_error_text(error)
        raise KeyProblem(message, _("Check its permissions."), file=path, reason=reason) from error
    if sys.platform != "win32" and status.st_uid == os.getuid() and stat.S_IMODE(status.st_mode) & 0o077:
        message = _("the key file {file} is readable by other users, so it is not used")
        raise KeyProblem(message, _("Run: chmod 600 {file}"), file=path)
    return status.st_mtime_ns, status.st_size


def _parse(path: Path, passphrase: Secret | None) -> paramiko.PKey:
    """Parse a key file. Raises KeyProblem, or PasswordRequiredException if it needs a passphrase."""
    data = decode_text(read_limited(path, DEFAULT_MAX_FILE_BYTES), errors="replace", allow_appended_utf16=True).encode()
    if not data.lstrip().startswith(b"-----BEGIN"):
        raise _not_private_problem(path, data.lstrip())
    load = load_ssh_private_key if b"OPENSSH PRIVATE KEY" in data else load_pem_private_key
    try:
        private: Any = load(data, None if passphrase is None else passphrase.reveal().encode())
        # paramiko reads only some formats and decrypts keys twice, so convert the key to its preferred format in
        # memory.
        text = private.private_bytes(Encoding.PEM, PrivateFormat.OpenSSH, NoEncryption()).decode()
        return _paramiko_class(private).from_private_key(io.StringIO(text))
    except TypeError as error:  # cryptography raises TypeError for an encrypted key.
        if passphrase is None:
            raise paramiko.PasswordRequiredException(str(error)) from error
        raise _unusable_problem(path) from error
    except (ValueError, OSError, UnsupportedAlgorithm, paramiko.SSHException) as error:
        raise _unusable_problem(path) from error


def _paramiko_class(private: Any) -> type[paramiko.PKey]:
    if isinstance(private, Ed25519PrivateKey):
        return paramiko.Ed25519Key
    if isinstance(private, EllipticCurvePrivateKey):
        return paramiko.ECDSAKey
    if isinstance(private, RSAPrivateKey):
        return paramiko.RSAKey
    raise ValueError(type(private).__name__)


def _unusable_problem(path: Path) -> KeyProblem:
    message = _("the key file {file} is damaged or of an unsupported type")
    return KeyProblem(message, _("Set a different key file in the profile."), file=path)


def _not_private_problem(path: Path, head: bytes) -> KeyProblem:
    message = _("the file {file} is not a private key")
    hint = _("Set a different key file in the profile.")
    if head.startswith(b"PuTTY-User-Key-File"):
        message = _("the key file {file} is in PuTTY format")
        hint = _("Convert it: puttygen {file} -O private-openssh -o NEW")
        if sys.platform == "win32":  # There, PuTTYgen has no such options.
            hint = _("Load it into Pageant, or convert it in PuTTYgen with Conversions → Export OpenSSH key.")
    return KeyProblem(message, hint, file=path)
