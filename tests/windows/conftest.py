"""Fixtures for the tests under Wine, which `./run test windows` runs."""

import os
import shutil
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

if sys.platform == "linux":
    from tests.lab.requirements import require_commands, require_lab
    from tests.tools.screen import virtual_screen
    from tests.windows.build import TOOLS, Installers, build_installers
    from tests.windows.wine import WineMachine
else:
    collect_ignore_glob = ["test_*.py"]

INSTALLERS_VARIABLE = "NAS_WINDOWS_INSTALLERS"


@pytest.fixture(scope="session")
def fresh_machine(tmp_path_factory: pytest.TempPathFactory) -> Iterator[WineMachine]:
    """The machine of which each test gets a copy."""
    require_lab()
    require_commands(TOOLS)
    folder = tmp_path_factory.mktemp("wine")
    with virtual_screen() as environment:
        yield WineMachine.create(folder, environment["DISPLAY"])
    shutil.rmtree(folder)


@pytest.fixture(scope="session")
def installers(fresh_machine: WineMachine) -> Installers:
    """The installers in the directory that NAS_WINDOWS_INSTALLERS names, or else new ones."""
    folder = os.environ.get(INSTALLERS_VARIABLE)
    return Installers.find(Path(folder)) if folder else build_installers()


@pytest.fixture
def machine(fresh_machine: WineMachine, tmp_path: Path) -> Iterator[WineMachine]:
    """A stopped machine with nothing installed."""
    machine = fresh_machine.clone(tmp_path / "machine")
    yield machine
    shutil.rmtree(machine.folder)
