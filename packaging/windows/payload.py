"""Assembles the directory that is installed on Windows: Python, the application and its dependencies."""

import re
import shutil
import sys
from pathlib import Path

from bundle import icons, parts, trim
from windows import closure, pe

HERE = Path(__file__).resolve().parent
WORK = parts.BUILD / "windows" / "work"  # intermediate files of the launchers and installers
PLATFORM = "x86_64-pc-windows-msvc"
DIGITS = parts.PYTHON.replace(".", "")
DLL = f"python{DIGITS}.dll"
STABLE_ABI_DLL = "python3.dll"
GCC = "x86_64-w64-mingw32-gcc"
WINDRES = "x86_64-w64-mingw32-windres"
# The GUI and console launchers
APP = "NAS Cluster GUI.exe"
COMMAND = "nasclustergui.exe"
OTHER_PLUGINS = ("platforms/qdirect2d.dll", "platforms/qminimal.dll", "imageformats/qpdf.dll")
PTH = "library\\python.zip\nlibrary\nlibrary\\site-packages\n"  # the complete sys.path
LIBRARIES = ("lib", "_", "select", "pyexpat", "sqlite3", "unicodedata")  # name prefixes
NOT_SHIPPED = ("_test*", "*.cp3*", "_ctypes_test*", "*tkinter*", "tcl*", "tk8*", "winsound*")


def build() -> Path:
    """Build and check the directory, and return it."""
    root = collect_libraries()
    library = root / "library"
    parts.compile_modules(library / "site-packages")
    parts.library_archive(library / "python.zip")
    _build_stable_abi_dll(root)
    _build_launchers(root)
    shutil.copy(parts.ROOT / "LICENSE", root / "LICENSE.txt")
    parts.write_python_licences(library / "python-license.txt")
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


def check_libraries(root: Path, built_later: tuple[str, ...] = ()) -> None:
    """Abort the build if a file needs a DLL that Windows would not find."""
    packages = root / "library" / "site-packages"
    searched = (*(packages / name for name in ("PySide6", "shiboken6")), *packages.glob("*.libs"))
    if problems := list(closure.problems(root, searched, built_later)):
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
    """Copy Python's core DLLs next to the executables, and its extension modules into `library`."""
    source = parts.python_files(PLATFORM)
    for path in source.iterdir():
        if path.suffix in (".pyd", ".dll") and path.name.startswith(LIBRARIES):
            shutil.copy(path, library)
    for pattern in NOT_SHIPPED:
        trim.remove(library.glob(pattern))
    shutil.copy(source / DLL, root)
    for path in (library / "site-packages" / "shiboken6").glob("vcruntime140*.dll"):
        shutil.copy(path, root)
    (root / f"python{DIGITS}._pth").write_text(PTH)


def _build_stable_abi_dll(root: Path) -> None:
    """Build python3.dll, which stable-ABI modules link to. It forwards every symbol to the bundled Python."""
    work = parts.empty_dir(parts.BUILD / "windows" / "python3")
    names = pe.read(root / DLL).exports
    forwarders = "".join(f'  {name} = "{DLL[:-4]}.{name}"\n' for name in names)
    (work / "python3.def").write_text(f"LIBRARY python3.dll\nEXPORTS\n{forwarders}")
    (work / "entry.c").write_text("int entry(void *module, unsigned reason, void *reserved) { return 1; }\n")
    parts.run(
        GCC,
        "-s",
        "-shared",
        "-nostdlib",
        "-Wl,-e,entry",
        "-o",
        root / STABLE_ABI_DLL,
        "entry.c",
        "python3.def",
        cwd=work,
    )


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
