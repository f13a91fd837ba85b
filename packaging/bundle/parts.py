"""Downloads the components of the packages. They are pinned, verified by hash and cached in build/."""

import hashlib
import os
import shutil
import subprocess
import sys
import zipfile
from collections.abc import Callable
from pathlib import Path

from bundle.lock import runtime_requirements

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
BUILD = ROOT / "build"
DIST = ROOT / "dist"
PYTHON = "3.14"  # as in each system's python*.lock
LINUX_PYTHON_PINS = HERE.parent / "linux" / "python.lock"  # It also compiles the bytecode for the other systems.
# conda-forge writes this prefix into its libraries. OpenSSL then reads /usr/lib/ssl, which is Debian's directory and
# write-protected on macOS, and nothing from the directory of the build.
CONDA_PREFIX = "/usr/lib"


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


def _cached(kind: str, pins: Path, create: Callable[[Path], None]) -> Path:
    """Return the directory for these pins. `create` fills it on first use, while other builds wait."""
    import fcntl  # Windows lacks it, and the unit tests import this module there.

    folder = BUILD / kind / hashlib.sha256(pins.read_bytes()).hexdigest()[:12]
    folder.parent.mkdir(parents=True, exist_ok=True)
    with folder.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (folder / "complete").exists():
            create(empty_dir(folder))
            (folder / "complete").touch()
    return folder


def tool_dir(pins: Path) -> Path:
    """Install hash-pinned Python tools into a cached environment, and return its bin directory."""

    def create(folder: Path) -> None:
        run(sys.executable, "-m", "venv", folder)
        run(folder / "bin" / "pip", "install", "-q", "--no-deps", "--require-hashes", "--only-binary=:all:", "-r", pins)

    return _cached("tools", pins, create) / "bin"


def conda_environment(pins: Path, platform: str = "linux-64") -> Path:
    """Install hash-pinned packages from conda-forge into a cached environment, and return its directory."""

    def create(folder: Path) -> None:
        if not shutil.which("micromamba"):
            sys.exit("Install micromamba (https://mamba.readthedocs.io). It gets Python from conda-forge.")
        downloads = {"CONDA_PKGS_DIRS": str(folder / "packages")}  # kept, since they hold the licences
        target = ("--platform", platform, "--prefix", folder / "environment", "--relocate-prefix", CONDA_PREFIX)
        run("micromamba", "create", "--yes", "--no-pyc", *target, "--file", pins, env=os.environ | downloads)

    return _cached("conda", pins, create) / "environment"


def application_environment(folder: Path, tools: str = "") -> Path:
    """Install the application's dependencies for the Linux packages' Python, and return the bin directory.

    It is reused until its requirements change. `tools` are further requirements with hashes.
    """
    base = conda_environment(LINUX_PYTHON_PINS)
    requirements = f"{_application_requirements()}{tools}# {base}\n"  # so that another Python also renews it
    installed_pins = folder / "requirements.txt"
    if not installed_pins.exists() or installed_pins.read_text("utf-8") != requirements:
        run(base / "bin" / "python", "-m", "venv", empty_dir(folder))
        pins = folder / "pending.txt"
        pins.write_text(requirements, "utf-8")
        flags = ("-q", "--disable-pip-version-check", "--no-compile", "--require-hashes", "--only-binary", ":all:")
        run(folder / "bin" / "pip", "install", *flags, "-r", pins)
        pins.replace(installed_pins)  # marks the environment as complete
    return folder / "bin"


def _application_requirements(overrides: str = "") -> str:
    lock, project = ((ROOT / name).read_text("utf-8") for name in ("requirements.lock", "pyproject.toml"))
    return runtime_requirements(lock, project, overrides)


def install(requirements: Path, target: Path, platform: str) -> None:
    """Install packages for another platform. Requirements without a hash are rejected."""
    uv = tool_dir(HERE / "tools.txt") / "uv"
    target_options = ("--target", target, "--python-platform", platform, "--python-version", PYTHON)
    flags = ("--no-deps", "--only-binary", ":all:", "--link-mode", "copy", "--no-config")
    run(uv, "pip", "install", "-q", *target_options, *flags, "--require-hashes", "-r", requirements)


def install_application(target: Path, platform: str, overrides: str = "") -> None:
    """Install the application's wheel and its dependencies. For `overrides`, see `runtime_requirements`."""
    pins = BUILD / "runtime.txt"
    pins.write_text(_application_requirements(overrides), "utf-8")
    install(pins, target, platform)
    with zipfile.ZipFile(build_wheel(empty_dir(BUILD / "wheel"))) as wheel:
        wheel.extractall(target)


def build_wheel(folder: Path) -> Path:
    """Build the application's wheel into a directory, and return its path."""
    run(tool_dir(HERE / "tools.txt") / "hatchling", "build", "-t", "wheel", "-d", folder, cwd=ROOT)
    return folder / f"nasclustergui-{version()}-py3-none-any.whl"


def compile_modules(folder: Path, *, legacy_layout: bool = False) -> None:
    """Compile the bytecode in advance, because the installation directory may be read-only.

    With `legacy_layout`, each .pyc file is placed next to its source, as imports from a ZIP archive require.
    """
    flags = ("-q", "--invalidation-mode", "unchecked-hash", "-s", folder, *(("-b",) if legacy_layout else ()))
    run(conda_environment(LINUX_PYTHON_PINS) / "bin" / "python", "-I", "-m", "compileall", *flags, folder)


def version() -> str:
    """Read the application's version from its source."""
    scope: dict[str, str] = {}
    exec((ROOT / "nasclustergui" / "__init__.py").read_text(), scope)
    return scope["__version__"]
