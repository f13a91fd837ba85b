"""Downloads the components of the packages. They are pinned, verified by hash and cached in build/."""

from __future__ import annotations

import hashlib
import os
import shutil
import subprocess
import sys
import zipfile
from collections.abc import Sequence
from pathlib import Path

from bundle.lock import runtime_requirements

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
BUILD = ROOT / "build"
DIST = ROOT / "dist"
MIRROR = "http://deb.debian.org/debian"
PYTHON = "3.13"  # as in python.txt

# The standard library is platform-independent, so it is taken from Debian 13. Both packages are shipped.
LIBRARY = {
    "libpython3.13-minimal=3.13.5-2+deb13u5": "a4aa6a9a8c77f87bfe545e1d14ec42c001d189ace90e3aa75deec882b39dee49",
    "libpython3.13-stdlib=3.13.5-2+deb13u5": "db161322a3481d2c0c3b9a3b9a03c3ab0e2b1718f54b88755fb4a3f939165b84",
}
# A matching interpreter and the libraries it needs on older Debian releases. Only used to compile bytecode.
COMPILER = ("python3.13-minimal", "libc6", "libexpat1", "zlib1g")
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
    "sitecustomize.py",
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


def tool_dir(pins: Path) -> Path:
    """Install hash-pinned Python tools into a cached environment, and return its bin directory."""
    folder = BUILD / "tools" / hashlib.sha256(pins.read_bytes()).hexdigest()[:12]
    if not (folder / "complete").exists():
        run(sys.executable, "-m", "venv", empty_dir(folder))
        run(folder / "bin" / "pip", "install", "-q", "--no-deps", "--require-hashes", "--only-binary=:all:", "-r", pins)
        (folder / "complete").touch()
    return folder / "bin"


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
    folder = BUILD / "python" / platform
    if not (folder / "deploy_libs").exists():
        install(HERE / "python.txt", empty_dir(folder), platform)
    return folder / "deploy_libs"


def standard_library() -> Path:
    """Return the directory with CPython's standard library, which is unpacked with a matching interpreter."""
    root = BUILD / "python" / "library"
    if not (root / "complete").exists():
        debs = _debian(empty_dir(BUILD / "python" / "debian"), *LIBRARY, *COMPILER)
        for package, digest in LIBRARY.items():
            name = package.partition("=")[0]
            (deb,) = (file for file in debs if file.name.startswith(f"{name}_"))
            if hashlib.sha256(deb.read_bytes()).hexdigest() != digest:
                sys.exit(f"{deb.name} does not match its pinned checksum.")
        empty_dir(root)
        for deb in debs:
            run("dpkg-deb", "-x", deb, root)
        (root / "complete").touch()
    return root / "usr" / "lib" / f"python{PYTHON}"


def library_license() -> Path:
    """Return the file with the licences of CPython and its bundled components."""
    return standard_library().parents[1] / "share" / "doc" / f"libpython{PYTHON}-minimal" / "copyright"


def _debian(folder: Path, *packages: str) -> Sequence[Path]:
    """Download Debian 13 packages, whichever release the host runs. apt verifies their signatures."""
    for part in ("lists/partial", "cache/archives/partial", "sources"):
        (folder / part).mkdir(parents=True)
    (folder / "status").touch()
    (folder / "sources" / "debian.sources").write_text(
        f"Types: deb\nURIs: {MIRROR}\nSuites: trixie\nComponents: main\nArchitectures: amd64\n"
        "Signed-By: /usr/share/keyrings/debian-archive-keyring.gpg\n"
    )
    paths = {"Etc::sourcelist": "/dev/null", "Etc::sourceparts": folder / "sources", "State::lists": folder / "lists"}
    paths |= {"Cache": folder / "cache", "State::status": folder / "status"}
    apt = ["apt-get", "-qq", "-o", "APT::Sandbox::User=root", "-o", "APT::Architecture=amd64"]
    apt += [argument for name, path in paths.items() for argument in ("-o", f"Dir::{name}={path}")]
    run(*apt, "update")
    run(*apt, "download", *packages, cwd=folder)
    return sorted(folder.glob("*.deb"))


def compile_modules(folder: Path, *, legacy_layout: bool = False) -> None:
    """Compile the bytecode in advance, because the installation directory may be read-only.

    With `legacy_layout`, each .pyc file is placed next to its source, as imports from a ZIP archive require.
    """
    home = standard_library().parents[2]
    libraries = home / "usr" / "lib" / "x86_64-linux-gnu"
    interpreter = (libraries / "ld-linux-x86-64.so.2", "--library-path", libraries, home / f"usr/bin/python{PYTHON}")
    flags = ("-q", "--invalidation-mode", "unchecked-hash", "-s", folder, *(("-b",) if legacy_layout else ()))
    environment = {"PATH": os.environ["PATH"], "PYTHONHOME": str(home / "usr"), "LC_ALL": "C.UTF-8"}
    run(*interpreter, "-m", "compileall", *flags, folder, env=environment)


def library_archive(archive: Path, additions: Path | None = None) -> None:
    """Pack the compiled standard library into a ZIP archive that Python can import from, with `additions`."""
    work = empty_dir(BUILD / "python" / "archive")
    skip = shutil.ignore_patterns(*NOT_SHIPPED, "__pycache__", "_sysconfigdata*", "config-*", "*.txt")
    shutil.copytree(standard_library(), work, ignore=skip, dirs_exist_ok=True)
    if additions is not None:
        shutil.copytree(additions, work, ignore=skip, dirs_exist_ok=True)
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
