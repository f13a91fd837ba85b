"""Handmade headers of LVM, RAID, ZFS and Ceph, whose own tools need kernel support that the lab lacks.

Each function returns the bytes by offset. They are complete enough for libblkid to recognise them.
"""

import struct
import zlib


def partition_table() -> dict[int, bytes]:
    return {446: struct.pack("<4xB3xII", 0x83, 2048, 100_000), 510: b"\x55\xaa"}


def lvm_label() -> dict[int, bytes]:
    body = (struct.pack("<I8s", 32, b"LVM2 001") + b"a" * 32).ljust(492, b"\0")
    checksum = zlib.crc32(body, 0xF597A6CF ^ 0xFFFFFFFF) ^ 0xFFFFFFFF
    return {512: struct.pack("<8sQI", b"LABELONE", 1, checksum) + body}


def raid_superblock() -> dict[int, bytes]:
    magic = 0xA92B4EFC
    version = 1
    sector = 8
    return {4096: struct.pack("<II136xQ64xI", magic, version, sector, magic + version + sector)}


def zfs_uberblocks() -> dict[int, bytes]:
    return {(128 + slot) << 10: struct.pack("<QQ", 0x00BAB10C, 5000) for slot in range(8)}


def ceph_label() -> dict[int, bytes]:
    return {0: b"bluestore block device\n"}


def write_script(content: dict[int, bytes]) -> str:
    """Return a shell script that writes the content to the device in $1."""
    lines = []
    for offset, data in content.items():
        escaped = "".join(f"\\{byte:03o}" for byte in data)
        lines.append(f"printf '{escaped}' | dd of=$1 seek={offset} oflag=seek_bytes conv=notrunc,fsync")
    return " && ".join(lines)
