"""Takes the interpreter and the standard library for Windows and macOS from conda-forge's packages for them."""

import shutil
import sys
import zipfile
from collections.abc import Callable, Iterable
from pathlib import Path

from bundle import conda, parts

NOT_SHIPPED = (
    *("test", "tkinter", "idlelib", "turtledemo", "turtle.py", "ensurepip", "pydoc_data", "venv"),
    *("site-packages", "lib-dynload", "config-*", "__pycache__"),
    "_sysconfigdata_[!_]*",  # for conda's compilers
)
_MAGIC_NUMBER_SIZE = 4  # the first bytes of a .pyc file, which name its format


class PythonRuntime:
    """The Python of another platform. It records which files are copied, in order to ship their licences.

    Attributes:
        environment: The directory into which its packages are installed.
    """

    def __init__(self, environment: Path) -> None:
        self.environment = environment
        self._shipped: set[str] = set()

    def copy(self, files: Iterable[Path], folder: Path) -> None:
        """Copy files of the environment into a directory. A link becomes a file with the link's name."""
        folder.mkdir(parents=True, exist_ok=True)
        for path in files:
            shutil.copy(path, folder)
            self._shipped.add(path.relative_to(self.environment).as_posix())

    def write_licences(self, target: Path) -> None:
        """Write the licences of all packages of which a file has been copied."""
        sections = (
            f"{package.name} {package.version}: {package.licence}\n{'=' * 60}\n{package.licence_text}\n"
            for package in conda.installed_packages(self.environment)
            if package.files & self._shipped
        )
        target.write_text("\n".join(sections), "utf-8")


def with_dependencies(binaries: Iterable[Path], folder: Path, imports: Callable[[Path], Iterable[str]]) -> set[Path]:
    """Return the binaries, and the libraries in `folder` that they need directly or indirectly.

    `imports` returns the file names of the libraries that a binary loads.
    """
    available = {path.name.lower(): path for path in folder.iterdir()}
    found: set[Path] = set()
    pending = set(binaries)
    while pending:
        found |= pending
        names = {name.lower() for path in pending for name in imports(path)}
        pending = {available[name] for name in names & available.keys()} - found
    return found


def write_library_archive(library: Path, archive: Path) -> None:
    """Compile a standard library, and pack it into a ZIP archive that Python can import from."""
    work = parts.empty_dir(parts.BUILD / "python" / "archive")
    shutil.copytree(library, work, ignore=shutil.ignore_patterns(*NOT_SHIPPED), dirs_exist_ok=True)
    parts.compile_modules(work, legacy_layout=True)
    if _magic_number(work / "os.pyc") != _magic_number(next(library.glob("__pycache__/*.pyc"))):
        sys.exit(f"The Python for Linux writes bytecode that the one in {library} cannot read.")
    with zipfile.ZipFile(archive, "w", zipfile.ZIP_DEFLATED) as zip_file:
        for module in sorted(work.rglob("*.pyc")):
            info = zipfile.ZipInfo(str(module.relative_to(work)))  # dated 1980, for reproducible builds
            info.compress_type = zipfile.ZIP_DEFLATED
            zip_file.writestr(info, module.read_bytes())


def _magic_number(bytecode: Path) -> bytes:
    return bytecode.read_bytes()[:_MAGIC_NUMBER_SIZE]
