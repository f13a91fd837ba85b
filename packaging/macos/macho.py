"""Reads the architecture and dependencies of Mach-O files (macOS executables and libraries)."""

import struct
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

ARM64 = 0x0100000C
X86_64 = 0x01000007
_THIN_MAGIC = b"\xcf\xfa\xed\xfe"
_FAT_MAGIC = b"\xca\xfe\xba\xbe"
_LOAD_DYLIB = 0x0C
_RPATH = 0x1C
_SIGNATURE = 0x1D
_BUILD_VERSION = 0x32
_VERSION_MIN = 0x24
_DYLIB_COMMANDS = (_LOAD_DYLIB, 0x18, 0x1F)  # normal, weak and re-exported
_REQUIRED = 0x80000000  # LC_REQ_DYLD, a flag in the command type


@dataclass(frozen=True)
class Binary:
    """A Mach-O file for a single architecture.

    Attributes:
        libraries: The install names of its dependencies, including prefixes such as "@rpath/".
        rpaths: The directories that "@rpath" expands to.
        min_macos: The oldest supported macOS version.
    """

    processor: int
    libraries: tuple[str, ...]
    rpaths: tuple[str, ...]
    min_macos: tuple[int, int]


def is_binary(path: Path) -> bool:
    with path.open("rb") as file:
        start = file.read(8)
    # Java class files share the magic number, but have a version of 45 or more in place of the slice count.
    return start[:4] == _THIN_MAGIC or (start[:4] == _FAT_MAGIC and 0 < int.from_bytes(start[4:], "big") < 45)


def extract_slice(data: bytes, processor: int) -> bytes:
    """Extract one architecture, with its signature, from a universal binary. Raises ValueError if it is missing."""
    if data[:4] != _FAT_MAGIC:
        return data
    (count,) = struct.unpack_from(">I", data, 4)
    for number in range(count):
        cpu_type, _kind, offset, size, _align = struct.unpack_from(">5I", data, 8 + 20 * number)
        if cpu_type == processor:
            return data[offset : offset + size]
    raise ValueError("the file is for other processors")


def first_slice(data: bytes) -> bytes:
    """Return the first architecture of a universal binary, or a thin binary unchanged."""
    return extract_slice(data, struct.unpack_from(">I", data, 8)[0]) if data[:4] == _FAT_MAGIC else data


def read(data: bytes) -> Binary:
    """Parse the load commands of a thin binary."""
    libraries: list[str] = []
    rpaths: list[str] = []
    min_macos = (0, 0)
    for command, offset, size in _commands(data):
        if command in _DYLIB_COMMANDS:
            libraries.append(_text(data, offset, size))
        elif command == _RPATH:
            rpaths.append(_text(data, offset, size))
        elif command in (_BUILD_VERSION, _VERSION_MIN):
            (version,) = struct.unpack_from("<I", data, offset + (12 if command == _BUILD_VERSION else 8))
            min_macos = (version >> 16, version >> 8 & 0xFF)
    (processor,) = struct.unpack_from("<I", data, 4)
    return Binary(processor, tuple(libraries), tuple(rpaths), min_macos)


def signature_offset(data: bytes) -> int:
    """Return the offset of the code signature, or 0 if there is none. Apple silicon requires a signature."""
    offsets = [
        struct.unpack_from("<I", data, offset + 8)[0]
        for command, offset, _size in _commands(data)
        if command == _SIGNATURE
    ]
    return offsets[0] if offsets else 0


def _commands(data: bytes) -> Iterator[tuple[int, int, int]]:
    """Yield the type, offset and size of each load command."""
    if data[:4] != _THIN_MAGIC:
        raise ValueError("not a program or library for macOS")
    (count,) = struct.unpack_from("<I", data, 16)
    offset = 32
    for _ in range(count):
        command, size = struct.unpack_from("<II", data, offset)
        yield command & ~_REQUIRED, offset, size
        offset += size


def _text(data: bytes, offset: int, size: int) -> str:
    (start,) = struct.unpack_from("<I", data, offset + 8)
    return data[offset + start : offset + size].partition(b"\0")[0].decode()
