"""If the window cannot open, the application prints the reason and a hint."""

import os
import platform
import re
import subprocess
import sys
from pathlib import Path

import pytest

from nasclustergui.local import display
from nasclustergui.local.display import LIBRARIES, missing_library, missing_library_error, window_error

ROOT = Path(__file__).resolve().parents[3]
NO_DISPLAY = "The window cannot open: no display is available."


@pytest.mark.extended
@pytest.mark.parametrize(
    ("variables", "sentence"),
    [
        ({}, NO_DISPLAY),
        ({"QT_QPA_PLATFORM": "xcb", "DISPLAY": ":7777"}, "The window cannot open: the display :7777 cannot be used."),
        ({"QT_QPA_PLATFORM": "screen"}, "The window cannot open: Qt has no platform plugin “screen”."),
    ],
)
@pytest.mark.parametrize("words", [(), ("--smoke",)])
@pytest.mark.skipif(sys.platform != "linux", reason="other systems always have a display")
def test_exits_cleanly_without_display(variables: dict[str, str], sentence: str, words: tuple[str, ...]) -> None:
    hidden = ("DISPLAY", "WAYLAND_DISPLAY", "QT_QPA_PLATFORM")
    environment = {name: value for name, value in os.environ.items() if name not in hidden}
    process = subprocess.run(
        [sys.executable, "-m", "nasclustergui", *words],
        env={**environment, **variables, "PYTHONUTF8": "1"},
        cwd=ROOT,
        capture_output=True,
        encoding="utf-8",
        check=False,
    )
    assert process.returncode == 1
    assert process.stderr.splitlines()[0] == sentence
    assert len(process.stderr.splitlines()) == 2
    assert process.stdout == ""


def test_missing_library_is_named() -> None:
    message = "libEGL.so.1: cannot open shared object file: No such file or directory"
    assert missing_library(ImportError(message)) == "libEGL.so.1"
    assert missing_library(ImportError("No module named 'PySide6'")) == ""


@pytest.mark.skipif(sys.platform != "linux", reason="the loader's words")
def test_missing_plugin_library_is_named(tmp_path: Path) -> None:
    message = 'Could not load the Qt platform plugin "xcb" in "" even though it was found.'
    assert f"the library {tmp_path / 'libqxcb.so'} is missing" in str(window_error(message, tmp_path))


@pytest.mark.parametrize(
    ("system", "command"),
    [
        ({"ID": "debian"}, "sudo apt-get install libegl1 libxcb-cursor0"),
        ({"ID": "linuxmint", "ID_LIKE": "ubuntu debian"}, "sudo apt-get install libegl1 libxcb-cursor0"),
        ({"ID": "fedora"}, "sudo dnf install libglvnd-egl xcb-util-cursor"),
        ({"ID": "rocky", "ID_LIKE": "rhel centos fedora"}, "sudo dnf install libglvnd-egl xcb-util-cursor"),
        ({"ID": "arch"}, "sudo pacman -S libglvnd xcb-util-cursor"),
        ({"ID": "opensuse-leap", "ID_LIKE": "suse opensuse"}, "sudo zypper install libglvnd libxcb-cursor0"),
        ({"ID": "void"}, "Install the system package that provides this library."),
    ],
)
def test_hint_lists_packages_for_all_missing_libraries(
    monkeypatch: pytest.MonkeyPatch, system: dict[str, str], command: str
) -> None:
    monkeypatch.setattr(platform, "freedesktop_os_release", lambda: system)
    monkeypatch.setattr(
        display, "_missing_dependency", lambda library: library if library == "libxcb-cursor.so.0" else ""
    )
    assert missing_library_error("libEGL.so.1").hint.removeprefix("Install the missing packages: ") == command


def test_package_list_matches_run_script() -> None:
    found = re.search(r'^app_packages="([^"]*)"', (ROOT / "run").read_text("utf-8"), re.M)
    assert found is not None
    debians = {line.split()[1] for line in LIBRARIES.splitlines() if line and "wayland" not in line}
    assert set(found[1].split()) - debians == {"xvfb"}
    assert debians <= set(found[1].split())
