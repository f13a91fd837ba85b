"""The encrypted backup file. docs/design/cluster-backup.md describes its layout."""

import json
import os
import re
import struct
import unicodedata
import zlib
from hashlib import sha256
from pathlib import Path

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from cryptography.hazmat.primitives.kdf.scrypt import Scrypt

from nasclustergui.cluster.backup.model import ClusterBackup
from nasclustergui.core.codec import from_json_data, to_json_data
from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_count
from nasclustergui.local.files import file_too_large_error, open_selected_file
from nasclustergui.local.new_files import write_verified

SUFFIX = ".nasbackup"
FORMAT_VERSION = 1
MIN_PASSPHRASE_LENGTH = 12
MAX_BYTES = 2**30
_MAGIC = b"NASCLUSTERBACKUP"
_PREAMBLE = struct.Struct(">16sHQ")  # The magic, the version and the file's size. The same in all versions.
_DIGEST_SIZE = 32
_HEADER_SIZE = _PREAMBLE.size + _DIGEST_SIZE
_SALT_SIZE = 16
_NONCE_SIZE = 12
_TAG_SIZE = 16
_OVERHEAD = _HEADER_SIZE + _SALT_SIZE + _NONCE_SIZE + _TAG_SIZE + _DIGEST_SIZE
_FILE_NAME = re.compile(r"(?!\.+$)[^/\\:\0]+")


def require_long_passphrase(passphrase: Secret) -> None:
    if len(passphrase) < MIN_PASSPHRASE_LENGTH:
        hint = _("Use at least {n} characters.").format(n=MIN_PASSPHRASE_LENGTH)
        raise InvalidInput(_("The passphrase is too short."), field="passphrase", hint=hint)


def write_backup(path: Path, backup: ClusterBackup, passphrase: Secret) -> None:
    """Write a new file, which gets its name only after it has been read back and decrypted. Raises NasError."""

    def verify(written: Path) -> None:
        if decrypt_backup(read_intact_file(written), passphrase) != backup:
            raise _damaged_error()

    write_verified(path, lambda file: file.write(encrypt_backup(backup, passphrase)), verify)


def encrypt_backup(backup: ClusterBackup, passphrase: Secret) -> bytes:
    document = json.dumps(to_json_data(backup)).encode()
    if len(document) > MAX_BYTES:
        raise file_too_large_error(MAX_BYTES)
    payload = zlib.compress(document)
    header = _with_digest(_PREAMBLE.pack(_MAGIC, FORMAT_VERSION, len(payload) + _OVERHEAD))
    salt = os.urandom(_SALT_SIZE)
    nonce = os.urandom(_NONCE_SIZE)
    return _with_digest(header + salt + nonce + _cipher(passphrase, salt).encrypt(nonce, payload, header))


def read_intact_file(path: Path) -> bytes:
    """Read a backup and check all that needs no passphrase. Raises InvalidInput."""
    with open_selected_file(path) as file:
        header = file.read(_HEADER_SIZE)
        size = _declared_size(header)
        if size > MAX_BYTES:
            raise file_too_large_error(MAX_BYTES)
        content = header + file.read(size - _HEADER_SIZE + 1)  # One more byte reveals anything that was appended.
    require_intact(content)
    return content


def require_intact(content: bytes) -> None:
    """Raise InvalidInput if it is no backup, or a truncated, damaged or newer one."""
    if len(content) < _declared_size(content[:_HEADER_SIZE]):
        raise _truncated_error(content)
    if not _has_valid_digest(content):
        raise _damaged_error()


def _declared_size(header: bytes) -> int:
    if not _MAGIC.startswith(header[: len(_MAGIC)]):
        if _has_valid_digest(_MAGIC + header[len(_MAGIC) :]):
            raise _damaged_error()
        raise InvalidInput(_("The file is not a cluster backup, or its beginning has been overwritten."), field="file")
    if len(header) < _HEADER_SIZE:
        raise _truncated_error(header)
    if not _has_valid_digest(header):
        raise _damaged_error()
    _magic, version, size = _PREAMBLE.unpack_from(header)
    if version > FORMAT_VERSION:
        text = _("The backup was written by a newer release, in format {version}.").format(version=version)
        raise InvalidInput(text, hint=_("Update the application."), field="file")
    if size < _OVERHEAD:
        raise _damaged_error()
    return int(size)


def decrypt_backup(content: bytes, passphrase: Secret) -> ClusterBackup:
    """Open what has passed `require_intact`. Raises InvalidInput."""
    salt, nonce = struct.unpack_from(f"{_SALT_SIZE}s{_NONCE_SIZE}s", content, _HEADER_SIZE)
    encrypted = content[_HEADER_SIZE + _SALT_SIZE + _NONCE_SIZE : -_DIGEST_SIZE]
    try:
        payload = _cipher(passphrase, salt).decrypt(nonce, encrypted, content[:_HEADER_SIZE])
    except InvalidTag:
        hint = _("The file's checksum is correct. Enter the passphrase that was chosen for this backup.")
        raise InvalidInput(_("The passphrase is wrong."), hint=hint, field="passphrase") from None
    try:
        document = json.loads(zlib.decompressobj().decompress(payload, MAX_BYTES))
        backup: ClusterBackup = from_json_data(ClusterBackup, document)
    except zlib.error, ValueError, TypeError, KeyError, AttributeError, RecursionError:
        raise _damaged_error() from None  # The exception may quote a secret.
    _require_safe_names(backup)
    return backup


def _require_safe_names(backup: ClusterBackup) -> None:
    """Refuse names that would lead out of the folder in which they become files."""
    names = [backup.id, *backup.workstation.settings, *backup.nodes, *backup.data]
    names += (part for path in backup.workstation.credentials for part in path.split("/"))
    names += (key for node in backup.nodes.values() for key in node.services)
    names += (name for values in backup.data.values() for name in values)
    if not all(map(_FILE_NAME.fullmatch, names)):
        raise _damaged_error()


def _cipher(passphrase: Secret, salt: bytes) -> AESGCM:
    # Systems differ in how they encode a typed umlaut.
    encoded = unicodedata.normalize("NFC", passphrase.reveal()).encode("utf-8", "surrogateescape")
    return AESGCM(Scrypt(salt=salt, length=32, n=2**17, r=8, p=1).derive(encoded))


def _with_digest(content: bytes) -> bytes:
    return content + sha256(content).digest()


def _has_valid_digest(content: bytes) -> bool:
    return sha256(content[:-_DIGEST_SIZE]).digest() == content[-_DIGEST_SIZE:]


def _damaged_error() -> InvalidInput:
    return InvalidInput(_("The backup is damaged."), hint=_("Use another copy of it."), field="file")


def _truncated_error(content: bytes) -> InvalidInput:
    text = _("The backup is truncated: it ends at byte {n}.").format(n=format_count(len(content)))
    return InvalidInput(text, hint=_("Use another copy of it."), field="file")
