"""Compile the libraries that make Samba and NFS-Ganesha flush each change before they confirm it."""

from __future__ import annotations

import struct
import tempfile
from pathlib import Path

from nascluster_node.commands import run_command

_SOURCES = Path(__file__).resolve().parents[1] / "flush"
_LIBRARIES = Path("/var/cache/nascluster-volume")
_SAMBA_LIBRARY = _LIBRARIES / "samba.so"
GANESHA_LIBRARY = _LIBRARIES / "ganesha.so"
_SAMBA_PID_FILE = Path("/run/samba/smbd.pid")
_PROGRAM_HEADER = struct.Struct("=II6Q")
_STACK_HEADER = _PROGRAM_HEADER.pack(0x6474E551, 6, 0, 0, 0, 0, 0, 16)  # PT_GNU_STACK, readable and writable
_TABLE_OFFSET_FIELD = 32
_HEADER_COUNT_FIELD = 56


def build_libraries() -> None:
    """Raises OSError. A library that does not load is never installed."""
    _LIBRARIES.mkdir(mode=0o755, exist_ok=True)
    for library in (_SAMBA_LIBRARY, GANESHA_LIBRARY):
        _build(library)


def _build(library: Path) -> None:
    with tempfile.TemporaryDirectory(dir=_LIBRARIES) as folder:
        draft = Path(folder, library.name)
        run_command("tcc", "-Werror", "-shared", "-nostdlib", "-o", draft, _SOURCES / f"{library.stem}.c")
        content = _without_executable_stack(draft.read_bytes())
        if library.exists() and library.read_bytes() == content:
            return
        draft.write_bytes(content)
        draft.chmod(0o644)
        run_command("env", f"LD_PRELOAD={draft}", "grep", "--fixed-strings", draft, "/proc/self/maps")
        run_command("sync", draft)
        draft.replace(library)


def _without_executable_stack(library: bytes) -> bytes:
    """Add the ELF program header that tcc omits. Without it, glibc would make the server's stack executable."""
    (offset,) = struct.unpack_from("=Q", library, _TABLE_OFFSET_FIELD)
    (count,) = struct.unpack_from("=H", library, _HEADER_COUNT_FIELD)
    patched = bytearray(library + bytes(-len(library) % 8))
    struct.pack_into("=Q", patched, _TABLE_OFFSET_FIELD, len(patched))
    struct.pack_into("=H", patched, _HEADER_COUNT_FIELD, count + 1)
    return bytes(patched) + library[offset : offset + count * _PROGRAM_HEADER.size] + _STACK_HEADER


def samba_has_library() -> bool:
    """Return False if smbd runs without the current library."""
    try:
        mappings = Path("/proc", _SAMBA_PID_FILE.read_text().strip(), "maps").read_text(errors="replace")
    except OSError:
        return True
    return "/smbd" not in mappings or f" {_SAMBA_LIBRARY}\n" in mappings
