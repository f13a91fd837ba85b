# What PyInstaller puts together: the program, its Python and its libraries in one folder, which needs no Python.
import gc
import re
from importlib.metadata import distributions
from pathlib import Path

from PyInstaller.utils.hooks import collect_submodules, copy_metadata

ROOT = Path(SPECPATH).parents[1]
gc.set_threshold(100_000)  # the graph of modules only grows: looking for garbage in it takes much of the time

# Of the system's own libraries only those come along that a desktop may lack or has in another version. The others
# belong to its graphics driver, its fonts or its C++ runtime: a second copy of those would clash with them.
TAKEN = ("libpython3", "libssl.", "libcrypto.", "libffi.", "libbz2.", "liblzma.", "libsqlite3.")
TAKEN += ("libxcb-", "libxkbcommon-x11.")
# Qt's plugins for machines without a desktop, and for GTK, whose libraries they would need.
UNUSED = ("/egldeviceintegrations/", "/generic/", "/networkinformation/", "/tls/", "/libQt6Network", "/libQt6EglF")
UNUSED += ("/libqgtk3", "/libqeglfs", "/libqlinuxfb", "/libqminimalegl", "/libqvnc", "/libqvkkhrdisplay")


def is_needed(name, source, _kind):
    if source.startswith(("/lib/", "/usr/lib/")) and "lib-dynload" not in source:
        return Path(name).name.startswith(TAKEN)
    if "/translations/" in name:
        return "/qtbase_" in name  # of Qt's dialogs
    return not any(part in f"/{name}" for part in UNUSED)


def licences():
    """What each part tells of itself; the window shows it in About. The tools that make the package are no parts."""
    tools = {"pip", *re.findall(r"^([\w.-]+)==", (ROOT / "packaging" / "linux" / "tools.lock").read_text(), re.M)}
    for part in distributions():
        if part.name not in tools:
            yield from copy_metadata(part.name)


analysis = Analysis(
    [str(ROOT / "packaging" / "linux" / "start.py")],
    pathex=[str(ROOT)],
    datas=[(str(ROOT / "resources"), "nasclustergui/resources"), (str(ROOT / "LICENSE"), "nasclustergui"), *licences()],
    hiddenimports=collect_submodules("nasclustergui"),  # subsystems and pages are loaded by their names
    excludes=["tkinter", "readline", "PySide6.QtNetwork", "PySide6.QtDBus"],
)
analysis.binaries = [each for each in analysis.binaries if is_needed(*each)]
analysis.datas = [each for each in analysis.datas if is_needed(*each)]
# PyInstaller's hook for Qt would load it for each command too; the wheel of PySide6 finds its plugins by itself.
scripts = [each for each in analysis.scripts if each[0] != "pyi_rth_pyside6"]
program = EXE(PYZ(analysis.pure), scripts, [], exclude_binaries=True, name="nasclustergui")
COLLECT(program, analysis.binaries, analysis.datas, name="nasclustergui")
