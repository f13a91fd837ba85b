"""Freezes the application with PyInstaller, in a separate build environment."""

import os
from pathlib import Path

from bundle import parts
from bundle.parts import ROOT, run

HERE = Path(__file__).resolve().parent
BUILD = parts.BUILD / "linux"


def build_environment() -> Path:
    """Return the bin directory of the environment with the application's dependencies and PyInstaller."""
    tools = (HERE / "tools.lock").read_text("utf-8")
    return parts.application_environment(BUILD / "environment", tools)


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
