"""Converts the application icon to the Windows and macOS formats, both of which contain one PNG per size."""

import struct
import subprocess
from pathlib import Path

ICO_SIZES = (16, 20, 24, 32, 40, 48, 64, 128, 256)
# macOS identifies each size by a four-character code. ICNS_DOUBLE has the codes for Retina displays.
ICNS_TYPES = (("icp4", 16), ("icp5", 32), ("ic07", 128), ("ic08", 256), ("ic09", 512), ("ic10", 1024))
ICNS_DOUBLE = (("ic11", 32), ("ic12", 64), ("ic13", 256), ("ic14", 512))


def png(svg: Path, size: int) -> bytes:
    argv = ("rsvg-convert", "--width", str(size), "--height", str(size), str(svg))
    return subprocess.run(argv, check=True, capture_output=True).stdout


def ico(images: dict[int, bytes]) -> bytes:
    """Build a Windows icon from a PNG for each size, up to 256 pixels."""
    offset = 6 + 16 * len(images)
    header = struct.pack("<HHH", 0, 1, len(images))
    for size, image in images.items():
        side = size % 256  # 0 stands for 256
        header += struct.pack("<BBBBHHII", side, side, 0, 0, 1, 32, len(image), offset)
        offset += len(image)
    return header + b"".join(images.values())


def icns(images: dict[int, bytes]) -> bytes:
    """Build a macOS icon from a PNG for each size in ICNS_TYPES and ICNS_DOUBLE."""
    body = b"".join(
        name.encode() + struct.pack(">I", 8 + len(images[size])) + images[size]
        for name, size in ICNS_TYPES + ICNS_DOUBLE
    )
    return b"icns" + struct.pack(">I", 8 + len(body)) + body
