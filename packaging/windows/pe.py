"""Reads the imports and exports of PE files (Windows executables and libraries)."""

import struct
from dataclasses import dataclass
from pathlib import Path

AMD64 = 0x8664
SUFFIXES = (".exe", ".dll", ".pyd")
# Indexes into the data directory table
_EXPORTS = 0
_IMPORTS = 1
_DELAYED = 13


@dataclass(frozen=True)
class Image:
    """A PE file.

    Attributes:
        machine: The machine type, such as AMD64.
        imports: The lower-case names of imported libraries, including delay-loaded ones.
        exports: The names of exported symbols.
    """

    machine: int
    imports: frozenset[str]
    exports: tuple[str, ...]


def read(path: Path) -> Image:
    """Parse a PE file. Raises ValueError if it is invalid."""
    try:
        return _Reader(path.read_bytes()).image()
    except (struct.error, StopIteration, UnicodeDecodeError) as error:
        raise ValueError(f"{path} is not a valid Windows executable or library") from error


class _Reader:
    def __init__(self, data: bytes) -> None:
        self._data = data
        (start,) = self._unpack("<I", 0x3C)
        if data[:2] != b"MZ" or data[start : start + 4] != b"PE\0\0":
            raise struct.error("no PE header")
        self._machine, sections, optional = self._unpack("<HH12xH", start + 4)
        header = start + 24
        (magic,) = self._unpack("<H", header)
        self._directories = header + (112 if magic == 0x20B else 96)  # PE32+ has wider fields
        table = header + optional
        self._sections = [self._unpack("<8xIIII", table + 40 * n) for n in range(sections)]

    def image(self) -> Image:
        names = [*self._libraries(_IMPORTS, 20, 12), *self._libraries(_DELAYED, 32, 4)]
        return Image(self._machine, frozenset(name.lower() for name in names), tuple(self._exported()))

    def _libraries(self, directory: int, size: int, name: int) -> list[str]:
        """Return the names in an import table with entries of `size` bytes, which ends with a nameless entry."""
        names: list[str] = []
        if entry := self._directory(directory):
            while (address := self._unpack("<I", entry + name)[0]) != 0:
                names.append(self._text(address))
                entry += size
        return names

    def _exported(self) -> list[str]:
        if not (entry := self._directory(_EXPORTS)):
            return []
        count, names = self._unpack("<I4xI", entry + 24)
        return [self._text(address) for address in self._unpack(f"<{count}I", self._offset(names))]

    def _directory(self, number: int) -> int:
        (address,) = self._unpack("<I", self._directories + 8 * number)
        return self._offset(address) if address else 0

    def _offset(self, address: int) -> int:
        """Convert a relative virtual address to a file offset."""
        _size, start, _stored, raw_offset = next(
            section for section in self._sections if section[1] <= address < section[1] + max(section[0], section[2])
        )
        return raw_offset + address - start

    def _text(self, address: int) -> str:
        start = self._offset(address)
        return self._data[start : self._data.index(b"\0", start)].decode("ascii")

    def _unpack(self, layout: str, offset: int) -> tuple[int, ...]:
        return struct.unpack_from(layout, self._data, offset)
