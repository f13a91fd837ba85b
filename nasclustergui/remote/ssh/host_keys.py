"""Strict host key checking with OpenSSH's known_hosts files (sshd(8), "SSH_KNOWN_HOSTS FILE FORMAT")."""

import base64
import binascii
import hashlib
import hmac
import os
import threading
from collections.abc import Iterable
from dataclasses import dataclass
from fnmatch import fnmatchcase
from pathlib import Path

from nasclustergui.core.command import Command
from nasclustergui.core.errors import HostKeyChanged, HostKeyUnknown, InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.text_encoding import decode_text
from nasclustergui.local.files import FileRefused, ensure_private_file, make_private_dir, read_limited
from nasclustergui.local.paths import config_dir
from nasclustergui.local.toml_files import read_text, write_text
from nasclustergui.remote.ssh.config_files import SYSTEM_SSH_DIR

SSH_PORT = 22
MAX_SIZE = 16 * 2**20  # In bytes, per known_hosts file.
SYSTEM_KNOWN_HOSTS = SYSTEM_SSH_DIR / "ssh_known_hosts"
_KEY_FILE_TYPES = {"ssh-rsa": "rsa", "ssh-dss": "dsa", "ssh-ed25519": "ed25519"}


def app_known_hosts_file() -> Path:
    return config_dir() / "known_hosts"


def host_token(host: str, port: int) -> str:
    """Return the host's name in known_hosts: "10.0.0.1", or "[10.0.0.1]:2222" for a port other than 22."""
    return host.lower() if port == SSH_PORT else f"[{host.lower()}]:{port}"


def fingerprint(key: bytes) -> str:
    """Return a public key's fingerprint, "SHA256:…", as `ssh-keygen -lf` prints it."""
    return "SHA256:" + base64.b64encode(hashlib.sha256(key).digest()).decode().rstrip("=")


def fingerprint_command(key_type: str) -> str:
    """Return the command that prints the fingerprint of a host key of this type on the node itself."""
    kind = _KEY_FILE_TYPES.get(key_type, "ecdsa" if key_type.startswith("ecdsa-") else "*")
    if kind == "*":
        return "for key in /etc/ssh/ssh_host_*_key.pub; do ssh-keygen -lf $key; done"
    return str(Command(("ssh-keygen", "-lf", f"/etc/ssh/ssh_host_{kind}_key.pub")))


@dataclass(frozen=True)
class KnownHostsEntry:
    """One line of a known_hosts file. `marker` is "", "@revoked" or "@cert-authority"."""

    file: Path
    line: int
    marker: str
    patterns: str
    key_type: str
    key: bytes

    def matches(self, token: str) -> bool:
        hashed = self.patterns.startswith("|1|")
        return (
            _hash_matches(self.patterns, token) if hashed else matches_patterns(token, self.patterns.lower().split(","))
        )


def matches_patterns(text: str, patterns: Iterable[str]) -> bool:
    """Return whether the text matches one of the ssh patterns and none of the negated ("!") ones."""
    matching = [pattern for pattern in patterns if _matches_pattern(text, pattern.removeprefix("!"))]
    return bool(matching) and not any(pattern.startswith("!") for pattern in matching)


def _matches_pattern(text: str, pattern: str) -> bool:
    if "*" not in pattern and "?" not in pattern:  # Avoid compiling an expression for every name in known_hosts.
        return text == pattern
    return fnmatchcase(text, pattern.replace("[", "[[]"))  # Brackets are literal in ssh, but character sets in fnmatch.


def _hash_matches(hashed: str, token: str) -> bool:
    try:
        salt, digest = (base64.b64decode(part) for part in hashed.split("|")[2:4])
    except ValueError, binascii.Error:
        return False
    return hmac.compare_digest(hmac.new(salt, token.encode(), hashlib.sha1).digest(), digest)


def parse_known_hosts(file: Path, text: str) -> tuple[KnownHostsEntry, ...]:
    """Parse a known_hosts file, skipping comments and malformed lines as OpenSSH does."""
    entries = []
    for number, line in enumerate(text.splitlines(), 1):
        fields = line.split()
        marker = fields.pop(0) if fields and fields[0].startswith("@") else ""
        if len(fields) < 3 or fields[0].startswith("#"):
            continue
        try:
            key = base64.b64decode(fields[2], validate=True)
        except ValueError, binascii.Error:
            continue
        entries.append(
            KnownHostsEntry(file=file, line=number, marker=marker, patterns=fields[0], key_type=fields[1], key=key)
        )
    return tuple(entries)


