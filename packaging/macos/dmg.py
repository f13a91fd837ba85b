"""Writes a macOS disk image (UDIF): a volume's sectors in compressed chunks, followed by a chunk table."""

import plistlib
import struct
import zlib
from collections.abc import Iterator
from pathlib import Path
from typing import BinaryIO

SECTOR = 512
CHUNK_SIZE = 512 * SECTOR
_ZLIB = 0x80000005
_END = 0xFFFFFFFF
_WHOLE_DISK = 0xFFFFFFFE
_CRC32 = 2


def write(volume: Path, out: Path) -> None:
    """Convert `volume`, a raw image without a partition table, to a .dmg file."""
    table = b""
    sectors = plain_crc = compressed_crc = offset = 0
    with volume.open("rb") as source, out.open("wb") as image:
        for chunk in _chunks(source):
            compressed = zlib.compress(chunk, 9)
            table += struct.pack(">II4Q", _ZLIB, 0, sectors, len(chunk) // SECTOR, offset, len(compressed))
            image.write(compressed)
            plain_crc = zlib.crc32(chunk, plain_crc)
            compressed_crc = zlib.crc32(compressed, compressed_crc)
            sectors += len(chunk) // SECTOR
            offset += len(compressed)
        table += struct.pack(">II4Q", _END, 0, sectors, 0, offset, 0)
        description = _description(table, sectors, plain_crc)
        image.write(description)
        image.write(
            _trailer(offset, compressed_crc, len(description), zlib.crc32(struct.pack(">I", plain_crc)), sectors)
        )


def _chunks(source: BinaryIO) -> Iterator[bytes]:
    while chunk := source.read(CHUNK_SIZE):
        yield chunk + bytes(-len(chunk) % SECTOR)


def _checksum(value: int) -> bytes:
    return struct.pack(">III", _CRC32, 32, value) + bytes(124)


def _description(table: bytes, sectors: int, plain_crc: int) -> bytes:
    header = struct.pack(">4sIQQQII24x", b"mish", 1, 0, sectors, 0, CHUNK_SIZE // SECTOR + 8, _WHOLE_DISK)
    blocks = header + _checksum(plain_crc) + struct.pack(">I", len(table) // 40) + table
    name = "whole disk (unknown partition : 0)"
    entry = {"Attributes": "0x0050", "CFName": name, "Data": blocks, "ID": "0", "Name": name}
    return plistlib.dumps({"resource-fork": {"blkx": [entry]}})


def _trailer(length: int, compressed_crc: int, description: int, master_crc: int, sectors: int) -> bytes:
    header = struct.pack(">4sIII5QII16x", b"koly", 4, SECTOR, 1, 0, 0, length, 0, 0, 1, 1)
    offsets = struct.pack(">QQ120x", length, description)
    return header + _checksum(compressed_crc) + offsets + _checksum(master_crc) + struct.pack(">IQ12x", 1, sectors)
