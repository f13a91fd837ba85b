"""Assembles the directory that is installed on Windows: Python, the application and its dependencies."""

import re
import shutil
import sys
from collections.abc import Iterable
from pathlib import Path

from bundle import icons, parts, runtime, trim
from windows import closure, pe

HERE = Path(__file__).resolve().parent
WORK = parts.BUILD / "windows" / "work"  # intermediate files of the launchers and installers
PLATFORM = "x86_64-pc-windows-msvc"
DIGITS = parts.PYTHON.replace(".", "")
DLL = f"python{DIGITS}.dll"
STABLE_ABI_DLL = "python3.dll"
PYTHON_PINS = HERE / "python.lock"
GCC = "x86_64-w64-mingw32-gcc"
WINDRES = "x86_64-w64-mingw32-windres"
# The GUI and console launchers
APP = "NAS Cluster GUI.exe"
COMMAND = "nasclustergui.exe"
OTHER_PLUGINS = ("platforms/qdirect2d.dll", "platforms/qminimal.dll", "imageformats/qpdf.dll")
PTH = "library\\python.zip\nlibrary\nlibrary\\site-packages\n"  # the complete sys.path
NOT_SHIPPED = ("_test*", "_ctypes_test*", "_tkinter*", "winsound*")  # extension modules
VC_RUNTIME = ("vcruntime140.dll", "vcruntime140_1.dll")  # Qt and other packages use these too.


def build() -> Path:
    """Build and check the directory, and return it."""
    root = collect_libraries()
    library = root / "library"
    parts.compile_modules(library / "site-packages")
    runtime.write_library_archive(python_environment() / "Lib", library / "python.zip")
    _build_launchers(root)
    shutil.copy(parts.ROOT / "LICENSE", root / "LICENSE.txt")
    check_libraries(root)
    return root


def collect_libraries() -> Path:
    """Start the directory with the application, its dependencies and Python's libraries. Needs no compiler."""
    root = parts.empty_dir(parts.BUILD / "windows" / "payload")
    packages = root / "library" / "site-packages"
    packages.mkdir(parents=True)
    parts.install_application(packages, PLATFORM)
    _trim(packages)
    _install_python(root, root / "library")
    return root


def python_environment() -> Path:
    """Return the directory with conda-forge's Python for Windows."""
    return parts.conda_environment(PYTHON_PINS, "win-64")


def check_libraries(root: Path) -> None:
    """Abort the build if a file needs a DLL that Windows would not find."""
    packages = root / "library" / "site-packages"
    searched = (*(packages / name for name in ("PySide6", "shiboken6")), *packages.glob("*.libs"))
    if problems := list(closure.problems(root, searched)):
        sys.exit("\n".join(problems))


def four_part_version(version: str) -> str:
    """Convert a version to the four numbers that Windows requires: "0.2.0rc1" becomes "0.2.0.0"."""
    numbers = [int(number) for number in re.findall(r"\d+", re.split(r"[a-z+]", version)[0])]
    return ".".join(map(str, (numbers + [0] * 4)[:4]))


def _trim(packages: Path) -> None:
    trim.remove_development_files(packages)
    qt = packages / "PySide6"
    trim.remove_unused_qt_modules(qt)
    trim.remove_unused_qt_plugins(qt / "plugins", qt / "translations")
    trim.remove(path for path in qt.iterdir() if path.is_dir() and path.name not in ("plugins", "translations"))
    trim.remove([qt / "opengl32sw.dll", *(qt / "plugins" / name for name in OTHER_PLUGINS)])
    trim.remove_unused_libraries(
        lambda: [*qt.glob("*.dll"), *packages.glob("shiboken6/*.dll")], lambda: closure.needed(packages)
    )


def _install_python(root: Path, library: Path) -> None:
    """Copy Python's core DLLs next to the executables, and its extension modules with their DLLs into `library`."""
    python = runtime.PythonRuntime(python_environment())
    source = python.environment
    core = _with_dependencies(source / name for name in (DLL, STABLE_ABI_DLL, *VC_RUNTIME))
    python.copy(core, root)
    modules = (path for path in source.glob("DLLs/*.pyd") if not any(map(path.match, NOT_SHIPPED)))
    core_names = {path.name for path in core}
    python.copy((path for path in _with_dependencies(modules) if path.name not in core_names), library)
    python.write_licences(library / "python-license.txt")
    (root / f"python{DIGITS}._pth").write_text(PTH)


def _with_dependencies(binaries: Iterable[Path]) -> set[Path]:
    """Add the DLLs that the binaries need. conda-forge has copies of Windows' own C runtime, which are left out."""

    def imports(path: Path) -> list[str]:
        return [name for name in pe.read(path).imports if not closure.is_part_of_windows(name)]

    return runtime.with_dependencies(binaries, python_environment() / "Library" / "bin", imports)


def _build_launchers(root: Path) -> None:
    work = parts.empty_dir(WORK)
    icon = parts.ROOT / "resources" / "icons" / "app.svg"
    (work / "app.ico").write_bytes(icons.ico({size: icons.png(icon, size) for size in icons.ICO_SIZES}))
    for path in HERE.glob("launcher.*"):
        shutil.copy(path, work)
    version = parts.version()
    defines = (f"-DNUMBERS={four_part_version(version).replace('.', ',')}", f'-DVERSION=\\"{version}\\"')
    parts.run(WINDRES, *defines, "launcher.rc", "launcher.o", cwd=work)
    for name, subsystem in ((APP, "-mwindows"), (COMMAND, "-mconsole")):
        flags = ("-Os", "-s", "-municode", subsystem, "-o", root / name, "launcher.c", "launcher.o", root / DLL)
        parts.run(GCC, *flags, cwd=work)