class HostKeys:
    """The accepted host keys. Thread-safe; files are reloaded when they change.

    Args:
        files: The known_hosts files to read. Missing ones count as empty.
        writable_file: The file to which accepted keys are added. It is read as well.
    """

    def __init__(self, files: Iterable[Path], writable_file: Path) -> None:
        self.files = tuple(dict.fromkeys((*files, writable_file)))
        self.writable_file = writable_file
        self._lock = threading.Lock()
        self._cache: dict[Path, tuple[tuple[int, int], tuple[KnownHostsEntry, ...]]] = {}

    def entries(self) -> list[KnownHostsEntry]:
        with self._lock:
            return [entry for file in self.files for entry in self._entries(file)]

    def _entries(self, file: Path) -> tuple[KnownHostsEntry, ...]:
        try:
            status = file.stat()
            stamp = (status.st_mtime_ns, status.st_size)
            if file in self._cache and self._cache[file][0] == stamp:
                return self._cache[file][1]
            text = decode_text(read_limited(file, MAX_SIZE), errors="replace", allow_appended_utf16=True)
            entries = parse_known_hosts(file, text)
        except FileRefused as error:  # Skipping the file could hide a changed or revoked key.
            raise InvalidInput(_("{file} cannot be read ({reason})").format(file=file, reason=error)) from error
        except OSError:
            return ()
        self._cache[file] = (stamp, entries)
        return entries

    def key_types(self, host: str, port: int, aliased: bool = False) -> tuple[str, ...]:
        """Return the known key types of a host.

        Negotiate one of these, since another type would look like a changed key.
        """
        _name, known = self._entries_for(host, port, aliased)
        return tuple(dict.fromkeys(entry.key_type for entry in known))

    def fingerprints(self, host: str, port: int, aliased: bool = False) -> set[str]:
        """Return the fingerprints of a host's known keys."""
        _name, known = self._entries_for(host, port, aliased)
        return {fingerprint(entry.key) for entry in known}

    def _entries_for(self, host: str, port: int, aliased: bool) -> tuple[str, list[KnownHostsEntry]]:
        """Return the host's name in known_hosts and its entries.

        A HostKeyAlias is stored without a port. Earlier releases stored it with one; such entries count only if there
        is none without a port, so that they never mask a changed key.
        """
        entries = [entry for entry in self.entries() if not entry.marker]
        name = host_token(host, SSH_PORT if aliased else port)
        known = [entry for entry in entries if entry.matches(name)]
        legacy_name = host_token(host, port)
        if (
            not known
            and legacy_name != name
            and (with_port := [entry for entry in entries if entry.matches(legacy_name)])
        ):
            return legacy_name, with_port
        return name, known

    def check(self, node: str, host: str, port: int, key_type: str, key: bytes, aliased: bool = False) -> None:
        """Verify that the host's key was accepted before. `aliased` means that `host` is a HostKeyAlias.

        Raises HostKeyUnknown if the host has no entry, and HostKeyChanged if it has a different key or the key was
        revoked. Certificate authorities are not supported, and their lines are ignored.
        """
        plain = host_token(host, SSH_PORT)
        same_key = [entry for entry in self.entries() if entry.key == key]
        for candidate in dict.fromkeys((host_token(host, port), plain)):
            revoked = next(
                (entry for entry in same_key if entry.marker == "@revoked" and entry.matches(candidate)), None
            )
            if revoked is not None:
                raise _revoked_error(node, candidate, revoked)
        name, known = self._entries_for(host, port, aliased)
        if any(entry.key == key for entry in known):
            return
        if known:
            same_type = [entry for entry in known if entry.key_type == key_type]
            raise _mismatch_error(node, token=name, entry=(same_type or known)[0], key_type=key_type, key=key)
        # Like OpenSSH, accept the same key under the host name without a port.
        if any(not entry.marker and entry.matches(plain) for entry in same_key):
            return
        raise HostKeyUnknown(
            node=node,
            host=name,
            key_type=key_type,
            fingerprint=fingerprint(key),
            key_base64=base64.b64encode(key).decode(),
        )

    def accept(self, error: HostKeyUnknown) -> None:
        """Store a key that the user accepted, unless it is already stored."""
        accepted = "", error.host, base64.b64decode(error.key_base64)
        if any((entry.marker, entry.patterns, entry.key) == accepted for entry in self.entries()):
            return
        line = f"{error.host} {error.key_type} {error.key_base64}\n"
        try:
            make_private_dir(self.writable_file.parent)
            ensure_private_file(self.writable_file)
            with self._lock, self.writable_file.open("a+b") as file:
                os.chmod(self.writable_file, 0o600)
                file.seek(0, os.SEEK_END)
                if file.tell() > 0:
                    file.seek(-1, os.SEEK_END)
                    line = line if file.read(1) == b"\n" else "\n" + line
                file.write(line.encode())
        except OSError as problem:
            message = _("the host key cannot be stored in {file}").format(file=self.writable_file)
            raise InvalidInput(message, details=str(problem)) from problem

    def replace(self, error: HostKeyChanged) -> None:
        """Store a changed key that the user has verified. The host's earlier keys are removed from `writable_file`."""
        self.replace_all(error.host, [f"{error.key_type} {error.key_base64}"])

    def replace_all(self, host: str, keys: Iterable[str]) -> None:
        """Make these keys, each "TYPE BASE64", the only ones in `writable_file` for a name in known_hosts."""
        kept = set()
        for key_type, key_base64 in map(str.split, keys):
            self.accept(HostKeyUnknown("", host, key_type, fingerprint="", key_base64=key_base64))
            kept.add(base64.b64decode(key_base64))
        with self._lock:
            text = read_text(self.writable_file)
            lines = text.splitlines(keepends=True)
            for entry in parse_known_hosts(self.writable_file, text):
                if not entry.marker and entry.key not in kept and entry.matches(host):
                    others = _patterns_without(entry.patterns, host)
                    lines[entry.line - 1] = lines[entry.line - 1].replace(entry.patterns, others, 1) if others else ""
            write_text(self.writable_file, "".join(lines))


