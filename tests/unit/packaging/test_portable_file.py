"""The portable file runs, installs and uninstalls itself, tested with a one-line program as its payload."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

PACKAGING = Path(__file__).parents[3] / "packaging"
sys.path.append(str(PACKAGING))

from linux.portable import write_portable

ENTRY = "share/applications/org.nasclustergui.NasClusterGui.desktop"
FILE_TYPE = "share/mime/packages/org.nasclustergui.NasClusterGui.xml"
MEDIA_TYPE = "application/x-nasclustergui-recording"
pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="it is for Linux")


class Portable:
    """A portable file and a temporary home directory."""

    def __init__(self, folder: Path) -> None:
        self.file = folder / "the program.run"
        self.home = folder / "some home"
        self.home.mkdir()
        self.tree = folder / "tree"
        self.cache = self.home / ".cache" / "nasclustergui" / "portable"

    def write(self, message: str) -> None:
        """Build the file with a program that prints `message` and its arguments."""
        program = self.tree / "usr" / "bin" / "nasclustergui"
        entry = self.tree / "usr" / ENTRY
        file_type = self.tree / "usr" / FILE_TYPE
        for path in (program, entry, file_type):
            path.parent.mkdir(parents=True, exist_ok=True)
        program.write_text(f'#!/bin/sh\necho {message} "$@"\n')
        program.chmod(0o755)
        shutil.copy(PACKAGING / "linux" / entry.name, entry)
        shutil.copy(PACKAGING / "linux" / "mime.xml", file_type)
        write_portable(self.tree, self.file, "1.0", 0, quick=True)

    def run(self, *words: str | Path, status: int = 0) -> str:
        environment = {"HOME": str(self.home), "PATH": os.environ["PATH"]}
        done = subprocess.run((self.file, *words), env=environment, capture_output=True, text=True, check=False)
        assert done.returncode == status, done.stderr
        return done.stdout or done.stderr


@pytest.fixture
def portable(tmp_path: Path) -> Portable:
    made = Portable(tmp_path)
    made.write("one")
    return made


def test_runs_with_its_arguments_and_unpacks_once(portable: Portable) -> None:
    assert portable.run("status", "a b") == "one status a b\n"
    (unpacked,) = portable.cache.iterdir()
    (unpacked / "bin" / "nasclustergui").write_text("#!/bin/sh\necho kept\n")
    assert portable.run() == "kept\n"


def test_new_version_replaces_old_cached_ones(portable: Portable) -> None:
    portable.run()
    (old,) = portable.cache.iterdir()
    os.utime(old, (0, 0))
    portable.write("two")
    assert portable.run() == "two\n"
    assert old not in portable.cache.iterdir()


def test_install_and_uninstall_leave_nothing(portable: Portable) -> None:
    place = portable.home / ".local"
    portable.run()
    portable.run("--install", place)
    assert f'Exec="{place}/bin/nasclustergui" %f' in (place / ENTRY).read_text().splitlines()
    assert subprocess.run((place / "bin" / "nasclustergui", "x"), capture_output=True, text=True).stdout == "one x\n"
    portable.run("--uninstall", place)
    assert not [path for path in portable.home.rglob("*") if path.name not in (".local", ".cache")]


@pytest.mark.skipif(not shutil.which("update-mime-database"), reason="needs shared-mime-info")
def test_file_type_is_registered_and_others_are_kept(portable: Portable) -> None:
    place = portable.home / ".local"
    other = (place / FILE_TYPE).with_name("other.xml")
    other.parent.mkdir(parents=True)
    other.write_text((PACKAGING / "linux" / "mime.xml").read_text().replace("nas", "other"))
    patterns = place / "share" / "mime" / "globs2"
    portable.run("--install", place)
    assert f"{MEDIA_TYPE}:*.nasrec" in patterns.read_text()
    assert f"MimeType={MEDIA_TYPE};" in (place / ENTRY).read_text().splitlines()
    portable.run("--uninstall", place)
    assert "*.nasrec" not in patterns.read_text()
    assert "*.otherrec" in patterns.read_text()


def test_truncated_file_reports_an_error_and_leaves_nothing(portable: Portable) -> None:
    portable.file.write_bytes(portable.file.read_bytes()[:-30])
    assert "Is the disk full, or the file incomplete?" in portable.run(status=1)
    assert not list(portable.cache.iterdir())
