"""The application as one of the installers puts it on a Wine machine."""

import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from tests.lab.shell import Completed
from tests.windows.build import Installers, build_python_launcher, payload
from tests.windows.wine import WineMachine

SCRIPTS = Path(__file__).resolve().parent / "scripts"


class Installation:
    """An installation by the setup program, for the machine's user."""

    def __init__(self, machine: WineMachine) -> None:
        self.machine = machine
        self.config_dir = machine.home / "AppData" / "Roaming" / "nasclustergui"
        self.data_dir = machine.home / "AppData" / "Local" / "nasclustergui"

    @property
    def folder(self) -> Path:
        return self.machine.home / "AppData" / "Local" / "Programs" / "NAS Cluster GUI"

    def install(self, installers: Installers) -> None:
        self.machine.run(self._download(installers.setup), "/S")

    def uninstall(self) -> None:
        """Start the removal, which is complete when the machine has stopped."""
        self.machine.run(self.folder / "uninstall.exe", "/S")

    def run(self, *words: str | Path, status: int | None = 0, **environment: str) -> Completed:
        """Run the command line."""
        return self.machine.run(self.folder / payload.COMMAND, *words, status=status, **environment)

    def run_script(self, name: str, *words: str | Path) -> Completed:
        """Run a file of scripts/ with nothing but the installed Python and modules."""
        with self._python() as python:
            return self.machine.run(python, "-X", "utf8", "-B", SCRIPTS / name, *words)

    def logged_bugs(self) -> str:
        file = self.data_dir / "bugs.log"
        return file.read_text() if file.exists() else ""

    @contextmanager
    def _python(self) -> Iterator[Path]:
        python = build_python_launcher(self.folder)
        try:
            yield python
        finally:
            python.unlink()

    def _download(self, installer: Path) -> Path:
        return Path(shutil.copy(installer, self.machine.home / "Downloads"))


class MsiInstallation(Installation):
    """An installation by the MSI package, for all users."""

    @property
    def folder(self) -> Path:
        return self.machine.drive / "Program Files" / "NAS Cluster GUI"

    def install(self, installers: Installers) -> None:
        self._package = self._download(installers.msi)
        self.machine.run("msiexec", "/i", self._package, "/qn")

    def uninstall(self) -> None:
        self.machine.run("msiexec", "/x", self._package, "/qn")
