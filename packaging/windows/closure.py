"""Checks that every library the application needs is either bundled where Windows looks for it or part of Windows."""

from collections.abc import Iterator
from pathlib import Path

from windows import pe

# System libraries of Windows 10 version 1809, which is Qt's minimum.
_DLLS = """
advapi32 authz bcrypt bcryptprimitives comctl32 comdlg32 crypt32 d2d1 d3d11 d3d12 d3d9 d3dcompiler_47 dbghelp dnsapi
dwmapi dwrite dxgi gdi32 icuuc imm32 iphlpapi kernel32 mpr mscms msvcrt ncrypt netapi32 ntdll ole32 oleaut32 pdh
powrprof propsys psapi rpcrt4 secur32 setupapi shell32 shlwapi ucrtbase uiautomationcore user32 userenv uxtheme version
winhttp winmm ws2_32 wtsapi32
"""
WINDOWS = frozenset(f"{name}.dll" for name in _DLLS.split()) | {"winspool.drv"}
API_SETS = ("api-ms-win-", "ext-ms-win-")


def is_part_of_windows(name: str) -> bool:
    """Return whether Windows has a library with this lower-case name."""
    return name in WINDOWS or name.startswith(API_SETS)


def images(root: Path) -> list[Path]:
    return sorted(path for path in root.rglob("*") if path.suffix.lower() in pe.SUFFIXES)


def problems(root: Path, searched: tuple[Path, ...] = ()) -> Iterator[str]:
    """Yield a message for each file that would fail to load.

    `root` contains the executables. `searched` lists the directories that packages add to the DLL search path.
    """
    for path in images(root):
        image = pe.read(path)
        if image.machine != pe.AMD64:
            yield f"{path.relative_to(root)} is for another processor ({image.machine:#x})"
        for name in sorted(image.imports):
            if not is_part_of_windows(name) and not _find(name, path.parent, root, *searched):
                yield f"{path.relative_to(root)} needs {name}, which is neither shipped nor part of Windows"


def needed(root: Path) -> set[Path]:
    """Return the libraries under `root` that another file there depends on."""
    found = images(root)
    names = {name for path in found for name in pe.read(path).imports}
    return {path for path in found if path.name.lower() in names}


def _find(name: str, *folders: Path) -> bool:
    return any(path.name.lower() == name for folder in folders for path in folder.iterdir())
