"""Verify a snapshot on this workstation. It is a gzipped tar archive of meta.json, state.bin and SHA256SUMS."""

import gzip
import hashlib
import json
import tarfile
import zlib
from dataclasses import dataclass
from pathlib import Path
from typing import IO

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.os_errors import os_error_text
from nasclustergui.local.files import open_regular_file

_METADATA = "meta.json"
_STATE = "state.bin"
_CHECKSUMS = "SHA256SUMS"
_CHUNK_BYTES = 2**20
_FORMAT_ERRORS = (
    *(tarfile.TarError, gzip.BadGzipFile, zlib.error, EOFError),
    *(LookupError, TypeError, ValueError, AttributeError, RecursionError),
)


@dataclass(frozen=True)
class SnapshotFile:
    """A verified snapshot, with the Raft index and the IDs of the servers at the Unix time `taken_at`."""

    path: str
    size: int
    sha256: str
    index: int
    taken_at: float
    server_ids: tuple[str, ...]


def inspect_snapshot(path: Path, job: Job) -> SnapshotFile:
    """Raises InvalidInput if the file is unreadable, damaged or something else."""
    with open_snapshot(path) as file:
        return inspect_open_snapshot(file, path, job)


def open_snapshot(path: Path) -> IO[bytes]:
    try:
        return open_regular_file(path)
    except OSError as error:
        raise _read_error(path, error) from error


def inspect_open_snapshot(file: IO[bytes], path: Path, job: Job) -> SnapshotFile:
    try:
        metadata = json.loads(_verified_metadata(file, job))
        _term, _index, milliseconds = metadata["ID"].split("-")
        file.seek(0)
        checksum = _sha256(file, job)
        return SnapshotFile(
            path=str(path),
            size=file.tell(),
            sha256=checksum,
            index=int(metadata["Index"]),
            taken_at=int(milliseconds[:13]) / 1000,
            server_ids=tuple(str(server["ID"]) for server in metadata["Configuration"]["Servers"] or ()),
        )
    except _FORMAT_ERRORS as error:
        text = _("The file is damaged, or is not a Consul snapshot.")
        raise InvalidInput(text, field="file", details=f"{path}: {error!r}") from error
    except OSError as error:
        raise _read_error(path, error) from error


def _verified_metadata(file: IO[bytes], job: Job) -> bytes:
    contents: dict[str, bytes] = {}
    state_checksum = ""
    with gzip.open(file) as stream, tarfile.open(fileobj=stream, mode="r|") as archive:
        for member in archive:
            content = archive.extractfile(member)
            if content is None or member.name not in (_METADATA, _STATE, _CHECKSUMS):
                raise ValueError(f"unexpected member {member.name}")
            if member.name == _STATE:
                state_checksum = _sha256(content, job)
            else:
                contents[member.name] = content.read(_CHUNK_BYTES)
        stream.read(_CHUNK_BYTES)  # Reaches gzip's own checksum.
    expected = {name: checksum for checksum, name in map(str.split, contents[_CHECKSUMS].decode().splitlines())}
    if expected != {_METADATA: hashlib.sha256(contents[_METADATA]).hexdigest(), _STATE: state_checksum}:
        raise ValueError("the checksums do not match")
    return contents[_METADATA]


def _sha256(file: IO[bytes], job: Job) -> str:
    digest = hashlib.sha256()
    while chunk := file.read(_CHUNK_BYTES):
        job.raise_if_cancelled()
        digest.update(chunk)
    return digest.hexdigest()


def _read_error(path: Path, error: OSError) -> InvalidInput:
    return InvalidInput(
        _("{path} cannot be read: {reason}").format(path=path, reason=os_error_text(error)), field="file"
    )
