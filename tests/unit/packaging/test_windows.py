"""The checks of the Windows packages, tested on small generated files."""

import struct
import sys
from pathlib import Path
from xml.etree import ElementTree

import pytest

ROOT = Path(__file__).parents[3]
sys.path.append(str(ROOT / "packaging"))

from windows import closure, msi, payload, pe

BASE = 0x1000  # virtual address of the only section
START = 0x400  # its offset in the file


def image(
    *imports: str, delayed: tuple[str, ...] = (), exports: tuple[str, ...] = (), machine: int = pe.AMD64
) -> bytes:
    """Return a minimal PE library with only its import and export tables."""
    body = b""

    def put(data: bytes) -> int:
        nonlocal body
        at = BASE + len(body)
        body += data
        return at

    names = {name: put(name.encode() + b"\0") for name in (*imports, *delayed, *exports)}
    tables = {}
    if imports:
        rows = b"".join(struct.pack("<12xI4x", names[name]) for name in imports)
        tables[1] = put(rows + bytes(20))
    if delayed:
        rows = b"".join(struct.pack("<4xI24x", names[name]) for name in delayed)
        tables[13] = put(rows + bytes(32))
    if exports:
        listed = put(struct.pack(f"<{len(exports)}I", *(names[name] for name in exports)))
        tables[0] = put(struct.pack("<24xI4xI4x", len(exports), listed))
    head = b"MZ" + bytes(0x3A) + struct.pack("<I", 0x40)
    directories = b"".join(struct.pack("<II", tables.get(n, 0), 40 if n in tables else 0) for n in range(16))
    optional = struct.pack("<H110x", 0x20B) + directories
    head += b"PE\0\0" + struct.pack("<HH12xHH", machine, 1, len(optional), 0) + optional
    head += struct.pack("<8sIIII16x", b".data", len(body), BASE, len(body), START)
    return head.ljust(START, b"\0") + body


def write(folder: Path, files: dict[str, bytes]) -> Path:
    for name, data in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(data)
    return folder


def test_imports_and_exports_are_read(tmp_path: Path) -> None:
    write(tmp_path, {"a.dll": image("KERNEL32.dll", "Qt6Core.dll", delayed=("d3d12.dll",), exports=("one", "two"))})
    found = pe.read(tmp_path / "a.dll")
    assert found == pe.Image(pe.AMD64, frozenset({"kernel32.dll", "qt6core.dll", "d3d12.dll"}), ("one", "two"))


@pytest.mark.parametrize(
    "data", [b"", b"MZ", b"\x7fELF" + bytes(200), image("kernel32.dll")[: START + 3], image("a.dll")[:90]]
)
def test_invalid_library_is_reported_by_name(tmp_path: Path, data: bytes) -> None:
    write(tmp_path, {"odd.dll": data})
    with pytest.raises(ValueError, match=r"odd\.dll"):
        pe.read(tmp_path / "odd.dll")


def test_dependencies_must_be_on_the_search_path(tmp_path: Path) -> None:
    files = {
        "app.exe": image("kernel32.dll", "python313.dll", "api-ms-win-crt-heap-l1-1-0.dll"),
        "python313.dll": image(),
        "lib/numpy/core.pyd": image("PYTHON313.dll", "blas.dll"),
        "lib/numpy.libs/BLAS.dll": image(),
        "lib/other/x.pyd": image("near.dll"),
        "lib/other/near.dll": image("ucrtbase.dll"),
    }
    write(tmp_path, files)
    assert list(closure.problems(tmp_path, (tmp_path / "lib" / "numpy.libs",))) == []
    (problem,) = closure.problems(tmp_path)
    assert problem == "lib/numpy/core.pyd needs blas.dll, which is neither shipped nor part of Windows"


def test_library_for_another_architecture_is_reported(tmp_path: Path) -> None:
    write(tmp_path, {"a.dll": image(machine=0xAA64)})
    assert list(closure.problems(tmp_path)) == ["a.dll is for another processor (0xaa64)"]


def test_needed_libraries_are_those_that_others_import(tmp_path: Path) -> None:
    write(tmp_path, {"a.pyd": image("B.dll"), "b.dll": image(), "c.dll": image("kernel32.dll")})
    assert closure.needed(tmp_path) == {tmp_path / "b.dll"}


@pytest.mark.parametrize(
    ("version", "numbers"),
    [
        ("0.1.0", "0.1.0.0"),
        ("0.2.0rc1", "0.2.0.0"),
        ("1.2", "1.2.0.0"),
        ("1.2.3.dev4", "1.2.3.0"),
        ("1.0+local.7", "1.0.0.0"),
    ],
)
def test_version_is_converted_to_four_numbers(version: str, numbers: str) -> None:
    assert payload.four_part_version(version) == numbers


WIX = "{http://schemas.microsoft.com/wix/2006/wi}"


def test_msi_contains_every_file_with_stable_ids(tmp_path: Path) -> None:
    root = write(tmp_path / "payload", {"a.exe": b"", "library/b & c.py": b"", "library/more/d.py": b""})
    text = msi.wix_source(root, "0.1.0", "app.ico")
    tree = ElementTree.fromstring(text)
    sources = {file.get("Source") for file in tree.iter(f"{WIX}File")}
    assert sources == {"payload/a.exe", "payload/library/b & c.py", "payload/library/more/d.py"}
    components = {each.get("Id") for each in tree.iter(f"{WIX}Component")}
    assert components == {each.get("Id") for each in tree.iter(f"{WIX}ComponentRef")}
    assert len({each.get("Guid") for each in tree.iter(f"{WIX}Component")}) == len(components) == len(sources) + 3
    # the ids must be stable, because Windows compares them between versions
    assert msi.wix_source(root, "0.1.0", "app.ico") == text
    assert any(f"c{msi.SEARCH_PATH}" in query for query in msi.path_queries())
    assert f"c{msi.SEARCH_PATH}" in components


def test_uninstaller_removes_the_payload() -> None:
    script = (ROOT / "packaging" / "windows" / "installer.nsi").read_text()
    for name in ("library", "*.exe", "*.dll", "python*._pth", "LICENSE.txt"):
        assert f'"$INSTDIR\\{name}"' in script
