"""Saves and verifies etcd snapshots on this workstation.

A snapshot is one member's bbolt database followed by its SHA-256 (etcdserver/api/v3rpc/maintenance.go, Snapshot). The
first page has bbolt's magic number 0xED0CDAED at offset 16 (bbolt/db.go, meta).
"""

import hashlib
import json
import os
import shutil
import subprocess
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import BinaryIO

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.os_errors import os_error_text
from nasclustergui.core.units import format_size
from nasclustergui.local.files import open_regular_file
from nasclustergui.local.new_files import write_verified

_BOLT_MAGIC_NUMBER = b"\xed\xda\x0c\xed"
_MAGIC_OFFSET = 16
_DIGEST_SIZE = hashlib.sha256().digest_size
_CHUNK_SIZE = 1 << 20
_TOOLS = ("etcdutl", "etcdctl")
_TOOL_TIMEOUT = 120.0

ProgressCallback = Callable[[int, int], None]


@dataclass(frozen=True)
class SnapshotInfo:
    """A verified snapshot."""

    path: Path
    size: int  # The file size.
    sha256: str  # The database's checksum, in hex.
    verified_with: str = ""  # The tool that also checked it, such as "etcdutl". If "", the following fields are None.
    revision: int | None = None
    key_count: int | None = None


def write_snapshot(path: Path, blobs: Iterable[tuple[bytes, int]], on_progress: ProgressCallback) -> SnapshotInfo:
    """Write chunks of (data, remaining bytes) to `path`, which appears only when it is complete and verified.

    `on_progress` receives the written and the remaining bytes. Raises InvalidInput, NasError or the errors of `blobs`,
    after deleting the partial file.
    """

    def write(file: BinaryIO) -> None:
        for blob, remaining in blobs:
            file.write(blob)
            on_progress(file.tell(), remaining)

    info = write_verified(path, write, _verify_file)
    return SnapshotInfo(path, info.size, info.sha256)


def verify_snapshot(path: Path) -> SnapshotInfo:
    """Verify a snapshot's checksum and format, and run etcd's own tool on it if installed.

    Raises NasError if it is damaged.
    """
    try:
        info = _verify_file(path)
    except OSError as error:
        text = _("{path} cannot be read: {reason}").format(path=path, reason=os_error_text(error))
        raise NasError(text) from error
    return _check_with_tool(info)


def _verify_file(path: Path) -> SnapshotInfo:
    total = path.stat().st_size
    digest = hashlib.sha256()
    first = b""
    with open_regular_file(path) as file:
        remaining = total - _DIGEST_SIZE
        while remaining > 0 and (chunk := file.read(min(_CHUNK_SIZE, remaining))):
            first = first or chunk[:64]
            digest.update(chunk)
            remaining -= len(chunk)
        stored = file.read(_DIGEST_SIZE)
    if remaining != 0 or len(stored) != _DIGEST_SIZE or stored != digest.digest():
        raise _damaged_error(_("its checksum does not match"), total)
    if first[_MAGIC_OFFSET : _MAGIC_OFFSET + 4] != _BOLT_MAGIC_NUMBER:
        raise _damaged_error(_("it is not an etcd database"), total)
    return SnapshotInfo(path, total, digest.hexdigest())


def _check_with_tool(info: SnapshotInfo) -> SnapshotInfo:
    tool = next((name for name in _TOOLS if shutil.which(name)), "")
    if not tool:
        return info
    argv = (tool, "snapshot", "status", str(info.path), "-w", "json")
    environment = {**os.environ, "ETCDCTL_API": "3"}
    try:
        process = subprocess.run(argv, env=environment, capture_output=True, timeout=_TOOL_TIMEOUT, check=False)
        status = json.loads(process.stdout) if process.returncode == 0 else None
    except OSError, ValueError, subprocess.TimeoutExpired:
        return info
    if status is None:
        text = _("{tool} rejected the snapshot {path}.").format(tool=tool, path=info.path)
        raise NasError(text, details=process.stderr.decode("utf-8", "replace"))
    return SnapshotInfo(
        path=info.path,
        size=info.size,
        sha256=info.sha256,
        verified_with=tool,
        revision=status.get("revision"),
        key_count=status.get("totalKey"),
    )


def _damaged_error(reason: str, total: int) -> NasError:
    text = _("The snapshot is damaged: {reason} ({size}).").format(reason=reason, size=format_size(total))
    return NasError(text, hint=_("Save a new snapshot from a different member."))
