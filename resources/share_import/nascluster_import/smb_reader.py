"""A child process that reads from one connection to an SMB share, and changes nothing there.

It reads JSON lines: first the login, and then requests. It answers the login, and each item of a request, with one
line. An answer with "cause" is its last, and one with "error" concerns only that item.
"""

from __future__ import annotations

import fcntl
import hashlib
import json
import os
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import cached_property
from pathlib import Path
from typing import Any

from samba import NTSTATUSError, ntstatus

from nascluster_import import smb_connection
from nascluster_import.model import SMB_DIRECTORY_FLAG, Cause, RunFailed
from nascluster_import.resource_forks import FORK_STREAM, file_of_fork, fork_file_of, pack_header
from nascluster_import.smb_connection import NOT_FOUND, READ_ACL, READ_ATTRIBUTES, READ_DATA, SmbConnection, status_name
from nascluster_import.smb_relay import SMB_PORT, relay_to

Answer = dict[str, Any]
_CAUSES = {
    Cause.SOURCE_DENIED: (
        ntstatus.NT_STATUS_LOGON_FAILURE,
        ntstatus.NT_STATUS_WRONG_PASSWORD,
        ntstatus.NT_STATUS_NO_SUCH_USER,
        ntstatus.NT_STATUS_PASSWORD_EXPIRED,
        ntstatus.NT_STATUS_PASSWORD_MUST_CHANGE,
        ntstatus.NT_STATUS_ACCOUNT_DISABLED,
        ntstatus.NT_STATUS_ACCOUNT_EXPIRED,
        ntstatus.NT_STATUS_ACCOUNT_LOCKED_OUT,
        ntstatus.NT_STATUS_ACCOUNT_RESTRICTION,
        ntstatus.NT_STATUS_INVALID_LOGON_HOURS,
        ntstatus.NT_STATUS_INVALID_WORKSTATION,
        ntstatus.NT_STATUS_LOGON_TYPE_NOT_GRANTED,
        ntstatus.NT_STATUS_NTLM_BLOCKED,
    ),
    Cause.SOURCE_NOT_FOUND: (ntstatus.NT_STATUS_BAD_NETWORK_NAME, ntstatus.NT_STATUS_PATH_NOT_COVERED, *NOT_FOUND),
    Cause.SOURCE_FORBIDDEN: (ntstatus.NT_STATUS_ACCESS_DENIED, ntstatus.NT_STATUS_NETWORK_ACCESS_DENIED),
}
_FAILED_NEGOTIATION = (
    ntstatus.NT_STATUS_INVALID_NETWORK_RESPONSE,
    ntstatus.NT_STATUS_NOT_SUPPORTED,
    ntstatus.NT_STATUS_CONNECTION_DISCONNECTED,
    ntstatus.NT_STATUS_CONNECTION_RESET,
)
_NO_NAME_SERVICE = (
    ntstatus.NT_STATUS_ACCESS_DENIED,
    ntstatus.NT_STATUS_OBJECT_NAME_NOT_FOUND,
    ntstatus.NT_STATUS_NOT_SUPPORTED,
)
_LINK_ERRORS = (ntstatus.NT_STATUS_PATH_NOT_COVERED, ntstatus.NT_STATUS_STOPPED_ON_SYMLINK)
_LINK = "It is a link to another place (DFS link, junction or symbolic link)."
_REPARSE_POINT = 0x400
_NAMES_ANOTHER_FILE = 0x20000000  # In a reparse tag. Deduplicated files lack it, and are read like any other.
_DFS_TAG = 0x8000000A
_CHECKPOINT_BYTES = 32 * 1024**2
_OUTPUT_SECONDS = 1.0


class _Output:
    """Collects answers for up to a second, since waking the parent for each costs more than a small file does."""

    def __init__(self) -> None:
        self._flushed_at = 0.0

    def write(self, answer: Answer) -> None:
        sys.stdout.write(json.dumps(answer) + "\n")
        self.show_progress()

    def show_progress(self) -> None:
        if time.monotonic() > self._flushed_at + _OUTPUT_SECONDS:
            sys.stdout.write("\n")
            self.flush()

    def flush(self) -> None:
        sys.stdout.flush()
        self._flushed_at = time.monotonic()


