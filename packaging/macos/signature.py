"""Verifies the signature of an .app without macOS: every file must be covered and unchanged."""

import hashlib
import plistlib
import struct
from collections.abc import Iterator
from pathlib import Path

from macos import closure, macho

_SIGNATURE = 0xFADE0CC0
_DIRECTORY = 0xFADE0C02
_HASHES = {1: "sha1", 2: "sha256"}


def problems(app: Path) -> Iterator[str]:
    """Yield a message for each file that macOS would reject."""
    contents = app / "Contents"
    for path in closure.binaries(contents):
        if not _page_hashes_match(path.read_bytes()):
            yield f"{path.relative_to(app)} is not signed, or was changed afterwards"
    sealed = plistlib.loads((contents / "_CodeSignature" / "CodeResources").read_bytes())["files2"]
    for path in sorted(contents.rglob("*")):
        name = path.relative_to(contents).as_posix()
        if path.is_dir() or name.startswith(("_CodeSignature/", "MacOS/")) or name in ("Info.plist", "PkgInfo"):
            continue
        if not _is_sealed(path, name, sealed):
            yield f"{name} is not covered by the signature, or was changed afterwards"


def _is_sealed(path: Path, name: str, sealed: dict[str, dict[str, object]]) -> bool:
    entry = sealed.get(name)
    if entry is None:  # may be inside a nested bundle, which has its own signature
        return any("cdhash" in sealed.get(parent.as_posix(), {}) for parent in Path(name).parents)
    if path.is_symlink():
        return entry.get("symlink") == str(path.readlink())
    return "cdhash" in entry or entry.get("hash2") == hashlib.sha256(path.read_bytes()).digest()


def _page_hashes_match(data: bytes) -> bool:
    """Return whether every page of the binary has the hash listed in its signature."""
    start = macho.signature_offset(data)
    if not start:
        return False
    magic, _size, count = struct.unpack_from(">3I", data, start)
    offsets = [struct.unpack_from(">II", data, start + 12 + 8 * n)[1] + start for n in range(count)]
    directories = [offset for offset in offsets if struct.unpack_from(">I", data, offset) == (_DIRECTORY,)]
    return (
        magic == _SIGNATURE
        and bool(directories)
        and all(_code_directory_matches(data, offset) for offset in directories)
    )


def _code_directory_matches(data: bytes, offset: int) -> bool:
    hashes, _name, _special, count, end = struct.unpack_from(">5I", data, offset + 16)
    size, kind, _platform, page = struct.unpack_from(">4B", data, offset + 36)
    digest = _HASHES.get(kind, "sha256")
    for number in range(count):
        page_start = number << page
        expected = data[offset + hashes + number * size :][:size]
        if hashlib.new(digest, data[page_start : min(page_start + (1 << page), end)]).digest()[:size] != expected:
            return False
    return True
