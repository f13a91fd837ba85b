"""Build what runs under Wine: the installers, and a Python with the test tools."""

import hashlib
import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

from tests.tools.installer_check import build_command
from tests.tools.parts import ROOT

sys.path.append(str(ROOT / "packaging"))

from bundle import parts
from windows import payload, pe

__all__ = ["ROOT", "Installers", "build_installers", "build_python_launcher", "build_test_python", "payload", "pe"]

TOOLS = ("mmdebstrap", "makensis", "wixl", "msibuild", payload.GCC, "rsvg-convert")


@dataclass(frozen=True)
class Installers:
    setup: Path
    msi: Path

    @classmethod
    def find(cls, folder: Path, version: str = "*") -> Installers:
        (setup,) = folder.glob(f"nasclustergui-{version}-windows-setup.exe")
        (msi,) = folder.glob(f"nasclustergui-{version}-windows.msi")
        return cls(setup, msi)


def build_installers() -> Installers:
    """Build both installers from the checkout, with light compression."""
    subprocess.run(build_command("windows", "--fast"), check=True)
    return Installers.find(parts.DIST, parts.version())


def build_python_launcher(folder: Path) -> Path:
    """Put a python.exe next to the Python DLL in `folder`, and return it."""
    launcher = folder / "python.exe"
    source = Path(__file__).resolve().parent / "stubs" / "python.c"
    parts.run(payload.GCC, "-municode", "-o", launcher, source, folder / payload.DLL)
    return launcher


def build_test_python(installation: Path) -> Path:
    """Return a python.exe with the binaries of an installation, the whole standard library and requirements.lock."""
    lock = ROOT / "requirements.lock"
    pins = lock.read_bytes() + payload.PYTHON_PINS.read_bytes()
    folder = parts.BUILD / "windows" / f"python-{hashlib.sha256(pins).hexdigest()[:12]}"
    if not (folder / "python.exe").exists():
        parts.empty_dir(folder)
        shutil.copytree(payload.python_environment() / "Lib", folder / "Lib", ignore=shutil.ignore_patterns("site-*"))
        shutil.copytree(installation / "library", folder / "DLLs", ignore=shutil.ignore_patterns("site-*", "*.zip"))
        for library in installation.glob("*.dll"):
            shutil.copy(library, folder)
        parts.install(lock, folder / "Lib" / "site-packages", payload.PLATFORM)
        (folder / "Lib" / "site-packages" / "nasclustergui.pth").write_text("../../../../..\n")  # the checkout
        build_python_launcher(folder)
    return folder / "python.exe"