class Reader:
    """Each public method is an action, and answers for one item of a request."""

    def __init__(self, output: _Output, *, host: str, port: int, path: str, user: str, password: str) -> None:
        """Raises RunFailed."""
        self._output = output
        self._host = host if port == SMB_PORT else relay_to(host, port)
        self._settings = smb_connection.load_settings()
        self._login = smb_connection.build_login(self._settings, user, password)
        self._next_read_at = 0.0
        share, _slash, top = path.strip("/").partition("/")
        try:
            self._connection = SmbConnection(self._host, share, top, self._settings, self._login)
            self._connection.require_listable("")
        except NTSTATUSError as error:
            if error.args[0] in _FAILED_NEGOTIATION and smb_connection.speaks_smb1(self._host, self._settings):
                raise RunFailed(Cause.SOURCE_DIALECT, "The server offers only SMB 1.") from error
            causes = (cause for cause, statuses in _CAUSES.items() if error.args[0] in statuses)
            raise RunFailed(next(causes, Cause.SOURCE_UNREACHABLE), status_name(error)) from error

    def _answer(self, action: Callable[..., Answer], arguments: list[Any]) -> Answer:
        """Raises RunFailed if the error is not the item's own, which shows in that the top folder fails too."""
        try:
            return action(*arguments)
        except NTSTATUSError as error:
            try:
                self._connection.require_listable("")
            except NTSTATUSError:
                raise RunFailed(Cause.SOURCE_UNREACHABLE, status_name(error)) from error
            message = _LINK if error.args[0] in _LINK_ERRORS else status_name(error)
            return {"error": message, "is_gone": error.args[0] in NOT_FOUND}

    def serve(self, *, action: str, items: list[list[Any]], answers_at_once: bool) -> None:
        for arguments in items:
            self._output.write(self._answer(getattr(self, action), arguments))
            if answers_at_once:
                self._output.flush()
        self._output.flush()

    def list_folder(self, path: str) -> Answer:
        return {"entries": self._connection.list(path)}

    def look_up(self, path: str) -> Answer:
        with self._connection.open(path, READ_ATTRIBUTES):
            return {}

    def describe(self, path: str, listed_flags: int, with_acl: bool, most_stream_bytes: int) -> Answer:
        """A stream that is too large has None for its contents, and an ACL that may not be read is empty."""
        connection = self._connection
        if listed_flags & _REPARSE_POINT and self._is_link(path):
            return {"error": _LINK}
        try:
            answer, sizes = self._read_metadata(path, listed_flags, with_acl)
        except NTSTATUSError as error:
            if not (with_acl and error.args[0] == ntstatus.NT_STATUS_ACCESS_DENIED):
                raise
            answer, sizes = self._read_metadata(path, listed_flags, with_acl=False)
        answer["fork_bytes"] = sizes.get(FORK_STREAM, 0)
        answer["streams"] = dict.fromkeys(sizes)
        for name, size in sizes.items():
            if name == FORK_STREAM and size:
                answer["fork_checksum"] = self.checksum(fork_file_of(path), limit_kib=0, is_fork=True)["checksum"]
            elif size <= most_stream_bytes:
                with connection.open(path, READ_DATA, stream=name) as handle:
                    answer["streams"][name] = b"".join(connection.read(handle, 0, size)).hex()
        return answer

    def _read_metadata(self, path: str, listed_flags: int, with_acl: bool) -> tuple[Answer, dict[str, int]]:
        """Return the sizes of its streams too."""
        connection = self._connection
        with connection.open(path, READ_ATTRIBUTES | (READ_ACL if with_acl else 0)) as handle:
            answer = connection.info(handle)._asdict()
            answer["descriptor"] = connection.security_descriptor(handle).hex() if with_acl else ""
            answer["id"] = connection.file_id(handle) if listed_flags & SMB_DIRECTORY_FLAG else 0
            return answer, connection.stream_sizes(handle)

    def _is_link(self, path: str) -> bool:
        try:
            with self._connection.open(path, READ_ATTRIBUTES, options=smb_connection.OPEN_LINK_ITSELF) as handle:
                tag = self._connection.reparse_tag(handle)
        except NTSTATUSError as error:
            if error.args[0] in NOT_FOUND:  # Samba's answer for a DFS link
                return True
            raise
        return bool(tag & _NAMES_ANOTHER_FILE) or tag == _DFS_TAG

    def _read(self, handle: int, start: int, end: int, limit_kib: int) -> Iterator[bytes]:
        for block in self._connection.read(handle, start, end, limit_kib * 1024 or smb_connection.BLOCK_BYTES):
            yield block
            self._output.show_progress()
            if limit_kib:
                time.sleep(max(0, self._next_read_at - time.monotonic()))
                self._next_read_at = time.monotonic() + len(block) / (limit_kib * 1024)

    def _read_fork_file(self, path: str, limit_kib: int) -> Iterator[bytes]:
        with self._connection.open(file_of_fork(path), READ_DATA | READ_ATTRIBUTES, stream=FORK_STREAM) as handle:
            size = self._connection.info(handle).size
            yield pack_header(size)
            yield from self._read(handle, 0, size, limit_kib)

    def _read_file(self, path: str, limit_kib: int) -> Iterator[bytes]:
        with self._connection.open(path, READ_DATA | READ_ATTRIBUTES) as handle:
            yield from self._read(handle, 0, self._connection.info(handle).size, limit_kib)

    def checksum(self, path: str, limit_kib: int, is_fork: bool) -> Answer:
        result = hashlib.sha256()
        for block in self._read_fork_file(path, limit_kib) if is_fork else self._read_file(path, limit_kib):
            result.update(block)
        return {"checksum": result.hexdigest()}

    def fetch(self, path: str, size: int, target: str, limit_kib: int, is_fork: bool) -> Answer:
        """Return the size and time that the file has after it was read, or the error of writing `target`."""
        try:
            with open(os.open(target, os.O_WRONLY | os.O_CREAT | os.O_NOFOLLOW, 0o600), "wb") as file:
                if is_fork:
                    file.writelines(self._read_fork_file(path, limit_kib))
                    size = file.truncate()
                else:
                    with self._connection.open(path, READ_DATA | READ_ATTRIBUTES) as handle:
                        self._copy(handle, size, file.fileno(), f"{target}.saved", limit_kib)
            # While a file is open, Samba keeps reporting its old time if it is written to locally or over NFS.
            with self._connection.open(file_of_fork(path) if is_fork else path, READ_ATTRIBUTES) as handle:
                info = self._connection.info(handle)
            os.utime(target, ns=(info.mtime, info.mtime), follow_symlinks=False)
        except OSError as error:
            return {"errno": error.errno}
        return {"size": size if is_fork else info.size, "mtime": info.mtime}

    def _copy(self, handle: int, size: int, fd: int, checkpoint: str, limit_kib: int) -> None:
        """Leave holes for blocks of zeros. Continue where the checkpoint says that the data has reached the disk."""
        saved = 0
        if size > _CHECKPOINT_BYTES:
            fcntl.flock(fd, fcntl.LOCK_EX)  # The reader of a run that was killed may still be writing.
            with suppress(FileNotFoundError, ValueError):
                saved = int(Path(checkpoint).read_text())
        staged_bytes = os.fstat(fd).st_size
        if staged_bytes < saved:
            saved = 0
        if staged_bytes > saved:
            os.ftruncate(fd, saved)
        position = written = saved
        for block in self._read(handle, saved, size, limit_kib):
            if block[0] or block != bytes(len(block)):
                written = position
                while written < position + len(block):
                    written += os.pwrite(fd, block[written - position :], written)
            position += len(block)
            if position >= saved + _CHECKPOINT_BYTES:
                os.ftruncate(fd, position)
                os.fsync(fd)
                Path(checkpoint).write_text(str(position))
                saved = position
                self._output.write({"has_advanced": True})
        if written < position:
            os.ftruncate(fd, position)

    @cached_property
    def _account_names(self) -> Callable[[str], str]:
        from nascluster_import.smb_names import AccountNames

        try:
            return AccountNames(self._host, self._settings, self._login).name_of
        except NTSTATUSError as error:
            if error.args[0] not in _NO_NAME_SERVICE:
                raise
            return lambda _sid: ""

    def name_account(self, sid: str) -> Answer:
        try:
            return {"name": self._account_names(sid)}
        except NTSTATUSError as error:  # The service has its own connection, which a new reader opens again.
            raise RunFailed(Cause.SOURCE_UNREACHABLE, status_name(error)) from error


def main() -> None:
    output = _Output()
    try:
        reader = Reader(output, **json.loads(sys.stdin.readline()))
        output.write({})
        output.flush()
        for line in sys.stdin:
            reader.serve(**json.loads(line))
    except RunFailed as error:
        output.write({"cause": error.cause.value, "detail": error.detail})
