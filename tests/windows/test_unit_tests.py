"""Runs the unit tests with the Windows build's Python and the Windows wheels of requirements.lock."""

import os
import shlex
from pathlib import Path

import pytest

from tests.windows.build import ROOT, Installers, build_test_python
from tests.windows.installation import Installation
from tests.windows.wine import WineMachine

pytestmark = pytest.mark.long

ARGUMENTS_VARIABLE = "NAS_WINDOWS_PYTEST"  # what to run instead of the tests in tests/portable.txt
TIMEOUT = 3600  # seconds
SUBPARTS = ("cluster", "subsystems")  # the largest folders of tests/unit
OTHERS = "others"


def portable_arguments(folder: str) -> list[str]:
    """Return the options in tests/portable.txt, and this one of its folders."""
    lines = (ROOT / "tests" / "portable.txt").read_text("utf-8").splitlines()
    if folder == OTHERS:
        return [line for line in lines if line.removeprefix("tests/unit/") not in SUBPARTS]
    return [f"tests/unit/{folder}", *(line for line in lines if not line.startswith("tests/"))]


@pytest.mark.parametrize("folder", [*SUBPARTS, OTHERS])
def test_unit_tests_pass(folder: str, machine: WineMachine, installers: Installers, output: Path) -> None:
    chosen = shlex.split(os.environ.get(ARGUMENTS_VARIABLE, ""))
    if chosen and folder != OTHERS:
        pytest.skip(f"{ARGUMENTS_VARIABLE} chooses the tests")
    arguments = chosen or portable_arguments(folder)
    report = machine.windows_path(output / f"windows-unit-{folder}.xml")
    with machine.running():
        app = Installation(machine)
        app.install(installers)
        pytest_command = (build_test_python(app.folder), "-m", "pytest", "-q", "-p", "no:cacheprovider")
        result = machine.run(*pytest_command, f"--junit-xml={report}", *arguments, timeout=TIMEOUT, PYTHONUTF8="1")
    print(result.stdout.splitlines()[-1])
