"""Freezes the application with PyInstaller, in a separate build environment."""

import os
import shutil
from pathlib import Path

from bundle import parts
from bundle.lock import runtime_requirements
from bundle.parts import ROOT, run

HERE = Path(__file__).resolve().parent
BUILD = parts.BUILD / "linux"


def build_environment() -> Path:
    """Return the bin directory of the build environment, which is reused until its requirements change."""
    lock = runtime_requirements(
        (ROOT / "requirements.lock").read_text("utf-8"), (ROOT / "pyproject.toml").read_text("utf-8")
    )
    lock += (HERE / "tools.lock").read_text("utf-8")
    base = parts.conda_environment(HERE / "python.lock")
    lock += f"# {base}\n"  # so that another Python also renews the environment
    folder = BUILD / "environment"
    installed_pins = BUILD / "environment" / "requirements.txt"
    if not installed_pins.exists() or installed_pins.read_text("utf-8") != lock:
        shutil.rmtree(folder, ignore_errors=True)
        BUILD.mkdir(parents=True, exist_ok=True)
        run(base / "bin" / "python", "-m", "venv", folder)
        pins = BUILD / "requirements.txt"
        pins.write_text(lock, "utf-8")
        flags = ("-q", "--disable-pip-version-check", "--no-compile", "--require-hashes", "--only-binary", ":all:")
        run(folder / "bin" / "pip", "install", *flags, "-r", pins)
        pins.replace(installed_pins)  # marks the environment as complete
    return folder / "bin"


def freeze() -> Path:
    """Run PyInstaller and return the resulting directory."""
    path_options = ("--distpath", BUILD, "--workpath", BUILD / "work")
    run(
        build_environment() / "pyinstaller",
        "-y",
        "--log-level",
        "WARN",
        *path_options,
        HERE / "nasclustergui.spec",
        env=source_environment(),
    )
    libraries = BUILD / "nasclustergui" / "_internal"
    # conda-forge leaves the debug information in, which is most of these files.
    run("strip", "--strip-debug", *libraries.glob("libpython*"), *libraries.glob("python*/lib-dynload/*.so"))
    return BUILD / "nasclustergui"


def write_texts(folder: Path, date: str, program: Path) -> None:
    """Write the manual page and the licence files. See texts.py."""
    libraries = [path.name for path in (program / "_internal").glob("lib*.so*")]
    run(build_environment() / "python", HERE / "texts.py", folder, date, *libraries, env=source_environment())


def source_environment() -> dict[str, str]:
    """Return environment variables that let Python import the application and `bundle` from the checkout."""
    return {**os.environ, "PYTHONPATH": os.pathsep.join((str(ROOT), str(HERE.parent)))}
