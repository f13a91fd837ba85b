"""Explains why the window cannot open and what to do about it, where Qt itself would abort with a core dump."""

import os
import re
import sys
from pathlib import Path
from typing import NoReturn

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _

EXIT_STATUS = 1
# The system libraries that Qt needs, with their packages in the columns given by `_INSTALLERS`. The `run` script
# installs the Debian packages.
LIBRARIES = """
libGL.so.1              libgl1              libglvnd-glx        libglvnd            libglvnd
libEGL.so.1             libegl1             libglvnd-egl        libglvnd            libglvnd
libgthread-2.0.so.0     libglib2.0-0        glib2               glib2               libgthread-2_0-0
libdbus-1.so.3          libdbus-1-3         dbus-libs           dbus                libdbus-1-3
libfontconfig.so.1      libfontconfig1      fontconfig          fontconfig          libfontconfig1
libgssapi_krb5.so.2     libgssapi-krb5-2    krb5-libs           krb5                krb5
libxkbcommon.so.0       libxkbcommon0       libxkbcommon        libxkbcommon        libxkbcommon0
libxkbcommon-x11.so.0   libxkbcommon-x11-0  libxkbcommon-x11    libxkbcommon-x11    libxkbcommon-x11-0
libxcb-cursor.so.0      libxcb-cursor0      xcb-util-cursor     xcb-util-cursor     libxcb-cursor0
libxcb-icccm.so.4       libxcb-icccm4       xcb-util-wm         xcb-util-wm         libxcb-icccm4
libxcb-image.so.0       libxcb-image0       xcb-util-image      xcb-util-image      libxcb-image0
libxcb-keysyms.so.1     libxcb-keysyms1     xcb-util-keysyms    xcb-util-keysyms    libxcb-keysyms1
libxcb-randr.so.0       libxcb-randr0       libxcb              libxcb              libxcb-randr0
libxcb-render-util.so.0 libxcb-render-util0 xcb-util-renderutil xcb-util-renderutil libxcb-render-util0
libxcb-shape.so.0       libxcb-shape0       libxcb              libxcb              libxcb-shape0
libxcb-xinerama.so.0    libxcb-xinerama0    libxcb              libxcb              libxcb-xinerama0
libxcb-xkb.so.1         libxcb-xkb1         libxcb              libxcb              libxcb-xkb1
libX11-xcb.so.1         libx11-xcb1         libX11-xcb          libx11              libX11-xcb1
libwayland-client.so.0  libwayland-client0  libwayland-client   wayland             libwayland-client0
libwayland-cursor.so.0  libwayland-cursor0  libwayland-cursor   wayland             libwayland-cursor0
libwayland-egl.so.1     libwayland-egl1     libwayland-egl      wayland             libwayland-egl1
"""
# The column in `LIBRARIES` and the install command of each distribution.
# Keyed by ID or ID_LIKE from /etc/os-release, which covers derivatives such as Ubuntu, Rocky and Manjaro.
_INSTALLERS = {
    "debian": (1, "apt-get install"),
    "fedora": (2, "dnf install"),
    "arch": (3, "pacman -S"),
    "suse": (4, "zypper install"),
}
_MISSING_LIBRARY = re.compile(r"(\S+\.so[.\d]*): cannot open shared object file")
_PLUGIN_FAILURE = re.compile(r'Could not (load|find) the Qt platform plugin "([^"]*)"')


def missing_library(message: object) -> str:
    """Return the name of the missing library in a loader error, or "" for any other error."""
    match = _MISSING_LIBRARY.search(str(message))
    return match[1] if match else ""


def missing_library_error(name: str) -> NasError:
    """Return the error for a missing library. It names the packages of all missing libraries at once."""
    message = _("The window cannot open: the library {name} is missing on this workstation.").format(name=name)
    if command := _install_command(name):
        return NasError(message, hint=_("Install the missing packages: {command}").format(command=command))
    return NasError(message, hint=_("Install the system package that provides this library."))


def _install_command(name: str) -> str:
    """Return the install command for this system, or "" if the package manager or the package is unknown."""
    import platform  # Slow to import.

    try:
        system = platform.freedesktop_os_release()
    except OSError:
        return ""
    names = (system.get("ID", ""), *system.get("ID_LIKE", "").split())
    column, installer = next((_INSTALLERS[system_id] for system_id in names if system_id in _INSTALLERS), (0, ""))
    rows = [line.split() for line in LIBRARIES.splitlines() if line]
    packages = dict.fromkeys(row[column] for row in rows if row[0] == name or _missing_dependency(row[0]))
    return " ".join(("sudo", installer, *packages)) if column and packages else ""


def window_error(message: str, plugins: Path) -> NasError:
    """Work out why Qt could not open a window, from its messages and its platform plugins."""
    failures = _PLUGIN_FAILURE.findall(message)
    failure, plugin = failures[-1] if failures else ("", "")
    if failure == "find":
        message = _("The window cannot open: Qt has no platform plugin “{name}”.").format(name=plugin)
        return NasError(message, hint=_("Unset the environment variable QT_QPA_PLATFORM."))
    if plugin and (library := _missing_dependency(str(plugins / f"libq{plugin}.so"))):
        return missing_library_error(library)
    display = os.environ.get("DISPLAY") or os.environ.get("WAYLAND_DISPLAY")
    message = _("The window cannot open: no display is available.")
    if display:
        message = _("The window cannot open: the display {name} cannot be used.").format(name=display)
    hint = _(
        "Start the application on a desktop or through “ssh -X”. "
        "Commands such as “nasclustergui status” do not need a display."
    )
    return NasError(message, hint=hint)


def _missing_dependency(library: str) -> str:
    """Try to load a library. Return the name of the missing dependency, or ""."""
    import ctypes  # Slow to import and rarely needed.

    try:
        ctypes.CDLL(library)
    except OSError as error:
        return missing_library(error)
    return ""


def exit_with_error(error: NasError) -> NoReturn:
    """Print the error and exit immediately, even from within Qt."""
    if sys.stderr is not None:
        sys.stderr.write(f"{error}\n  {error.hint}\n")
        sys.stderr.flush()
    os._exit(EXIT_STATUS)
