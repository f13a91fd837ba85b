"""Checks that every library the .app needs is either bundled where macOS looks for it or part of macOS."""

import os
from collections.abc import Iterator
from pathlib import Path

from bundle.parts import CONDA_PREFIX
from macos import macho

SYSTEM = ("/usr/lib/", "/System/Library/")
CONDA_LIBRARIES = f"{CONDA_PREFIX}/lib/"  # looks like a directory of macOS, but does not exist there


def binaries(root: Path) -> list[Path]:
    return [
        path for path in sorted(root.rglob("*")) if path.is_file() and not path.is_symlink() and macho.is_binary(path)
    ]


def problems(contents: Path, processor: int) -> Iterator[str]:
    """Yield a message for each file that would fail to load. `contents` is the bundle's Contents directory."""
    for path in binaries(contents):
        name = path.relative_to(contents)
        binary = macho.read(path.read_bytes())
        if binary.processor != processor:
            yield f"{name} is for another processor ({binary.processor:#x})"
        for library in binary.libraries:
            if not _is_part_of_macos(library) and not _is_bundled(library, binary, path, contents):
                yield f"{name} needs {library}, which is neither in the .app nor part of macOS"


def version_problems(contents: Path, min_macos: str) -> Iterator[str]:
    """Yield a message for each file that was built for a newer macOS than the bundle claims to run on."""
    claimed = tuple(map(int, min_macos.split(".")))
    for path in binaries(contents):
        major, minor = macho.read(path.read_bytes()).min_macos
        if (major, minor) > claimed:
            yield f"{path.relative_to(contents)} needs macOS {major}.{minor}, not {min_macos}"


def needed(root: Path) -> set[Path]:
    """Return the libraries under `root` that another file there depends on."""
    names = {
        os.path.basename(library)
        for path in binaries(root)
        for library in macho.read(macho.first_slice(path.read_bytes())).libraries
        if os.path.basename(library) != path.name  # a library lists its own name first
    }
    return {path for path in binaries(root) if path.name in names}


def _is_part_of_macos(library: str) -> bool:
    return library.startswith(SYSTEM) and not library.startswith(CONDA_LIBRARIES)


def _is_bundled(library: str, binary: macho.Binary, path: Path, contents: Path) -> bool:
    """Return whether the library resolves to a file inside the bundle, wherever the bundle is installed."""
    prefix, _slash, rest = library.partition("/")
    names = [f"{rpath}/{rest}" for rpath in binary.rpaths] if prefix == "@rpath" else [library]
    for name in names:
        expanded = name.replace("@loader_path", str(path.parent)).replace("@executable_path", str(contents / "MacOS"))
        resolved = Path(os.path.normpath(expanded))
        if resolved.is_relative_to(contents) and resolved.is_file():
            return True
    return False
