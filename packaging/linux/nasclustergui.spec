# The PyInstaller specification: bundles the application, Python and all libraries in one directory.
import gc
import re
import sys
import tomllib
from importlib.metadata import distributions
from pathlib import Path

from PyInstaller.utils.hooks import collect_data_files, collect_submodules, copy_metadata

ROOT = Path(SPECPATH).parents[1]
gc.set_threshold(100_000)  # the module graph only grows, so garbage collection is wasted time

# Bundle only the system libraries that a desktop may lack or have in another version. Copies of the graphics, font
# and C++ runtime libraries would conflict with the host's.
BUNDLED = ("libpython3", "libssl.", "libcrypto.", "libffi.", "libbz2.", "liblzma.", "libsqlite3.")
BUNDLED += ("libexpat.", "libmpdec.", "libxcb-", "libxkbcommon-x11.")
# Qt plugins for embedded systems and GTK, which would pull in further libraries.
UNUSED = ("/egldeviceintegrations/", "/generic/", "/networkinformation/", "/tls/", "/libQt6Network", "/libQt6EglF")
UNUSED += ("/libqgtk3", "/libqeglfs", "/libqlinuxfb", "/libqminimalegl", "/libqvnc", "/libqvkkhrdisplay")


def is_needed(name, source, _kind):
    if source.startswith(("/lib/", "/usr/lib/", sys.base_prefix)) and "lib-dynload" not in source:
        return Path(name).name.startswith(BUNDLED)
    if "/translations/" in name:
        return "/qtbase_" in name  # for Qt's standard dialogs
    return not any(part in f"/{name}" for part in UNUSED)


def licences():
    """Yield the metadata of each dependency for the About dialog, excluding the build tools."""
    tools = {"pip", *re.findall(r"^([\w.-]+)==", (ROOT / "packaging" / "linux" / "tools.lock").read_text(), re.M)}
    for part in distributions():
        if part.name not in tools:
            yield from copy_metadata(part.name)


def resources():
    """Yield the files and folders that the wheel has besides the code, each with the folder that it goes into."""
    wheel = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["tool"]["hatch"]["build"]["targets"]["wheel"]
    for source, target in wheel["force-include"].items():
        yield str(ROOT / source), target if (ROOT / source).is_dir() else str(Path(target).parent)


analysis = Analysis(
    [str(ROOT / "packaging" / "linux" / "start.py")],
    pathex=[str(ROOT)],
    datas=[*resources(), (str(ROOT / "LICENSE"), "nasclustergui"), *licences(), *collect_data_files("argcomplete")],
    hiddenimports=collect_submodules("nasclustergui"),  # subsystems and pages are imported by name
    excludes=["tkinter", "readline", "PySide6.QtNetwork", "PySide6.QtDBus"],
)
analysis.binaries = [each for each in analysis.binaries if is_needed(*each)]
analysis.datas = [each for each in analysis.datas if is_needed(*each)]
# PyInstaller's runtime hook would load Qt for CLI commands too. PySide6 finds its plugins without it.
scripts = [each for each in analysis.scripts if each[0] != "pyi_rth_pyside6"]
program = EXE(PYZ(analysis.pure), scripts, [], exclude_binaries=True, name="nasclustergui")
COLLECT(program, analysis.binaries, analysis.datas, name="nasclustergui")