def _patterns_without(patterns: str, token: str) -> str:
    """Return the patterns of a matching known_hosts line so that they match all its other hosts, or "" for none."""
    if patterns.startswith("|1|"):
        return ""
    others = [pattern for pattern in patterns.lower().split(",") if pattern != token]
    return ",".join([*others, f"!{token}"] if matches_patterns(token, others) else others)


def key_changed_error(node: str, host: str, file: str, line: str, details: str) -> HostKeyChanged:
    """Build the error for a changed host key. `file` and `line` locate the stored key."""
    message = _("the host key of {host} has changed, so the connection was refused").format(host=host)
    hint = _(
        "Someone may be intercepting the connection, or the machine was reinstalled. "
        "Check the new fingerprint on the machine itself. If it is correct, remove line {line} from {file} "
        "and reconnect."
    )
    return HostKeyChanged(node, message, hint=hint.format(file=file, line=line), details=details)


def other_node_error(changed: HostKeyChanged, owner: str) -> HostKeyChanged:
    """Build the error for a key that belongs to another node. It cannot be confirmed, and offers no entry to remove."""
    message = _("the machine at this address has the host key of {node}, so the connection was refused")
    hint = _(
        "If the nodes' addresses have changed, restore them or use “nasclustergui node change-address”. "
        "If the machine is a clone of {node}, generate new host keys on it."
    )
    error = HostKeyChanged(
        changed.node, message.format(node=owner), hint=hint.format(node=owner), details=changed.details
    )
    error.key_type = changed.key_type
    error.presented_fingerprint = changed.presented_fingerprint
    error.key_owner = owner
    return error


def _mismatch_error(node: str, token: str, entry: KnownHostsEntry, key_type: str, key: bytes) -> HostKeyChanged:
    location = {"file": entry.file, "line": entry.line}
    stored_fingerprint = fingerprint(entry.key)
    shown_fingerprint = fingerprint(key)
    stored = _("stored: {type} {fingerprint} ({file}, line {line})")
    stored = stored.format(type=entry.key_type, fingerprint=stored_fingerprint, **location)
    shown = _("presented: {type} {fingerprint}").format(type=key_type, fingerprint=shown_fingerprint)
    error = key_changed_error(
        node, host=token, file=str(entry.file), line=str(entry.line), details=f"{stored}\n{shown}"
    )
    error.host = token
    error.file = str(entry.file)
    error.line = entry.line
    error.key_type = key_type
    error.stored_fingerprint = stored_fingerprint
    error.presented_fingerprint = shown_fingerprint
    error.key_base64 = base64.b64encode(key).decode()
    return error


def _revoked_error(node: str, token: str, entry: KnownHostsEntry) -> HostKeyChanged:
    message = _("the host key of {host} has been revoked, so the connection was refused").format(host=token)
    hint = _("It is revoked in line {line} of {file}. Generate a new host key on the machine.")
    hint = hint.format(line=entry.line, file=entry.file)
    shown = fingerprint(entry.key)
    error = HostKeyChanged(node, message, hint=hint, details=f"{entry.key_type} {shown}")
    error.key_type = entry.key_type
    error.presented_fingerprint = shown
    return error
