"""Downloads the components of the packages. They are pinned, verified by hash and cached in build/."""

import hashlib
import os
import shutil
import subprocess
import sys
import zipfile
from pathlib import Path

from bundle import conda
from bundle.lock import runtime_requirements

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
BUILD = ROOT / "build"
DIST = ROOT / "dist"
PYTHON = "3.14"  # as in python.txt and library.lock
# conda-forge writes this prefix into its libraries. OpenSSL then reads /usr/lib/ssl, as Debian's does, and nothing
# from the directory of the build.
CONDA_PREFIX = "/usr/lib"
# Python and the libraries that its builds for Windows and macOS include, by their names in conda-forge.
PYTHON_COMPONENTS = ("python", "bzip2", "libexpat", "libffi", "liblzma", "libmpdec", "libzlib", "openssl", "zstd")
NOT_SHIPPED = (
    "test",
    "tkinter",
    "idlelib",
    "turtledemo",
    "ensurepip",
    "pydoc_data",
    "lib-dynload",
    "turtle.py",
    "venv",
    "site-packages",
)


def run(*argv: str | Path, **options: object) -> str:
    """Run a command and return its output. If it fails, abort the build and print the output."""
    result = subprocess.run(argv, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, **options)
    if result.returncode:
        sys.exit(f"{result.stdout}\n{' '.join(map(str, argv))} failed ({result.returncode}).")
    return result.stdout


def require_commands(packages: dict[str, str]) -> None:
    """Abort the build if a command is missing. `packages` maps each command to its Debian package."""
    missing = {package for command, package in packages.items() if not shutil.which(command)}
    if missing:
        sys.exit(f"Packages are missing: sudo apt-get install --no-install-recommends {' '.join(sorted(missing))}")


def empty_dir(folder: Path) -> Path:
    """Create the directory, deleting any previous contents, and return it."""
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    return folder


def _cache_dir(kind: str, pins: Path) -> Path:
    """Return the directory for an environment. It changes with the contents of `pins`."""
    return BUILD / kind / hashlib.sha256(pins.read_bytes()).hexdigest()[:12]


def tool_dir(pins: Path) -> Path:
    """Install hash-pinned Python tools into a cached environment, and return its bin directory."""
    folder = _cache_dir("tools", pins)
    if not (folder / "complete").exists():
        run(sys.executable, "-m", "venv", empty_dir(folder))
        run(folder / "bin" / "pip", "install", "-q", "--no-deps", "--require-hashes", "--only-binary=:all:", "-r", pins)
        (folder / "complete").touch()
    return folder / "bin"


def conda_environment(pins: Path) -> Path:
    """Install hash-pinned packages from conda-forge into a cached environment, and return its directory."""
    folder = _cache_dir("conda", pins)
    environment = folder / "environment"
    if not (folder / "complete").exists():
        if not shutil.which("micromamba"):
            sys.exit("Install micromamba (https://mamba.readthedocs.io). It gets Python from conda-forge.")
        downloads = {"CONDA_PKGS_DIRS": str(empty_dir(folder) / "packages")}  # kept, since they hold the licences
        options = ("--yes", "--no-pyc", "--relocate-prefix", CONDA_PREFIX, "--prefix", environment, "--file", pins)
        run("micromamba", "create", *options, env=os.environ | downloads)
        (folder / "complete").touch()
    return environment


def install(requirements: Path, target: Path, platform: str) -> None:
    """Install packages for another platform. Requirements without a hash are rejected."""
    uv = tool_dir(HERE / "tools.txt") / "uv"
    target_options = ("--target", target, "--python-platform", platform, "--python-version", PYTHON)
    flags = ("--no-deps", "--only-binary", ":all:", "--link-mode", "copy", "--no-config")
    run(uv, "pip", "install", "-q", *target_options, *flags, "--require-hashes", "-r", requirements)


def install_application(target: Path, platform: str, overrides: str = "") -> None:
    """Install the application's wheel and its dependencies. For `overrides`, see `runtime_requirements`."""
    pins = BUILD / "runtime.txt"
    lock, project = ((ROOT / name).read_text() for name in ("requirements.lock", "pyproject.toml"))
    pins.write_text(runtime_requirements(lock, project, overrides))
    install(pins, target, platform)
    with zipfile.ZipFile(build_wheel(empty_dir(BUILD / "wheel"))) as wheel:
        wheel.extractall(target)


def build_wheel(folder: Path) -> Path:
    """Build the application's wheel into a directory, and return its path."""
    run(tool_dir(HERE / "tools.txt") / "hatchling", "build", "-t", "wheel", "-d", folder, cwd=ROOT)
    return folder / f"nasclustergui-{version()}-py3-none-any.whl"


def python_files(platform: str) -> Path:
    """Return the directory with CPython's shared libraries for a platform."""
    folder = BUILD / "python" / PYTHON / platform
    if not (folder / "deploy_libs").exists():
        install(HERE / "python.txt", empty_dir(folder), platform)
    return folder / "deploy_libs"


def library_environment() -> Path:
    """Return a Python for Linux in the version of `python_files`, which lack the standard library."""
    return conda_environment(HERE / "library.lock")


def standard_library() -> Path:
    """Return the directory with CPython's standard library, which is the same on all platforms."""
    return library_environment() / "lib" / f"python{PYTHON}"


def write_python_licences(target: Path) -> None:
    """Write the licences of CPython and its bundled components into one file."""
    packages = {package.name: package for package in conda.installed_packages(library_environment())}
    sections = (f"{name}\n{'=' * 60}\n{packages[name].licence_text}\n" for name in PYTHON_COMPONENTS)
    target.write_text("\n".join(sections), "utf-8")


def compile_modules(folder: Path, *, legacy_layout: bool = False) -> None:
    """Compile the bytecode in advance, because the installation directory may be read-only.

    With `legacy_layout`, each .pyc file is placed next to its source, as imports from a ZIP archive require.
    """
    flags = ("-q", "--invalidation-mode", "unchecked-hash", "-s", folder, *(("-b",) if legacy_layout else ()))
    run(library_environment() / "bin" / "python", "-I", "-m", "compileall", *flags, folder)


def library_archive(archive: Path) -> None:
    """Pack the compiled standard library into a ZIP archive that Python can import from."""
    work = empty_dir(BUILD / "python" / "archive")
    skip = shutil.ignore_patterns(*NOT_SHIPPED, "__pycache__", "_sysconfigdata*", "config-*", "*.txt")
    shutil.copytree(standard_library(), work, ignore=skip, dirs_exist_ok=True)
    compile_modules(work, legacy_layout=True)
    with zipfile.ZipFile(archive, "w", zipfile.ZIP_DEFLATED) as zip_file:
        for module in sorted(work.rglob("*.pyc")):
            info = zipfile.ZipInfo(str(module.relative_to(work)))  # dated 1980, for reproducible builds
            info.compress_type = zipfile.ZIP_DEFLATED
            zip_file.writestr(info, module.read_bytes())


def version() -> str:
    """Read the application's version from its source."""
    scope: dict[str, str] = {}
    exec((ROOT / "nasclustergui" / "__init__.py").read_text(), scope)
    return scope["__version__"]
