"""Runs the unit tests with the Windows build's Python and the Windows wheels of requirements.lock."""

import os
import shlex
from pathlib import Path

import pytest

from tests.windows.build import Installers, build_test_python
from tests.windows.installation import Installation
from tests.windows.wine import WineMachine

pytestmark = pytest.mark.long

ARGUMENTS_VARIABLE = "NAS_WINDOWS_PYTEST"  # what to run instead of the tests in tests/portable.txt
TIMEOUT = 2 * 3600  # seconds


def test_unit_tests_pass(machine: WineMachine, installers: Installers, output: Path) -> None:
    arguments = shlex.split(os.environ.get(ARGUMENTS_VARIABLE, "@tests/portable.txt"))
    report = machine.windows_path(output / "windows-unit.xml")
    with machine.running():
        app = Installation(machine)
        app.install(installers)
        pytest_command = (build_test_python(app.folder), "-m", "pytest", "-q", "-p", "no:cacheprovider")
        result = machine.run(*pytest_command, f"--junit-xml={report}", *arguments, timeout=TIMEOUT, PYTHONUTF8="1")
    print(result.stdout.splitlines()[-1])
